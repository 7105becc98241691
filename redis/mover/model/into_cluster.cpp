// Explicit-state model checker for a move from a standalone source into one shard of a Redis Cluster.
//
// One key, the claim, the source, two members (A and B), two movers, one router and one document.
// Versions are renumbered after every step. Attempts, client writes and failovers are bounded.
//
// The "claim" is a key that marks the cluster's data as this move's copies. A mover "pins" the primary and replica that
// it sees at the start of an attempt. Start at successors(), which lists the transitions, and violationOf(). A
// transition copies `from` to `state`, changes the copy, and passes it to emit().
//
// Simplifications:
//  - Sealing the source (raising its fence, killing outdated connections and the PING; M6 and M7) is one step.
//    reshard.cpp checks its parts.
//  - A client write is one step. A router may ignore the store indefinitely, which covers writes in flight.
//  - Only a mover's connection to its pinned primary is represented, because the others never write.
//  - Listing and killing at one member are one step: an older connection named in between fails its version check.
//
// usage: into_cluster [attempts=N] [writes=N] [failovers=N] [claims=1] [without=RULE ...]
#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <deque>
#include <functional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>
using namespace std;
using u8 = uint8_t;

// ---------------------------------------------------------------- rules (each can be disabled)
#define RULES(X) \
  X(SOURCE_FENCE)        /* the hold raises the fence at the source */ \
  X(ROUTE_AFTER_SWITCH)  /* routers use the cluster only after the cutover (off: from the hold on) */ \
  X(CHECK_VERSION)       /* a mover connection checks its version in the store */ \
  X(NAME_BEFORE_CHECK)   /* a mover connection sets its name before that check */ \
  X(KILL_AT_PRIMARY)     /* older movers are killed at the pinned primary */ \
  X(KILL_AT_REPLICAS)    /* older movers are killed at every other member */ \
  X(KILL_ON_CANCEL)      /* a cleanup also kills older movers */ \
  X(REQUIRE_CLAIM)       /* a move refuses a cluster that has keys but no claim */ \
  X(CANCEL_UNDER_CLAIM)  /* a cleanup deletes keys only under the claim */ \
  X(CLEAN_CLUSTER)       /* leftovers are deleted before the copy */ \
  X(RELEASE_LAST)        /* a cleanup deletes the keys before the claim */ \
  X(KEEP_AFTER_SWITCH)   /* after the cutover, a cleanup deletes only the claim */ \
  X(NO_RECONNECT)        /* a lost connection ends the attempt (off: reconnect under the same version) */ \
  X(STOP_ON_REDIRECT)    /* a redirect ends the attempt (off: it is ignored) */ \
  X(WAIT_FOR_REPLICAS)   /* WAIT follows the last copy */ \
  X(ALWAYS_WRITE)        /* every attempt writes at the primary, so WAIT also covers earlier attempts */ \
  X(PIN_LISTED_REPLICAS) /* replicas are pinned from the cluster view (off: only the connected ones) */ \
  X(SETTLED_VIEW)        /* a view is pinned only if every member owns slots or is a replica */ \
  X(SAME_ROLE)           /* before the cutover, the pinned primary is still a primary */ \
  X(SAME_REPLICATION_ID) /* before the cutover, the pinned primary has the same replication ID */ \
  X(VERIFY_AFTER_WAIT)   /* the role and the replication ID are checked after WAIT */ \
  X(KEEP_FENCE)          /* the source keeps its fence after the cutover */
#define AS_ENUM(name) name,
#define AS_TEXT(name) #name,
enum Rule { RULES(AS_ENUM) RULE_COUNT };
static const vector<string> RULE_NAMES = {RULES(AS_TEXT)};
static bool enabled[RULE_COUNT];
static bool checkClaims;  // also report a copy that has no claim

