// Explicit-state model checker for the reshard protocol (copy ahead, then switch once).
//
// One key, two servers (0 and 1), two routers, two movers, one document in a store with compare-and-set.
// Versions are renumbered after every step (see canonical()), so the number of publishes, reshards, takeovers and
// cancels is NOT bounded; bounded are client operations, lost connections, restarts and lost fences (see Budget).
//
// Steps are merged where the merged run can do at least as much harm (fine=1 keeps them apart):
//  - a client's call and its sending (a later call allows fewer explanations);
//  - name + fence read of a new connection (until the fence is read the connection can do nothing);
//  - raise + list + kill, and PING + PONG after it (changes at S after that moment are then never copied);
//  - tracking on + scan; a removal's reading of the document and its first UNLINK.
// Routers and movers are interchangeable (sym=0 switches that reduction off); a trace is searched again without it.
//
// usage: reshard [ops=N] [lost=N] [mlost=N] [restart=N] [flush=N] [reboot=N] [expire=N] [kinds=MASK] [max=MILLIONS]
//                [live=1] [moves=N] [routers=1] [movers=1] [fine=1] [sym=0] [nofence=1] [pause=1] [no=RULE ...]          no=RULE switches one rule off (mutation)
#include <algorithm>
#include <chrono>
#include <cstdarg>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string>
#include <type_traits>
#include <vector>
using namespace std;
typedef uint8_t u8; typedef uint16_t u16; typedef uint32_t u32; typedef uint64_t u64;

// ---------------------------------------------------------------- rules (each can be switched off)
enum Rule {
  NAME_FIRST,    // a new connection names itself before it reads the fence
  OBEY_FENCE,    // ... and sends nothing else unless fence <= the version it acts under
  ABSENT_FENCE,  // no fence on the server: confirm the version with the store first
  RUN_ID,        // an unknown run id counts as no fence (off: a restarted server brings back an old fence, and it counts)
  SEAL_T_FIRST,  // T is sealed before the copy begins (off: only during the hold)
  FENCE_T,       // sealing T raises its fence
  KILL_T,        // sealing T kills every other mover connection there
  FENCE_S,       // sealing S raises its fence
  KILL_S,        // sealing S kills each router connection named with an older version
  SEAL_BOTH,     // the hold seals T for routers too, not only S
  LIST_AFTER,    // the list of connections to kill is taken after the fence is raised
  OWN_LOST,      // a mover kills its own lost connection before it writes at T again
  OWN_VERSION,   // a mover acts under the version that it published itself (off: under the latest it can read)
  CLEAN_T,       // leftovers at T are deleted before the copy
  TRACK,         // keys changed after the scan began are copied again
  PING,          // the list of changed keys is completed by a PING after S is sealed
  STRIKE_FIRST,  // a key is struck off the list before it is read at S (off: when its copy is answered)
  RETRACK,       // a lost tracking connection means: begin again (off: switch tracking on and go on)
  FLUSH_T,       // a flush at T during the copy means: begin again
  CAS,           // the switch is a compare-and-set on the mover's version
  SWITCH_LAST,   // after the switch was sent nothing more is written at T under that version
  HOLD,          // routers hold commands in the holding state
  CLEAN_PLAIN,   // leftovers elsewhere are removed in the plain state only
  ABSTTL,        // copies carry the absolute expiry
  NO_RESEND,     // a command whose bytes may have left is never sent again
  ABANDON,       // anybody may end a copy or a hold
  RULES };
static const char* RULE_NAME[RULES] = {"NAME_FIRST","OBEY_FENCE","ABSENT_FENCE","RUN_ID","SEAL_T_FIRST","FENCE_T","KILL_T","FENCE_S",
  "KILL_S","SEAL_BOTH","LIST_AFTER","OWN_LOST","OWN_VERSION","CLEAN_T","TRACK","PING","STRIKE_FIRST","RETRACK","FLUSH_T","CAS","SWITCH_LAST","HOLD",
  "CLEAN_PLAIN","ABSTTL","NO_RESEND","ABANDON"};
static bool on[RULES], fine, pauses, symmetric = true;
static int routers = 2, movers = 2;

// ---------------------------------------------------------------- state
enum DocKind : u8 { NODOC, PLAIN, COPYING, HOLDING };            // COPYING: routers act as in PLAIN
enum ConnState : u8 { NONE, NAMED, READY, UNNAMED_READY };       // NAMED: fence not read yet. The last only without NAME_FIRST
enum OpKind : u8 { SET = 1, DEL, GET, APPEND, FLUSHALL };                 // FLUSHALL goes to both servers
enum MoverCmd : u8 { RESTORE = 1, UNLINK };
enum Phase : u8 { IDLE, RAISE_T, LIST_T, KILL_T_NOW, CLEAN, TRACK_ON, SCAN, COPY, RAISE_S, LIST_S, KILL_S_NOW, PING_S, PONG, LAST, SWITCH, REMOVER };
static const u16 VOLATILE = 0x8000;                              // the value has an expiry

struct Doc { u8 kind, owner; };
struct Conn { u8 state, name, cmd, condemned; u16 value; };      // condemned: bit m = on the kill list of mover m.
                                                                 // name: the version it carries; on a mover's lost connection 1 = it still knows its id
struct Router { Conn conn[2], lost[2]; u8 view, op; };           // lost: closed by us, its bytes still wait at the server
struct Mover { Conn conn[2], lost[2]; u8 version, phase, changed, tracking, unsent, atPing, lateSwitch, pad; };
struct State {
  u16 value[2]; u8 fence[2];
  u8 latest; u8 expired;
  Doc doc[14];
  Router router[2]; Mover mover[2];
  u8 kind[5], caller[5], open, nextOp;                           // operations 1..4; open: not answered (or outcome unknown)
  u8 opsLeft, lostLeft, moverLostLeft, restartLeft, flushLeft, rebootLeft, expireLeft, configs, movesLeft, unused[3];
  u64 config[24];                                                // possible linearizations: value | done mask | result per router
};
static_assert(has_unique_object_representations_v<State>, "padding would spoil the hash");
static const size_t HEAD = offsetof(State, config);
static size_t sizeOf(const State& s) { return HEAD + s.configs * 8; }

