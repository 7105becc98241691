// Reduces equivalent states to one canonical form, which keeps the state space finite.
#pragma once

#include "linearizability.h"

// Returns whether a server may still execute the operation.
static bool isInFlight(const State& state, int op) {
  for (const Router& router : state.router)
    for (int server = 0; server < 2; server++)
      if (router.conn[server].cmd == op || router.abandoned[server].cmd == op) return true;
  return false;
}

static void swapKillListBits(State& state) {
  auto swapBits = [](Connection& conn) {
    conn.killListBits = (conn.killListBits >> 1 & 1) | (conn.killListBits << 1 & 2);
  };
  for (int server = 0; server < 2; server++) {
    for (Router& router : state.router) swapBits(router.conn[server]), swapBits(router.abandoned[server]);
    for (Mover& mover : state.mover) swapBits(mover.conn[server]), swapBits(mover.abandoned[server]);
  }
}

// Makes the mover idle. Commands that it has sent remain in flight.
static void resetMover(Mover& mover) {
  for (int server = 0; server < 2; server++) {
    if (mover.conn[server].cmd) mover.abandoned[server] = mover.conn[server];
    mover.conn[server] = Connection{};
    mover.abandoned[server].name = 0;
  }
  mover.version = mover.phase = mover.dirty = mover.tracking = mover.pendingInvalidation = mover.pendingAtPing = 0;
}

// Merges states with the same future behavior. This is valid only with the rules below, and without fineGrained.
static void simplify(State& state) {
  if (fineGrained || !enabled[OBEY_FENCE] || !enabled[ABSENT_FENCE] || !enabled[RUN_ID] || !enabled[OWN_VERSION] ||
      !enabled[CAS] || !enabled[SWITCH_LAST] || !enabled[NAME_FIRST])
    return;
  for (Router& router : state.router) {
    int server = state.doc[router.version].owner;
    Connection& idle = router.conn[1 - server];
    // An idle connection to the other server can do nothing that a later new one could not.
    if (idle.status && !idle.cmd) idle = Connection{};
    // A router that is fenced out can do nothing until it has read the document.
    if (!router.conn[0].status && !router.conn[1].status && !router.op &&
        (state.fence[server] > router.version || !state.fence[server]))
      router.version = state.latest;
  }
  for (int moverId = 0; moverId < 2; moverId++) {
    Mover& mover = state.mover[moverId];
    const Mover& otherMover = state.mover[1 - moverId];
    if (mover.phase == IDLE) continue;
    if (mover.phase == REMOVE_LEFTOVERS) {
      bool older = (otherMover.phase == RAISE_TARGET_FENCE || otherMover.phase == LIST_MOVERS) &&
                   otherMover.version > mover.version;
      mover.version = older ? 0 : state.latest;
      continue;
    }
    // Past this check, the mover is superseded: it cannot publish, but may still write to the target.
    if (mover.version == state.latest) continue;
    int target = 1 - state.doc[mover.version].owner;
    if (mover.phase == SWITCH ||
        (!mover.conn[target].status && (state.fence[target] > mover.version || !state.fence[target]))) {
      resetMover(mover);
      continue;
    }
    if (mover.phase > COPY) {
      mover.phase = COPY;
      mover.tracking = state.doc[mover.version].owner + 1;
    }
  }
}