// ---------------------------------------------------------------- state
enum Document : u8 { PLAIN, COPYING, HOLDING, SWITCHED };
enum Value : u8 { ABSENT, FOREIGN, AFTER_SWITCH, ORIGINAL };  // higher values are client writes before the cutover
enum Standby : u8 { REPLICA, STALE_PRIMARY, DEMOTED };        // the member that does not own the slots
enum Command : u8 { NO_COMMAND, WRITE_KEY, SET_CLAIM, DELETE_CLAIM };
enum Task : u8 { MOVE, CANCEL, FINAL_CLEANUP };
enum Phase : u8 {
  IDLE, PIN, NAME, CHECK, KILL_PRIMARY, KILL_OTHER, CLAIM, CLEAN, RELEASE, DONE,
  SCAN, COPY, SEAL, LAST_COPY, WAIT, VERIFY, SWITCH
};
enum Violation : u8 { NO_VIOLATION, LOST, LATE_MOVER, LATE_ROUTER, FOREIGN_DELETED, UNCLAIMED };
static const char* VIOLATIONS[] = {
  "",
  "LOST OR RESURRECTED: the owner differs from the last write acknowledged before the cutover",
  "LATE MOVER: a mover changed the key after the cutover",
  "LATE ROUTER: the source acknowledged a write after the cutover",
  "FOREIGN DATA: a mover changed a key that no move had written",
  "UNCLAIMED: the primary holds a copy but no claim, so no mover may delete it"};
constexpr int MAX_BACKLOG = 16;

struct Data { u8 value : 7, claimed : 1; };
struct Connection { u8 member, name, command, value; };  // name: a version, or 0 while unnamed
struct Mover {
  u8 phase, task, version, dirty;
  u8 pinnedReplica, pinnedId;
  u8 unreplicated;  // backlog entries up to this connection's last write, which is all that WAIT covers
  Connection connection;
};
struct Router { u8 version, document, connected; };
struct State {
  u8 version, document;
  u8 source, fence, acknowledged;
  u8 owner, standby, replicationId[2], failovers;
  Data data[2];
  Data backlog[MAX_BACKLOG];  // successive contents of the owner that the replica has yet to apply
  u8 backlogSize;
  Router router;
  Mover movers[2];
  Connection orphans[2];  // closed by their movers, with a command still in flight
  u8 attemptsLeft, writesLeft, failoversLeft, violation;
};
static_assert(has_unique_object_representations_v<State>, "padding would make hashing and comparison unreliable");

// Receives each successor, with the actor and action to show in a trace.
static function<void(State, const char*, const char*)> emit;
static const char* MEMBERS[] = {"A", "B"};
static const char* MOVERS[] = {"mover 1", "mover 2"};

static bool actsAsPrimary(const State& state, int member) {
  return member == state.owner || state.standby == STALE_PRIMARY;
}
static bool hasConnectedReplica(const State& state, int member) {
  return member == state.owner && state.standby == REPLICA;
}

static u8 publish(State& state, Document document) {
  state.document = document;
  return ++state.version;
}

// ---------------------------------------------------------------- cluster
static void store(State& state, int member, Data data) {
  bool changed = memcmp(&state.data[member], &data, sizeof data) != 0;
  state.data[member] = data;
  if (!changed || !hasConnectedReplica(state, member)) return;
  if (state.backlogSize == MAX_BACKLOG) {
    fprintf(stderr, "into_cluster: raise MAX_BACKLOG for these bounds\n");
    exit(3);
  }
  state.backlog[state.backlogSize++] = data;
}

// Executes the command in flight and returns whether it is replicated. Deleting an absent key is not.
static bool execute(State& state, const Connection& connection) {
  Data data = state.data[connection.member];
  bool replicated;
  if (connection.command == WRITE_KEY) {
    replicated = data.value != ABSENT || connection.value != ABSENT;
    if (state.document == SWITCHED && data.value != connection.value) state.violation = LATE_MOVER;
    if (data.value == FOREIGN) state.violation = FOREIGN_DELETED;
    data.value = connection.value;
  } else {
    replicated = data.claimed || connection.command == SET_CLAIM;
    data.claimed = connection.command == SET_CLAIM;
  }
  store(state, connection.member, data);
  return replicated;
}

