// Explicit-state model checker for the resharding protocol (specs/design/resharding.md). Start at successors(), which
// lists the transitions. This file has the search; the state, invariants, routers and movers are in reshard/.
//
// The model has one key, two servers, two routers, two movers, and a topology document with compare-and-set. Versions
// are renumbered after every step (see canonicalize()), so publishes, moves, takeovers and cancellations are unbounded.
// Client operations, timeouts, restarts and lost fences are bounded by the parameters.
//
// These steps are merged, because merging them hides no violation (fineGrained=1 separates them):
//   - a client's request and its sending (a later start allows fewer linearizations);
//   - naming a connection and reading the fence (the connection is unusable in between);
//   - raising the fence, listing, killing, and the PING round trip (later changes at the source are never copied);
//   - starting to track and scanning;
//   - a cleanup's read of the document and its first UNLINK.
// States that differ only by swapping the routers or the movers count as one (symmetry=0 disables this).
//
// usage: reshard [NAME=VALUE ...] [without=RULE ...]    README.md lists the parameters.
#include "reshard/movers.h"
#include "reshard/routers.h"

// Emits cancellations, lost fences, server restarts and the expiry of the key.
static void environmentSteps(const State& before) {
  Document doc = before.doc[before.latest];
  if (doc.kind != PLAIN && enabled[ABANDON]) {
    State state = before;
    publish(state, PLAIN, doc.owner);
    describeStep("the move is canceled: v%d plain(%c)", traceVersion(state.latest), serverName(doc.owner));
    emit(state);
  }
  if (before.fenceLossesLeft)
    for (int server = 0; server < 2; server++)
      if (before.fence[server]) {
        State state = before;
        state.fenceLossesLeft--;
        state.fence[server] = 0;
        describeStep("the fence at %c is lost", serverName(server));
        emit(state);
      }
  // A restart keeps the data, drops connections and their commands, and may bring back an old fence.
  if (before.serverRestartsLeft)
    for (int server = 0; server < 2; server++) {
      // A process that sees the new run ID reads the store, which is equivalent to a fence at the latest version.
      State state = before;
      state.serverRestartsLeft--;
      state.fence[server] = enabled[RUN_ID] ? state.latest : 1;
      for (int routerId = 0; routerId < 2; routerId++) {
        Router& router = state.router[routerId];
        if (router.conn[server].cmd && router.conn[server].cmd == router.op) outcomeUnknown(state, routerId);
        router.conn[server] = router.abandoned[server] = Connection{};
      }
      for (Mover& mover : state.mover) {
        if (mover.conn[server].cmd && isCopying(mover)) mover.dirty = 1;
        mover.conn[server] = mover.abandoned[server] = Connection{};
        if (mover.tracking == server + 1) mover.pendingInvalidation = mover.pendingAtPing = mover.tracking = 0;
      }
      describeStep("%c restarts", serverName(server));
      emit(state);
    }
  if (before.expiriesLeft) {
    State state = before;
    state.expiriesLeft--;
    state.expired = 1;
    vector<u64> all;
    for (int i = 0; i < state.linearizationCount; i++) collectLinearizations(state, state.linearizations[i], all);
    for (u64& linearization : all)
      if (linearization & HAS_EXPIRY) linearization &= ~0xffffULL;
    setLinearizations(state, all);
    for (int server = 0; server < 2; server++)
      if (state.value[server] & HAS_EXPIRY) {
        state.value[server] = 0;
      }
    describeStep("the key expires");
    emit(state);
  }
}

static void successors(const State& state) {
  nextStates.clear();
  nextLabels.clear();
  nextTraceVersions.clear();
  traceVersions[state.latest + 1] = traceVersions[state.latest] + 1;
  for (int routerId = 0; routerId < routerCount; routerId++) {
    readDocument(state, routerId);
    callAndSend(state, routerId);
    restartRouter(state, routerId);
    for (int server = 0; server < 2; server++) {
      connectRouter(state, routerId, server);
      renameForHold(state, routerId, server);
      serveRouter(state, routerId, server);
    }
  }
  for (int moverId = 0; moverId < moverCount; moverId++) moverSteps(state, moverId);
  environmentSteps(state);
}

