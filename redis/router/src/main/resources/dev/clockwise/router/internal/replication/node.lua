-- The server-side part of ring replication. K1 to K19 are the rules in specs/design/replication.md.
--
-- This file has the order of the checks, and names the arguments of each operation. LuaSource replaces an @include line
-- with that file. Lua creates a function each time that its definition runs, so a file is included where it is needed.
-- Routers of different releases share a server, so the stored state, which node/state.lua describes, must not change.
local call, ARGV = redis.call, ARGV
local operation = ARGV[1]
local isTake = operation == 'take' or operation:sub(1, 5) == 'take-'
-- @include node/state.lua

-- At maxmemory, the server rejects a script's first write if it may allocate. SET XX detects that without changing
-- anything. PERSIST is a write that never allocates, so the writes after it are accepted.
local probe = not isTake and redis.pcall('SET', SCRATCH, '', 'XX')
local isFull = type(probe) == 'table' and probe.err and probe.err:find('OOM', 1, true)
if isTake or probe then call('PERSIST', STATE) end

---- Operations that check neither the incarnation nor the version ----

-- script: maps the SHA of a client's script to the SHA of its wrapped form, for other routers.
if operation == 'script' then
  local sha, wrappedSha = ARGV[2], ARGV[3]
  local MAX_STATE_FIELDS = 2048
  if call('HLEN', STATE) > MAX_STATE_FIELDS then forEachField(STATE, 'script ', deleteStateField) end
  return call('HSET', STATE, 'script ' .. sha, wrappedSha)
end

-- routers: returns the recent polls, so that routers can agree on a failure (K9).
if operation == 'routers' then return pruneAndListPolls() end

local storedIncarnation, storedVersion = loadState()

-- claim: gives a new or restarted server an incarnation (K11).
if operation == 'claim' then
  -- @include node/claim.lua
  local proposedIncarnation, publishedIncarnation, obsoleteState = ARGV[2], ARGV[3], ARGV[4]
  return claim(storedIncarnation, storedVersion, proposedIncarnation, publishedIncarnation, obsoleteState)
end

---- The incarnation check (K1) ----

-- All remaining operations start with these arguments, from the router's topology. The version has 19 digits, so
-- versions compare as strings. hintsSince is the version since which hints are recorded, or 0.
local incarnation, version, hintsSince = ARGV[2], ARGV[3], ARGV[4]

-- mark and restore: recreate a state that was evicted with its backup (K17). With an intact state, they act as enter.
if storedIncarnation ~= incarnation then
  if storedIncarnation or not wasStateEvicted(incarnation) then return {err = 'LOST incarnation'} end
  -- @include node/eviction.lua
  local marker = ARGV[5]
  if operation == 'mark' then return mark(marker) end
  if operation ~= 'restore' or not canRestore(marker, version) then return refuseUntilRestored(version) end
  restore(incarnation, version, hintsSince)
  storedVersion = version
end

-- poll: records the servers that a router cannot reach, even if its version is outdated. It continues as enter.
if operation == 'poll' then
  local router, unreachableServers = ARGV[5], ARGV[6]
  call('HSET', STATE, 'router ' .. router, call('TIME')[1] .. ' ' .. unreachableServers)
  backUpState()
end

---- The version check (K2) ----

if storedVersion > version then return {err = 'NEWER ' .. storedVersion} end
if storedVersion ~= version then
  -- Puts of older versions are rejected from now on, so their guards and floors are obsolete.
  call('UNLINK', GUARDS, FLOORS)
  if call('HGET', STATE, 'since') ~= hintsSince then
    call('UNLINK', HINTS)
    call('HSET', STATE, 'since', hintsSince, 'hints', 0)
  end
  call('HSET', STATE, 'version', version, 'refilled', 0, 'reports', 0)
  forEachField(STATE, 'high ', deleteStateField)
  pruneAndListPolls()
  backUpState()
end

---- Operations that have passed both checks ----

-- take: reads keys and a new sequence number on their primary (K3). take-elements avoids DUMP for collections.
-- With the suffix -resync, both also read LFU counters.
if isTake then
  -- @include node/take.lua
  local hintCount, firstKeyIndex = tonumber(ARGV[5]), 6
  return take(hintCount, firstKeyIndex, operation:find('-elements', 1, true), operation:find('-resync', 1, true))
end

-- put: writes the result of a take on a replica, except for keys that have a newer value (K4, K5).
if operation == 'put' then
  -- @include node/put.lua
  local primary, sequence, pairCount, firstPairIndex = ARGV[5], ARGV[6], tonumber(ARGV[7]), 8
  return put(version, primary, sequence, firstPairIndex, firstPairIndex + 2 * pairCount, isFull)
end

-- drop: deletes keys that have lost every in-sync copy. No write to them can be in flight under this version.
if operation == 'drop' then
  local firstKeyIndex = 5
  return call('UNLINK', unpack(ARGV, firstKeyIndex))
end

-- report: records the progress of a resync, so that no other router takes it over. It continues as enter.
if operation == 'report' then
  local copiedKeys = ARGV[5]
  call('HSET', STATE, 'refilled', copiedKeys)
  call('HINCRBY', STATE, 'reports', 1)
end

-- enter: only runs the checks above, and returns the status that ReplicationScript.Report describes.
local recordedHints, resyncedKeys, reportCount = unpack(call('HMGET', STATE, 'hints', 'refilled', 'reports'))
return {call('SCARD', HINTS), tonumber(recordedHints), tonumber(resyncedKeys), tonumber(reportCount), isFull and 1 or 0}
