-- Removes a lock, regardless of its owner. Notifies the same processes as a release in locks.lua.
-- KEYS: the lock. ARGV: its channel. Returns 1 if the lock existed.
local existed = redis.call('del', KEYS[1])
if existed == 1 then
  redis.call('publish', ARGV[1], 0)
  for position, waiter in ipairs(redis.call('zrange', 'redlock:queue:' .. KEYS[1], 0, 7)) do
    redis.call('publish', '{redlock}:process:' .. waiter, (position - 1) .. ' ' .. KEYS[1])
  end
end
return existed