static u64 hashOf(const State& state) {
  const u8* bytes = (const u8*)&state;
  size_t size = sizeOf(state);
  u64 hash = size * 0x9E3779B97F4A7C15ULL, word;
  for (size_t i = 0; i < size; i += 8) {
    word = 0;
    memcpy(&word, bytes + i, min<size_t>(8, size - i));
    hash = (hash ^ word) * 0xff51afd7ed558ccdULL;
    hash ^= hash >> 32;
  }
  hash *= 0xc4ceb9fe1a85ec53ULL;
  hash ^= hash >> 29;
  return hash ? hash : 1;
}

// An open-addressing set of state hashes, which can also store each state's ID.
struct VisitedSet {
  vector<u64> key;
  vector<u32> id;
  u64 mask, count = 0;
  bool storesIds;

  VisitedSet(int bits, bool withIds)
      : key(1ULL << bits), id(withIds ? 1ULL << bits : 0), mask((1ULL << bits) - 1), storesIds(withIds) {}

  u32 insert(u64 hash, u32 nextId, bool& isNew) {
    u64 i = hash & mask;
    while (key[i] && key[i] != hash) i = (i + 1) & mask;
    isNew = !key[i];
    if (isNew) {
      key[i] = hash;
      count++;
      if (storesIds) id[i] = nextId;
    }
    return storesIds ? id[i] : 0;
  }
};

static vector<State> roots;
static vector<u32> parent;
static vector<u16> successorIndex;

static void printTrace(u32 id, bool includeNext) {
  vector<u16> path;
  while (parent[id] != ~0u) {
    path.push_back(successorIndex[id]);
    id = parent[id];
  }
  reverse(path.begin(), path.end());
  State state = roots[id];
  string message = violation;
  tracing = true;
  printf("  start: A=%x B=%x, v%d plain(%c)\n", state.value[0], state.value[1], state.latest,
         serverName(state.doc[state.latest].owner));
  traceVersions[1] = 1;
  int i = 0;
  for (u16 choice : path) {
    successors(state);
    State next = nextStates[choice];
    printf("  %2d %-72s A=%x B=%x\n", ++i, nextLabels[choice].c_str(), next.value[0], next.value[1]);
    state = next;
    copy(nextTraceVersions[choice].begin(), nextTraceVersions[choice].end(), traceVersions);
  }
  if (includeNext) {
    violation.clear();
    successors(state);
  }
  printf("  => %s\n", message.c_str());
  tracing = false;
}

