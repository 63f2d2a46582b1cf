-- Returns the run_id, the role, the maxmemory-policy, the number of replicas, whether there is an append-only file (0 or 1), and whether
-- writes require a minimum number of replicas (0 or 1).
-- Unknown values are empty. Fails if the user may not use the keys (KEYS), the channels (ARGV) or the commands of locks.lua, or if
-- the server cannot execute a script for all keys, since it is a node of a cluster.

-- Some commands are first needed when a lock is contended or renewed. Redis 7 and later can check them without executing them.
if redis.acl_check_cmd then
  local key, denied = KEYS[1], {}
  for _, command in ipairs({
    {'time'}, {'get', key}, {'mget', key}, {'set', key, ''}, {'del', key}, {'exists', key}, {'pttl', key}, {'pexpire', key, '1'},
    {'hset', key, '', ''}, {'hdel', key, ''}, {'hexists', key, ''}, {'hscan', key, '0'},
    {'zadd', key, '1', ''}, {'zrem', key, ''}, {'zscore', key, ''}, {'zrank', key, ''}, {'zrange', key, '0', '0'}, {'zcard', key}
  }) do
    local known, allowed = pcall(redis.acl_check_cmd, unpack(command))
    if not known then
      return {err = "ERR unknown command '" .. command[1] .. "'"}
    elseif not allowed then
      table.insert(denied, '+' .. command[1])
    end
  end
  if #denied > 0 then
    return {err = 'NOPERM The user lacks ' .. table.concat(denied, ' ')}
  end
end
for _, channel in ipairs(ARGV) do
  local reply = redis.pcall('publish', channel, '')
  if type(reply) == 'table' then
    return {err = reply.err .. ' on the channel ' .. channel}
  end
end
local server = redis.call('info', 'server')
local replication = redis.call('info', 'replication')
-- connected_slaves also counts the connections of a slot migration in Redis 8; Valkey lists a replica twice while it synchronizes
local replicas = 0
for replica in string.gmatch(replication, '\nslave%d+:([^\n]*)') do
  if not string.find(replica, 'type=rdb-channel', 1, true) then
    replicas = replicas + 1
  end
end
local memory = redis.call('info', 'memory')
-- Garnet may interleave scripts, so that two callers could get the same lock
local run_id = not string.find(server, 'garnet_version', 1, true) and string.match(server, 'run_id:(%w+)')
return {run_id or '', string.match(replication, 'role:(%w+)') or '', string.match(memory, 'maxmemory_policy:([%w-]+)') or '',
    tostring(replicas),
    string.match(redis.call('info', 'persistence'), 'aof_enabled:(%d)') or '',
    string.find(replication, 'min_slaves_good_slaves:', 1, true) and '1' or '0'}
