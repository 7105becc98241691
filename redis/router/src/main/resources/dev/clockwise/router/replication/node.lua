-- clockwise:replication
-- The server-side part of ring replication. ARGV: the operation, the expected incarnation, the topology version (19
-- digits), the version since which hints are recorded, and the operation's own arguments.
-- "take" reads keys and a sequence number on a primary; "put" writes them on a replica. The reserved keys are:
-- state: the incarnation, version and counters.
-- hints: the keys that an out-of-sync node has missed.
-- guards: the keys of recent puts by sequence number, which keep a delayed put from overwriting a newer one.
-- floors: per primary, the highest sequence number seen, and the number up to which puts are rejected.
local call, ARGV = redis.call, ARGV
local state = 'clockwise:replication'
local hints, guards, floors, scratch = state .. ':hints', state .. ':guards', state .. ':floors', state .. ':scratch'
local step, version = ARGV[1], ARGV[3]
local taking = step == 'take' or step == 'take-elements'
-- At maxmemory, a script's first write is rejected if it may allocate. SET XX detects that, and PERSIST bypasses it.
local probe = not taking and redis.pcall('SET', scratch, '', 'XX')
local full = type(probe) == 'table' and probe.err and probe.err:find('OOM', 1, true) and 1 or 0
if taking or probe then call('PERSIST', state) end

