package dev.clockwise.router.internal.command.outage;

import dev.clockwise.Placement;
import dev.clockwise.router.internal.backend.Backend;
import dev.clockwise.router.internal.backend.ClientContext;
import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.client.ClientSession;
import dev.clockwise.router.internal.client.PendingReply;
import dev.clockwise.router.internal.command.transaction.Transaction;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.route.KeyPolicy;
import dev.clockwise.router.internal.route.NodeUsage;
import dev.clockwise.router.internal.route.RefusedException;
import dev.clockwise.router.internal.route.RoutePlanner;
import dev.clockwise.wire.internal.command.CommandKind;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.CommandTable;
import dev.clockwise.wire.internal.command.RoutingMode;
import dev.clockwise.wire.internal.resp.Request;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides what the outage of a node means for one client. Client libraries reconnect after a lost connection, but
 * most workers exit on an error reply that Redis never sends. Commands that expect a single server therefore wait
 * briefly for their node, and then {@linkplain PendingReply#setClosesOnOutage close the connection}.
 *
 * <p>These are blocking commands and subscriptions. As long as the connection has used only one node, they also include
 * commands on keys that stay together. A connection that several nodes serve gets errors instead, because a wait would
 * delay its other commands, and a reconnect would repeat them. Confined to the client's event loop.
 */
public final class OutageHandler {

    private final ClientContext client;
    private final ClientSession session;
    private final Transaction transaction;
    private final Supplier<CommandTable> commands;
    private final NodeUsage usage = new NodeUsage();

    /** The last command if it can run on any of several nodes, or needs all of them. */
    private @Nullable PendingReply lastFleetWide;

    /** The command that is held for an unreachable node, until it is sent or fails. */
    private @Nullable Command waiting;

    private long deadlineNanos;

    /** The number of buffered request bytes behind the {@link #waiting} command whose keys have been recorded. */
    private int inspectedBytes;

    public OutageHandler(ClientContext client, Transaction transaction, Supplier<CommandTable> commands) {
        this.client = client;
        this.session = client.session();
        this.transaction = transaction;
        this.commands = commands;
    }

    /** Returns whether an outage closes the connection during a command that can run on any node. */
    public boolean expectsSingleServer() {
        return session.sink().isReconnectable() && !usage.hasUsedSeveralNodes();
    }

    /** Records the keys of a new command, and decides whether an outage closes the connection. */
    public void onCommand(Command command, RoutePlanner planner) {
        if (command.routingMode() == RoutingMode.LOCAL || !session.sink().isReconnectable()) {
            return;
        }
        boolean singleServer = planner.table().active().size() == 1
                || (!usage.hasUsedSeveralNodes() && recordCommand(command, planner));
        command.pending().setClosesOnOutage(singleServer || hasOwnNodeConnection(command));
    }

    private static boolean hasOwnNodeConnection(Command command) {
        return command.routingMode() == RoutingMode.BLOCKING || command.routingMode() == RoutingMode.SUBSCRIBE;
    }

    /** Returns whether the command's keys stay together, on the only node that the connection has used. */
    private boolean recordCommand(Command command, RoutePlanner planner) {
        Placement placement = planner.table().placement();
        Request request = command.request();
        int argument = command.spec().singleKeyIndex();
        if (lastFleetWide != null) {
            lastFleetWide.setClosesOnOutage(false); // this command may go to another node than the one that fails it
            lastFleetWide = null;
        }
        boolean together;
        if (argument > 0) { // the fast path, which does not allocate
            together = usage.record(placement, planner.keys().peek(request, argument), request.length(argument));
        } else if (command.routingMode() == RoutingMode.SUBSCRIBE) {
            return false;
        } else {
            CommandScope scope = CommandScope.of(planner, command.spec(), request, transaction.keys());
            together = usage.record(placement, scope.names());
            if (scope.kind() == CommandScope.Kind.ALL_NODES) {
                session.keepOpenOnOutage();
                together &= !scope.names().isEmpty();
            }
            if (scope.kind() == CommandScope.Kind.ALL_NODES || scope.kind() == CommandScope.Kind.ANY_NODE) {
                lastFleetWide = command.pending();
            }
        }
        if (usage.hasUsedSeveralNodes()) {
            session.keepOpenOnOutage();
        }
        return together && !usage.hasUsedSeveralNodes();
    }

    /** Throws {@link RefusedException} before an attempt that an outage would fail, so that the command can still wait. */
    public void requireReachable(Command command, Backend backend) {
        if (!command.pending().closesOnOutage() || !session.loop().mayHaveOutage()) {
            return;
        }
        RoutePlanner planner = backend.planner();
        CommandScope scope = CommandScope.of(planner, command.spec(), command.request(), transaction.keys());
        // A backend that follows redirects also waits for a failover, and can read from replicas meanwhile.
        boolean waitsInBackend = backend.redirects().mayRetry()
                && command.routingMode() != RoutingMode.SUBSCRIBE
                && scope.kind() != CommandScope.Kind.ANY_NODE;
        RouterError outage = waitsInBackend ? null : scope.findOutage(planner, session.loop(), useOf(command, planner));
        if (outage != null && !isFollowedByOtherNodes(command, planner)) {
            throw new RefusedException(outage);
        }
    }

    /** Returns whether a refused command must be held instead. If so, the client is resumed when the wait ends. */
    public boolean tryWait(Command command, Backend backend, RouterError error) {
        // A client that has given up may send the command again, so this copy must not run later.
        if (!error.isOutage()
                || !command.pending().closesOnOutage()
                || session.isClosing()
                || session.isInputClosed()) {
            return false;
        }
        FleetLoop loop = session.loop();
        if (waiting != command) {
            waiting = command;
            long waitNanos = Math.max(
                    PendingReply.OUTAGE_WAIT_NANOS,
                    backend.redirects().failoverWait().toNanos());
            deadlineNanos = loop.nanoTime() + waitNanos;
            loop.schedule(waitNanos, client::resume);
        }
        return loop.nanoTime() - deadlineNanos < 0;
    }

    private static KeyPolicy.Use useOf(Command command, RoutePlanner planner) {
        if (command.routingMode() == RoutingMode.TRANSACTION || command.routingMode() == RoutingMode.BLOCKING) {
            return KeyPolicy.Use.PINNED;
        }
        CommandKind kind = command.spec().kind();
        return (kind == CommandKind.READ || kind == CommandKind.KEYLESS) && !planner.requiresReplication(command.spec())
                ? KeyPolicy.Use.READ
                : KeyPolicy.Use.WRITE;
    }

    /** Looks at the requests behind a held command, because a new connection has not shown yet that it is shared. */
    private boolean isFollowedByOtherNodes(Command command, RoutePlanner planner) {
        if (hasOwnNodeConnection(command) || planner.table().active().size() == 1) {
            return false;
        }
        inspectedBytes = session.requests().peek(waiting == command ? inspectedBytes : 0, request -> {
            CommandSpec spec = commands.get().find(request);
            if (spec != null
                    && spec.routingMode() != RoutingMode.SUBSCRIBE
                    && spec.acceptsArgumentCount(request.argumentCount())) {
                usage.record(
                        planner.table().placement(),
                        CommandScope.of(planner, spec, request, List.of()).names());
            }
        });
        if (usage.hasUsedSeveralNodes()) {
            session.keepOpenOnOutage();
        }
        return usage.hasUsedSeveralNodes();
    }

    /** Called when an attempt of a command was not held. */
    public void onAttemptEnded() {
        waiting = null;
    }

    /** Returns whether a command is held during an outage. */
    public boolean isWaiting() {
        return waiting != null && !waiting.pending().isDropped();
    }
}
