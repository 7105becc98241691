-- Defines checkKey and checkPattern. The rule is that of InternalPlacement.affinity, and GuardRule encodes its settings.
local tagPattern, emptyTagPattern, tagEndsWithLine, followsTags, tagPrefixes, shardPrefixes =
  cmsgpack.unpack(argument:sub(37))

local function tagOf(key)
  if tagEndsWithLine then key = key:gsub('\194\133', '\n'):gsub('\226\128[\168\169]', '\n') end
  return tagPattern and match(key, tagPattern) or emptyTagPattern and match(key, emptyTagPattern)
end

local function longestPrefix(prefixes, text)
  for i = 1, #prefixes do
    if find(text, prefixes[i], 1, true) == 1 then return prefixes[i] end
  end
end

-- Returns the bytes that determine a key's owner, and the shard prefixes of its start and of its tag.
local function groupOf(key)
  local tagPrefix = tagPrefixes[1] and longestPrefix(tagPrefixes, key)
  if tagPrefix then return tagPrefix, true end
  local byStart = not shardPrefixes or longestPrefix(shardPrefixes, key)
  local tag = (byStart or followsTags) and tagOf(key)
  local byTag = followsTags and tag and longestPrefix(shardPrefixes, tag) or nil
  return (byStart or byTag) and (tag or key) or '', byStart, byTag
end

-- A script without keys belongs to the unsharded keys, if there are any.
local ownGroup, ownByStart, ownByTag = shardPrefixes and ''
if declaredKeys[1] then ownGroup, ownByStart, ownByTag = groupOf(declaredKeys[1]) end

checkKey = function(command, key)
  local group, byStart, byTag = groupOf(key)
  -- A rehearsal also needs the keys that share a tag under different shard prefixes.
  if group ~= ownGroup or guard ~= ENFORCE and (byStart ~= ownByStart or byTag ~= ownByTag) then
    violate(tostring(group == ownGroup) .. tostring(byStart) .. ' ' .. tostring(byTag), '!', command, key)
  end
end

checkPattern = function(command, pattern)
  local start = match(pattern, '^[^*?[\\]*')
  local function hasLonger(prefixes)
    for i = 1, #prefixes do
      if #prefixes[i] > #start and find(prefixes[i], start, 1, true) == 1 then return true end
    end
  end
  local isUnsharded = shardPrefixes and groupOf(start) == ''
  local hasOneGroup = (longestPrefix(tagPrefixes, start) or tagOf(start) or isUnsharded and not followsTags)
    and not hasLonger(tagPrefixes) and not (isUnsharded and hasLonger(shardPrefixes))
  if start == pattern or hasOneGroup then return checkKey(command, start) end
  local MAX_PATTERNS = 16
  if #violations < MAX_PATTERNS and not violations['*' .. start] then
    violations[#violations + 1] = start
    violate('*' .. start, '*', command, start)
  end
end