local function eachField(key, prefix, action)
  local all = call('HGETALL', key)
  for i = 1, #all, 2 do
    if all[i]:sub(1, #prefix) == prefix then action(all[i], all[i + 1]) end
  end
end
-- Errors are ignored: deleting only saves memory, so the ACL need not allow HDEL.
local function forget(field) redis.pcall('HDEL', state, field) end
local function info(section)
  local text = redis.pcall('INFO', section)
  return type(text) == 'string' and text or ''
end

-- The next two operations store data for routers, and check neither the incarnation nor the version.
-- ARGV[2] is the SHA of a client's script, and ARGV[3] that of its wrapped form.
if step == 'script' then
  if call('HLEN', state) > 2048 then eachField(state, 'script ', function(field) forget(field) end) end
  return call('HSET', state, 'script ' .. ARGV[2], ARGV[3])
end
-- Returns each router that has polled recently, with the servers that it cannot reach. Deletes older entries.
local function routers()
  local now, recent = call('TIME')[1], {}
  eachField(state, 'router ', function(field, value)
    local time, unreachable = value:match('^(%d+) (.*)$')
    if now - time > 5 then forget(field) else recent[#recent + 1] = {field:sub(8), unreachable} end
  end)
  return recent
end
if step == 'routers' then return routers() end

-- Eviction. The floors key has a backup of the state's main fields, and the state has a backup of the floors.
-- If one of the two keys is missing, any step restores it from the other.
local function backUpState()
  local now = call('HMGET', state, 'incarnation', 'version', 'number', 'since', 'previous')
  call('HSET', floors, 'incarnation', now[1], 'version', now[2], 'number', now[3] or 0, 'since', now[4] or 0,
    'previous', now[5] or '')
end
local function dropGuards()
  eachField(floors, 'high ', function(field, high) call('HSET', floors, 'floor ' .. field:sub(6), high) end)
  call('HSET', floors, 'guarded', 0)
  call('UNLINK', guards)
end
-- Hints may have been lost. A count of 1 with an empty set marks them as incomplete, which forces a full resync.
local function restoreState(incarnation, seen, number, since, previous)
  call('UNLINK', hints)
  call('HSET', state, 'incarnation', incarnation, 'version', seen, 'number', number, 'since', since,
    'previous', previous, 'hints', 1, 'refilled', 0, 'reports', 0)
  eachField(floors, 'high ', function(field, high) call('HSET', state, field, seen .. high) end)
  backUpState()
end
local found = call('HMGET', state, 'incarnation', 'version')
if not found[1] then
  local backup = call('HMGET', floors, 'incarnation', 'version', 'number', 'since', 'previous')
  if backup[1] then
    -- The backed-up sequence number lags by at most 1,024.
    restoreState(backup[1], backup[2], string.format('%d', backup[3] + 1000000), backup[4], backup[5])
    found = backup
  end
elseif not call('HGET', floors, 'incarnation') then
  eachField(state, 'high ', function(field, value)
    if value:sub(1, 19) == found[2] and tonumber(value:sub(20)) > tonumber(call('HGET', floors, field) or 0) then
      call('HSET', floors, field, value:sub(20))
    end
  end)
  dropGuards()
  backUpState()
end
-- An incarnation's suffix is the server's flush count, if not 0. A later flush is thus detectable without any key.
local function flushes()
  local count = 0
  for name, calls in info('commandstats'):gmatch('cmdstat_(%a+):calls=(%d+)') do
    if (' flushall flushdb swapdb replicaof slaveof '):find(' ' .. name .. ' ', 1, true) then count = count + calls end
  end
  return count
end
local function isEvicted(incarnation)
  return not found[1] and info('stats'):find('evicted_keys:[1-9]')
    and flushes() == tonumber(incarnation:match('^%w+%-%w+%-(%d+)$') or 0)
end

-- An incarnation starts with a hash of the run id, and is kept if that matches. ARGV[3] is the published one, if any.
-- ARGV[4] may name the incarnation and version of another node. They are then discarded, and the server counts as empty.
if step == 'claim' then
  local run = ARGV[2]:sub(1, 8)
  if ARGV[3]:sub(1, 8) == run and isEvicted(ARGV[3]) then return {err = 'EVICTED state'} end
  if found[1] and found[1] .. ' ' .. found[2] == ARGV[4] then found = {} end
  if not found[1] or found[1]:sub(1, 8) ~= run then
    -- Skip an incarnation that was never published, because it does not identify the data.
    local previous = found[2] == '0' and call('HGET', state, 'previous') or found[1] or ''
    local count = flushes()
    call('UNLINK', state, hints, guards, floors)
    call('HSET', state, 'incarnation', ARGV[2] .. (count > 0 and '-' .. count or ''), 'version', '0', 'previous', previous)
    backUpState()
  end
  return call('HMGET', state, 'incarnation', 'previous')
end
-- If both keys were evicted, the server's highest version is unknown. A router sets a marker (ARGV[5]) and then
-- publishes a new version, which must be higher. If an even higher version arrives first, the router starts over.
if found[1] ~= ARGV[2] then
  if not isEvicted(ARGV[2]) then return {err = 'LOST incarnation'} end
  local marker = call('HMGET', state, 'marker', 'refused')
  if step == 'mark' then
    if not marker[1] then call('HSET', state, 'marker', ARGV[5]) end
    return marker[1] or ARGV[5]
  elseif step ~= 'restore' or marker[1] ~= ARGV[5] or (marker[2] or '') > version then
    if marker[1] and (marker[2] or '') < version then call('HSET', state, 'refused', version) end
    return {err = 'EVICTED state'}
  end
  call('UNLINK', state, guards, floors)
  restoreState(ARGV[2], version, 0, ARGV[4], '')
  found = {ARGV[2], version}
end
-- ARGV[5] is the router's name, and ARGV[6] lists the servers that it cannot reach.
if step == 'poll' then
  call('HSET', state, 'router ' .. ARGV[5], call('TIME')[1] .. ' ' .. ARGV[6])
  backUpState()
end
if found[2] > version then return {err = 'NEWER ' .. found[2]} end
if found[2] ~= version then
  call('UNLINK', guards, floors)
  if call('HGET', state, 'since') ~= ARGV[4] then
    call('UNLINK', hints)
    call('HSET', state, 'since', ARGV[4], 'hints', 0)
  end
  call('HSET', state, 'version', version, 'refilled', 0, 'reports', 0)
  eachField(state, 'high ', function(field) forget(field) end)
  routers()
  backUpState()
end

local function nowMillis()
  local time = call('TIME')
  return time[1] * 1000 + math.floor(time[2] / 1000)
end
-- A DUMP has absolute times for hash fields, so the kind of such a dump carries this server's clock.
-- Its first byte is the RDB type: 22 in Valkey, and 24 or 25 in Redis.
local function dumpKind(dump)
  local rdbType = dump:byte() or 0
  return rdbType >= 22 and rdbType <= 25 and string.format('dump %d', nowMillis()) or 'dump'
end
-- Converts the field expiries of a restored hash to this server's clock. That costs two commands a field, so a small
-- skew is tolerated. If an ACL forbids a command, its error reply has no elements, and the times stay as they are.
local MAX_SKEW_MILLIS = 1000
local function correctFieldExpiry(key, sourceMillis)
  local skew = nowMillis() - sourceMillis
  if math.abs(skew) <= MAX_SKEW_MILLIS then return end
  for _, field in ipairs(redis.pcall('HKEYS', key)) do
    local expiry = redis.pcall('HPEXPIRETIME', key, 'FIELDS', 1, field)[1] or -1
    if expiry > 0 then redis.pcall('HPEXPIREAT', key, string.format('%d', expiry + skew), 'FIELDS', 1, field) end
  end
end

-- The first ARGV[5] keys are recorded as hints. Returns the TTL, kind and value of each key, or only the value of a
-- string without expiry. The list is flat, because the server converts nested tables slowly.
if taking then
  local hinted = tonumber(ARGV[5])
  if hinted > 0 then
    -- A count that differs from the set's size reveals that the set overflowed or was evicted.
    local tooMany = call('SCARD', hints) >= 1000000
    call('HINCRBY', state, 'hints', tooMany and 1 or call('SADD', hints, unpack(ARGV, 6, 5 + hinted)))
  end
  -- The reply is limited to 1 MiB, or to one key. Strings are read 16 at a time, so that few reads are wasted.
  local values, count, bytes, strings = {}, 0, 0, nil
  -- For a large batch, one INFO is cheaper than a PTTL for each key.
  local noneExpires = #ARGV > 37 and info('keyspace'):find('db0:keys=%d+,expires=0,')
  for i = 1, #ARGV - 5 do
    local key, at = ARGV[i + 5], (i - 1) % 16 + 1
    if at == 1 then strings = call('MGET', unpack(ARGV, i + 5, math.min(i + 20, #ARGV))) end
    local text = strings[at]
    local left = noneExpires and -1 or call('PTTL', key)
    local elements = step == 'take-elements' and not text and readElements(key)
    local value = text or elements or left ~= -2 and call('DUMP', key) or ''
    bytes = bytes + #value
    if bytes > 1048576 and i > 1 then break end
    if not text or left ~= -1 then
      values[count + 1] = not text and value == '' and -2 or left
      values[count + 2] = text and 'string' or elements and 'elements' or dumpKind(value)
      count = count + 2
    end
    count = count + 1
    values[count] = value
  end
  local number = call('HINCRBY', state, 'number', 1)
  if number % 1024 == 0 then backUpState() end
  return {number, values}
end

-- Whether a put would grow a server that is already an eighth and 2 MiB above its maxmemory.
local function exceedsMemory(last)
  local memory = info('memory')
  local function bytes(name) return tonumber(memory:match('\n' .. name .. ':(%d+)') or 0) end
  if bytes('used_memory') - bytes('mem_not_counted_for_evict') <= bytes('maxmemory') * 1.125 + 2097152 then return false end
  local function grows(key, value, measure)
    local old = redis.pcall(measure, key)
    return #value > (type(old) == 'string' and #old or tonumber(old) or 0)
  end
  for i = 8, last, 2 do
    if grows(ARGV[i], ARGV[i + 1], 'STRLEN') then return true end
  end
  for i = last + 1, #ARGV, 4 do
    if grows(ARGV[i], ARGV[i + 3], ARGV[i + 1] == 'string' and 'STRLEN' or 'DUMP') then return true end
  end
end
-- ARGV[5] is the primary and ARGV[6] its sequence number. ARGV[7] key and string pairs follow, and then groups of key,
-- kind, TTL and value. Each put adds one guard field with its key names; only an out-of-order put reads them.
if step == 'put' then
  local primary, number, last = ARGV[5], ARGV[6], 7 + 2 * ARGV[7]
  if full == 1 and exceedsMemory(last) then return {err = 'OOM it is far above its maxmemory, and takes no larger copies'} end
  local known = call('HMGET', floors, 'high ' .. primary, 'floor ' .. primary)
  local n, high, newer, same = tonumber(number), tonumber(known[1] or 0), {}, ''
  if n <= math.max(tonumber(known[2] or 0), high - 1024) then return {err = 'AGAIN floor'} end
  if n <= high then
    -- Only the first put after dropGuards sets this field, so it is missing if the guards were evicted.
    if not call('HGET', guards, 'complete') then
      dropGuards()
      return {err = 'AGAIN floor'}
    end
    local fields = {}
    for later = n, high do fields[#fields + 1] = string.format('%s %d', primary, later) end
    local puts = call('HMGET', guards, unpack(fields))
    for _, names in ipairs(puts) do
      for _, key in ipairs(names and {cmsgpack.unpack(names)} or {}) do newer[key] = true end
    end
    same = puts[1] or ''
  elseif last > 7 then
    call('MSET', unpack(ARGV, 8, last))
  end
  local keys, count = {}, 0
  for i = 8, last, 2 do
    local key = ARGV[i]
    if not newer[key] then
      if n <= high then call('SET', key, ARGV[i + 1]) end
      count = count + 1
      keys[count] = key
    end
  end
  for i = last + 1, #ARGV, 4 do
    local key, kind, left, value = ARGV[i], ARGV[i + 1], ARGV[i + 2], ARGV[i + 3]
    if not newer[key] then
      -- RESTORE reads 0 as no expiry.
      if left == '0' or left == '-2' then call('UNLINK', key)
      elseif kind == 'string' then call('SET', key, value, 'PX', left)
      elseif kind == 'elements' then
        local refusal = writeElements(key, scratch, left, value)
        if refusal then return refusal end
      else
        local refusal = redis.pcall('RESTORE', key, left == '-1' and '0' or left, value, 'REPLACE').err
        if refusal then return {err = (refusal:find('DUMP payload') or refusal:find('Bad data')) and 'FORMAT ' .. printable(key) or refusal} end
        if kind ~= 'dump' then correctFieldExpiry(key, tonumber(kind:match('%d+'))) end
      end
      count = count + 1
      keys[count] = key
    end
  end
  -- Guards come last: a script that fails is not undone, and a guard without its value would lose a write.
  if count > 0 then call('HSET', guards, primary .. ' ' .. number, same .. cmsgpack.pack(unpack(keys))) end
  if n > high then
    call('HSET', floors, 'high ' .. primary, number)
    call('HSET', state, 'high ' .. primary, version .. number)
  end
  local guarded = call('HINCRBY', floors, 'guarded', count)
  if guarded > 4096 then dropGuards() elseif guarded == count then call('HSET', guards, 'complete', 1) end
  return full
end
-- Deletes keys that have lost every in-sync copy. No write to them can be in flight under this version.
if step == 'drop' then return call('UNLINK', unpack(ARGV, 5)) end
-- Records that a resync has copied ARGV[5] keys so far.
if step == 'report' then
  call('HSET', state, 'refilled', ARGV[5])
  call('HINCRBY', state, 'reports', 1)
end
local counts = call('HMGET', state, 'hints', 'refilled', 'reports')
return {call('SCARD', hints), tonumber(counts[1]), tonumber(counts[2]), tonumber(counts[3]), full}
