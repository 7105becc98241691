-- Defines check(name, ...), which runs before a call. It returns an error reply if the call must not be made, and
-- raises an error once the guard has refused one.
local match = string.match
local replication, guard = argument:byte(33, 34)
local UNREPLICATED, REPLICA_IS_FULL, ENFORCE = 45, 49, 101
local declared, written, violations, hasWritten = {}, {}, {}, false
if type(declaredKeys) ~= 'table' then declaredKeys = {declaredKeys} end
for i = 1, #declaredKeys do declared[declaredKeys[i]] = true end

local function escape(text)
  return (text:gsub('[^0-9A-Za-z{}:._-]', function(character) return ('%%%02x'):format(character:byte()) end))
end

local function addToReport(entry)
  report = report or {}
  report[#report + 1] = ',' .. entry
end

-- Reports one violation for each distinct cause.
local function violate(cause, marker, command, key)
  if not violations[cause] then
    violations[cause] = true
    addToReport(marker .. escape(command) .. '/' .. escape(key) .. '/' .. escape(declaredKeys[1] or ''))
  end
  if guard == ENFORCE then
    report.refused, trustedKey = true, nil
    error('CROSSNODE', 0)
  end
end

local checkKey, checkPattern
if guard then
  -- @include wrapper/rule.lua
end

-- The server converts a number like this, and rejects arguments of other types.
local function asText(word) return type(word) == 'number' and ('%.17g'):format(word) or type(word) == 'string' and word end

local function useKey(command, key, writes)
  key = asText(key)
  if not key or declared[key] then return end
  if guard then checkKey(command, key) end
  if writes and replication ~= UNREPLICATED and not written[key] then
    written[key] = true
    addToReport(escape(key))
  end
end

local function useKeys(...)
  -- @include wrapper/keys.lua
end

check = function(name, ...)
  if report and report.refused then error('CROSSNODE', 0) end
  if type(name) ~= 'string' then return end
  -- As on a full server, only a script's first write is refused, so that no script stops halfway.
  local GROWING = ' set setex psetex setnx getset mset msetnx append setrange setbit incr incrby incrbyfloat decr decrby hset hsetnx hmset hincrby hincrbyfloat lpush rpush lpushx rpushx linsert lset sadd zadd zincrby xadd pfadd geoadd '
  if replication == REPLICA_IS_FULL and not hasWritten and find(GROWING, ' ' .. name:lower() .. ' ', 1, true) then
    return {err = "OOM command not allowed when used memory > 'maxmemory' at a replica."}
  end
  local writes, refusal = __WRITES, nil
  if writes or __READS then
    useKey(name, (...), writes)
  else
    writes, refusal = useKeys(name, ...)
  end
  hasWritten = hasWritten or writes
  return refusal
end
