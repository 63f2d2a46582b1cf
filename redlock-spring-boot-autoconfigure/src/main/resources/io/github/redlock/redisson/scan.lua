-- Finds the locks among about 5000 keys, which takes a few milliseconds.
-- ARGV: the cursor, the pattern of the lock keys.
-- Returns the next cursor, then for each lock: its key, its owner, its value with the name of the instance, the remaining ms, the
-- largest token, and the number of waiting processes.
local cursor = ARGV[1]
local found = {}
for step = 1, 5 do
  local page = redis.call('scan', cursor, 'match', ARGV[2], 'count', 1000)
  cursor = page[1]
  for _, key in ipairs(page[2]) do
    local held = redis.pcall('hscan', key, 0, 'count', 1)
    -- a lock has a single field, whose value begins with a number
    if #held == 2 and #held[2] == 2 and string.find(held[2][2], '^%d') then
      local remaining = string.format('%.0f', redis.call('pttl', key))
      for _, value in ipairs({key, held[2][1], held[2][2], remaining, redis.call('get', 'redlock:token:' .. key) or 0,
          redis.call('zcard', 'redlock:queue:' .. key)}) do
        found[#found + 1] = tostring(value)
      end
    end
  end
  if cursor == '0' then
    break
  end
end
table.insert(found, 1, cursor)
return found
