-- Runs a client's script, which ScriptWrapper has turned into the function __script, and checks each of its calls. What
-- the router must know is added to the reply or error as a report. ScriptWrapper describes the last ARGV and the report.
--
-- These locals precede this file:
--   redis, server, _G, loadstring  what the script sees under these names; __G is the real _G
--   __sha, __lines, __line         the client's SHA, its number of lines, and the line of the latest return statement
--   __kind(name)                   for the commands in the script's text that have one key: 1 for a read, 2 for a write
--   __indirect                     whether the script's text has _G or loadstring
--
-- Lua creates a function each time that its definition runs, so most are defined on the first call that needs them.
-- The script can replace the environment of this function, so the builtins that handle its result are read first.
local native, type, rawget, tostring, error = __G.redis, type, rawget, tostring, error
local argument = table.remove(ARGV)
local replication, guard = argument:byte(33, 34)
local REPLICA_IS_FULL, UNREPLICATED, ENFORCE = 49, 45, 101
local report, line
local api = native

if guard or replication ~= UNREPLICATED then
  -- Most calls use the first declared key, and need no check. No key equals a table.
  local trustedKey = replication ~= REPLICA_IS_FULL and KEYS[1] or KEYS
  local check
  local function firstCheck(...)
    -- @include wrapper/check.lua
    return check(...)
  end
  check = firstCheck
  local nativeCall = native.call
  api = setmetatable({
    call = function(...)
      local name, key = ...
      local kind = __kind(name)
      local refusal = not (kind and key == trustedKey) and check(kind, ...)
      if refusal then error(rawget(native, 'REDIS_VERSION') and refusal or refusal.err, 0) end
      return nativeCall(...)
    end,
    pcall = function(...)
      local name, key = ...
      local kind = __kind(name)
      local reply = not (kind and key == trustedKey) and check(kind, ...) or native.pcall(...)
      if type(reply) == 'table' and reply.err then
        -- Redis 6.2 names the calling line in some errors.
        local caller = select(2, pcall(error, '', 3)):match('^user_script:(%d+)') or __line or 1
        reply.err = reply.err:gsub('^@user_script: %d+', '@user_script: ' .. caller)
      end
      return reply
    end
  }, {__index = native})
end

redis, server = api, rawget(__G, 'server') and api
if __indirect then
  loadstring = function(code, name)
    local compiled, problem = __G.loadstring(code, name)
    if not compiled then return nil, problem end
    local source = 'local redis, server, _G, loadstring = ... return function(...) ' .. code .. '\nend'
    return __G.loadstring(source, name or code)(redis, server, _G, loadstring)
  end
  _G = setmetatable({redis = redis, server = server, loadstring = loadstring}, {__index = __G, __newindex = __G})
end

local concat = table.concat
local ok, result = xpcall(__script, function(problem)
  local inWrapper = false
  for level = 3, 8 do
    local at = tonumber(select(2, pcall(error, '', level)):match('^user_script:(%d+)'))
    -- A tail call leaves no stack frame, so use the line of the last return statement.
    if inWrapper or (at and at <= __lines) then
      line = at and at <= __lines and at or __line
      break
    end
    inWrapper = at ~= nil
  end
  return problem
end)

-- A returned error gets a report too, which tells it apart from the server's NOSCRIPT.
local isTable = type(result) == 'table'
local message = isTable and rawget(result, 'err')
if ok and not report and not message then return result end
local note = argument:sub(1, 32) .. __sha .. ':' .. __lines .. ':' .. tostring(line or __line or 1)
  .. (report and concat(report) or '') .. ';'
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