static string violation; static bool tracing; static char label[200];
static int shown[16], renumbered[16]; static vector<vector<int>> nextShown;  // real version numbers, for traces only
static int V(int v) { return shown[v]; }
static void violate(const string& w) { if (violation.empty()) violation = w; }
static const char* OPN[] = {"", "SET", "DEL", "GET", "APPEND", "FLUSHALL"};
static char SV(int n) { return "AB"[n]; }

// ---------------------------------------------------------------- linearizability
static u16 apply(u8 kind, int op, u16& v) {                      // executes an operation on a value, returns its answer
  u16 digits = v & 0x7fff;
  switch (kind) {
    case SET: v = op; return 0;
    case DEL: v = 0; return digits ? 1 : 0;
    case FLUSHALL: v = 0; return 0;
    case GET: return digits;
    default:  v = digits ? (u16)((digits << 4 | op) & 0x7fff) | (v & VOLATILE) : op; return v & 0x7fff;
  }
}
static bool waiting(const State& s, int op) { return s.router[s.caller[op]].op == op; }
static u64 linearize(const State& s, u64 c, int op) {
  u16 v = c & 0xffff, result = apply(s.kind[op], op, v);
  c = (c & ~0xffffULL) | v | 1ULL << (16 + op);
  if (waiting(s, op)) c |= (u64)result << (24 + 16 * s.caller[op]);
  return c;
}
static void closure(const State& s, u64 c, vector<u64>& out) {   // c and everything reachable by linearizing open operations
  out.push_back(c);
  for (int op = 1; op < 5; op++) if ((s.open >> op & 1) && !(c >> (16 + op) & 1)) closure(s, linearize(s, c, op), out);
}
static void setConfigs(State& s, vector<u64>& v) {
  sort(v.begin(), v.end()); v.erase(unique(v.begin(), v.end()), v.end());
  if (v.size() > 24) { fprintf(stderr, "too many linearizations\n"); exit(3); }
  s.configs = v.size(); memset(s.config, 0, sizeof s.config); copy(v.begin(), v.end(), s.config);
}
static void answer(State& s, int r, int op, u16 result) {
  static vector<u64> all, keep; all.clear(); keep.clear(); u64 mask = 0xffffULL << (24 + 16 * r);
  for (int i = 0; i < s.configs; i++) closure(s, s.config[i], all);
  for (u64 c : all) if ((c >> (16 + op) & 1) && (u16)(c >> (24 + 16 * r)) == result) keep.push_back(c & ~mask & ~(1ULL << (16 + op)));
  if (keep.empty()) { char b[90]; sprintf(b, "NOT LINEARIZABLE: R%d's %s#%d answered %x", r + 1, OPN[s.kind[op]], op, result); violate(b); }
  else setConfigs(s, keep);
  s.open &= ~(1 << op); s.router[r].op = 0;
}
static void outcomeUnknown(State& s, int r) {                    // the client is told so; the operation stays open for ever
  static vector<u64> v; v.assign(s.config, s.config + s.configs);
  for (u64& c : v) c &= ~(0xffffULL << (24 + 16 * r));
  setConfigs(s, v); s.router[r].op = 0;
}
static void checkAuthority(const State& s) {                     // the value at the present owner must be explainable
  u16 v = s.value[s.doc[s.latest].owner];
  for (int i = 0; i < s.configs; i++) if ((u16)s.config[i] == v) return;
  static vector<u64> all; all.clear(); for (int i = 0; i < s.configs; i++) closure(s, s.config[i], all);
  for (u64 c : all) if ((u16)c == v) return;
  char b[90]; sprintf(b, "LOST OR RESURRECTED: the owner %c holds %x", SV(s.doc[s.latest].owner), v); violate(b);
}

