// The transitions of a router: reading the topology, connecting, sending commands, and restarting.
#pragma once

#include "transitions.h"

int opKindMask = 15;

static void readDocument(const State& before, int routerId) {
  if (before.router[routerId].version == before.latest) return;
  State state = before;
  state.router[routerId].version = state.latest;
  describeStep("R%d reads the document: v%d", routerId + 1, traceVersion(state.latest));
  emit(state);
}

static void sendOp(State& state, int routerId, int op, int server) {
  state.router[routerId].conn[server].cmd = op;
  describeStep("R%d (v%d) sends %s#%d to %c", routerId + 1, traceVersion(state.router[routerId].version),
               OP_NAMES[state.kind[op]], op, serverName(server));
  emit(state);
}

static void callAndSend(const State& before, int routerId) {
  const Router& oldRouter = before.router[routerId];
  Document doc = before.doc[oldRouter.version];
  int server = doc.owner;
  bool ready = oldRouter.conn[server].status == READY && !oldRouter.conn[0].cmd && !oldRouter.conn[1].cmd &&
               (doc.kind != HOLDING || !enabled[HOLD]);
  if (oldRouter.op) {
    if (ready) {
      State state = before;
      sendOp(state, routerId, oldRouter.op, server);
    }
    return;
  }
  if (!before.opsLeft || !(ready || fineGrained)) return;
  int otherServer = 1 - server;
  bool reachesBoth =
      oldRouter.conn[otherServer].status == READY ||
      (oldRouter.conn[otherServer].status == CLOSED && passesFenceCheck(before, otherServer, oldRouter.version));
  for (int kind = SET; kind <= FLUSHALL; kind++)
    if (opKindMask >> (kind - 1) & 1) {
      if (kind == FLUSHALL && (!reachesBoth || fineGrained)) continue;
      State state = before;
      int op = state.nextOp++;
      state.opsLeft--;
      state.router[routerId].op = op;
      state.kind[op] = kind;
      state.caller[op] = routerId;
      state.openOps |= 1 << op;
      if (kind == FLUSHALL) {
        Connection& conn = state.router[routerId].conn[otherServer];
        if (!conn.status) conn = Connection{READY, oldRouter.version, 0, 0, 0};
        conn.cmd = op;
      }
      if (!fineGrained)
        sendOp(state, routerId, op, server);
      else {
        describeStep("a client calls %s#%d at R%d", OP_NAMES[kind], op, routerId + 1);
        emit(state);
      }
    }
}

// Emits the handshake steps: name the connection, and then read the fence.
static void connectRouter(const State& before, int routerId, int server) {
  const Router& oldRouter = before.router[routerId];
  u8 status = oldRouter.conn[server].status;
  if (before.doc[oldRouter.version].owner != server) return;
  if (before.fence[server] > oldRouter.version && oldRouter.version == before.latest)
    reportViolation("REFUSED: a router with the latest version");
  auto withConnection = [&](u8 newStatus, u8 name) {
    State state = before;
    state.router[routerId].conn[server] = Connection{newStatus, name, 0, 0, 0};
    return state;
  };
  if (enabled[NAME_FIRST]) {
    if (status == CLOSED && fineGrained) {
      State state = withConnection(NAMED, oldRouter.version);
      describeStep("R%d connects to %c, names the connection v%d", routerId + 1, serverName(server),
                   traceVersion(oldRouter.version));
      emit(state);
    }
    if (status == (fineGrained ? NAMED : CLOSED) && passesFenceCheck(before, server, oldRouter.version)) {
      State state = withConnection(READY, fineGrained ? oldRouter.conn[server].name : oldRouter.version);
      state.router[routerId].conn[server].killListBits = oldRouter.conn[server].killListBits;
      describeStep("R%d connects to %c as v%d, reads fence v%d: may use it", routerId + 1, serverName(server),
                   traceVersion(oldRouter.version), traceVersion(before.fence[server]));
      emit(state);
    }
  } else {
    if (status == CLOSED && passesFenceCheck(before, server, oldRouter.version)) {
      State state = withConnection(UNNAMED_READY, 0);
      describeStep("R%d connects to %c, reads fence v%d: may use it (no name yet)", routerId + 1, serverName(server),
                   traceVersion(before.fence[server]));
      emit(state);
    }
    if (status == UNNAMED_READY) {
      State state = withConnection(READY, oldRouter.version);
      describeStep("R%d names its connection to %c v%d", routerId + 1, serverName(server),
                   traceVersion(oldRouter.version));
      emit(state);
    }
  }
}

// Confirms the hold by renaming the connection, which takes effect after all earlier commands on it.
static void renameForHold(const State& before, int routerId, int server) {
  const Router& oldRouter = before.router[routerId];
  const Connection& conn = oldRouter.conn[server];
  Document doc = before.doc[oldRouter.version];
  if (doc.kind != HOLDING || (conn.status != READY && conn.status != NAMED) || conn.cmd ||
      conn.name >= oldRouter.version)
    return;
  State state = before;
  state.router[routerId].conn[server].name = oldRouter.version;
  describeStep("%c: the connection of R%d is now named v%d", serverName(server), routerId + 1,
               traceVersion(oldRouter.version));
  emit(state);
}

// Emits the outcomes of a router's command: it executes, times out, or executes after timing out.
static void serveRouter(const State& before, int routerId, int server) {
  const Router& oldRouter = before.router[routerId];
  if (int op = oldRouter.conn[server].cmd) {
    {
      State state = before;
      u16 result;
      state.router[routerId].conn[server].cmd = 0;
      execute(state, op, server, result);
      if (oldRouter.op == op && state.router[routerId].conn[1 - server].cmd != op)
        replyToClient(state, routerId, op, result);
      describeStep("%c executes %s#%d of R%d, answers %x", serverName(server), OP_NAMES[before.kind[op]], op,
                   routerId + 1, result);
      emit(state);
    }
    if (before.routerTimeoutsLeft && !oldRouter.abandoned[server].cmd) {
      State state = before;
      Router& router = state.router[routerId];
      state.routerTimeoutsLeft--;
      router.abandoned[server] = router.conn[server];
      router.conn[server] = Connection{};
      if (enabled[NO_RESEND] && router.op == op) outcomeUnknown(state, routerId);
      describeStep("R%d closes its connection to %c (timeout); %s#%d is still in flight", routerId + 1,
                   serverName(server), OP_NAMES[before.kind[op]], op);
      emit(state);
    }
  }
  if (int op = oldRouter.abandoned[server].cmd) {
    State state = before;
    u16 result;
    state.router[routerId].abandoned[server] = Connection{};
    execute(state, op, server, result);
    describeStep("%c executes the late %s#%d of R%d", serverName(server), OP_NAMES[before.kind[op]], op, routerId + 1);
    emit(state);
  }
}

static void restartRouter(const State& before, int routerId) {
  const Router& oldRouter = before.router[routerId];
  if (!before.routerRestartsLeft || oldRouter.conn[0].cmd || oldRouter.conn[1].cmd) return;
  for (int version = 1; version < oldRouter.version; version++)
    if (before.doc[version].kind) {
      State state = before;
      Router& router = state.router[routerId];
      state.routerRestartsLeft--;
      router.version = version;
      router.conn[0] = router.conn[1] = Connection{};
      if (router.op) outcomeUnknown(state, routerId);
      describeStep("R%d restarts with an old document: v%d", routerId + 1, traceVersion(version));
      emit(state);
    }
}
