package dev.clockwise.router.command.outage;

import dev.clockwise.Placement;
import dev.clockwise.router.backend.Backend;
import dev.clockwise.router.backend.ClientContext;
import dev.clockwise.router.backend.Command;
import dev.clockwise.router.client.ClientSession;
import dev.clockwise.router.client.PendingReply;
import dev.clockwise.router.command.transaction.Transaction;
import dev.clockwise.router.error.RouterError;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.ReadPolicy;
import dev.clockwise.router.route.HeldException;
import dev.clockwise.router.route.KeyPolicy;
import dev.clockwise.router.route.NodeUsage;
import dev.clockwise.router.route.RefusedException;
import dev.clockwise.router.route.RoutePlanner;
import dev.clockwise.wire.command.CommandKind;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.command.CommandTable;
import dev.clockwise.wire.command.RoutingMode;
import dev.clockwise.wire.resp.Request;
import java.util.List;
import java.util.concurrent.TimeUnit;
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

    /** How long a command waits for its node. Without a wait, clients would reconnect thousands of times per second. */
    public static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final ClientContext client;
    private final ClientSession session;
    private final Transaction transaction;
    private final Supplier<CommandTable> commands;
    private final NodeUsage usage = new NodeUsage();

    /** The wait of the command that was last held during an outage, until it is sent or fails. */
    private @Nullable Wait wait;

    private static final class Wait {
        final Command command;
        final long deadlineNanos;

        /** The number of buffered request bytes whose keys have been recorded. */
        int inspectedBytes;

        boolean timerScheduled;

        Wait(Command command, long deadlineNanos) {
            this.command = command;
            this.deadlineNanos = deadlineNanos;
        }
    }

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
        }
        if (usage.hasUsedSeveralNodes()) {
            session.keepOpenOnOutage();
        }
        return together && !usage.hasUsedSeveralNodes();
    }

    /**
     * Called before each attempt of a command.
     *
     * @throws HeldException if the command must wait for its node
     * @throws RefusedException if it has waited long enough
     */
    public void awaitNode(Command command, Backend backend) {
        FleetLoop loop = session.loop();
        if (!command.pending().closesOnOutage() || !loop.mayHaveOutage() || waitsInBackend(command, backend)) {
            return;
        }
        RoutePlanner planner = backend.planner();
        Wait current = wait;
        if (current == null || current.command != command) {
            current = new Wait(command, loop.nanoTime() + WAIT_NANOS);
        }
        wait = current; // also covers a hold for a failover, which the key policy makes
        RouterError outage = CommandScope.of(planner, command.spec(), command.request(), transaction.keys())
                .findOutage(planner, loop, useOf(command, planner));
        if (outage == null || (!hasOwnNodeConnection(command) && isFollowedByOtherNodes(current, planner))) {
            return;
        }
        long remainingNanos = current.deadlineNanos - loop.nanoTime();
        // A client that has given up may send the command again, so this copy must not run later.
        if (remainingNanos <= 0 || session.isClosing() || session.isInputClosed()) {
            throw new RefusedException(outage);
        }
        if (!current.timerScheduled) {
            current.timerScheduled = true;
            loop.schedule(remainingNanos, client::resume);
        }
        throw new HeldException();
    }

    /** A cluster can have its own wait for a failover, and its replicas can serve reads without their primary. */
    private static boolean waitsInBackend(Command command, Backend backend) {
        if (!backend.redirects().mayRetry() || command.routingMode() == RoutingMode.SUBSCRIBE) {
            return false;
        }
        return !backend.redirects().failoverWait().isZero()
                || (command.routingMode() != RoutingMode.BLOCKING
                        && command.spec().kind() == CommandKind.READ
                        && command.session().loop().options().readPolicy().from() != ReadPolicy.From.PRIMARY);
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
    private boolean isFollowedByOtherNodes(Wait current, RoutePlanner planner) {
        current.inspectedBytes = session.requests().peek(current.inspectedBytes, request -> {
            CommandSpec spec = commands.get().find(request);
            if (spec != null
                    && spec.routingMode() != RoutingMode.SUBSCRIBE
                    && spec.acceptsArgumentCount(request.argumentCount())) {
                usage.record(
                        planner.table().placement(),
                        CommandScope.of(planner, spec, request, List.of()).names());
            }
        });
        boolean severalNodes =
                usage.hasUsedSeveralNodes() && planner.table().active().size() > 1;
        if (severalNodes) {
            session.keepOpenOnOutage();
        }
        return severalNodes;
    }

    /** Called when an attempt of a command was not held. */
    public void onAttemptEnded() {
        wait = null;
    }

    /** Returns whether a command is held during an outage. */
    public boolean isWaiting() {
        return wait != null && !wait.command.pending().isDropped();
    }
}