// ---------------------------------------------------------------- canonical form: versions are renumbered
static bool underWay(const State& s, int op) {                   // its bytes may still be executed
  for (const Router& r : s.router) for (int n = 0; n < 2; n++) if (r.conn[n].cmd == op || r.lost[n].cmd == op) return true;
  return false;
}
static void swapListed(State& s) {
  auto f = [](Conn& c) { c.condemned = (c.condemned >> 1 & 1) | (c.condemned << 1 & 2); };
  for (int n = 0; n < 2; n++) { for (Router& r : s.router) f(r.conn[n]), f(r.lost[n]); for (Mover& m : s.mover) f(m.conn[n]), f(m.lost[n]); }
}
static void stop(Mover& q) {                                      // forget everything; what was sent still waits at the server
  for (int n = 0; n < 2; n++) { if (q.conn[n].cmd) q.lost[n] = q.conn[n]; q.conn[n] = Conn{}; q.lost[n].name = 0; }
  q.version = q.phase = q.changed = q.tracking = q.unsent = q.atPing = 0;
}
// States that can do the same from now on are made equal. Only with the rules that make them so, and not with fine=1.
static void simplify(State& s) {
  if (fine || !on[OBEY_FENCE] || !on[ABSENT_FENCE] || !on[RUN_ID] || !on[OWN_VERSION] || !on[CAS] || !on[SWITCH_LAST] || !on[NAME_FIRST]) return;
  for (Router& r : s.router) {
    int n = s.doc[r.view].owner; Conn& idle = r.conn[1 - n];
    if (idle.state && !idle.cmd) idle = Conn{};                    // an idle connection elsewhere is no better than a new one later
    if (!r.conn[0].state && !r.conn[1].state && !r.op && (s.fence[n] > r.view || !s.fence[n])) r.view = s.latest; // must read the document first
  }
  for (int m = 0; m < 2; m++) {
    Mover& q = s.mover[m]; const Mover& o = s.mover[1 - m]; if (q.phase == IDLE) continue;
    if (q.phase == REMOVER) { bool older = (o.phase == RAISE_T || o.phase == LIST_T) && o.version > q.version; q.version = older ? 0 : s.latest; continue; }
    if (q.version == s.latest) continue;                          // an overtaken mover can publish nothing any more, only write at T
    int T = 1 - s.doc[q.version].owner;
    if (q.phase == SWITCH || (!q.conn[T].state && (s.fence[T] > q.version || !s.fence[T]))) { stop(q); continue; }
    if (q.phase > COPY) { q.phase = COPY; q.tracking = s.doc[q.version].owner + 1; }
  }
}
static void canonical(State& s) {
  simplify(s);
  bool used[16] = {}, needDoc[16] = {}, sealing[16] = {};
  used[s.latest] = needDoc[s.latest] = true;
  for (Router& r : s.router) used[r.view] = needDoc[r.view] = true;
  for (Mover& m : s.mover) {
    if (m.lateSwitch && m.lateSwitch != s.latest && on[CAS]) m.lateSwitch = 0;
    if (m.lateSwitch) used[m.lateSwitch] = needDoc[m.lateSwitch] = true;
    if (m.version) used[m.version] = true, needDoc[m.version] |= m.phase != REMOVER;
    if (m.phase >= RAISE_S && m.phase <= LIST_S) sealing[m.version] = true;
  }
  for (int n = 0; n < 2; n++) if (s.fence[n]) {                   // only compared with the versions of those who may connect
    bool matters[16] = {}; matters[s.latest] = true;
    for (int v = 1; v < s.latest; v++) matters[v] = used[v] && (fine || s.restartLeft);
    for (Router& r : s.router) if (s.doc[r.view].owner == n) matters[r.view] = true;
    for (Mover& m : s.mover) if (m.version && s.doc[m.version].owner != n) matters[m.version] = true;
    while (!matters[s.fence[n]]) s.fence[n]++; }
  for (Router& r : s.router) for (int n = 0; n < 2; n++) for (Conn* c : {&r.conn[n], &r.lost[n]})
    while (c->name && !sealing[c->name]) c->name--;               // only compared with the version of a mover about to seal
  u8 map[16] = {}; int k = 0; Doc d[14] = {};
  for (int v = 1; v <= s.latest; v++) if (used[v]) { map[v] = ++k; if (needDoc[v]) d[k] = s.doc[v]; if (v < s.latest && d[k].kind == COPYING) d[k].kind = PLAIN; }
  if (tracing) for (int v = 1; v <= s.latest; v++) if (map[v]) renumbered[map[v]] = shown[v];
  memcpy(s.doc, d, sizeof d); s.latest = map[s.latest];
  for (u8& f : s.fence) f = map[f];
  for (Router& r : s.router) { r.view = map[r.view]; for (int n = 0; n < 2; n++) { r.conn[n].name = map[r.conn[n].name]; r.lost[n].name = map[r.lost[n].name]; } }
  for (Mover& m : s.mover) { m.version = map[m.version]; m.lateSwitch = map[m.lateSwitch]; }
  for (int op = 1; op < s.nextOp; op++) {
    bool inAll = s.open >> op & 1; for (int i = 0; i < s.configs; i++) inAll = inAll && (s.config[i] >> (16 + op) & 1);
    if (inAll && !waiting(s, op) && !underWay(s, op)) { s.open &= ~(1 << op); for (int i = 0; i < s.configs; i++) s.config[i] &= ~(1ULL << (16 + op)); }
    if (!(s.open >> op & 1) && !underWay(s, op)) s.kind[op] = 0;
    if (!waiting(s, op)) s.caller[op] = 0;
  }
  if (!symmetric) return;
  if (memcmp(&s.mover[0], &s.mover[1], sizeof(Mover)) > 0) { swap(s.mover[0], s.mover[1]); swapListed(s); }
  if (memcmp(&s.router[0], &s.router[1], sizeof(Router)) > 0) {
    swap(s.router[0], s.router[1]);
    for (int op = 1; op < s.nextOp; op++) s.caller[op] = s.router[1].op == op;
    static vector<u64> v; v.clear(); for (int i = 0; i < s.configs; i++) { u64 c = s.config[i]; v.push_back((c & 0xffffff) | (c >> 24 & 0xffff) << 40 | (c >> 40 & 0xffff) << 24); }
    setConfigs(s, v);
  }
}

// ---------------------------------------------------------------- successor collection
static vector<State> nextStates; static vector<string> nextLabels;
static void say(const char* f, ...) { if (!tracing) return; va_list a; va_start(a, f); vsnprintf(label, sizeof label, f, a); va_end(a); }
static void emit(State& s) { canonical(s); nextStates.push_back(s); if (tracing) nextLabels.push_back(label), nextShown.emplace_back(renumbered, renumbered + 16); }

static void publish(State& s, u8 kind, u8 owner) { s.latest++; s.doc[s.latest] = Doc{kind, owner}; }
static void changedAt(State& s, int n) {                          // the server will name the key on every tracking connection
  for (Mover& m : s.mover) if (m.tracking == n + 1 && on[TRACK]) { if (fine) m.unsent = 1; else if (m.phase < LAST) m.changed = 1; }
}
static void execute(State& s, int op, int n, u16& result) {
  u16 before = s.value[n]; result = apply(s.kind[op], op, s.value[n]);
  if (s.kind[op] != GET && (before || s.value[n])) changedAt(s, n);
  if (s.kind[op] == FLUSHALL && on[FLUSH_T]) for (Mover& m : s.mover) if (m.tracking == 2 - n && m.phase < LAST) m.changed = 1;
}
static void moverWrite(State& s, const Conn& c, int n) {
  s.value[n] = c.cmd == UNLINK ? 0 : c.value;
  if (s.expired && (s.value[n] & VOLATILE)) s.value[n] = 0;       // RESTORE ABSTTL with an expiry in the past
  changedAt(s, n);
}