static void clusterSteps(const State& from) {
  int other = 1 - from.owner;
  if (from.backlogSize) {
    State state = from;
    state.data[other] = state.backlog[0];
    copy(state.backlog + 1, state.backlog + state.backlogSize, state.backlog);
    state.backlog[--state.backlogSize] = {};
    for (Mover& mover : state.movers) if (mover.unreplicated) mover.unreplicated--;
    emit(state, MEMBERS[other], "replicates one write");
  }
  if (from.failoversLeft && from.standby != STALE_PRIMARY) {  // even a member that has not resynchronized
    State state = from;
    state.failoversLeft--;
    state.owner = other;
    state.standby = STALE_PRIMARY;
    state.replicationId[other] = ++state.failovers;
    fill(begin(state.backlog), end(state.backlog), Data{});
    state.backlogSize = 0;
    for (Mover& mover : state.movers) mover.unreplicated = 0;  // the new history can pass any old offset
    emit(state, MEMBERS[other], "is promoted");
  }
  if (from.standby == STALE_PRIMARY) {
    State state = from;
    state.standby = DEMOTED;
    emit(state, MEMBERS[other], "learns of the failover and is demoted");
  }
  if (from.standby == DEMOTED) {
    State state = from;
    state.standby = REPLICA;
    state.data[other] = state.data[state.owner];
    state.replicationId[other] = state.replicationId[state.owner];
    emit(state, MEMBERS[other], "resynchronizes");
  }
  for (int i = 0; i < 2; i++) {
    const Connection& orphan = from.orphans[i];
    if (!orphan.command) continue;
    State state = from;
    state.orphans[i] = {};
    emit(state, MEMBERS[orphan.member], "discards the command of a closed connection");
    if (!actsAsPrimary(state, orphan.member)) continue;
    execute(state, orphan);
    emit(state, MEMBERS[orphan.member], "executes the command of a closed connection");
  }
}

// ---------------------------------------------------------------- router
static void routerSteps(const State& from) {
  const Router& router = from.router;
  if (!from.writesLeft) return;
  if (router.version != from.version) {
    State state = from;
    state.router = {state.version, state.document, false};
    emit(state, "the router", "reads the document");
  }
  if (router.document <= COPYING && !router.connected && from.fence <= router.version) {
    State state = from;
    state.router.connected = true;
    emit(state, "the router", "connects to the source and passes its fence");
  }
  u8 newValue = ORIGINAL + from.writesLeft;
  if (router.connected) {
    for (u8 value : {newValue, u8(ABSENT)}) {
      State state = from;
      state.writesLeft--;
      state.source = state.acknowledged = value;
      for (Mover& mover : state.movers) if (mover.phase == COPY || mover.phase == SEAL) mover.dirty = true;
      if (state.document == SWITCHED) state.violation = LATE_ROUTER;
      emit(state, "the router", value ? "sets the key at the source" : "deletes the key at the source");
    }
  }
  if (router.document == SWITCHED || (router.document == HOLDING && !enabled[ROUTE_AFTER_SWITCH])) {
    for (int member = 0; member < 2; member++) {
      if (!actsAsPrimary(from, member)) continue;
      State state = from;
      state.writesLeft--;
      Data data = state.data[member];
      if (state.document == SWITCHED) data.value = AFTER_SWITCH;
      else data.value = state.acknowledged = newValue;
      store(state, member, data);
      emit(state, MEMBERS[member], "acknowledges a client write");
    }
  }
}

// ---------------------------------------------------------------- movers
static void killOlder(State& state, const Mover& killer, int member) {
  if (killer.task != MOVE && !enabled[KILL_ON_CANCEL]) return;
  auto older = [&](const Connection& c) { return c.member == member && c.name && c.name < killer.version; };
  for (Connection& orphan : state.orphans) if (older(orphan)) orphan = {};
  // The victim has been superseded, so its compare-and-set would fail, and it can no longer write.
  for (Mover& mover : state.movers) if (older(mover.connection)) mover = {};
}

// Keeps the command of a closing connection in flight. Returns false if the model has no room for it.
static bool leaveInFlight(State& state, const Connection& connection) {
  if (!connection.command) return true;
  for (Connection& orphan : state.orphans) {
    if (orphan.command) continue;
    orphan = connection;
    return true;
  }
  return false;
}

static void startSteps(const State& from, int index) {
  if (!from.attemptsLeft) return;
  for (Task task : {MOVE, CANCEL, FINAL_CLEANUP}) {
    if ((task == FINAL_CLEANUP) != (from.document == SWITCHED)) continue;
    State state = from;
    state.attemptsLeft--;
    if (task == MOVE) publish(state, COPYING);
    if (task == CANCEL && state.document != PLAIN) publish(state, PLAIN);
    Mover& mover = state.movers[index];
    mover.phase = PIN;
    mover.task = task;
    mover.version = state.version;
    emit(state, MOVERS[index],
         task == MOVE     ? "publishes copying"
         : task == CANCEL ? "cancels"
                          : "cleans up after the cutover");
  }
}

