-- Executes operations on locks, in their order. All of them see the same time and replication state, which are read once.
-- An error of one operation does not affect the others.
--
-- A master stores for each lock, whose key contains the prefix:
--   {lock}                      hash: owner -> lease in ms and name of the instance; expires with the lease, as Redisson's locks do
--   redlock:token:{lock}        the largest fencing token
--   redlock:queue:{lock}        sorted set: the processes that wait for the lock, by their tickets; the smallest one is first
--   redlock:deadline:{lock}     sorted set: the same processes, by the time at which they are evicted unless they ask again
--   redlock:blocked:{lock}:{process}  the lock is free and this process is the first, but it waits for another lock
--   redlock:void:{lock}:{owner} a tombstone: this owner has released the lock, so later requests for it are refused
-- and for itself. A run is the identity of the server since its start or, for the primary of a group, since its promotion:
--   redlock:member              the run that may vote
--   redlock:replication         the same run, and its replication id
--   redlock:recovery            the run in quarantine, or 'none' if its quarantine has yet to begin, its end by this master's clock, by how
--                               many ms the clock was set if that is the reason, and its end by the time on which the masters agree
--   redlock:blank               a run without data, and when that was first noticed; admit.lua and quarantine.lua decide about it
-- Points in time are those of this master's clock, in us. Each attempt to acquire a lock has a new owner, which begins with the name of its
-- process: 8 random hexadecimal digits, and 4 for the ms that it needs to claim a free lock. Processes choose their tickets: larger than all
-- that they know of. Each one subscribes to the channel '{redlock}:process:' with its name.
--
-- KEYS: the n locks of each operation, then member and replication if any operation depends on whether this master votes.
-- ARGV[1]: eight words for each operation, each terminated by a zero byte: its name, n, the owner, and five arguments, of which unused
-- ones are empty. Redis reads one argument much faster than many. A call with only releases ends here.
-- ARGV[2]: the name of the calling instance.
-- ARGV[3], separated by spaces:
--   the INFO field that identifies a run: 'run_id', or 'master_replid' for the primary of a group
--   the quarantine in ms, and that of a master that was restarted with its data
--   whether the caller has known this master before (1 or 0)
--   the time on which the masters agree, or 0 if the caller does not know it
--   'migration_seen' if the caller has recently seen the cluster migrate the slot; a primary that votes then begins a quarantine
-- Returns the time of this master if any operation is an acquisition, or else 0. Then one line for each operation: its reply, or
-- '!' and the text of its error. Redis sends a string faster than an array.
--
-- In a cluster, all keys are on the same shard, since all of them contain the same hash tag. While their slot migrates, a shard rejects
-- each call that names an absent key, which may have moved. It never stores redlock:replication, so it rejects all calls that need its vote.
-- Redis converts numbers to text slowly. So constants are strings, and a number that is already a string is used as it is.
-- With each call of the script, Redis allocates its functions anew, and each outer variable that they use. That would slow down every
-- lock, so most functions are in three groups that are created on demand:
--   voting      whether this master may vote; needed after a restart, for renewals, and by the primary of a group
--   queues      entering and leaving the queues; enough to hand a lock over to the next process
--   occupancy   locks that are held or reserved; needed for refusals and renewals
-- The script reads best from its end: the loop over the operations, then acquire and release.

