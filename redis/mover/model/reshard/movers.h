// The transitions of a mover. Start at moverSteps(), which has one case per protocol phase.
#pragma once

#include "transitions.h"

static const char* cmdName(const Connection& conn) { return conn.cmd == UNLINK ? "UNLINK" : "RESTORE"; }

static bool isCopying(const Mover& mover) {
  return (mover.phase >= SCAN && mover.phase <= LAST_COPY) ||
         (!enabled[SEAL_T_FIRST] && mover.phase >= RAISE_TARGET_FENCE && mover.phase <= KILL_MOVERS);
}

static void raiseFence(State& state, int server, u8 version) {
  state.fence[server] = max(state.fence[server], version);
}

// Adds older movers' connections and all abandoned mover connections at the target to the mover's kill list.
static void listMovers(State& state, int moverId, int target) {
  for (Mover& mover : state.mover) {
    if (mover.conn[target].status && mover.version < state.mover[moverId].version)
      mover.conn[target].killListBits |= 1 << moverId;
    if (mover.abandoned[target].cmd) mover.abandoned[target].killListBits |= 1 << moverId;
  }
}

// Adds the router connections that are named with an older version to the mover's kill list.
static void listRouters(State& state, int moverId, int source) {
  for (Router& router : state.router)
    for (Connection* conn : {&router.conn[source], &router.abandoned[source]})
      if ((conn->status == NAMED || conn->status == READY) && conn->name < state.mover[moverId].version)
        conn->killListBits |= 1 << moverId;
}

// Runs CLIENT KILL for the mover's kill list, which also discards those connections' commands in flight.
static void killListed(State& state, int moverId, int server, bool killEnabled) {
  u8 bit = 1 << moverId;
  auto takeFromKillList = [&](Connection& conn) {
    bool listed = conn.killListBits & bit;
    conn.killListBits &= ~bit;
    return listed && killEnabled;
  };
  for (int routerId = 0; routerId < 2; routerId++) {
    Router& router = state.router[routerId];
    if (takeFromKillList(router.conn[server])) {
      if (router.conn[server].cmd && router.conn[server].cmd == router.op) outcomeUnknown(state, routerId);
      router.conn[server] = Connection{};
    }
    if (takeFromKillList(router.abandoned[server])) router.abandoned[server] = Connection{};
  }
  for (Mover& mover : state.mover) {
    if (takeFromKillList(mover.conn[server])) {
      if (mover.conn[server].cmd && isCopying(mover)) mover.dirty = 1;
      mover.conn[server] = Connection{};
    }
    if (takeFromKillList(mover.abandoned[server])) mover.abandoned[server] = Connection{};
  }
}

static void scan(State& state, int moverId, int source) {
  Mover& mover = state.mover[moverId];
  mover.tracking = source + 1;
  mover.phase = COPY;
  mover.dirty = state.value[source] != 0;
}

// Emits the outcomes of a mover's write: it executes, times out, or executes after timing out.
static void serveMover(const State& before, int moverId, int server) {
  const Mover& oldMover = before.mover[moverId];
  char moverName = '1' + moverId;
  if (oldMover.conn[server].cmd) {
    Connection conn = oldMover.conn[server];
    {
      State state = before;
      Mover& mover = state.mover[moverId];
      mover.conn[server].cmd = 0;
      mover.conn[server].value = 0;
      executeMoverWrite(state, conn, server);
      if (mover.phase == CLEAN) {
        mover.phase = START_TRACKING;
        if (!fineGrained) scan(state, moverId, 1 - server);
      } else if (mover.phase == REMOVE_LEFTOVERS)
        resetMover(mover);
      else if (!enabled[STRIKE_FIRST])
        mover.dirty = 0;
      describeStep("%c executes %s %x of M%c", serverName(server), cmdName(conn), conn.value, moverName);
      emit(state);
    }
    if (before.moverTimeoutsLeft && !oldMover.abandoned[server].cmd) {
      State state = before;
      Mover& mover = state.mover[moverId];
      state.moverTimeoutsLeft--;
      mover.abandoned[server] = conn;
      mover.abandoned[server].name = 1;
      mover.conn[server] = Connection{};
      if (isCopying(mover)) mover.dirty = 1;
      describeStep("M%c closes its connection to %c (timeout); %s %x is still in flight", moverName, serverName(server),
                   cmdName(conn), conn.value);
      emit(state);
    }
  }
  if (oldMover.abandoned[server].cmd) {
    State state = before;
    Connection conn = oldMover.abandoned[server];
    state.mover[moverId].abandoned[server] = Connection{};
    executeMoverWrite(state, conn, server);
    describeStep("%c executes the late %s %x of M%c", serverName(server), cmdName(conn), conn.value, moverName);
    emit(state);
  }
}