static void pinSteps(const State& from, int index) {
  for (int member = 0; member < 2; member++) {
    if (!actsAsPrimary(from, member)) continue;
    State state = from;
    Mover& mover = state.movers[index];
    mover.connection.member = member;
    mover.phase = enabled[NAME_BEFORE_CHECK] ? NAME : CHECK;
    if (mover.task == MOVE) {
      // A stale primary still lists its successor as a replica. The successor lists none until the demotion.
      bool listed = member != state.owner || state.standby != STALE_PRIMARY;
      if (!listed && enabled[SETTLED_VIEW]) continue;
      mover.pinnedReplica = enabled[PIN_LISTED_REPLICAS] ? listed : hasConnectedReplica(state, member);
      mover.pinnedId = state.replicationId[member];
    }
    if (mover.pinnedReplica)
      emit(state, MOVERS[index], member ? "pins primary B and replica A" : "pins primary A and replica B");
    else emit(state, MOVERS[index], member ? "pins primary B" : "pins primary A");
  }
}

// Delivers the mover's command and returns a description of the result.
static const char* deliver(State& state, Mover& mover) {
  Connection sent = mover.connection;
  mover.connection.command = mover.connection.value = 0;
  if (!actsAsPrimary(state, sent.member)) {
    if (enabled[STOP_ON_REDIRECT]) mover = {};
    return "is redirected";
  }
  if (execute(state, sent) && mover.task == MOVE) mover.unreplicated = state.backlogSize;
  return "has its command executed";
}

// Takes the next protocol step and returns its description, or null if the mover can only wait or stop.
static const char* advance(State& state, Mover& mover) {
  Connection& connection = mover.connection;
  int primary = connection.member;
  Data data = state.data[primary];
  bool superseded = mover.version != state.version;
  switch (mover.phase) {
    case NAME:
      connection.name = mover.version;
      mover.phase = enabled[NAME_BEFORE_CHECK] ? CHECK : KILL_PRIMARY;
      return "names its connection";
    case CHECK:
      if (superseded && enabled[CHECK_VERSION]) return nullptr;
      mover.phase = enabled[NAME_BEFORE_CHECK] ? KILL_PRIMARY : NAME;
      return enabled[CHECK_VERSION] ? "finds its version in the store" : "skips the version check";
    case KILL_PRIMARY:
      if (enabled[KILL_AT_PRIMARY]) killOlder(state, mover, primary);
      mover.phase = KILL_OTHER;
      return enabled[KILL_AT_PRIMARY] ? "kills older movers at its primary" : "skips the kill at its primary";
    case KILL_OTHER:
      if (enabled[KILL_AT_REPLICAS]) killOlder(state, mover, 1 - primary);
      mover.phase = CLAIM;
      return enabled[KILL_AT_REPLICAS] ? "kills older movers at the other member"
                                       : "skips the kill at the other member";
    case CLAIM:
      if (!actsAsPrimary(state, primary) && enabled[STOP_ON_REDIRECT]) return nullptr;
      if (mover.task != MOVE) {
        if (!data.claimed && enabled[CANCEL_UNDER_CLAIM]) return nullptr;
        mover.phase = enabled[RELEASE_LAST] ? CLEAN : RELEASE;
        return "reads the claim";
      }
      if (!data.claimed && data.value != ABSENT && enabled[REQUIRE_CLAIM]) return nullptr;
      mover.phase = CLEAN;
      if (data.claimed && !enabled[ALWAYS_WRITE]) return "finds the claim";
      connection.command = SET_CLAIM;
      return "sends the claim";
    case CLEAN: {  // SCAN is not redirected, even at a replica
      bool keep = (mover.task == MOVE && !enabled[CLEAN_CLUSTER]) ||
                  (mover.task == FINAL_CLEANUP && enabled[KEEP_AFTER_SWITCH]);
      mover.phase = mover.task == MOVE ? SCAN : enabled[RELEASE_LAST] ? RELEASE : DONE;
      if (keep || data.value == ABSENT) return "has no key to delete";
      connection.command = WRITE_KEY;
      return "sends UNLINK for the key";
    }
    case RELEASE:
      connection.command = DELETE_CLAIM;
      mover.phase = enabled[RELEASE_LAST] ? DONE : CLEAN;
      return "sends UNLINK for the claim";
    case SCAN:
      mover.dirty = state.source != ABSENT;
      mover.phase = COPY;
      return "tracks and scans the source";
    case COPY:
      if (superseded) return nullptr;
      mover.version = publish(state, HOLDING);
      mover.phase = SEAL;
      return "publishes holding";
    case SEAL:
      if (enabled[SOURCE_FENCE]) state.fence = max(state.fence, mover.version);
      if (state.router.version < mover.version) state.router.connected = false;
      mover.phase = LAST_COPY;
      return "seals the source";
    case LAST_COPY:
      if (mover.dirty) return nullptr;
      mover.phase = enabled[VERIFY_AFTER_WAIT] ? WAIT : VERIFY;
      return "completes the last copy";
    case WAIT:
      if (enabled[WAIT_FOR_REPLICAS] && mover.pinnedReplica &&
          (!hasConnectedReplica(state, primary) || mover.unreplicated))
        return nullptr;
      mover.phase = enabled[VERIFY_AFTER_WAIT] ? VERIFY : SWITCH;
      return enabled[WAIT_FOR_REPLICAS] ? "passes WAIT" : "skips WAIT";
    case VERIFY:
      if (enabled[SAME_ROLE] && !actsAsPrimary(state, primary)) return nullptr;
      if (enabled[SAME_REPLICATION_ID] && state.replicationId[primary] != mover.pinnedId) return nullptr;
      mover.phase = enabled[VERIFY_AFTER_WAIT] ? SWITCH : WAIT;
      return "accepts its primary as unchanged";
    case SWITCH:
      if (superseded) return nullptr;
      publish(state, SWITCHED);
      if (!enabled[KEEP_FENCE]) state.fence = 0;
      mover.phase = RELEASE;
      mover.task = FINAL_CLEANUP;
      return "publishes the cutover";
    default:
      return nullptr;
  }
}