// Renumbers the versions in use from 1, forgets finished operations, and sorts the routers and movers.
static void canonicalize(State& state) {
  simplify(state);
  bool used[16] = {}, needDoc[16] = {}, sealing[16] = {};
  used[state.latest] = needDoc[state.latest] = true;
  for (Router& router : state.router) used[router.version] = needDoc[router.version] = true;
  for (Mover& mover : state.mover) {
    if (mover.pendingCutover && mover.pendingCutover != state.latest && enabled[CAS]) mover.pendingCutover = 0;
    if (mover.pendingCutover) used[mover.pendingCutover] = needDoc[mover.pendingCutover] = true;
    if (mover.version) used[mover.version] = true, needDoc[mover.version] |= mover.phase != REMOVE_LEFTOVERS;
    if (mover.phase >= RAISE_HOLD_FENCES && mover.phase <= LIST_ROUTERS) sealing[mover.version] = true;
  }
  // A fence is only compared with the versions of processes that may connect, so round it up to one of those.
  for (int server = 0; server < 2; server++)
    if (state.fence[server]) {
      bool matters[16] = {};
      matters[state.latest] = true;
      for (int version = 1; version < state.latest; version++)
        matters[version] = used[version] && (fineGrained || state.routerRestartsLeft);
      for (Router& router : state.router)
        if (state.doc[router.version].owner == server) matters[router.version] = true;
      for (Mover& mover : state.mover)
        if (mover.version && state.doc[mover.version].owner != server) matters[mover.version] = true;
      while (!matters[state.fence[server]]) state.fence[server]++;
    }
  for (Router& router : state.router)
    for (int server = 0; server < 2; server++)
      for (Connection* conn : {&router.conn[server], &router.abandoned[server]})
        // A name is only compared with the version of a mover about to seal, so round it down to one of those.
        while (conn->name && !sealing[conn->name]) conn->name--;
  u8 newVersion[16] = {};
  int count = 0;
  Document docs[14] = {};
  for (int version = 1; version <= state.latest; version++)
    if (used[version]) {
      newVersion[version] = ++count;
      if (needDoc[version]) docs[count] = state.doc[version];
      if (version < state.latest && docs[count].kind == COPYING) docs[count].kind = PLAIN;
    }
  if (tracing)
    for (int version = 1; version <= state.latest; version++)
      if (newVersion[version]) renumbered[newVersion[version]] = traceVersions[version];
  memcpy(state.doc, docs, sizeof docs);
  state.latest = newVersion[state.latest];
  for (u8& fence : state.fence) fence = newVersion[fence];
  for (Router& router : state.router) {
    router.version = newVersion[router.version];
    for (int server = 0; server < 2; server++) {
      router.conn[server].name = newVersion[router.conn[server].name];
      router.abandoned[server].name = newVersion[router.abandoned[server].name];
    }
  }
  for (Mover& mover : state.mover) {
    mover.version = newVersion[mover.version];
    mover.pendingCutover = newVersion[mover.pendingCutover];
  }
  for (int op = 1; op < state.nextOp; op++) {
    bool linearizedInAll = state.openOps >> op & 1;
    for (int i = 0; i < state.linearizationCount; i++)
      linearizedInAll = linearizedInAll && (state.linearizations[i] >> (16 + op) & 1);
    if (linearizedInAll && !isAwaitingReply(state, op) && !isInFlight(state, op)) {
      state.openOps &= ~(1 << op);
      for (int i = 0; i < state.linearizationCount; i++) state.linearizations[i] &= ~(1ULL << (16 + op));
    }
    if (!(state.openOps >> op & 1) && !isInFlight(state, op)) state.kind[op] = 0;
    if (!isAwaitingReply(state, op)) state.caller[op] = 0;
  }
  if (!useSymmetry) return;
  if (memcmp(&state.mover[0], &state.mover[1], sizeof(Mover)) > 0) {
    swap(state.mover[0], state.mover[1]);
    swapKillListBits(state);
  }
  if (memcmp(&state.router[0], &state.router[1], sizeof(Router)) > 0) {
    swap(state.router[0], state.router[1]);
    for (int op = 1; op < state.nextOp; op++) state.caller[op] = state.router[1].op == op;
    static vector<u64> swapped;
    swapped.clear();
    for (int i = 0; i < state.linearizationCount; i++) {
      u64 linearization = state.linearizations[i];
      swapped.push_back((linearization & 0xffffff) | (linearization >> 24 & 0xffff) << 40 |
                        (linearization >> 40 & 0xffff) << 24);
    }
    setLinearizations(state, swapped);
  }
}