// ---------------------------------------------------------------- routers
int KINDS = 15;
static bool mayUse(const State& s, int n, u8 version) {           // the check of a new connection at server n
  if (!on[OBEY_FENCE]) return true;
  if (!s.fence[n] && on[ABSENT_FENCE]) return version == s.latest; // confirmed with the store
  return s.fence[n] <= version;
}
static void readDocument(const State& s0, int r) {
  if (s0.router[r].view == s0.latest) return;
  State s = s0; s.router[r].view = s.latest; say("R%d reads the document: v%d", r + 1, V(s.latest)); emit(s);
}
static void sendOp(State& s, int r, int op, int n) { s.router[r].conn[n].cmd = op; say("R%d (v%d) sends %s#%d to %c", r + 1, V(s.router[r].view), OPN[s.kind[op]], op, SV(n)); emit(s); }
static void callAndSend(const State& s0, int r) {
  const Router& r0 = s0.router[r]; Doc d = s0.doc[r0.view]; int n = d.owner;
  bool ready = r0.conn[n].state == READY && !r0.conn[0].cmd && !r0.conn[1].cmd && (d.kind != HOLDING || !on[HOLD]);
  if (r0.op) { if (ready) { State s = s0; sendOp(s, r, r0.op, n); } return; }
  if (!s0.opsLeft || !(ready || fine)) return;
  int o = 1 - n; bool both = r0.conn[o].state == READY || (r0.conn[o].state == NONE && mayUse(s0, o, r0.view));
  for (int k = SET; k <= FLUSHALL; k++) if (KINDS >> (k - 1) & 1) {
    if (k == FLUSHALL && (!both || fine)) continue;
    State s = s0; int op = s.nextOp++; s.opsLeft--; s.router[r].op = op; s.kind[op] = k; s.caller[op] = r; s.open |= 1 << op;
    if (k == FLUSHALL) { Conn& c = s.router[r].conn[o]; if (!c.state) c = Conn{READY, r0.view, 0, 0, 0}; c.cmd = op; }
    if (!fine) sendOp(s, r, op, n); else { say("a client calls %s#%d at R%d", OPN[k], op, r + 1); emit(s); } }
}
static void connectRouter(const State& s0, int r, int n) {        // name the connection, read the fence, only then use it
  const Router& r0 = s0.router[r]; u8 state = r0.conn[n].state;
  if (s0.doc[r0.view].owner != n) return;
  if (s0.fence[n] > r0.view && r0.view == s0.latest) violate("REFUSED: a router with the latest version");
  auto to = [&](u8 next, u8 name) { State s = s0; s.router[r].conn[n] = Conn{next, name, 0, 0, 0}; return s; };
  if (on[NAME_FIRST]) {
    if (state == NONE && fine) { State s = to(NAMED, r0.view); say("R%d connects to %c, names the connection v%d", r + 1, SV(n), V(r0.view)); emit(s); }
    if (state == (fine ? NAMED : NONE) && mayUse(s0, n, r0.view)) { State s = to(READY, fine ? r0.conn[n].name : r0.view); s.router[r].conn[n].condemned = r0.conn[n].condemned;
      say("R%d connects to %c as v%d, reads fence v%d: may use it", r + 1, SV(n), V(r0.view), V(s0.fence[n])); emit(s); }
  } else {
    if (state == NONE && mayUse(s0, n, r0.view)) { State s = to(UNNAMED_READY, 0); say("R%d connects to %c, reads fence v%d: may use it (no name yet)", r + 1, SV(n), V(s0.fence[n])); emit(s); }
    if (state == UNNAMED_READY) { State s = to(READY, r0.view); say("R%d names its connection to %c v%d", r + 1, SV(n), V(r0.view)); emit(s); }
  }
}
static void renameForHold(const State& s0, int r, int n) {        // runs behind everything sent before on that connection
  const Router& r0 = s0.router[r]; const Conn& c = r0.conn[n]; Doc d = s0.doc[r0.view];
  if (d.kind != HOLDING || (c.state != READY && c.state != NAMED) || c.cmd || c.name >= r0.view) return;
  State s = s0; s.router[r].conn[n].name = r0.view; say("%c: the connection of R%d is now named v%d", SV(n), r + 1, V(r0.view)); emit(s);
}
static void serveRouter(const State& s0, int r, int n) {
  const Router& r0 = s0.router[r];
  if (int op = r0.conn[n].cmd) {
    { State s = s0; u16 result; s.router[r].conn[n].cmd = 0; execute(s, op, n, result);
      if (r0.op == op && s.router[r].conn[1 - n].cmd != op) answer(s, r, op, result);
      say("%c executes %s#%d of R%d, answers %x", SV(n), OPN[s0.kind[op]], op, r + 1, result); emit(s); }
    if (s0.lostLeft && !r0.lost[n].cmd) {
      State s = s0; Router& q = s.router[r]; s.lostLeft--; q.lost[n] = q.conn[n]; q.conn[n] = Conn{}; if (on[NO_RESEND] && q.op == op) outcomeUnknown(s, r);
      say("R%d closes its connection to %c (timeout); %s#%d still waits there", r + 1, SV(n), OPN[s0.kind[op]], op); emit(s); }
  }
  if (int op = r0.lost[n].cmd) { State s = s0; u16 result; s.router[r].lost[n] = Conn{}; execute(s, op, n, result); say("%c executes the late %s#%d of R%d", SV(n), OPN[s0.kind[op]], op, r + 1); emit(s); }
}
static void restartRouter(const State& s0, int r) {
  const Router& r0 = s0.router[r]; if (!s0.restartLeft || r0.conn[0].cmd || r0.conn[1].cmd) return;
  for (int v = 1; v < r0.view; v++) if (s0.doc[v].kind) {
    State s = s0; Router& q = s.router[r]; s.restartLeft--; q.view = v; q.conn[0] = q.conn[1] = Conn{}; if (q.op) outcomeUnknown(s, r);
    say("R%d restarts with an old document: v%d", r + 1, V(v)); emit(s); }
}

