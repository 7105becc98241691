-- clockwise:replication
-- ARGV: the step, the incarnation, the version in 19 digits, the version since which hints count, and the step's own.
local call = redis.call
local state = 'clockwise:replication'
local hints, guards, floors, scratch = state .. ':hints', state .. ':guards', state .. ':floors', state .. ':scratch'
local step, version = ARGV[1], ARGV[3]
local taking = step == 'take' or step == 'take-elements'
-- A full server refuses a script's first write if that may use memory. SET XX detects that, and PERSIST gets past it.
local probe = not taking and redis.pcall('SET', scratch, '', 'XX')
local full = type(probe) == 'table' and probe.err and probe.err:find('OOM', 1, true) and 1 or 0
if taking or probe then call('PERSIST', state) end

local function eachField(key, prefix, action)
  local all = call('HGETALL', key)
  for i = 1, #all, 2 do
    if all[i]:sub(1, #prefix) == prefix then action(all[i], all[i + 1]) end
  end
end
-- Only saves memory, so an ACL need not allow it.
local function forget(field) redis.pcall('HDEL', state, field) end
local function info(section)
  local text = redis.pcall('INFO', section)
  return type(text) == 'string' and text or ''
end

-- Steps that only keep notes for routers need no incarnation and no version.
-- ARGV[2] is the SHA of a client's script, and ARGV[3] that of its wrapped form.
if step == 'script' then
  if call('HLEN', state) > 2048 then eachField(state, 'script ', function(field) forget(field) end) end
  return call('HSET', state, 'script ' .. ARGV[2], ARGV[3])
end
-- Returns the name of each router that has polled lately, and the servers that it cannot reach. Forgets the others.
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
-- The hints may be incomplete now. A count of 1 beside an empty set shows that, and leads to a full refill.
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
    -- The backup of the number lags by 1,024 at most.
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
-- An incarnation ends with the server's count of flushes, unless that was 0. So a later flush shows without any key.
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

-- An incarnation begins with a mark of the server's run. One of this run is kept. ARGV[3] is the document's, if any.
if step == 'claim' then
  local run = ARGV[2]:sub(1, 8)
  if ARGV[3]:sub(1, 8) == run and isEvicted(ARGV[3]) then return {err = 'EVICTED state'} end
  if not found[1] or found[1]:sub(1, 8) ~= run then
    -- One that no version has used says nothing about the data.
    local previous = found[2] == '0' and call('HGET', state, 'previous') or found[1] or ''
    local count = flushes()
    call('UNLINK', state, hints, guards, floors)
    call('HSET', state, 'incarnation', ARGV[2] .. (count > 0 and '-' .. count or ''), 'version', '0', 'previous', previous)
    backUpState()
  end
  return call('HMGET', state, 'incarnation', 'previous')
end
-- If both keys were evicted, only a version that is published after a marker was set here is above all that the server
-- has seen. ARGV[5] is the marker. A step under a still higher version makes the router begin again.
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

-- ARGV[5] keys need a hint, and they come first. A string without expiry is returned as it is.
if taking then
  local hinted = tonumber(ARGV[5])
  if hinted > 0 then
    -- The count shows a set that is full or was evicted.
    local tooMany = call('SCARD', hints) >= 1000000
    call('HINCRBY', state, 'hints', tooMany and 1 or call('SADD', hints, unpack(ARGV, 6, 5 + hinted)))
  end
  -- The reply has 1 MiB at most, or one key. Strings are read 16 at a time, so that few are read in vain.
  local values, bytes, strings = {}, 0, nil
  for i = 1, #ARGV - 5 do
    local key, at = ARGV[i + 5], (i - 1) % 16 + 1
    if at == 1 then strings = call('MGET', unpack(ARGV, i + 5, math.min(i + 20, #ARGV))) end
    local text, left = strings[at], call('PTTL', key)
    local elements = step == 'take-elements' and not text and readElements(key)
    local value = text or elements or left ~= -2 and call('DUMP', key) or ''
    bytes = bytes + #value
    if bytes > 1048576 and i > 1 then break end
    values[i] = text and left == -1 and text or {text and 'string' or elements and 'elements' or dumpKind(value), left, value}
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
-- ARGV[5] is the primary and ARGV[6] its number. Then come ARGV[7] pairs of key and string, and the rest in fours.
-- The guards are one field for each put, with the names of its keys. Only a put that was overtaken reads them.
if step == 'put' then
  local primary, number, last = ARGV[5], ARGV[6], 7 + 2 * ARGV[7]
  if full == 1 and exceedsMemory(last) then return {err = 'OOM it is far above its maxmemory, and takes no larger copies'} end
  local known = call('HMGET', floors, 'high ' .. primary, 'floor ' .. primary)
  local n, high, newer, same = tonumber(number), tonumber(known[1] or 0), {}, ''
  if n <= math.max(tonumber(known[2] or 0), high - 1024) then return {err = 'AGAIN floor'} end
  if n <= high then
    -- Only the first put after a drop of the guards sets this field. So it is missing if they were evicted.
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
    local key, kind, left, value = unpack(ARGV, i, i + 3)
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
-- Deletes keys that have lost every copy. No write of them can be under way in this version.
if step == 'drop' then return call('UNLINK', unpack(ARGV, 5)) end
-- A refill has copied ARGV[5] keys so far.
if step == 'report' then
  call('HSET', state, 'refilled', ARGV[5])
  call('HINCRBY', state, 'reports', 1)
end
local counts = call('HMGET', state, 'hints', 'refilled', 'reports')
return {call('SCARD', hints), tonumber(counts[1]), tonumber(counts[2]), tonumber(counts[3]), full}