static void moverSteps(const State& from, int index) {
  const Mover& mover = from.movers[index];
  if (mover.phase == IDLE) return startSteps(from, index);
  if (State state = from; leaveInFlight(state, mover.connection)) {
    if (!enabled[NO_RECONNECT] && mover.connection.command && mover.connection.name == state.version) {
      emit(state, MOVERS[index], "loses its connection, reconnects and sends the command again");
    }
    state.movers[index] = {};
    emit(state, MOVERS[index], "stops, dies or loses its connection");
  }
  if (mover.phase == PIN) return pinSteps(from, index);
  if (mover.dirty && !mover.connection.command) {
    State state = from;
    state.movers[index].dirty = false;
    state.movers[index].connection.command = WRITE_KEY;
    state.movers[index].connection.value = state.source;
    emit(state, MOVERS[index], "reads the source and sends the copy");
  }
  State state = from;
  const char* action =
      mover.connection.command ? deliver(state, state.movers[index]) : advance(state, state.movers[index]);
  if (action) emit(state, MOVERS[index], action);
}

// ---------------------------------------------------------------- search
static void successors(const State& from) {
  clusterSteps(from);
  routerSteps(from);
  for (int index = 0; index < 2; index++) moverSteps(from, index);
  if (from.document == COPYING || from.document == HOLDING) {
    State state = from;
    publish(state, PLAIN);
    emit(state, "an operator or router", "abandons the move");
  }
}

static int violationOf(const State& state) {
  if (state.violation) return state.violation;
  Data data = state.data[state.owner];
  if (state.document == SWITCHED)
    return data.value == state.acknowledged || data.value == AFTER_SWITCH ? NO_VIOLATION : LOST;
  if (state.document == PLAIN && state.source != state.acknowledged) return LOST;
  if (data.value >= ORIGINAL && !data.claimed && checkClaims) return UNCLAIMED;
  return NO_VIOLATION;
}

// Makes equivalent states equal: only the order of versions matters, and movers and orphans are interchangeable.
static State canonical(State state) {
  if (!state.writesLeft) {
    state.router = {};
    state.fence = 0;
  }
  if (state.router.document == COPYING) state.router.document = PLAIN;
  u8* versions[] = {&state.version, &state.fence, &state.router.version, &state.orphans[0].name, &state.orphans[1].name,
                    &state.movers[0].version, &state.movers[0].connection.name,
                    &state.movers[1].version, &state.movers[1].connection.name};
  uint64_t used = 1;
  for (u8* version : versions) used |= 1ULL << *version;
  for (u8* version : versions) *version = __builtin_popcountll(used & ((1ULL << *version) - 1));
  if (memcmp(&state.movers[0], &state.movers[1], sizeof(Mover)) > 0) swap(state.movers[0], state.movers[1]);
  if (memcmp(&state.orphans[0], &state.orphans[1], sizeof(Connection)) > 0) swap(state.orphans[0], state.orphans[1]);
  return state;
}