// ---------------------------------------------------------------- movers
static const char* cmdName(const Conn& c) { return c.cmd == UNLINK ? "UNLINK" : "RESTORE"; }
static bool copying(const Mover& q) { return (q.phase >= SCAN && q.phase <= LAST) || (!on[SEAL_T_FIRST] && q.phase >= RAISE_T && q.phase <= KILL_T_NOW); }
static void raiseFence(State& s, int n, u8 version) { s.fence[n] = max(s.fence[n], version); }
static void listMovers(State& s, int m, int T) {                  // every mover connection at T that is older than m, m's own lost ones too
  for (Mover& q : s.mover) { if (q.conn[T].state && q.version < s.mover[m].version) q.conn[T].condemned |= 1 << m; if (q.lost[T].cmd) q.lost[T].condemned |= 1 << m; }
}
static void listRouters(State& s, int m, int S) {                 // every named router connection at S with an older version
  for (Router& q : s.router) for (Conn* c : {&q.conn[S], &q.lost[S]}) if ((c->state == NAMED || c->state == READY) && c->name < s.mover[m].version) c->condemned |= 1 << m;
}
static void killListed(State& s, int m, int n, bool really) {     // CLIENT KILL ID, acknowledged
  u8 bit = 1 << m; auto hit = [&](Conn& c) { bool h = c.condemned & bit; c.condemned &= ~bit; return h && really; };
  for (int r = 0; r < 2; r++) { Router& q = s.router[r]; if (hit(q.conn[n])) { if (q.conn[n].cmd && q.conn[n].cmd == q.op) outcomeUnknown(s, r); q.conn[n] = Conn{}; } if (hit(q.lost[n])) q.lost[n] = Conn{}; }
  for (Mover& q : s.mover) { if (hit(q.conn[n])) { if (q.conn[n].cmd && copying(q)) q.changed = 1; q.conn[n] = Conn{}; } if (hit(q.lost[n])) q.lost[n] = Conn{}; }
}
static void scan(State& s, int m, int S) { Mover& q = s.mover[m]; q.tracking = S + 1; q.phase = COPY; q.changed = s.value[S] != 0; }
static void serveMover(const State& s0, int m, int n) {           // its writes are executed, lost, executed late
  const Mover& m0 = s0.mover[m]; char me = '1' + m;
  if (m0.conn[n].cmd) {
    Conn c = m0.conn[n];
    { State s = s0; Mover& q = s.mover[m]; q.conn[n].cmd = 0; q.conn[n].value = 0; moverWrite(s, c, n);
      if (q.phase == CLEAN) { q.phase = TRACK_ON; if (!fine) scan(s, m, 1 - n); }
      else if (q.phase == REMOVER) stop(q);
      else if (!on[STRIKE_FIRST]) q.changed = 0;
      say("%c executes %s %x of M%c", SV(n), cmdName(c), c.value, me); emit(s); }
    if (s0.moverLostLeft && !m0.lost[n].cmd) { State s = s0; Mover& q = s.mover[m]; s.moverLostLeft--; q.lost[n] = c; q.lost[n].name = 1; q.conn[n] = Conn{}; if (copying(q)) q.changed = 1;
      say("M%c closes its connection to %c (timeout); %s %x still waits there", me, SV(n), cmdName(c), c.value); emit(s); }
  }
  if (m0.lost[n].cmd) { State s = s0; Conn c = m0.lost[n]; s.mover[m].lost[n] = Conn{}; moverWrite(s, c, n); say("%c executes the late %s %x of M%c", SV(n), cmdName(c), c.value, me); emit(s); }
}
static void write(State& s, int m, int T, u8 cmd, u16 value) {
  Mover& q = s.mover[m]; if (on[OWN_LOST] && q.lost[T].name) q.lost[T] = Conn{};   // kill the lost connection first
  q.conn[T].cmd = cmd; q.conn[T].value = value;
}
static void beginMove(const State& s0, int m) {
  if (!s0.movesLeft) return;
  State s = s0; u8 owner = s.doc[s.latest].owner; Mover& q = s.mover[m]; if (s.movesLeft < 99) s.movesLeft--; publish(s, COPYING, owner); q.version = s.latest; q.conn[1 - owner].state = READY;
  q.phase = !on[SEAL_T_FIRST] ? CLEAN : on[LIST_AFTER] ? RAISE_T : LIST_T;
  say("M%c publishes v%d copying(%c->%c)", '1' + m, V(s.latest), SV(owner), SV(1 - owner)); emit(s);
}
static void beginRemoval(const State& s0, int m) {
  Doc now = s0.doc[s0.latest]; int n = 1 - now.owner; if (now.kind != PLAIN && on[CLEAN_PLAIN]) return;
  State s = s0; Mover& q = s.mover[m]; q.version = s.latest; q.phase = REMOVER; q.conn[n].state = READY; q.conn[n].cmd = UNLINK;
  say("M%c sees v%d, sends UNLINK to %c (leftover)", '1' + m, V(s.latest), SV(n)); emit(s);
}
static void stopMover(const State& s0, int m) {                   // any doubt, a crash, a cancel
  const Mover& m0 = s0.mover[m]; bool busy = false;
  for (int n = 0; n < 2; n++) if (m0.conn[n].cmd) { busy = true; if (m0.lost[n].cmd) return; }
  if (busy && !s0.moverLostLeft) return;
  State s = s0; if (busy) s.moverLostLeft--; stop(s.mover[m]); say("M%c stops", '1' + m); emit(s);
}
static void moverSteps(const State& s0, int m) {
  for (int n = 0; n < 2; n++) serveMover(s0, m, n);
  const Mover& m0 = s0.mover[m]; char me = '1' + m;
  if (m0.lateSwitch) { State s = s0; u8 v = m0.lateSwitch; s.mover[m].lateSwitch = 0; publish(s, PLAIN, 1 - s0.doc[v].owner); say("the store executes the late switch of M%c: v%d plain(%c)", me, V(s.latest), SV(s.doc[s.latest].owner)); emit(s); }
  if (m0.phase == IDLE) { beginMove(s0, m); beginRemoval(s0, m); return; }
  stopMover(s0, m);
  if (m0.phase == REMOVER) return;

  int S = s0.doc[m0.version].owner, T = 1 - S; const Conn& t0 = m0.conn[T];
  if (t0.state == NONE && mayUse(s0, T, on[OWN_VERSION] ? m0.version : s0.latest)) { State s = s0; s.mover[m].conn[T].state = READY; say("M%c (v%d) connects to %c again, reads fence v%d: may write", me, V(m0.version), SV(T), V(s0.fence[T])); emit(s); }
  if (!m0.tracking && !on[RETRACK] && m0.phase >= COPY && m0.phase < LAST) { State s = s0; s.mover[m].tracking = S + 1; say("M%c switches tracking on again at %c and goes on", me, SV(S)); emit(s); }
  if (m0.unsent) { State s = s0; s.mover[m].unsent = 0; s.mover[m].changed = 1; say("%c names the changed key to M%c", SV(S), me); emit(s); }
  bool mayWrite = t0.state == READY && !t0.cmd;
  if (m0.phase >= COPY && m0.phase <= LAST && m0.changed && mayWrite) {
    State s = s0; u16 v = s.value[S]; if (on[STRIKE_FIRST]) s.mover[m].changed = 0; write(s, m, T, v ? RESTORE : UNLINK, on[ABSTTL] ? v : v & ~VOLATILE);
    say("M%c reads %x at %c and sends it to %c", me, v, SV(S), SV(T)); emit(s); }

  if (pauses && m0.version == s0.latest && (m0.phase == COPY || m0.phase == LAST)) { // a router that queues writes of big keys is only a slow router
    State s = s0; publish(s, COPYING, S); s.mover[m].version = s.latest; s.mover[m].phase = COPY;
    say("M%c publishes v%d copying (big keys are held, or the hold is given up) and keeps its copy", me, V(s.latest)); emit(s); }

  State s = s0; Mover& q = s.mover[m];
  switch (m0.phase) {
    case RAISE_T:
      if (on[FENCE_T]) raiseFence(s, T, m0.version);
      q.phase = on[LIST_AFTER] ? LIST_T : KILL_T_NOW; say("M%c raises the fence at %c to v%d", me, SV(T), V(s.fence[T]));
      if (!fine) { listMovers(s, m, T); killListed(s, m, T, on[KILL_T]); q.phase = on[SEAL_T_FIRST] ? CLEAN : LAST; say("M%c seals %c: fence v%d, older mover connections killed", me, SV(T), V(s.fence[T])); }
      emit(s); break;
    case LIST_T: listMovers(s, m, T); q.phase = on[LIST_AFTER] ? KILL_T_NOW : RAISE_T; say("M%c lists the mover connections at %c", me, SV(T)); emit(s); break;
    case KILL_T_NOW: killListed(s, m, T, on[KILL_T]); q.phase = on[SEAL_T_FIRST] ? CLEAN : PING_S; say("M%c kills them", me); emit(s); break;
    case CLEAN:
      if (!on[CLEAN_T]) { scan(s, m, S); say("M%c scans %c", me, SV(S)); emit(s); }
      else if (mayWrite) { write(s, m, T, UNLINK, 0); say("M%c cleans %c: sends UNLINK", me, SV(T)); emit(s); }
      break;
    case TRACK_ON: q.tracking = S + 1; q.phase = SCAN; say("M%c switches tracking on at %c", me, SV(S)); emit(s); break;
    case SCAN: { bool c = q.changed; scan(s, m, S); q.changed |= c; say("M%c scans %c: %s", me, SV(S), s.value[S] ? "finds the key" : "nothing"); emit(s); break; }
    case COPY:
      if (m0.version != s0.latest) break;
      publish(s, HOLDING, S); q.version = s.latest; q.phase = on[LIST_AFTER] ? RAISE_S : LIST_S; say("M%c publishes v%d holding(%c->%c)", me, V(s.latest), SV(S), SV(T)); emit(s); break;
    case RAISE_S:
      for (int n : {S, T}) if (on[FENCE_S] && (n == S || on[SEAL_BOTH])) raiseFence(s, n, m0.version);
      q.phase = on[LIST_AFTER] ? LIST_S : KILL_S_NOW; say("M%c raises the fence at %c to v%d", me, SV(S), V(s.fence[S]));
      if (!fine) { if (!m0.tracking) break; for (int n : {S, T}) if (n == S || on[SEAL_BOTH]) { listRouters(s, m, n); killListed(s, m, n, on[KILL_S]); } q.phase = on[SEAL_T_FIRST] ? LAST : RAISE_T; say("M%c seals %s: fence v%d, older router connections killed; PING, PONG", me, on[SEAL_BOTH] ? "A and B" : S ? "B" : "A", V(s.fence[S])); }
      emit(s); break;
    case LIST_S: listRouters(s, m, S); if (on[SEAL_BOTH]) listRouters(s, m, T); q.phase = on[LIST_AFTER] ? KILL_S_NOW : RAISE_S; say("M%c lists the router connections at %c older than v%d", me, SV(S), V(m0.version)); emit(s); break;
    case KILL_S_NOW: killListed(s, m, S, on[KILL_S]); if (on[SEAL_BOTH]) killListed(s, m, T, on[KILL_S]); q.phase = on[SEAL_T_FIRST] ? PING_S : RAISE_T; say("M%c kills them", me); emit(s); break;
    case PING_S:
      if (!on[PING]) { q.phase = LAST; say("M%c does not ping", me); emit(s); }
      else if (m0.tracking) { q.phase = PONG; q.atPing = m0.unsent; say("M%c sends PING on its tracking connection", me); emit(s); }
      break;
    case PONG: if (!m0.tracking) break; q.phase = LAST; if (q.atPing && q.unsent) { q.unsent = 0; q.changed = 1; } q.atPing = 0; say("PONG to M%c", me); emit(s); break;
    case LAST: if (m0.changed || t0.cmd) break; q.phase = SWITCH; q.tracking = q.unsent = 0; say("M%c sends the switch to the store", me); emit(s); break;
    case SWITCH: {
      bool done = m0.version == s.latest || !on[CAS];
      if (!on[SWITCH_LAST] && done) { State r = s0; r.mover[m].phase = LAST; r.mover[m].lateSwitch = m0.version; r.mover[m].changed = 1; say("M%c gets no answer from the store and copies again", me); emit(r); }
      stop(q); if (done) publish(s, PLAIN, T); say(done ? "the store switches: v%d plain(%c)" : "the store refuses the switch of M%3$c: latest is v%1$d", V(s.latest), SV(T), me); emit(s); break; }
  }
}