static void sendWrite(State& state, int moverId, int target, u8 cmd, u16 value) {
  // The mover first kills its own abandoned connection.
  Mover& mover = state.mover[moverId];
  if (enabled[OWN_LOST] && mover.abandoned[target].name) mover.abandoned[target] = Connection{};
  mover.conn[target].cmd = cmd;
  mover.conn[target].value = value;
}

static void beginMove(const State& before, int moverId) {
  if (!before.movesLeft) return;
  State state = before;
  u8 owner = state.doc[state.latest].owner;
  Mover& mover = state.mover[moverId];
  if (state.movesLeft < 99) state.movesLeft--;
  publish(state, COPYING, owner);
  mover.version = state.latest;
  mover.conn[1 - owner].status = READY;
  mover.phase = !enabled[SEAL_T_FIRST] ? CLEAN : enabled[LIST_AFTER] ? RAISE_TARGET_FENCE : LIST_MOVERS;
  describeStep("M%c publishes v%d copying(%c->%c)", '1' + moverId, traceVersion(state.latest), serverName(owner),
               serverName(1 - owner));
  emit(state);
}

static void beginRemoval(const State& before, int moverId) {
  Document doc = before.doc[before.latest];
  int server = 1 - doc.owner;
  if (doc.kind != PLAIN && enabled[CLEAN_PLAIN]) return;
  State state = before;
  Mover& mover = state.mover[moverId];
  mover.version = state.latest;
  mover.phase = REMOVE_LEFTOVERS;
  mover.conn[server].status = READY;
  mover.conn[server].cmd = UNLINK;
  describeStep("M%c sees v%d, sends UNLINK to %c (leftover)", '1' + moverId, traceVersion(state.latest),
               serverName(server));
  emit(state);
}

// A mover may stop at any time, because of an error, a crash or a cancellation.
static void stopMover(const State& before, int moverId) {
  const Mover& oldMover = before.mover[moverId];
  bool busy = false;
  for (int server = 0; server < 2; server++)
    if (oldMover.conn[server].cmd) {
      busy = true;
      if (oldMover.abandoned[server].cmd) return;
    }
  if (busy && !before.moverTimeoutsLeft) return;
  State state = before;
  if (busy) state.moverTimeoutsLeft--;
  resetMover(state.mover[moverId]);
  describeStep("M%c stops", '1' + moverId);
  emit(state);
}

