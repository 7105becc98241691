// The state of the model: servers, topology documents, routers, movers and client operations.
#pragma once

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

#include "rules.h"

using namespace std;
typedef uint8_t u8;
typedef uint16_t u16;
typedef uint32_t u32;
typedef uint64_t u64;

// Routers treat COPYING like PLAIN.
enum DocKind : u8 { NO_DOC, PLAIN, COPYING, HOLDING };

// NAMED: the fence has not been read yet. UNNAMED_READY occurs only without NAME_FIRST.
enum ConnectionStatus : u8 { CLOSED, NAMED, READY, UNNAMED_READY };

// Client operations. FLUSHALL goes to both servers.
enum OpKind : u8 { SET = 1, DEL, GET, APPEND, FLUSHALL };

enum MoverCmd : u8 { RESTORE = 1, UNLINK };

enum Phase : u8 {
  IDLE,
  RAISE_TARGET_FENCE,
  LIST_MOVERS,
  KILL_MOVERS,
  CLEAN,
  START_TRACKING,
  SCAN,
  COPY,
  RAISE_HOLD_FENCES,
  LIST_ROUTERS,
  KILL_ROUTERS,
  SEND_PING,
  AWAIT_PONG,
  LAST_COPY,
  SWITCH,
  REMOVE_LEFTOVERS
};

// A value lists the operations that wrote it, four bits each, and 0 means absent. This bit marks an expiry.
static const u16 HAS_EXPIRY = 0x8000;

struct Document {
  u8 kind, owner;
};

struct Connection {
  // name: the version in the client name. On a mover's abandoned connection, 1 if the mover still knows its ID.
  // cmd: the operation number or MoverCmd in flight, or 0. killListBits: one bit per mover that will kill it.
  u8 status, name, cmd, killListBits;
  u16 value;
};

struct Router {
  // Indexed by server. An abandoned connection was closed after a timeout, but its command may still execute.
  Connection conn[2], abandoned[2];
  u8 version, op;
};

struct Mover {
  Connection conn[2], abandoned[2];
  // tracking: 1 + the tracked server, or 0. pendingAtPing: an invalidation was in flight when PING was sent.
  // pendingCutover: the version of a cutover proposal that timed out but may still commit, or 0.
  u8 version, phase, dirty, tracking, pendingInvalidation, pendingAtPing, pendingCutover, padding;
};

struct State {
  u16 value[2];
  u8 fence[2];
  u8 latest;  // the latest version, an index into doc
  u8 expired;
  Document doc[14];
  Router router[2];
  Mover mover[2];
  // Indexed by operation, 1 to 4. openOps has a bit for each one that is unanswered or has an unknown outcome.
  u8 kind[5], caller[5], openOps, nextOp;
  // The remaining budgets. A movesLeft of 99 means unlimited.
  u8 opsLeft, routerTimeoutsLeft, moverTimeoutsLeft, routerRestartsLeft, fenceLossesLeft, serverRestartsLeft,
      expiriesLeft, linearizationCount, movesLeft, padding[3];
  // The linearizations that explain all replies so far. Bits 0-15: the resulting value. Bits 16-23: the open
  // operations already applied. Then 16 bits per router: the result of its pending operation.
  u64 linearizations[24];
};

static_assert(has_unique_object_representations_v<State>, "padding would make the hash unreliable");
static const size_t FIXED_SIZE = offsetof(State, linearizations);

static size_t sizeOf(const State& state) { return FIXED_SIZE + state.linearizationCount * 8; }

static string violation;
static bool tracing;
static char label[200];
// The version numbers before renumbering, used only in traces.
static int traceVersions[16], renumbered[16];
static vector<vector<int>> nextTraceVersions;

static int traceVersion(int version) { return traceVersions[version]; }

static void reportViolation(const string& message) {
  if (violation.empty()) violation = message;
}

static const char* OP_NAMES[] = {"", "SET", "DEL", "GET", "APPEND", "FLUSHALL"};

static char serverName(int server) { return "AB"[server]; }