// ---------------------------------------------------------------- everything else that happens
static void otherSteps(const State& s0) {
  Doc now = s0.doc[s0.latest];
  if (now.kind != PLAIN && on[ABANDON]) { State s = s0; publish(s, PLAIN, now.owner); say("somebody abandons: v%d plain(%c)", V(s.latest), SV(now.owner)); emit(s); }
  if (s0.flushLeft) for (int n = 0; n < 2; n++) if (s0.fence[n]) { State s = s0; s.flushLeft--; s.fence[n] = 0; say("the fence at %c is lost", SV(n)); emit(s); }
  if (s0.rebootLeft) for (int n = 0; n < 2; n++) {               // data survives; connections and their bytes do not, the fence may be an old one
    State s = s0; s.rebootLeft--; s.fence[n] = on[RUN_ID] ? s.latest : 1; // who sees the new run id reads the document: as if the fence stood there
    for (int r = 0; r < 2; r++) { Router& q = s.router[r]; if (q.conn[n].cmd && q.conn[n].cmd == q.op) outcomeUnknown(s, r); q.conn[n] = q.lost[n] = Conn{}; }
    for (Mover& q : s.mover) { if (q.conn[n].cmd && copying(q)) q.changed = 1; q.conn[n] = q.lost[n] = Conn{};
      if (q.tracking == n + 1) q.unsent = q.atPing = q.tracking = 0; }
    say("%c restarts", SV(n)); emit(s); }
  if (s0.expireLeft) {
    State s = s0; s.expireLeft--; s.expired = 1; vector<u64> all;
    for (int i = 0; i < s.configs; i++) closure(s, s.config[i], all);
    for (u64& c : all) if (c & VOLATILE) c &= ~0xffffULL;
    setConfigs(s, all);
    for (int n = 0; n < 2; n++) if (s.value[n] & VOLATILE) { s.value[n] = 0; }
    say("the key's expiry passes"); emit(s); }
}
static void successors(const State& s) {
  nextStates.clear(); nextLabels.clear(); nextShown.clear(); shown[s.latest + 1] = shown[s.latest] + 1;
  for (int r = 0; r < routers; r++) { readDocument(s, r); callAndSend(s, r); restartRouter(s, r); for (int n = 0; n < 2; n++) { connectRouter(s, r, n); renameForHold(s, r, n); serveRouter(s, r, n); } }
  for (int m = 0; m < movers; m++) moverSteps(s, m);
  otherSteps(s);
}

