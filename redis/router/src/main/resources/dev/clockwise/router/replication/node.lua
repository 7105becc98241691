-- clockwise:replication
-- ARGV: the step, the incarnation, the version in 19 digits, the version since which hints count, and the step's own.
local state = 'clockwise:replication'
local hints, guards, floors = state .. ':hints', state .. ':guards', state .. ':floors'
local step, version = ARGV[1], ARGV[3]
local found = redis.call('HMGET', state, 'incarnation', 'version')
-- PERSIST is a write, so a full server lets the script go on.
redis.call('PERSIST', state)

-- An incarnation begins with a mark of the server's run. One of this run is kept.
if step == 'claim' then
  if not found[1] or found[1]:sub(1, 8) ~= ARGV[2]:sub(1, 8) then
    -- One that no version has used says nothing about the data.
    local previous = found[2] == '0' and redis.call('HGET', state, 'previous') or found[1] or ''
    redis.call('UNLINK', state, hints, guards, floors)
    redis.call('HSET', state, 'incarnation', ARGV[2], 'version', '0', 'previous', previous)
  end
  return redis.call('HMGET', state, 'incarnation', 'previous')
end

if found[1] ~= ARGV[2] then return {err = 'LOST incarnation'} end
if found[2] > version then return {err = 'NEWER ' .. found[2]} end
if found[2] ~= version then
  redis.call('UNLINK', guards, floors)
  if redis.call('HGET', state, 'since') ~= ARGV[4] then
    redis.call('UNLINK', hints)
    redis.call('HSET', state, 'since', ARGV[4], 'hints', 0)
  end
  redis.call('HSET', state, 'version', version, 'refilled', 0, 'reports', 0)
end

-- ARGV[5] keys need a hint, and they come first. A string without expiry is returned as it is.
if step == 'take' then
  local hinted = tonumber(ARGV[5])
  if hinted > 0 then
    -- The count shows a set that is full or was evicted.
    local full = redis.call('SCARD', hints) >= 1000000
    redis.call('HINCRBY', state, 'hints', full and 1 or redis.call('SADD', hints, unpack(ARGV, 6, 5 + hinted)))
  end
  -- The reply has 1 MiB at most, or one key. Strings are read 16 at a time, so that few are read in vain.
  local call, values, bytes, strings = redis.call, {}, 0, nil
  for i = 1, #ARGV - 5 do
    local key, at = ARGV[i + 5], (i - 1) % 16 + 1
    if at == 1 then strings = call('MGET', unpack(ARGV, i + 5, math.min(i + 20, #ARGV))) end
    local text, left = strings[at], call('PTTL', key)
    local value = text or left ~= -2 and call('DUMP', key) or ''
    bytes = bytes + #value
    if bytes > 1048576 and i > 1 then break end
    values[i] = text and left == -1 and text or {text and 'string' or 'dump', left, value}
  end
  return {redis.call('HINCRBY', state, 'number', 1), values}
end

-- ARGV[5] is the primary and ARGV[6] its number. Then come ARGV[7] pairs of key and string, and the rest in fours.
-- The guards are one field for each put, with the names of its keys. Only a put that was overtaken reads them.
if step == 'put' then
  local primary, number, last = ARGV[5], ARGV[6], 7 + 2 * ARGV[7]
  local known = redis.call('HMGET', floors, 'high ' .. primary, 'floor ' .. primary)
  local n, high, newer, same = tonumber(number), tonumber(known[1] or 0), {}, ''
  if n <= math.max(tonumber(known[2] or 0), high - 1024) then return {err = 'AGAIN floor'} end
  if n <= high then
    local fields = {}
    for later = n, high do fields[#fields + 1] = string.format('%s %d', primary, later) end
    local puts = redis.call('HMGET', guards, unpack(fields))
    for _, names in ipairs(puts) do
      for _, key in ipairs(names and {cmsgpack.unpack(names)} or {}) do newer[key] = true end
    end
    same = puts[1] or ''
  elseif last > 7 then
    redis.call('MSET', unpack(ARGV, 8, last))
  end
  local keys, count = {}, 0
  for i = 8, last, 2 do
    local key = ARGV[i]
    if not newer[key] then
      if n <= high then redis.call('SET', key, ARGV[i + 1]) end
      count = count + 1
      keys[count] = key
    end
  end
  for i = last + 1, #ARGV, 4 do
    local key, kind, left, value = unpack(ARGV, i, i + 3)
    if not newer[key] then
      -- RESTORE reads 0 as no expiry.
      if left == '0' or left == '-2' then redis.call('UNLINK', key)
      elseif kind == 'string' then redis.call('SET', key, value, 'PX', left)
      else redis.call('RESTORE', key, left == '-1' and '0' or left, value, 'REPLACE') end
      count = count + 1
      keys[count] = key
    end
  end
  -- Guards come last: a script that fails is not undone, and a guard without its value would lose a write.
  if count > 0 then redis.call('HSET', guards, primary .. ' ' .. number, same .. cmsgpack.pack(unpack(keys))) end
  if n > high then redis.call('HSET', floors, 'high ' .. primary, number) end
  if redis.call('HINCRBY', floors, 'guarded', count) > 4096 then
    local all = redis.call('HGETALL', floors)
    for i = 1, #all, 2 do
      if all[i]:sub(1, 5) == 'high ' then redis.call('HSET', floors, 'floor ' .. all[i]:sub(6), all[i + 1]) end
    end
    redis.call('HSET', floors, 'guarded', 0)
    redis.call('UNLINK', guards)
  end
  return 1
end

-- A refill has copied ARGV[5] keys so far.
if step == 'report' then
  redis.call('HSET', state, 'refilled', ARGV[5])
  redis.call('HINCRBY', state, 'reports', 1)
end

local counts = redis.call('HMGET', state, 'hints', 'refilled', 'reports')
return {redis.call('SCARD', hints), tonumber(counts[1]), tonumber(counts[2]), tonumber(counts[3])}
