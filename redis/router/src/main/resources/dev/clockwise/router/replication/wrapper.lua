-- Follows a client's script, which ScriptWrapper has made the function __script. It runs that function with a redis table
-- that records writes, and puts a note with the undeclared keys into the reply or the error. The router removes the note.
-- The last ARGV is the router's: a token that marks the note, and 1 if a replica is full.
local token, replicaIsFull = table.remove(ARGV):match('^(.*)(.)$')
local reads = ' get mget exists type ttl pttl strlen getrange getbit bitcount hget hmget hgetall hexists hkeys hvals hlen hscan lindex llen lrange lpos scard sismember smismember smembers srandmember sscan zcard zcount zscore zmscore zrank zrevrank zrange zrevrange zrangebyscore zrevrangebyscore zrangebylex zscan xlen xrange xrevrange xpending xinfo time publish spublish scan keys '
local growing = ' set setex psetex setnx getset append setrange setbit incr incrby incrbyfloat decr decrby hset hsetnx hmset hincrby hincrbyfloat lpush rpush lpushx rpushx linsert lset sadd zadd zincrby xadd pfadd geoadd '
local otherOneKey = ' expire pexpire expireat pexpireat persist getdel getex hdel lpop rpop lrem ltrim srem spop zrem zpopmin zpopmax zremrangebyscore zremrangebyrank xtrim xdel xack '
local seen, written, wrote, line = {}, {}, false, nil
for _, key in ipairs(KEYS) do seen[key] = true end
local function record(key)
  if type(key) == 'string' and not seen[key] then seen[key], written[#written + 1] = true, key end
end
local function recording(run)
  return function(name, ...)
    local word = ' ' .. tostring(name):lower() .. ' '
    if name == nil then return run() elseif reads:find(word, 1, true) then return run(name, ...) end
    local grows = growing:find(word, 1, true)
    -- As on a full server, only a script's first write is refused, so that no script stops halfway.
    if grows and not wrote and replicaIsFull == '1' then
      local refusal = {err = "OOM command not allowed when used memory > 'maxmemory' at a replica."}
      return run == redis.pcall and refusal or error(rawget(redis, 'REDIS_VERSION') and refusal or refusal.err, 0)
    end
    local reply = run(name, ...)
    wrote = true
    if type((...)) == 'string' and (grows or otherOneKey:find(word, 1, true)) then
      record((...))
    else
      local keys = redis.pcall('COMMAND', 'GETKEYS', name, ...)
      for _, key in ipairs(keys.err and not keys.err:find('no key') and {...} or keys) do record(key) end
    end
    return reply
  end
end
local function locate(problem)
  local inWrapper = false
  for level = 3, 8 do
    local at = tonumber(select(2, pcall(error, '', level)):match('^user_script:(%d+)'))
    -- A tail call leaves no frame, so the line of the last return statement stands in.
    if inWrapper or (at and at <= __lines) then
      line = at and at <= __lines and at or __line
      break
    end
    inWrapper = at ~= nil
  end
  return problem
end
local proxy = setmetatable({call = recording(redis.call), pcall = recording(redis.pcall)}, {__index = redis})
local ok, result = xpcall(function() return __script(proxy, rawget(_G, 'server') and proxy) end, locate)
if ok and #written == 0 then return result end
for i, key in ipairs(written) do
  written[i] = ',' .. key:gsub('.', function(c) return string.format('%02x', c:byte()) end)
end
local note = token .. __sha .. ':' .. __lines .. ':' .. (line or __line or 1) .. table.concat(written) .. ';'
if ok then
  -- An array ends at nil. False is a null reply, unless the script has chosen RESP3.
  if result == nil then redis.setresp(2) end
  return {note, result or false}
end
-- The router drops what follows a line end in an error.
local function withNote(text) return (text:gsub('^[^\r\n]*', '%0' .. note)) end
if type(result) == 'string' then result = withNote(result)
elseif type(result) == 'table' and type(result.err) == 'string' then result.err = withNote(result.err) end
error(result, 0)
