// Helpers for all transitions. A transition copies `before` to `state`, changes the copy, and passes it to emit().
#pragma once

#include "canonical.h"

static vector<State> nextStates;
static vector<string> nextLabels;

static void describeStep(const char* format, ...) {
  if (!tracing) return;
  va_list args;
  va_start(args, format);
  vsnprintf(label, sizeof label, format, args);
  va_end(args);
}

static void emit(State& state) {
  canonicalize(state);
  nextStates.push_back(state);
  if (tracing) nextLabels.push_back(label), nextTraceVersions.emplace_back(renumbered, renumbered + 16);
}

static void publish(State& state, u8 kind, u8 owner) {
  state.latest++;
  state.doc[state.latest] = Document{kind, owner};
}

// Sends an invalidation to every mover that tracks the server.
static void invalidate(State& state, int server) {
  for (Mover& mover : state.mover)
    if (mover.tracking == server + 1 && enabled[TRACK]) {
      if (fineGrained)
        mover.pendingInvalidation = 1;
      else if (mover.phase < LAST_COPY)
        mover.dirty = 1;
    }
}

static void execute(State& state, int op, int server, u16& result) {
  u16 oldValue = state.value[server];
  result = apply(state.kind[op], op, state.value[server]);
  if (state.kind[op] != GET && (oldValue || state.value[server])) invalidate(state, server);
  if (state.kind[op] == FLUSHALL && enabled[FLUSH_T])
    for (Mover& mover : state.mover)
      if (mover.tracking == 2 - server && mover.phase < LAST_COPY) mover.dirty = 1;
}

static void executeMoverWrite(State& state, const Connection& conn, int server) {
  state.value[server] = conn.cmd == UNLINK ? 0 : conn.value;
  // RESTORE ABSTTL with an expiry in the past deletes the key.
  if (state.expired && (state.value[server] & HAS_EXPIRY)) state.value[server] = 0;
  invalidate(state, server);
}

// Returns whether a new connection with this version may use the server.
static bool passesFenceCheck(const State& state, int server, u8 version) {
  if (!enabled[OBEY_FENCE]) return true;
  // Without a fence, the version is checked against the store.
  if (!state.fence[server] && enabled[ABSENT_FENCE]) return version == state.latest;
  return state.fence[server] <= version;
}
