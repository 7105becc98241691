// Checks that all replies and the owner's value can be explained by one order of the client operations.
#pragma once

#include "state.h"

// Applies an operation to a value and returns its reply.
static u16 apply(u8 kind, int op, u16& value) {
  u16 writes = value & 0x7fff;
  switch (kind) {
    case SET:
      value = op;
      return 0;
    case DEL:
      value = 0;
      return writes ? 1 : 0;
    case FLUSHALL:
      value = 0;
      return 0;
    case GET:
      return writes;
    default:
      value = writes ? (u16)((writes << 4 | op) & 0x7fff) | (value & HAS_EXPIRY) : op;
      return value & 0x7fff;
  }
}

static bool isAwaitingReply(const State& state, int op) { return state.router[state.caller[op]].op == op; }

static u64 linearize(const State& state, u64 linearization, int op) {
  u16 value = linearization & 0xffff, result = apply(state.kind[op], op, value);
  linearization = (linearization & ~0xffffULL) | value | 1ULL << (16 + op);
  if (isAwaitingReply(state, op)) linearization |= (u64)result << (24 + 16 * state.caller[op]);
  return linearization;
}

// Collects this linearization and every extension of it by open operations.
static void collectLinearizations(const State& state, u64 linearization, vector<u64>& out) {
  out.push_back(linearization);
  for (int op = 1; op < 5; op++)
    if ((state.openOps >> op & 1) && !(linearization >> (16 + op) & 1))
      collectLinearizations(state, linearize(state, linearization, op), out);
}

static void setLinearizations(State& state, vector<u64>& candidates) {
  sort(candidates.begin(), candidates.end());
  candidates.erase(unique(candidates.begin(), candidates.end()), candidates.end());
  if (candidates.size() > 24) {
    fprintf(stderr, "too many linearizations\n");
    exit(3);
  }
  state.linearizationCount = candidates.size();
  memset(state.linearizations, 0, sizeof state.linearizations);
  copy(candidates.begin(), candidates.end(), state.linearizations);
}

// Keeps only the linearizations that explain this reply, and reports a violation if there is none.
static void replyToClient(State& state, int routerId, int op, u16 result) {
  static vector<u64> all, matching;
  all.clear();
  matching.clear();
  u64 mask = 0xffffULL << (24 + 16 * routerId);
  for (int i = 0; i < state.linearizationCount; i++) collectLinearizations(state, state.linearizations[i], all);
  for (u64 linearization : all)
    if ((linearization >> (16 + op) & 1) && (u16)(linearization >> (24 + 16 * routerId)) == result)
      matching.push_back(linearization & ~mask & ~(1ULL << (16 + op)));
  if (matching.empty()) {
    char message[90];
    sprintf(message, "NOT LINEARIZABLE: R%d's %s#%d answered %x", routerId + 1, OP_NAMES[state.kind[op]], op, result);
    reportViolation(message);
  } else
    setLinearizations(state, matching);
  state.openOps &= ~(1 << op);
  state.router[routerId].op = 0;
}

// Tells the client that the outcome is unknown. The operation stays open, so it may take effect at any later time.
static void outcomeUnknown(State& state, int routerId) {
  static vector<u64> updated;
  updated.assign(state.linearizations, state.linearizations + state.linearizationCount);
  for (u64& linearization : updated) linearization &= ~(0xffffULL << (24 + 16 * routerId));
  setLinearizations(state, updated);
  state.router[routerId].op = 0;
}

// Checks that some linearization explains the value at the current owner.
static void checkOwnerValue(const State& state) {
  u16 value = state.value[state.doc[state.latest].owner];
  for (int i = 0; i < state.linearizationCount; i++)
    if ((u16)state.linearizations[i] == value) return;
  static vector<u64> all;
  all.clear();
  for (int i = 0; i < state.linearizationCount; i++) collectLinearizations(state, state.linearizations[i], all);
  for (u64 linearization : all)
    if ((u16)linearization == value) return;
  char message[90];
  sprintf(message, "LOST OR RESURRECTED: the owner %c holds %x", serverName(state.doc[state.latest].owner), value);
  reportViolation(message);
}
