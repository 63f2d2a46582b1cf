-- Returns the run_id, the role, the maxmemory-policy, the number of replicas, whether there is an append-only file (0 or 1), and whether
-- writes require a minimum number of replicas (0 or 1).
-- Unknown values are empty. Fails if the user may not publish to the channels in ARGV, or if the server cannot execute a script for all
-- keys of the library (KEYS), since it is a node of a cluster.
for _, channel in ipairs(ARGV) do
  redis.call('publish', channel, '')
end
local server = redis.call('info', 'server')
local replication = redis.call('info', 'replication')
local memory = redis.call('info', 'memory')
-- Garnet may interleave scripts, so that two callers could get the same lock
local run_id = not string.find(server, 'garnet_version', 1, true) and string.match(server, 'run_id:(%w+)')
return {run_id or '', string.match(replication, 'role:(%w+)') or '', string.match(memory, 'maxmemory_policy:([%w-]+)') or '',
    string.match(replication, 'connected_slaves:(%d+)') or '0',
    string.match(redis.call('info', 'persistence'), 'aof_enabled:(%d)') or '',
    string.find(replication, 'min_slaves_good_slaves:', 1, true) and '1' or '0'}
