-- Passes the keys of any command to useKey, checks its patterns and channels, and returns whether it may write.
-- If the call must not be made, the second result is its error reply.
local words, count, command = {...}, select('#', ...), (...):lower()
local padded = ' ' .. command .. ' '
local function is(names) return find(names, padded, 1, true) ~= nil end
local function word(index) return asText(words[index]) or '' end
local function use(from, to, step)
  local writes = not is' exists mget touch sinter sunion sdiff sintercard lcs zunion zinter zdiff zintercard xread xinfo object memory sort_ro json.mget '
  for i = from, math.min(to, count), step or 1 do useKey(command, words[i], writes) end
  return writes
end
local function useCounted(index, step) return use(index + 1, index + (tonumber(words[index]) or 0) * (step or 1), step) end
-- Calls an action with the position of the value of each of these options. Any other option has no value.
local function forEachOption(options, from, action)
  local i = from
  while i < count do
    local option = word(i):lower()
    if find(options, ' ' .. option .. ' ', 1, true) then
      i = i + 1
      if action(option, i) then return end
    end
    i = i + 1
  end
end

if replication ~= UNREPLICATED and is' select move copy ' then
  local database = is' select ' and word(2) or is' move ' and word(3) or '0'
  forEachOption(' db ', 4, function(_, i) if word(i) ~= '0' then database = word(i) end end)
  if database ~= '0' then return false, {err = 'ERR DB index is out of range: replication supports only database 0'} end
end

if is' del unlink exists mget touch sinter sunion sdiff sinterstore sunionstore sdiffstore pfcount pfmerge ' then
  return use(2, count)
elseif is' rpoplpush lmove rename renamenx copy smove brpoplpush blmove lcs zrangestore geosearchstore ts.createrule ts.deleterule ' then
  return use(2, 3)
elseif is' time ping echo select info acl client cluster command commandlog config function latency lolwut module script slowlog wait waitaof ' then
  return false
elseif is' publish spublish ' then
  -- The router sends a keyspace notification to the owner of its key.
  local channel = word(2)
  local key = match(channel, '^__keyspace@%d+__:(.*)') or match(channel, '^__keyevent@%d+__:') and word(3)
  return useKey(command, command == 'publish' and key or channel)
elseif is' pubsub ' and find(word(2):lower(), 'numsub', 1, true) then
  for i = 3, count do useKey(command, words[i]) end
  return false
elseif is' keys scan pubsub dbsize randomkey flushdb flushall swapdb ts.mget ts.mrange ts.mrevrange ts.queryindex '
  or find(command, '^ft%.') then
  local pattern = is' keys ' and word(2) or is' pubsub ' and asText(words[3]) or '*'
  if is' scan ' then
    forEachOption(' match count type ', 3, function(option, i) pattern = option == 'match' and word(i) or pattern end)
  end
  return guard and checkPattern(command, pattern)
elseif is' sort sort_ro georadius georadiusbymember ' then
  local writes = useKey(command, words[2])
  forEachOption(' by get store storedist ', is' sort sort_ro ' and 3 or 6, function(option, i)
    if option ~= 'by' and option ~= 'get' then writes = use(i, i)
    elseif guard and find(word(i), '*', 1, true) then checkPattern(command, word(i)) end
  end)
  return writes
elseif is' xread xreadgroup ' then
  forEachOption(' streams ', is' xread ' and 2 or 5, function(_, i) use(i, (i + count - 1) / 2) return true end)
  return is' xreadgroup '
elseif is' mset msetnx ' then return use(2, count, 2)
elseif is' json.mset ts.madd ' then return use(2, count, 3)
elseif is' blpop brpop bzpopmin bzpopmax json.mget ' then return use(2, count - 1)
elseif is' xgroup xinfo object memory pfdebug ' then return use(3, 3)
elseif is' bitop ' then return use(3, count)
elseif is' lmpop zmpop sintercard zunion zinter zdiff zintercard ' then return useCounted(2)
elseif is' blmpop bzmpop ' then return useCounted(3)
elseif is' zunionstore zinterstore zdiffstore ' then return use(2, 2) and useCounted(3)
elseif is' msetex ' then return useCounted(2, 2)
end

-- If the server denies or lacks COMMAND GETKEYS, the key is assumed to be the first argument.
local keys = native.pcall('COMMAND', 'GETKEYS', ...)
if keys.err and not (find(keys.err, 'no key arguments') or find(keys.err, 'Invalid ')) then return use(2, 2) end
for _, key in ipairs(keys) do useKey(command, key, true) end
return keys[1] ~= nil
