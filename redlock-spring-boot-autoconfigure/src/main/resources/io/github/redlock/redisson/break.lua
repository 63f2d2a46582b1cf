-- Removes a lock if it belongs to one of the owners. Notifies the first eight processes in its queue, as a release in locks.lua does.
-- KEYS: the lock. ARGV: its channel; the owners as locks.lua reports them, each between spaces. Returns 1 if the lock was removed.
local scan = redis.pcall('hscan', KEYS[1], '0', 'count', '1')
-- a key of another type has no known owner
if scan.err and not string.find(scan.err, 'WRONGTYPE', 1, true) then
  return scan
end
local owner = string.gsub(scan[2] and scan[2][1] or 'unknown', '[%s%c]', '_')
local removed = string.find(ARGV[2], ' ' .. owner .. ' ', 1, true) and redis.call('del', KEYS[1]) or 0
if removed == 1 then
  redis.call('publish', ARGV[1], 0)
  for position, waiter in ipairs(redis.call('zrange', 'redlock:queue:' .. KEYS[1], 0, 7)) do
    redis.call('publish', '{redlock}:process:' .. waiter, (position - 1) .. ' ' .. KEYS[1])
  end
end
return removed