static uint64_t fingerprint(const State& original) {
  State state = canonical(original);
  return max<uint64_t>(1, hash<string_view>()({reinterpret_cast<const char*>(&state), sizeof state}));
}

class FingerprintSet {
  vector<uint64_t> slots = vector<uint64_t>(1 << 16);
  size_t count = 0;

  uint64_t& slotOf(uint64_t key) {
    size_t mask = slots.size() - 1, i = key & mask;
    while (slots[i] && slots[i] != key) i = (i + 1) & mask;
    return slots[i];
  }

 public:
  bool add(uint64_t key) {
    uint64_t& slot = slotOf(key);
    if (slot) return false;
    slot = key;
    if (++count * 3 > slots.size() * 2) {
      vector<uint64_t> old(slots.size() * 2);
      old.swap(slots);
      for (uint64_t kept : old) if (kept) slotOf(kept) = kept;
    }
    return true;
  }
};

struct Origin { uint32_t parent, choice; };  // a state is successor number `choice` of state `parent`

static string describe(Data data) {
  const char* names[] = {"-", "foreign", "new"};
  string value = data.value < ORIGINAL ? names[data.value] : to_string(data.value - ORIGINAL + 1);
  return data.claimed ? value + "+claim" : value;
}

static void printStep(const string& step, const State& state) {
  printf("  %-70s source=%s A=%s B=%s\n", step.c_str(), describe({state.source, false}).c_str(),
         describe(state.data[0]).c_str(), describe(state.data[1]).c_str());
}

// Prints the steps that lead to a state and returns that state.
static State printTrace(const vector<State>& roots, const deque<Origin>& origins, size_t id) {
  if (id < roots.size()) {
    printStep("start: A is the primary", roots[id]);
    return roots[id];
  }
  State previous = printTrace(roots, origins, origins[id].parent), reached{};
  uint32_t choice = 0;
  emit = [&](State state, const char* actor, const char* action) {
    if (choice++ != origins[id].choice) return;
    reached = state;
    printStep(string(actor) + " " + action, state);
  };
  successors(previous);
  return reached;
}

static int search(const vector<State>& roots) {
  FingerprintSet seen;
  for (const State& root : roots) seen.add(fingerprint(root));
  deque<State> queue(roots.begin(), roots.end());
  deque<Origin> origins(roots.size());
  uint32_t id = 0, choice = 0, switched = 0;
  emit = [&](State state, const char*, const char*) {
    if (seen.add(fingerprint(state))) {
      queue.push_back(state);
      origins.push_back({id, choice});
    }
    choice++;
  };
  for (; !queue.empty(); queue.pop_front(), id++) {
    const State& state = queue.front();
    if (int violation = violationOf(state)) {
      printf("VIOLATION (%zu states)\n", origins.size());
      printTrace(roots, origins, id);
      printf("  => %s\n", VIOLATIONS[violation]);
      return 1;
    }
    switched += state.document == SWITCHED;
    choice = 0;
    successors(state);
  }
  if (!switched) {
    printf("  => STUCK: no run reaches the cutover\n");
    return 1;
  }
  printf("CLEAN, exhausted: %u states, %u of them after the cutover\n", id, switched);
  return 0;
}

int main(int argc, char** argv) {
  fill(begin(enabled), end(enabled), true);
  State empty{};
  empty.version = empty.fence = 1;
  empty.source = empty.acknowledged = ORIGINAL;
  empty.router = {1, PLAIN, true};
  empty.attemptsLeft = empty.failoversLeft = 2;
  empty.writesLeft = 1;
  for (int i = 1; i < argc; i++) {
    string argument = argv[i];
    size_t equals = argument.find('=');
    string name = argument.substr(0, equals), value = argument.substr(equals + 1);
    auto rule = find(RULE_NAMES.begin(), RULE_NAMES.end(), value);
    if (name == "without" && rule != RULE_NAMES.end()) enabled[rule - RULE_NAMES.begin()] = false;
    else if (name == "attempts") empty.attemptsLeft = atoi(value.c_str());
    else if (name == "writes") empty.writesLeft = atoi(value.c_str());
    else if (name == "failovers") empty.failoversLeft = atoi(value.c_str());
    else if (name == "claims") checkClaims = value == "1";
    else {
      fprintf(stderr, "into_cluster: unknown argument %s\n", argv[i]);
      return 2;
    }
  }
  State occupied = empty;
  occupied.data[0].value = occupied.data[1].value = FOREIGN;
  return search({empty, occupied});
}