// Parses the arguments and searches breadth-first. Returns the exit code, or 9 (see main).
static int search(int argc, char** argv) {
  roots.clear();
  parent.clear();
  successorIndex.clear();
  fill(enabled, enabled + RULE_COUNT, true);
  int ops = 2, routerTimeouts = 1, moverTimeouts = 1, routerRestarts = 1, fenceLosses = 0, serverRestarts = 0,
      expiries = 0, liveness = 0, maxMillionStates = 40, bits = 0, initialValues = 7, moves = 99, progress = 0,
      noFences = 0;
  string disabledRules;
  for (int i = 1; i < argc; i++) {
    string argument = argv[i];
    size_t equals = argument.find('=');
    string name = argument.substr(0, equals), value = argument.substr(equals + 1);
    int number = atoi(value.c_str());
    if (name == "without") {
      int rule = 0;
      while (rule < RULE_COUNT && value != RULE_NAMES[rule]) rule++;
      if (rule == RULE_COUNT) {
        fprintf(stderr, "unknown rule %s\n", value.c_str());
        return 2;
      }
      enabled[rule] = false;
      disabledRules += " without " + value;
    } else if (name == "ops")
      ops = number;
    else if (name == "routerTimeouts")
      routerTimeouts = number;
    else if (name == "moverTimeouts")
      moverTimeouts = number;
    else if (name == "routerRestarts")
      routerRestarts = number;
    else if (name == "fenceLosses")
      fenceLosses = number;
    else if (name == "serverRestarts")
      serverRestarts = number;
    else if (name == "expiries")
      expiries = number;
    else if (name == "opKinds")
      opKindMask = number;
    else if (name == "maxMillionStates")
      maxMillionStates = number;
    else if (name == "liveness")
      liveness = number;
    else if (name == "initialValues")
      initialValues = number;
    else if (name == "fineGrained")
      fineGrained = number;
    else if (name == "pause")
      allowPauses = number;
    else if (name == "moves")
      moves = number;
    else if (name == "progress")
      progress = number;
    else if (name == "noFences") {
      noFences = number;
      enabled[FENCE_S] = enabled[FENCE_T] = false;
      disabledRules += " with no fences at all";
    } else if (name == "routers")
      routerCount = number, useSymmetry = false;
    else if (name == "movers")
      moverCount = number, useSymmetry = false;
    else if (name == "symmetry")
      useSymmetry = number && useSymmetry;
    else {
      fprintf(stderr, "unknown argument %s\n", argument.c_str());
      return 2;
    }
  }
  u64 maxStates = (u64)maxMillionStates * 1000000;
  for (bits = 20; (1ULL << bits) < maxStates * 3 / 2; bits++)
    ;
  printf(
      "ops=%d routerTimeouts=%d moverTimeouts=%d routerRestarts=%d fenceLosses=%d serverRestarts=%d "
      "expiries=%d opKinds=%d%s\n",
      ops, routerTimeouts, moverTimeouts, routerRestarts, fenceLosses, serverRestarts, expiries, opKindMask,
      disabledRules.c_str());
  fflush(stdout);
  // The initial states: the key is absent, present, or present with an expiry.
  for (int initial = 0; initial < 3; initial++)
    if (initialValues >> initial & 1) {
      if (initial == 2 && !expiries) continue;
      if (initial == 1 && expiries) continue;
      State state;
      memset(&state, 0, sizeof state);
      state.value[0] = initial == 0 ? 0 : initial == 1 ? 7 : 7 | HAS_EXPIRY;
      state.latest = 1;
      state.doc[1] = Document{PLAIN, 0};
      state.fence[0] = state.fence[1] = !noFences;
      state.nextOp = 1;
      state.opsLeft = ops;
      state.routerTimeoutsLeft = routerTimeouts;
      state.moverTimeoutsLeft = moverTimeouts;
      state.routerRestartsLeft = routerRestarts;
      state.fenceLossesLeft = fenceLosses;
      state.serverRestartsLeft = serverRestarts;
      state.expiriesLeft = expiries;
      state.movesLeft = moves;
      state.linearizationCount = 1;
      state.linearizations[0] = state.value[0];
      for (Router& router : state.router) {
        router.version = 1;
        router.conn[0].status = router.conn[1].status = READY;
        router.conn[0].name = router.conn[1].name = 1;
      }
      canonicalize(state);
      roots.push_back(state);
    }
  auto startTime = chrono::steady_clock::now();
  auto seconds = [&] { return chrono::duration<double>(chrono::steady_clock::now() - startTime).count(); };
  VisitedSet seen(bits, liveness);
  vector<u8> level, nextLevel;
  vector<u32> ids, nextIds;
  vector<u32> edgeFrom, edgeTo;
  vector<u8> goal;
  bool isNew, limitReached = false;
  int depth = 0;
  auto store = [](vector<u8>& buffer, const State& state) {
    size_t size = sizeOf(state);
    buffer.insert(buffer.end(), (const u8*)&state, (const u8*)&state + size);
  };
  // The liveness goal: no move is running, all requests have ended, and all routers are current and connected to the
  // owner. Returns one bit per owner for which the state is a goal.
  auto goalOf = [&](const State& state) {
    Document doc = state.doc[state.latest];
    if (doc.kind != PLAIN) return (u8)0;
    for (int i = 0; i < routerCount; i++)
      if (const Router& router = state.router[i];
          router.op || router.version != state.latest || router.conn[doc.owner].status != READY)
        return (u8)0;
    // If the number of moves is limited, either owner is accepted.
    return (u8)(moves < 99 ? 3 : 1 << doc.owner);
  };
  for (State& state : roots) {
    seen.insert(hashOf(state), parent.size(), isNew);
    ids.push_back(parent.size());
    parent.push_back(~0u);
    successorIndex.push_back(0);
    store(level, state);
    if (liveness) goal.push_back(goalOf(state));
  }
  auto report = [&](u32 id, bool inSuccessor) {
    if (useSymmetry) return 9;
    printf("VIOLATION after %d steps (%llu states, %.0f s)\n", depth + !inSuccessor, (unsigned long long)seen.count,
           seconds());
    printTrace(id, inSuccessor);
    return 1;
  };
  while (!level.empty() && !limitReached) {
    nextLevel.clear();
    nextIds.clear();
    size_t offset = 0;
    for (u32 id : ids) {
      State state;
      memset(&state, 0, sizeof state);
      memcpy(&state, &level[offset], FIXED_SIZE);
      memcpy(state.linearizations, &level[offset + FIXED_SIZE], state.linearizationCount * 8);
      offset += sizeOf(state);
      violation.clear();
      successors(state);
      if (!violation.empty()) return report(id, true);
      for (size_t choice = 0; choice < nextStates.size(); choice++) {
        const State& successor = nextStates[choice];
        u32 successorId = seen.insert(hashOf(successor), parent.size(), isNew);
        if (liveness) {
          edgeFrom.push_back(id);
          edgeTo.push_back(successorId);
        }
        if (!isNew) continue;
        parent.push_back(id);
        successorIndex.push_back(choice);
        if (liveness) goal.push_back(goalOf(successor));
        checkOwnerValue(successor);
        if (!violation.empty()) return report(parent.size() - 1, false);
        store(nextLevel, successor);
        nextIds.push_back(parent.size() - 1);
      }
      if (seen.count > maxStates) {
        limitReached = true;
        break;
      }
    }
    level.swap(nextLevel);
    ids.swap(nextIds);
    depth++;
    if (progress)
      fprintf(stderr, "level %d: %llu states, %zu new, %.0f s\n", depth, (unsigned long long)seen.count, ids.size(),
              seconds());
  }
  printf("%s: %llu states, %d levels, %.0f s\n",
         limitReached ? "no violation up to the bound (NOT exhausted)" : "CLEAN, exhausted",
         (unsigned long long)seen.count, depth, seconds());
  // Liveness: search backward from the goals, which must be reachable from every state.
  if (liveness && !limitReached) {
    size_t size = goal.size();
    vector<u32> firstEdge(size + 1), predecessors(edgeTo.size());
    for (u32 successor : edgeTo) firstEdge[successor + 1]++;
    for (size_t i = 0; i < size; i++) firstEdge[i + 1] += firstEdge[i];
    {
      vector<u32> pos(firstEdge.begin(), firstEdge.end() - 1);
      for (size_t edge = 0; edge < edgeTo.size(); edge++) predecessors[pos[edgeTo[edge]]++] = edgeFrom[edge];
    }
    for (int owner = 0; owner < 2; owner++) {
      vector<u8> reachesGoal(size);
      vector<u32> stack;
      for (size_t i = 0; i < size; i++)
        if (goal[i] >> owner & 1) {
          reachesGoal[i] = 1;
          stack.push_back(i);
        }
      while (!stack.empty()) {
        u32 id = stack.back();
        stack.pop_back();
        for (u32 edge = firstEdge[id]; edge < firstEdge[id + 1]; edge++)
          if (!reachesGoal[predecessors[edge]]) {
            reachesGoal[predecessors[edge]] = 1;
            stack.push_back(predecessors[edge]);
          }
      }
      size_t stuck = count(reachesGoal.begin(), reachesGoal.end(), 0);
      printf("plain(%s), every call ended, both routers serving: reachable from all but %zu states\n",
             moves < 99 ? "A or B"
             : owner    ? "B"
                        : "A",
             stuck);
      if (stuck && useSymmetry) return 9;
      if (stuck) {
        violation = "STUCK";
        printTrace(find(reachesGoal.begin(), reachesGoal.end(), 0) - reachesGoal.begin(), false);
        return 1;
      }
    }
  }
  return 0;
}

int main(int argc, char** argv) {
  int code = search(argc, argv);
  // Code 9 means a violation under symmetry reduction. Search again without it, so that names in the trace are
  // stable.
  if (code == 9) {
    useSymmetry = false;
    code = search(argc, argv);
  }
  return code;
}
