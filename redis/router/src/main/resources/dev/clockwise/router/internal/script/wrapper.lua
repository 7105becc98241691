-- Runs a client's script, which ScriptWrapper has turned into the function __script, and checks each of its calls. What
-- the router must know is added to the reply or error as a report. ScriptWrapper describes the last ARGV and the report.
--
-- The locals redis, server, _G and loadstring precede this file, and are what the script sees under these names. __G is
-- the real _G, and __line is the line of the latest return statement. ScriptWrapper replaces these words:
--   __SHA, __LINES       the client's SHA, and its number of lines
--   __HAS_SERVER         whether the script's text has the name server
--   __INDIRECT           whether it has _G or loadstring
--   __READS, __WRITES    whether name is a command in that text that has one key, and reads or writes it
--   __HAS_ONLY_KEYS      whether name is a command in that text whose arguments are all keys
--
-- Each function, and each local that a function uses, is allocated with every run. Most are therefore in check.lua.
local native, argument = __G.redis, table.remove(ARGV)
local replication, guard, startLength, tagOpen = argument:byte(33, 36)
local report
local UNREPLICATED, REPLICA_IS_FULL = 45, 49
redis = native

if guard or replication ~= UNREPLICATED then
  -- The first declared key needs no check. Nor does a key that has the trusted start, unless it contains tagOpen.
  local trustedKey = replication ~= REPLICA_IS_FULL and KEYS[1]
  local trustedStart = trustedKey and guard and startLength > 0 and trustedKey:sub(1, startLength - 1)
  tagOpen = trustedStart and tagOpen > 0 and string.char(tagOpen)
  -- The script may change KEYS. A single key needs no table.
  local declaredKeys = KEYS[1]
  if KEYS[2] then
    local MAX_UNPACKED = 1000
    declaredKeys = {unpack(KEYS, 1, math.min(#KEYS, MAX_UNPACKED))}
    for i = MAX_UNPACKED + 1, #KEYS do declaredKeys[i] = KEYS[i] end
  end
  local nativeCall, find, check = native.call, string.find, nil
  check = function(...)
    -- @include wrapper/check.lua
    return check(...)
  end
  redis = {
    __index = native,
    call = function(...)
      local name, key = ...
      local last = (__READS or __WRITES) and 2 or __HAS_ONLY_KEYS and select('#', ...)
      local MAX_SELECTED = 16 -- select copies all arguments
      if last and last > MAX_SELECTED then last = nil end
      for i = 2, last or 0 do
        if i > 2 then key = select(i, ...) end
        if key ~= trustedKey and not (trustedStart and type(key) == 'string' and find(key, trustedStart, 1, true) == 1
          and not (tagOpen and find(key, tagOpen, 1, true))) then
          last = nil
          break
        end
      end
      local refusal = not (last and trustedKey) and check(...)
      if refusal then error(rawget(native, 'REDIS_VERSION') and refusal or refusal.err, 0) end
      return nativeCall(...)
    end,
    pcall = function(...)
      local reply = check(...) or native.pcall(...)
      if type(reply) == 'table' and reply.err then
        -- Redis 6.2 names the calling line in some errors.
        local caller = select(2, pcall(error, '', 3)):match('^user_script:(%d+)') or __line or 1
        reply.err = reply.err:gsub('^@user_script: %d+', '@user_script: ' .. caller)
      end
      return reply
    end
  }
  setmetatable(redis, redis)
end

if __HAS_SERVER or __INDIRECT then server = rawget(__G, 'server') and redis end
if __INDIRECT then
  loadstring = function(code, name)
    local compiled, problem = __G.loadstring(code, name)
    if not compiled then return nil, problem end
    local source = 'local redis, server, _G, loadstring = ... return function(...) ' .. code .. '\nend'
    return __G.loadstring(source, name or code)(redis, server, _G, loadstring)
  end
  _G = {}
  for name, value in pairs(__G) do _G[name] = value end
  _G._G, _G.redis, _G.server, _G.loadstring = _G, redis, server, loadstring
  setmetatable(_G, {__index = __G, __newindex = __G})
end

local function locateError(problem)
  local inWrapper = false
  for level = 3, 8 do
    local at = tonumber(select(2, pcall(error, '', level)):match('^user_script:(%d+)'))
    -- A tail call leaves no stack frame, so keep the line of the last return statement.
    if inWrapper or (at and at <= __LINES) then
      __line = at and at <= __LINES and at or __line
      break
    end
    inWrapper = at ~= nil
  end
  return problem
end

-- The script can replace the environment of this function, so the builtins that handle its result are read first.
local type, rawget, tostring, error, table = type, rawget, tostring, error, table
local ok, result = xpcall(__script, locateError)

-- A returned error gets a report too, which tells it apart from the server's NOSCRIPT.
local isTable = type(result) == 'table'
local message = isTable and rawget(result, 'err')
if ok and not report and not message then return result end
local note = argument:sub(1, 32) .. '__SHA:__LINES:' .. tostring(__line or 1)
  .. (report and table.concat(report) or '') .. ';'
if report and report.refused then return {note, 0} end
if ok then
  -- An array ends at nil. False is a null reply, unless the script has chosen RESP3.
  if result == nil then native.setresp(2) end
  return {note, result or false}
end
-- The server reads an error only up to a NUL byte. Redis 7.0 would copy a line break into its reply.
message = not isTable and tostring(result) or type(message) == 'string' and message or 'ERR unknown error'
message = (message:match('^%Z*') .. note):gsub('[\r\n]', ' ')
-- Redis 6.2 fails to report an error that is a table.
error(isTable and rawget(native, 'REDIS_VERSION') and {err = message} or message, 0)