static void moverSteps(const State& before, int moverId) {
  for (int server = 0; server < 2; server++) serveMover(before, moverId, server);
  const Mover& oldMover = before.mover[moverId];
  char moverName = '1' + moverId;
  if (oldMover.pendingCutover) {
    State state = before;
    u8 version = oldMover.pendingCutover;
    state.mover[moverId].pendingCutover = 0;
    publish(state, PLAIN, 1 - before.doc[version].owner);
    describeStep("the store executes the delayed cutover of M%c: v%d plain(%c)", moverName, traceVersion(state.latest),
                 serverName(state.doc[state.latest].owner));
    emit(state);
  }
  if (oldMover.phase == IDLE) {
    beginMove(before, moverId);
    beginRemoval(before, moverId);
    return;
  }
  stopMover(before, moverId);
  if (oldMover.phase == REMOVE_LEFTOVERS) return;

  int source = before.doc[oldMover.version].owner, target = 1 - source;
  const Connection& targetConn = oldMover.conn[target];
  if (targetConn.status == CLOSED &&
      passesFenceCheck(before, target, enabled[OWN_VERSION] ? oldMover.version : before.latest)) {
    State state = before;
    state.mover[moverId].conn[target].status = READY;
    describeStep("M%c (v%d) connects to %c again, reads fence v%d: may write", moverName,
                 traceVersion(oldMover.version), serverName(target), traceVersion(before.fence[target]));
    emit(state);
  }
  if (!oldMover.tracking && !enabled[RETRACK] && oldMover.phase >= COPY && oldMover.phase < LAST_COPY) {
    State state = before;
    state.mover[moverId].tracking = source + 1;
    describeStep("M%c resumes tracking at %c", moverName, serverName(source));
    emit(state);
  }
  if (oldMover.pendingInvalidation) {
    State state = before;
    state.mover[moverId].pendingInvalidation = 0;
    state.mover[moverId].dirty = 1;
    describeStep("%c sends an invalidation to M%c", serverName(source), moverName);
    emit(state);
  }
  bool mayWrite = targetConn.status == READY && !targetConn.cmd;
  if (oldMover.phase >= COPY && oldMover.phase <= LAST_COPY && oldMover.dirty && mayWrite) {
    State state = before;
    u16 value = state.value[source];
    if (enabled[STRIKE_FIRST]) state.mover[moverId].dirty = 0;
    sendWrite(state, moverId, target, value ? RESTORE : UNLINK, enabled[ABSTTL] ? value : value & ~HAS_EXPIRY);
    describeStep("M%c reads %x at %c and sends it to %c", moverName, value, serverName(source), serverName(target));
    emit(state);
  }

  // Pausing writes to big keys needs no router state: such a router behaves like a slow one.
  if (allowPauses && oldMover.version == before.latest && (oldMover.phase == COPY || oldMover.phase == LAST_COPY)) {
    State state = before;
    publish(state, COPYING, source);
    state.mover[moverId].version = state.latest;
    state.mover[moverId].phase = COPY;
    describeStep("M%c publishes v%d copying (big keys are held, or the hold is given up) and keeps its copy", moverName,
                 traceVersion(state.latest));
    emit(state);
  }

  State state = before;
  Mover& mover = state.mover[moverId];
  switch (oldMover.phase) {
    case RAISE_TARGET_FENCE:
      if (enabled[FENCE_T]) raiseFence(state, target, oldMover.version);
      mover.phase = enabled[LIST_AFTER] ? LIST_MOVERS : KILL_MOVERS;
      describeStep("M%c raises the fence at %c to v%d", moverName, serverName(target),
                   traceVersion(state.fence[target]));
      if (!fineGrained) {
        listMovers(state, moverId, target);
        killListed(state, moverId, target, enabled[KILL_T]);
        mover.phase = enabled[SEAL_T_FIRST] ? CLEAN : LAST_COPY;
        describeStep("M%c seals %c: fence v%d, older mover connections killed", moverName, serverName(target),
                     traceVersion(state.fence[target]));
      }
      emit(state);
      break;
    case LIST_MOVERS:
      listMovers(state, moverId, target);
      mover.phase = enabled[LIST_AFTER] ? KILL_MOVERS : RAISE_TARGET_FENCE;
      describeStep("M%c lists the mover connections at %c", moverName, serverName(target));
      emit(state);
      break;
    case KILL_MOVERS:
      killListed(state, moverId, target, enabled[KILL_T]);
      mover.phase = enabled[SEAL_T_FIRST] ? CLEAN : SEND_PING;
      describeStep("M%c kills the listed connections", moverName);
      emit(state);
      break;
    case CLEAN:
      if (!enabled[CLEAN_T]) {
        scan(state, moverId, source);
        describeStep("M%c scans %c", moverName, serverName(source));
        emit(state);
      } else if (mayWrite) {
        sendWrite(state, moverId, target, UNLINK, 0);
        describeStep("M%c cleans %c: sends UNLINK", moverName, serverName(target));
        emit(state);
      }
      break;
    case START_TRACKING:
      mover.tracking = source + 1;
      mover.phase = SCAN;
      describeStep("M%c starts tracking at %c", moverName, serverName(source));
      emit(state);
      break;
    case SCAN: {
      bool wasDirty = mover.dirty;
      scan(state, moverId, source);
      mover.dirty |= wasDirty;
      describeStep("M%c scans %c: %s", moverName, serverName(source),
                   state.value[source] ? "finds the key" : "nothing");
      emit(state);
      break;
    }
    case COPY:
      if (oldMover.version != before.latest) break;
      publish(state, HOLDING, source);
      mover.version = state.latest;
      mover.phase = enabled[LIST_AFTER] ? RAISE_HOLD_FENCES : LIST_ROUTERS;
      describeStep("M%c publishes v%d holding(%c->%c)", moverName, traceVersion(state.latest), serverName(source),
                   serverName(target));
      emit(state);
      break;
    case RAISE_HOLD_FENCES:
      for (int server : {source, target})
        if (enabled[FENCE_S] && (server == source || enabled[SEAL_BOTH])) raiseFence(state, server, oldMover.version);
      mover.phase = enabled[LIST_AFTER] ? LIST_ROUTERS : KILL_ROUTERS;
      describeStep("M%c raises the fence at %c to v%d", moverName, serverName(source),
                   traceVersion(state.fence[source]));
      if (!fineGrained) {
        if (!oldMover.tracking) break;
        for (int server : {source, target})
          if (server == source || enabled[SEAL_BOTH]) {
            listRouters(state, moverId, server);
            killListed(state, moverId, server, enabled[KILL_S]);
          }
        mover.phase = enabled[SEAL_T_FIRST] ? LAST_COPY : RAISE_TARGET_FENCE;
        describeStep("M%c seals %s: fence v%d, older router connections killed; PING, PONG", moverName,
                     enabled[SEAL_BOTH] ? "A and B"
                     : source           ? "B"
                                        : "A",
                     traceVersion(state.fence[source]));
      }
      emit(state);
      break;
    case LIST_ROUTERS:
      listRouters(state, moverId, source);
      if (enabled[SEAL_BOTH]) listRouters(state, moverId, target);
      mover.phase = enabled[LIST_AFTER] ? KILL_ROUTERS : RAISE_HOLD_FENCES;
      describeStep("M%c lists the router connections at %c older than v%d", moverName, serverName(source),
                   traceVersion(oldMover.version));
      emit(state);
      break;
    case KILL_ROUTERS:
      killListed(state, moverId, source, enabled[KILL_S]);
      if (enabled[SEAL_BOTH]) killListed(state, moverId, target, enabled[KILL_S]);
      mover.phase = enabled[SEAL_T_FIRST] ? SEND_PING : RAISE_TARGET_FENCE;
      describeStep("M%c kills the listed connections", moverName);
      emit(state);
      break;
    case SEND_PING:
      if (!enabled[PING]) {
        mover.phase = LAST_COPY;
        describeStep("M%c does not ping", moverName);
        emit(state);
      } else if (oldMover.tracking) {
        mover.phase = AWAIT_PONG;
        mover.pendingAtPing = oldMover.pendingInvalidation;
        describeStep("M%c sends PING on its tracking connection", moverName);
        emit(state);
      }
      break;
    case AWAIT_PONG:
      if (!oldMover.tracking) break;
      mover.phase = LAST_COPY;
      if (mover.pendingAtPing && mover.pendingInvalidation) {
        mover.pendingInvalidation = 0;
        mover.dirty = 1;
      }
      mover.pendingAtPing = 0;
      describeStep("PONG to M%c", moverName);
      emit(state);
      break;
    case LAST_COPY:
      if (oldMover.dirty || targetConn.cmd) break;
      mover.phase = SWITCH;
      mover.tracking = mover.pendingInvalidation = 0;
      describeStep("M%c sends the cutover to the store", moverName);
      emit(state);
      break;
    case SWITCH: {
      bool accepted = oldMover.version == state.latest || !enabled[CAS];
      if (!enabled[SWITCH_LAST] && accepted) {
        State retrying = before;
        retrying.mover[moverId].phase = LAST_COPY;
        retrying.mover[moverId].pendingCutover = oldMover.version;
        retrying.mover[moverId].dirty = 1;
        describeStep("M%c gets no answer from the store and copies again", moverName);
        emit(retrying);
      }
      resetMover(mover);
      if (accepted) publish(state, PLAIN, target);
      describeStep(accepted ? "the store commits the cutover: v%d plain(%c)"
                            : "the store rejects the cutover of M%3$c: latest is v%1$d",
                   traceVersion(state.latest), serverName(target), moverName);
      emit(state);
      break;
    }
  }
}