-- Returns whether this is a single server that has the same replication id as when is_member found that it may vote. That id is cheaper
-- to read than the run_id. It changes with each start and each promotion, and sometimes without them.
local function is_known_member()
  if not string.find(ARGV[3], 'run_id', 1, true) then
    return false
  end
  local stored, info = redis.call('mget', KEYS[#KEYS - 1], KEYS[#KEYS]), redis.call('info', 'replication')
  local run, confirmed = stored[1], stored[2]
  local _, label_end = string.find(info, 'master_replid:', 1, true)
  -- is_member stores only ids of 40 digits; a pattern would be slower
  return run and label_end and string.find(info, 'role:master', 1, true)
      and confirmed == run .. ' ' .. string.sub(info, label_end + 1, label_end + 40)
end

-- Returns the functions that decide whether this master votes. Only abstention needs the time.
local function voting(time)
  local call = redis.call
  local info
  local run_field, quarantine, quarantine_after_restart, known, agreed_time = string.match(ARGV[3], '(%S+) (%d+) (%d+) (%d) (%d+)')
  -- a group is a primary with replicas; each shard of a cluster is one, and its keys contain a hash tag
  local group = run_field ~= 'run_id'
  local shard = string.find(KEYS[#KEYS], 'redlock:{', 1, true) == 1
  -- names no run, so admit_or_quarantine begins a whole quarantine for whichever run finds it
  local QUARANTINE_NOT_BEGUN = 'none 0 0'

  -- Returns whether this run of the server may vote. If so, a single server stores its replication id, as a shortcut for later calls.
  local function is_member()
    local run = call('mget', KEYS[#KEYS - 1])[1]
    info = info or call('info', 'replication')
    if not run or group then
      return run and string.find(info, 'master_replid:' .. run, 1, true)
    end
    local same_run = string.find(call('info', 'server'), 'run_id:' .. run, 1, true)
    -- other servers than Redis and Valkey may have no id, or always the same
    local id = string.find(info, 'role:master', 1, true) and string.match(info, 'master_replid:(%x+)')
    if same_run and id and #id == 40 and string.find(id, '[^0]') then
      redis.pcall('set', KEYS[#KEYS], run .. ' ' .. id)
    end
    return same_run
  end

  -- Returns whether a replica has acknowledged data of this primary in the last 10 s: its lag has a single digit, or is -1 at the beginning
  -- of a second.
  local function is_followed()
    return string.find(info, 'state=online[^\n]*lag=%-?%d%D')
  end

  -- Makes the primary of a shard need a quarantine: forgets who has voted, and the quarantine of another primary. The records move with
  -- the slot, so they would otherwise apply again if it returns without some of its locks. A quarantine of this primary continues, so
  -- repeated calls do not prolong it. Has no effect if the server rejects writes.
  local function reset_membership(member, recovery)
    local voter, record = unpack(call('mget', member, recovery))
    local quarantined_run = string.match(record or '', '%w+') or 'none'
    local other_in_quarantine = quarantined_run ~= 'none' and not string.find(info, 'master_replid:' .. quarantined_run, 1, true)
    if voter or other_in_quarantine then
      -- if the memory is full, a script may only write once it has written; deleting this absent key counts
      redis.pcall('del', KEYS[#KEYS])
      -- in this order, since a master without both keys counts as new
      if redis.pcall('set', recovery, QUARANTINE_NOT_BEGUN).ok then
        call('del', member)
      end
    end
  end

  -- Decides about a run of the server that does not vote yet. Returns the reply to an acquisition, or nil if the run votes from now on.
  -- An inspection has a lease of 0 ms.
  local function admit_or_quarantine(lease, member, recovery, blank)
    local now = time[1] * 1000000 + time[2]
    local voter, record = unpack(call('mget', member, recovery))
    local server = call('info', 'server')
    local run = string.match(group and info or server, run_field .. ':(%w+)')

    -- Reports a master without data. The processes decide whether it is new or has lost its data.
    local function report_blank()
      local seen, since = string.match(call('get', blank) or '', '(%w+) (%d+)')
      if seen ~= run or now < tonumber(since) then
        since = string.format('%.0f', now)
      end
      -- written each time, so that a master that rejects writes reports its error
      call('set', blank, run .. ' ' .. since)
      return string.format('new %s %.0f', since, math.floor((now - since) / 1000))
    end

    -- Begins the quarantine of this run. Returns its end by this master's clock. The quarantine of the previous run may last longer.
    local function begin_quarantine(previous_end)
      -- the server counts whole seconds of its clock: up to one more than have elapsed
      local uptime = math.max(0, (string.match(server, 'uptime_in_seconds:(%d+)') or 0) - 1)
      local wait = voter and quarantine_after_restart or quarantine
      -- a promoted replica may lack leases, and its uptime does not show when it was promoted
      if not string.find(info, 'second_repl_offset:-1', 1, true) then
        uptime, wait = 0, quarantine
      end
      -- a caller that has known this master notices its start soon, and the clock may have been corrected since;
      -- for a group, another primary may have granted leases until now
      if known == '1' or group then
        uptime = 0
      end
      return math.max(now - uptime * 1000000 + wait * 1000, previous_end or 0)
    end

    -- Returns how many us of the quarantine are left by the time on which the masters agree, and the end by that time to store.
    -- The stored end is empty until a caller has known that time.
    local function by_agreed_time(stored_end, own_left)
      if agreed_time == '0' then
        -- this caller cannot tell whether the stored end has passed, so at least 1 ms is left
        return stored_end == '' and 0 or 1000, stored_end
      end
      -- The caller's time is outdated if it was suspended, or its request was delayed. That must not shorten the quarantine: a later
      -- caller corrects an end that is too early, and the end moves closer only if this master's clock has gone back, too.
      local earliest = math.max(tonumber(stored_end) or 0, agreed_time + own_left)
      local new_end = math.min(earliest, math.max(agreed_time, now) + quarantine * 1000)
      return math.min(new_end - agreed_time, quarantine * 1000), string.format('%.0f', new_end)
    end

    if not voter and not record then
      return report_blank()
    end
    -- the fields of redlock:recovery are described at the top
    local quarantined_run, own_end, step, stored_end = string.match(record or '', '(%w+) (%d+) ?(%-?%d*) ?(%d*)')
    if quarantined_run ~= run then
      own_end = begin_quarantine(own_end)
      step, stored_end = quarantined_run == 'none' and step or '0', ''
    end

    -- This master's clock may be set during the quarantine. So the time on which the masters agree must have passed the end as well.
    -- No more than a whole quarantine is ever left.
    own_end = math.min(own_end, now + quarantine * 1000)
    local agreed_left, agreed_end = by_agreed_time(stored_end, own_end - now)
    local left = math.max(own_end - now, agreed_left)
    local updated = string.format('%s %.0f %s %s', run, own_end, step, agreed_end)
    if updated ~= record then
      -- an inspection of a master with data must succeed even if the server rejects writes
      redis[lease == '0' and 'pcall' or 'call']('set', recovery, updated)
    end
    if left > 0 then
      return string.format('recovering %.0f %.0f', math.ceil(left / 1000), tonumber(step) or 0)
    end
    -- a migration may take the member away from a shard, whose quarantine must then not count again
    if redis.pcall('set', member, run).ok and shard then
      call('set', recovery, QUARANTINE_NOT_BEGUN)
    end
  end

  -- Returns why this master does not vote, as the reply to an acquisition, or nil if it does.
  local function abstention(lease)
    local admitted, member = is_member(), KEYS[#KEYS - 1]
    local prefix = string.match(member, '(.*)member')
    if group and string.find(info, 'role:slave', 1, true) then
      return '!READONLY The server has become a replica.'
    end
    -- the slot may have come from another shard, or its migration may have been cancelled
    if shard and (not admitted or string.find(ARGV[3], 'migration_seen', 1, true)) then
      admitted = false
      reset_membership(member, prefix .. 'recovery')
    end
    if group and not is_followed() and call('exists', member, prefix .. 'recovery') > 0 then
      return 'unreplicated'
    end
    return not admitted and admit_or_quarantine(lease, member, prefix .. 'recovery', prefix .. 'blank') or nil
  end

  -- The primary of a group may have forgotten a lock of another owner while it does not vote. So its reply is neither a vote nor a loss.
  local function counts_renewals()
    return not group or (is_member() and is_followed())
  end

  return {abstention = abstention, counts_renewals = counts_renewals}
end

local queue_functions

-- Returns the functions for the queues of processes. All operations of a call share them.
local function queues()
  if queue_functions then
    return queue_functions
  end
  local call = redis.call

  -- Notifies a process that a lock is free, and how many processes are ahead of it. It asks once a majority has sent 0.
  -- Processes ignore a number with more than one digit.
  local function announce(lock, process, ahead)
    call('publish', '{redlock}:process:' .. process, ahead .. ' ' .. lock)
  end

  local function leave(lock, process)
    call('zrem', 'redlock:queue:' .. lock, process)
    call('zrem', 'redlock:deadline:' .. lock, process)
  end

  -- Returns how many ms a process needs to answer an announcement. The caller's own timeout may be too short for a distant one.
  local function reservation(process)
    return tonumber(string.sub(process, 9), 16) or 1
  end

  -- Removes the processes whose deadlines have passed. Returns whether there were any.
  local function evict(lock, time)
    local now, evicted = time[1] * 1000000 + time[2], false
    while true do
      local earliest = call('zrange', 'redlock:deadline:' .. lock, '0', '0', 'withscores')
      if not earliest[1] or tonumber(earliest[2]) > now then
        return evicted
      end
      leave(lock, earliest[1])
      evicted = true
    end
  end

  -- Enters a process into the queue of a lock, or raises its ticket. It asks once a second, and has crashed if it stops for ten seconds.
  local function enter(lock, process, ticket, time)
    time = time or call('time')
    local queue, deadlines, now = 'redlock:queue:' .. lock, 'redlock:deadline:' .. lock, time[1] * 1000000 + time[2]
    if tonumber(call('zscore', queue, process) or 0) < tonumber(ticket) then
      call('zadd', queue, ticket, process)
    end
    -- first, so that a process can keep waiting on a master whose memory is full: it accepts this write, and then all further ones
    call('pexpire', queue, '10000')
    call('zadd', deadlines, string.format('%.0f', now + (10000 + reservation(process)) * 1000), process)
    call('pexpire', deadlines, '10000')
    call('del', 'redlock:blocked:' .. lock .. ':' .. process)
  end

  -- A blocked process keeps its free locks until its next request, which follows within RetryPolicy.POLL_INTERVAL.
  local function mark_blocked(lock, process)
    call('set', 'redlock:blocked:' .. lock .. ':' .. process, '1', 'px', 1000 + reservation(process))
  end

  -- More than the whole time is left if the clock was set back.
  local function is_blocked(lock, process)
    local left = call('pttl', 'redlock:blocked:' .. lock .. ':' .. process)
    return left > 0 and left <= 1000 + reservation(process)
  end

  -- Returns whether each of the locks has a queue in which the process is the first, with this ticket.
  local function is_head(first, last, process, ticket)
    for i = first, last do
      local head = call('zrange', 'redlock:queue:' .. KEYS[i], '0', '0', 'withscores')
      if head[1] ~= process or tonumber(head[2]) ~= tonumber(ticket) then
        return false
      end
    end
    return true
  end

  -- Removes the first process from the queues of its locks. Returns the largest ticket in them, including its own.
  local function dequeue(first, last, process, ticket, time)
    local largest_ticket = tonumber(ticket)
    for i = first, last do
      leave(KEYS[i], process)
      evict(KEYS[i], time)
      largest_ticket = math.max(largest_ticket, call('zrange', 'redlock:queue:' .. KEYS[i], '-1', '-1', 'withscores')[2] or 0)
    end
    return largest_ticket
  end

  -- Returns whether the first process in a queue could acquire the lock now. A blocked one is notified when its other lock is released.
  local function can_claim(lock, head)
    return head and call('exists', lock) == 0 and not is_blocked(lock, head)
  end

  -- Removes a process that has released the lock or given up, unless it has a newer ticket by now. If the lock is free, announces that to
  -- the first eight processes in the queue, with their positions.
  local function leave_and_announce(lock, process, ticket)
    local queue = 'redlock:queue:' .. lock
    if tonumber(call('zscore', queue, process) or math.huge) <= tonumber(ticket) then
      leave(lock, process)
    end
    local waiting = call('zrange', queue, '0', '7')
    if can_claim(lock, waiting[1]) then
      -- backwards, since Redis writes to the last of these connections first
      for position = #waiting, 1, -1 do
        announce(lock, waiting[position], position - 1)
      end
    end
  end

  -- Keeps a process waiting after a lost round: a grant has removed it from the queue. Notifies the first process, unless it is this one.
  local function keep_waiting(lock, process, ticket, was_granted)
    if was_granted and ticket ~= '0' then
      enter(lock, process, ticket)
    end
    local head = call('zrange', 'redlock:queue:' .. lock, '0', '0')[1]
    if head ~= process and can_claim(lock, head) then
      announce(lock, head, 0)
    end
  end

  queue_functions = {announce = announce, enter = enter, leave = leave, evict = evict, reservation = reservation,
      mark_blocked = mark_blocked, is_blocked = is_blocked, is_head = is_head, dequeue = dequeue,
      leave_and_announce = leave_and_announce, keep_waiting = keep_waiting}
  return queue_functions
end

-- Returns the functions for locks that are held or reserved. Only contend needs the time.
local function occupancy(time)
  local call = redis.call
  local counts_renewals

  -- Tells a process to ask now, and shortens its deadline to its reservation, unless that was done before. Returns how many us are left.
  local function summon(lock, process)
    local deadlines, now = 'redlock:deadline:' .. lock, time[1] * 1000000 + time[2]
    local left, reservation = (call('zscore', deadlines, process) or math.huge) - now, queues().reservation(process) * 1000
    if left > reservation then
      call('zadd', deadlines, string.format('%.0f', now + reservation), process)
      queues().announce(lock, process, 0)
    end
    return math.min(left, reservation)
  end

  -- Reserves a free lock for the first process in its queue, and summons it. If this request has evicted any, it summons up to 32 that
  -- are ahead of the calling process: they may have crashed together. Returns for how many us the lock is reserved: 0 if the calling
  -- process is the first, infinity if the first one is blocked.
  local function reserve(lock, process, evicted)
    local queue = 'redlock:queue:' .. lock
    local position = call('zrank', queue, process)
    if position == 0 then
      return 0
    end
    local ahead = call('zrange', queue, '0', evicted and math.min(position, 32) - 1 or '0')
    if queues().is_blocked(lock, ahead[1]) then
      return math.huge
    end
    for i = 2, #ahead do
      summon(lock, ahead[i])
    end
    return summon(lock, ahead[1])
  end

  -- Enters a process into the queues of all its locks. 'held' is the index in KEYS of one that others hold, or nil.
  -- Returns how many other processes wait for that lock, or else for the most contended one; the largest ticket; and for how many us the
  -- locks are reserved for others.
  local function enter_queues(first, last, process, ticket, held)
    local others, largest_ticket, reserved = 0, 0, 0
    for i = first, last do
      local queue = 'redlock:queue:' .. KEYS[i]
      queues().enter(KEYS[i], process, ticket, time)
      local evicted = queues().evict(KEYS[i], time)
      if not held then
        reserved = math.max(reserved, reserve(KEYS[i], process, evicted))
      end
      if not held or held == i then
        others = math.max(others, call('zcard', queue) - 1)
      end
      largest_ticket = math.max(largest_ticket, tonumber(call('zrange', queue, '-1', '-1', 'withscores')[2]))
    end
    if last > first and (held or reserved > 0) then
      for i = first, last do
        if call('exists', KEYS[i]) == 0 and call('zrank', 'redlock:queue:' .. KEYS[i], process) == 0 then
          queues().mark_blocked(KEYS[i], process)
        end
      end
    end
    return others, largest_ticket, reserved
  end

  -- Returns how many ms are left of the lease of a lock, and its value. If it would last for longer than it was granted, the clock was set
  -- back.
  local function remaining_lease(lock)
    local value = call('hscan', lock, '0')[2][2]
    local granted_lease = tonumber(string.match(value or '', '^%d+') or 0)
    return math.min(granted_lease, call('pttl', lock)), value
  end

  -- Returns 1 if the owner holds a lock, or else 0. Returns nil if the key is of another type, which belongs to nobody.
  local function is_owner(lock, owner)
    local reply = redis.pcall('hexists', lock, owner)
    if type(reply) ~= 'table' then
      return reply
    end
    if not string.find(reply.err, 'WRONGTYPE', 1, true) then
      error(reply.err, 0)
    end
  end

  -- Decides whether locks of which at least one is held, or has a queue, can be granted. If so, the process leaves their queues.
  -- Returns the reply if they cannot, or else nil, the lease, and the largest ticket in the queues.
  local function contend(first, last, owner, lease, largest_token, ticket)
    local inspection = lease == '0'
    -- of the last held lock in the request, since masters may disagree on which one expires last
    local held, holder, remaining, value
    for i = first, last do
      local owned = is_owner(KEYS[i], owner)
      if owned == 1 and not inspection then
        -- a late request must not shorten the lock
        lease = math.max(lease, (remaining_lease(KEYS[i])))
      elseif call('exists', KEYS[i]) == 1 then
        -- a key of another type counts as held
        local entry = owned == 0 and call('hscan', KEYS[i], '0', 'count', '1')[2] or {}
        held, holder = i, entry[1] or 'unknown'
        remaining, value = call('pttl', KEYS[i]), entry[2] or ''
        -- if more than the granted lease is left, the clock was set back; only the owners of this library have a lease
        local granted_lease = #holder == 32 and not string.find(holder, '%X') and tonumber(string.match(value, '^(%d+) '))
        if granted_lease and remaining > granted_lease then
          remaining = granted_lease
          redis.pcall('pexpire', KEYS[i], remaining)
        end
      end
    end
    local others, largest_ticket, reserved = 0, 0, 0
    if ticket ~= '0' then
      others, largest_ticket, reserved = enter_queues(first, last, string.sub(owner, 1, 12), ticket, held)
    end
    if held then
      if inspection then
        others = call('zcard', 'redlock:queue:' .. KEYS[held])
      end
      -- other clients may store anything, but spaces and line breaks delimit the replies
      holder = string.gsub(holder, '[%s%c]', '_')
      value = string.gsub(string.sub(value, 1, 220), '%c', '?')
      return string.format('held %.0f %.0f %s %.0f %.0f %d %s', remaining, largest_token, holder, others, largest_ticket, held - first, value)
    end
    if reserved > 0 then
      remaining = reserved < math.huge and math.ceil(reserved / 1000) or -1
      return string.format('reserved %.0f %.0f %.0f', remaining, others, largest_ticket)
    end
    if not inspection then
      for i = first, last do
        queues().leave(KEYS[i], string.sub(owner, 1, 12))
      end
    end
    return nil, lease, largest_ticket
  end

  -- Executes 'extend' or 'confirm' if the owner still holds all locks. Returns 1 if it does, 0 if nothing was changed, or '-' if a renewal
  -- does not count.
  local function update(name, first, last, owner, ...)
    if name == 'extend' then
      counts_renewals = counts_renewals or voting().counts_renewals
      if not counts_renewals() then
        return '-'
      end
    end

    for i = first, last do
      if is_owner(KEYS[i], owner) ~= 1 then
        return 0
      end
    end

    -- Extends the locks to at least the lease, and keeps their fencing tokens.
    if name == 'extend' then
      local lease, retention = ...
      for i = first, last do
        -- a late request must not shorten the lock
        local remaining, stored = remaining_lease(KEYS[i])
        if remaining < tonumber(lease) then
          local value = lease .. ' ' .. ARGV[2]
          -- a master whose memory is full rejects this command, but not the next one
          if stored ~= value then
            call('hset', KEYS[i], owner, value)
          end
          call('pexpire', KEYS[i], lease)
        end
        call('pexpire', 'redlock:token:' .. KEYS[i], retention)
      end
      return 1
    end

    -- 'confirm' stores a fencing token, unless a larger one is stored.
    local token, retention = ...
    for i = first, last do
      if tonumber(call('get', 'redlock:token:' .. KEYS[i]) or 0) > tonumber(token) then
        return 0
      end
    end
    for i = first, last do
      call('set', 'redlock:token:' .. KEYS[i], token, 'px', retention)
    end
    return 1
  end

  return {is_owner = is_owner, contend = contend, update = update}
end

-- Acquires all locks or none. A lease of 0 ms only inspects them.
-- Allocates the requested number of fencing tokens, larger than all before, and stores the last one. They do not depend on the
-- clock of this master, which may be wrong.
-- With a ticket other than 0, the process respects the queues, and enters them if it is refused. The owner of a lock that this master has
-- lost restores it without a ticket, and with its own token: it requests 0 tokens.
-- Arguments: the lease in ms, the proposed last token, its retention in ms, the ticket, and the number of tokens (at most the proposal).
-- Returns one of these, where 'others' is the number of other processes in the queue, and 'ticket' the largest one in it:
--   granted token ticket                                    only the first word if the token is the proposed one and nobody is waiting
--   held ms token holder others ticket index lease name     by others: the ms left of the last held lock or -1, the largest token,
--                                                           and the owner, the index from 0 and the value of that lock
--   reserved ms others ticket                               free, but kept for another process for this long, or -1 if that one is blocked
--   released                                                refused because of a tombstone
-- or why this master does not vote:
--   recovering ms step                                      in quarantine for this long; by how many ms the clock was set, or 0
--   new since ms                                            without data since then, and for this long
--   unreplicated                                            a primary that no replica has acknowledged for 10 s
local function acquire(time, first, last, owner, lease, proposal, retention, ticket, tokens)
  local call = redis.call
  local tombstone = 'redlock:void:' .. KEYS[first] .. ':' .. owner
  local largest_token, largest_ticket = 0, 0
  local existing = 0
  for i = first, last do
    local stored = call('get', 'redlock:token:' .. KEYS[i])
    if stored then
      largest_token = math.max(largest_token, stored)
    end
    existing = existing + call('exists', KEYS[i], 'redlock:queue:' .. KEYS[i], tombstone)
  end
  -- A shortcut for contend, for the usual hand-over. is_head proves that each lock has a queue. If 'existing' has counted nothing else,
  -- there is neither a holder nor a tombstone. The ticket must match, since a newer one may move the process back in the queue.
  if ticket ~= '0' and existing == last - first + 1 and queues().is_head(first, last, string.sub(owner, 1, 12), ticket) then
    largest_ticket = queues().dequeue(first, last, string.sub(owner, 1, 12), ticket, time)
  elseif existing > 0 then
    if call('exists', tombstone) == 1 then
      return 'released'
    end
    local refusal
    refusal, lease, largest_ticket = occupancy(time).contend(first, last, owner, lease, largest_token, ticket)
    if refusal then
      return refusal
    end
  end
  if lease == '0' then
    return string.format('granted %.0f 0', largest_token)
  end
  -- the proposal is at least the number of tokens, so it suffices unless a token is stored
  local token = proposal
  if largest_token > 0 and largest_token + tokens > tonumber(proposal) then
    token = string.format('%.0f', largest_token + tokens)
  end
  for i = first, last do
    call('hset', KEYS[i], owner, lease .. ' ' .. ARGV[2])
    call('pexpire', KEYS[i], lease)
    call('set', 'redlock:token:' .. KEYS[i], token, 'px', retention)
  end
  return token == proposal and largest_ticket == 0 and 'granted' or string.format('granted %s %.0f', token, largest_ticket)
end

-- Releases the locks that the owner holds. A tombstone refuses requests of the owner that may still arrive.
-- Arguments: the number of unanswered requests, the lease in ms, the ticket or 0 to change no queue, whether the process stays in the
-- queues (1 or 0).
-- Returns 1 if the owner held any of the locks, or else 0.
local function release(first, last, owner, unanswered, lease, ticket, stay_queued)
  local call, released = redis.call, false
  -- the locks that the owner did not hold; created on demand, since a table would slow down every release
  local missing
  for i = first, last do
    local removed = redis.pcall('hdel', KEYS[i], owner)
    -- nobody owns a key of another type, but other errors must be reported
    if removed ~= 1 and removed ~= 0 and occupancy().is_owner(KEYS[i], owner) == 1 then
      removed = call('hdel', KEYS[i], owner)
    end
    if removed == 1 then
      released = true
    else
      missing = missing or {}
      missing[i] = true
    end
  end
  -- a single unanswered request has arrived if the owner held a lock
  if unanswered ~= '0' and not (released and unanswered == '1') then
    call('set', 'redlock:void:' .. KEYS[first] .. ':' .. owner, '1', 'px', lease)
  end
  -- last, so that a denied channel or a damaged queue leaves no lock behind
  for i = first, last do
    local was_owner = not (missing and missing[i])
    if was_owner then
      -- the channel of Redisson's own lock
      call('publish', string.find(KEYS[i], '{', 1, true) and 'redisson_lock__channel:' .. KEYS[i]
          or 'redisson_lock__channel:{' .. KEYS[i] .. '}', '0')
    end
    if stay_queued == '1' then
      queues().keep_waiting(KEYS[i], string.sub(owner, 1, 12), ticket, was_owner)
    elseif call('exists', 'redlock:queue:' .. KEYS[i]) == 1 then
      queues().leave_and_announce(KEYS[i], string.sub(owner, 1, 12), ticket)
    end
  end
  return released and '1' or '0'
end

-- The first acquisition reads the time. Once the master is known to vote, the further ones do not check that again.
local time, votes, update
local replies, position, last = '', 1, 0
while position <= #ARGV[1] do
  local name, n, owner, arg1, arg2, arg3, arg4, arg5, next_position = struct.unpack('ssssssss', ARGV[1], position)
  local first = last + 1
  position, last = next_position, n == '1' and first or last + n
  local succeeded, reply
  if name == 'acquire' then
    if not time then
      time, votes = redis.call('time'), is_known_member()
    end
    if not votes then
      local lease = arg1
      succeeded, reply = pcall(voting(time).abstention, lease)
      votes = succeeded and not reply
    end
    if votes then
      succeeded, reply = pcall(acquire, time, first, last, owner, arg1, arg2, arg3, arg4, arg5)
    end
  elseif name == 'release' then
    succeeded, reply = pcall(release, first, last, owner, arg1, arg2, arg3, arg4)
  else
    update = update or occupancy().update
    succeeded, reply = pcall(update, name, first, last, owner, arg1, arg2)
  end
  replies = replies .. '\n' .. (succeeded and reply or '!' .. string.gsub(reply, '%s+', ' '))
end
if not time then
  return '0' .. replies
end
-- the microseconds are padded to six digits
local seconds, micros = time[1], time[2]
return seconds .. string.sub('00000', #micros) .. micros .. replies
