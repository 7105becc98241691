package dev.clockwise.router.internal.cluster.routing;

import dev.clockwise.Node;
import dev.clockwise.router.internal.backend.ClientContext;
import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.backend.Redirect;
import dev.clockwise.router.internal.backend.RedirectPolicy;
import dev.clockwise.router.internal.client.PendingReply;
import dev.clockwise.router.internal.connection.Failure;
import dev.clockwise.router.internal.connection.InternalCall;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.router.internal.table.ClusterFeed;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether, when and where to retry a command that Redis Cluster did not execute. Confined to one event loop.
 */
final class ClusterRedirects implements RedirectPolicy {

    /** If a command was blocked on a node for longer than this, its redirect count and redirect timeout are reset. */
    private static final long RESET_AFTER_BLOCKED_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The time that the router needs to detect that a node has left the cluster. */
    private static final long TOPOLOGY_REFRESH_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * If a transaction with WATCH fails with {@code DOWN} within this time of the client's previous redirected one,
     * both share one timeout. Any other redirect starts a new timeout.
     */
    private static final long MAX_RETRY_GAP_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The redirects on a client's dedicated connection, which carries one command at a time. */
    private static final class RedirectHistory implements ClientContext.Attachment {
        private long commandSequence;
        private @Nullable RedirectState commandState;

        /**
         * The redirect state of the client's transactions with WATCH. Carried over only by {@code DOWN} errors within
         * {@link #MAX_RETRY_GAP_NANOS}, and cleared when an EXEC is not redirected.
         */
        private @Nullable RedirectState watchState;

        private long watchRedirectedAtNanos;
    }

    private final FleetLoop loop;
    private final ClusterFeed initialCluster;

    ClusterRedirects(FleetLoop loop, ClusterFeed cluster) {
        this.loop = loop;
        this.initialCluster = cluster;
    }

    /** Returns the current feed, which is replaced when the cluster's URI changes in the topology document. */
    private ClusterFeed cluster() {
        return Objects.requireNonNullElse(loop.adoptedTable().cluster(), initialCluster);
    }

    /** Returns the state after one more redirect of a command, or null if it has timed out. */
    @Nullable
    RedirectState nextState(Command command, @Nullable RedirectState previous, Redirect redirect, Node from) {
        boolean waitsBeforeClosing = redirect.isOutage() && command.pending().closesOnOutage();
        return nextState(previous, redirect, from, waitsBeforeClosing ? PendingReply.OUTAGE_WAIT_NANOS : 0);
    }

    private @Nullable RedirectState nextState(
            @Nullable RedirectState previous, Redirect redirect, Node from, long minWaitNanos) {
        Node target = reportAndResolveTarget(redirect, from);
        long nowNanos = loop.nanoTime();
        long sinceNanos = previous == null ? nowNanos : previous.sinceNanos();
        long failoverNanos = Math.max(minWaitNanos, cluster().failoverWait().toNanos());
        long timeoutNanos = redirect.kind() == Redirect.Kind.DOWN
                ? Math.max(failoverNanos, redirect.isSlotUnserved() ? TOPOLOGY_REFRESH_NANOS : 0)
                : failoverNanos + loop.options().nodes().replyTimeout().toNanos();
        return nowNanos - sinceNanos >= timeoutNanos || loop.isClosed()
                ? null
                : new RedirectState(sinceNanos, previous == null ? 1 : previous.count() + 1, redirect, target);
    }

    /**
     * Reports a redirect to the topology source if it suggests that the topology is outdated. Returns the redirect's
     * target node, or null if the redirect names no known primary.
     */
    private @Nullable Node reportAndResolveTarget(Redirect redirect, Node from) {
        Node target = redirect.hasTarget() ? cluster().primaryAt(redirect.address(), from) : null;
        if (redirect.kind() == Redirect.Kind.DOWN) {
            cluster().stalled(null);
        } else if (redirect.hasTarget() && target == null) {
            cluster().stalled(from);
        } else if (redirect.kind() == Redirect.Kind.MOVED) {
            cluster().redirected(from);
        }
        return target;
    }

    @Override
    public @Nullable Redirect parse(String error) {
        return Redirect.parse(error);
    }

    @Override
    public @Nullable Redirect parse(ByteBuf reply) {
        return Redirect.parse(reply);
    }

    @Override
    public @Nullable Redirect fromFailure(Failure failure, boolean readOnly) {
        return Redirect.fromFailure(failure, readOnly);
    }

    @Override
    public Node target(Command command, Node owner) {
        RedirectState state = stateOf(command);
        Node target = state == null ? null : state.target(loop.adoptedTable());
        return target == null ? owner : target;
    }

    @Override
    public boolean scheduleRetry(Command command, Redirect redirect, Node from, long blockedNanos, Runnable retry) {
        RedirectHistory history = historyOf(command.client());
        history.commandState =
                nextState(command, blockedNanos > RESET_AFTER_BLOCKED_NANOS ? null : stateOf(command), redirect, from);
        history.commandSequence = command.sequence();
        return schedule(history.commandState, retry);
    }

    @Override
    public boolean scheduleClientRetry(ClientContext client, Redirect redirect, Node from, Runnable reply) {
        RedirectHistory history = historyOf(client);
        boolean consecutive = redirect.kind() == Redirect.Kind.DOWN
                && loop.nanoTime() - history.watchRedirectedAtNanos < MAX_RETRY_GAP_NANOS;
        history.watchRedirectedAtNanos = loop.nanoTime();
        history.watchState = nextState(consecutive ? history.watchState : null, redirect, from, 0);
        return schedule(history.watchState, reply);
    }

    private boolean schedule(@Nullable RedirectState state, Runnable task) {
        if (state != null) {
            loop.schedule(state.delayNanos(), task);
        }
        return state != null;
    }

    @Override
    public void onTransactionAccepted(ClientContext client) {
        historyOf(client).watchState = null;
    }

    @Override
    public void refreshTopology(Node from) {
        cluster().stalled(from);
    }

    @Override
    public boolean mayRetry() {
        return true;
    }

    @Override
    public Duration failoverWait() {
        return cluster().failoverWait();
    }

    private static RedirectHistory historyOf(ClientContext client) {
        return client.attachment(RedirectHistory.class, unused -> new RedirectHistory());
    }

    private static @Nullable RedirectState stateOf(Command command) {
        RedirectHistory history = historyOf(command.client());
        return history.commandSequence == command.sequence() ? history.commandState : null;
    }

    /**
     * Sends {@code ASKING} if the command needs it on this connection. The command must be sent immediately afterward.
     */
    void sendAskingIfNeeded(Command command, NodeConnection connection) {
        RedirectState state = stateOf(command);
        Node target = state != null && state.needsAsking() ? state.target(loop.adoptedTable()) : null;
        if (target != null && Endpoint.of(target).equals(Endpoint.of(connection.node()))) {
            connection.send(callWithoutResult("ASKING"));
        }
    }

    static InternalCall callWithoutResult(String command) {
        return new InternalCall(InternalCall.encode(command), reply -> {}, failure -> {});
    }
}