// ---------------------------------------------------------------- search
static u64 hashOf(const State& s) {
  const u8* p = (const u8*)&s; size_t n = sizeOf(s); u64 h = n * 0x9E3779B97F4A7C15ULL, x;
  for (size_t i = 0; i < n; i += 8) { x = 0; memcpy(&x, p + i, min<size_t>(8, n - i)); h = (h ^ x) * 0xff51afd7ed558ccdULL; h ^= h >> 32; }
  h *= 0xc4ceb9fe1a85ec53ULL; h ^= h >> 29; return h ? h : 1;
}
struct Seen {                                                     // open addressing; remembers the number of each state
  vector<u64> key; vector<u32> id; u64 mask, count = 0; bool ids;
  Seen(int bits, bool withIds) : key(1ULL << bits), id(withIds ? 1ULL << bits : 0), mask((1ULL << bits) - 1), ids(withIds) {}
  u32 insert(u64 h, u32 next, bool& fresh) { u64 i = h & mask; while (key[i] && key[i] != h) i = (i + 1) & mask;
    fresh = !key[i]; if (fresh) { key[i] = h; count++; if (ids) id[i] = next; } return ids ? id[i] : 0; }
};
static vector<State> roots; static vector<u32> parent; static vector<u16> via;
static void printTrace(u32 id, bool includeNext) {
  vector<u16> path; while (parent[id] != ~0u) { path.push_back(via[id]); id = parent[id]; } reverse(path.begin(), path.end());
  State s = roots[id]; string keep = violation; tracing = true; printf("  start: A=%x B=%x, v%d plain(%c)\n", s.value[0], s.value[1], s.latest, SV(s.doc[s.latest].owner));
  shown[1] = 1; int i = 0; for (u16 a : path) { successors(s); State t = nextStates[a]; printf("  %2d %-72s A=%x B=%x\n", ++i, nextLabels[a].c_str(), t.value[0], t.value[1]); s = t; copy(nextShown[a].begin(), nextShown[a].end(), shown); }
  if (includeNext) { violation.clear(); successors(s); }
  printf("  => %s\n", keep.c_str()); tracing = false;
}
static int search(int argc, char** argv) {
  roots.clear(); parent.clear(); via.clear();
  fill(on, on + RULES, true); int ops = 2, lost = 1, mlost = 1, restart = 1, flush = 0, reboot = 0, expire = 0, live = 0, maxM = 40, bits = 0, start = 7, moves = 99, progress = 0, nofence = 0; string off;
  for (int i = 1; i < argc; i++) { string a = argv[i]; size_t e = a.find('='); string k = a.substr(0, e), v = a.substr(e + 1); int x = atoi(v.c_str());
    if (k == "no") { int r = 0; while (r < RULES && v != RULE_NAME[r]) r++; if (r == RULES) { fprintf(stderr, "no rule %s\n", v.c_str()); return 2; } on[r] = false; off += " without " + v; }
    else if (k == "ops") ops = x; else if (k == "lost") lost = x; else if (k == "mlost") mlost = x; else if (k == "restart") restart = x; else if (k == "flush") flush = x;
    else if (k == "reboot") reboot = x; else if (k == "expire") expire = x; else if (k == "kinds") KINDS = x; else if (k == "max") maxM = x; else if (k == "live") live = x; else if (k == "start") start = x; else if (k == "fine") fine = x; else if (k == "pause") pauses = x; else if (k == "moves") moves = x; else if (k == "progress") progress = x; else if (k == "nofence") { nofence = x; on[FENCE_S] = on[FENCE_T] = false; off += " with no fences at all"; } else if (k == "routers") routers = x, symmetric = false; else if (k == "movers") movers = x, symmetric = false; else if (k == "sym") symmetric = x && symmetric;
    else { fprintf(stderr, "what is %s?\n", a.c_str()); return 2; } }
  u64 maxStates = (u64)maxM * 1000000; for (bits = 20; (1ULL << bits) < maxStates * 3 / 2; bits++);
  printf("ops=%d lost=%d mlost=%d restart=%d flush=%d reboot=%d expire=%d kinds=%d%s\n", ops, lost, mlost, restart, flush, reboot, expire, KINDS, off.c_str()); fflush(stdout);
  for (int q = 0; q < 3; q++) if (start >> q & 1) {               // the key is absent, present, present with an expiry
    if (q == 2 && !expire) continue; if (q == 1 && expire) continue;
    State s; memset(&s, 0, sizeof s); s.value[0] = q == 0 ? 0 : q == 1 ? 7 : 7 | VOLATILE; s.latest = 1; s.doc[1] = Doc{PLAIN, 0}; s.fence[0] = s.fence[1] = !nofence; s.nextOp = 1;
    s.opsLeft = ops; s.lostLeft = lost; s.moverLostLeft = mlost; s.restartLeft = restart; s.flushLeft = flush; s.rebootLeft = reboot; s.expireLeft = expire; s.movesLeft = moves;
    s.configs = 1; s.config[0] = s.value[0]; for (Router& r : s.router) { r.view = 1; r.conn[0].state = r.conn[1].state = READY; r.conn[0].name = r.conn[1].name = 1; }
    canonical(s); roots.push_back(s); }
  auto t0 = chrono::steady_clock::now(); auto seconds = [&] { return chrono::duration<double>(chrono::steady_clock::now() - t0).count(); };
  Seen seen(bits, live); vector<u8> level, next; vector<u32> ids, nextIds; vector<u32> from, to; vector<u8> goal; bool fresh, full = false; int depth = 0;
  auto store = [](vector<u8>& v, const State& s) { size_t n = sizeOf(s); v.insert(v.end(), (const u8*)&s, (const u8*)&s + n); };
  auto goalOf = [&](const State& s) {                              // plain, every call ended, every router up to date and connected to the owner
    Doc d = s.doc[s.latest]; if (d.kind != PLAIN) return (u8)0;
    for (int i = 0; i < routers; i++) if (const Router& r = s.router[i]; r.op || r.view != s.latest || r.conn[d.owner].state != READY) return (u8)0;
    return (u8)(moves < 99 ? 3 : 1 << d.owner); };                  // with few moves left either owner will do
  for (State& s : roots) { seen.insert(hashOf(s), parent.size(), fresh); ids.push_back(parent.size()); parent.push_back(~0u); via.push_back(0); store(level, s); if (live) goal.push_back(goalOf(s)); }
  auto report = [&](u32 id, bool more) { if (symmetric) return 9;
    printf("VIOLATION after %d steps (%llu states, %.0f s)\n", depth + !more, (unsigned long long)seen.count, seconds()); printTrace(id, more); return 1; };
  while (!level.empty() && !full) {
    next.clear(); nextIds.clear(); size_t at = 0;
    for (u32 id : ids) {
      State s; memset(&s, 0, sizeof s); memcpy(&s, &level[at], HEAD); memcpy(s.config, &level[at + HEAD], s.configs * 8); at += sizeOf(s);
      violation.clear(); successors(s); if (!violation.empty()) return report(id, true);
      for (size_t a = 0; a < nextStates.size(); a++) {
        const State& t = nextStates[a]; u32 known = seen.insert(hashOf(t), parent.size(), fresh); if (live) { from.push_back(id); to.push_back(known); }
        if (!fresh) continue;
        parent.push_back(id); via.push_back(a); if (live) goal.push_back(goalOf(t));
        checkAuthority(t); if (!violation.empty()) return report(parent.size() - 1, false);
        store(next, t); nextIds.push_back(parent.size() - 1);
      }
      if (seen.count > maxStates) { full = true; break; }
    }
    level.swap(next); ids.swap(nextIds); depth++;
    if (progress) fprintf(stderr, "level %d: %llu states, %zu new, %.0f s\n", depth, (unsigned long long)seen.count, ids.size(), seconds());
  }
  printf("%s: %llu states, %d levels, %.0f s\n", full ? "no violation up to the bound (NOT exhausted)" : "CLEAN, exhausted", (unsigned long long)seen.count, depth, seconds());
  if (live && !full) {                                            // from every state the goals must be reachable
    size_t n = goal.size(); vector<u32> first(n + 1), back(to.size()); for (u32 t : to) first[t + 1]++; for (size_t i = 0; i < n; i++) first[i + 1] += first[i];
    { vector<u32> pos(first.begin(), first.end() - 1); for (size_t e = 0; e < to.size(); e++) back[pos[to[e]]++] = from[e]; }
    for (int g = 0; g < 2; g++) { vector<u8> ok(n); vector<u32> stack; for (size_t i = 0; i < n; i++) if (goal[i] >> g & 1) { ok[i] = 1; stack.push_back(i); }
      while (!stack.empty()) { u32 x = stack.back(); stack.pop_back(); for (u32 e = first[x]; e < first[x + 1]; e++) if (!ok[back[e]]) { ok[back[e]] = 1; stack.push_back(back[e]); } }
      size_t stuck = count(ok.begin(), ok.end(), 0); printf("plain(%s), every call ended, both routers serving: reachable from all but %zu states\n", moves < 99 ? "A or B" : g ? "B" : "A", stuck);
      if (stuck && symmetric) return 9;
      if (stuck) { violation = "STUCK"; printTrace(find(ok.begin(), ok.end(), 0) - ok.begin(), false); return 1; } }
  }
  return 0;
}
int main(int argc, char** argv) {
  int code = search(argc, argv);
  if (code == 9) { symmetric = false; code = search(argc, argv); } // a violation: find the shortest trace with fixed names
  return code;
}
