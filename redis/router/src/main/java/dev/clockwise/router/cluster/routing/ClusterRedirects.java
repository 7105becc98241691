package dev.clockwise.router.cluster.routing;

import dev.clockwise.Node;
import dev.clockwise.router.backend.ClientContext;
import dev.clockwise.router.backend.Command;
import dev.clockwise.router.backend.Redirect;
import dev.clockwise.router.backend.RedirectPolicy;
import dev.clockwise.router.fleet.ClusterFeed;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.OwnCall;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Decides whether, when and where a command that Redis Cluster has not executed is sent again. Used in one event loop. */
final class ClusterRedirects implements RedirectPolicy {

    /** A command that has blocked for longer starts a new series of redirects. */
    private static final long BLOCKED_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Within this time the router learns that a node has left the cluster. */
    private static final long REREAD_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Watched transactions that are further apart do not count as retries of each other. */
    private static final long MAX_RETRY_GAP_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The redirects on a client's dedicated connection, which carries one command at a time. */
    private static final class History implements ClientContext.Attachment {
        private long commandNumber;
        private @Nullable RedirectState ofCommand;

        /** The redirects of watched transactions since the last EXEC that ran. */
        private @Nullable RedirectState ofWatches;

        private long watchRedirectedAt;
    }

    private final FleetLoop loop;
    private final ClusterFeed cluster;

    ClusterRedirects(FleetLoop loop, ClusterFeed cluster) {
        this.loop = loop;
        this.cluster = cluster;
    }

    /** Returns the state after one more redirect; null if the call has waited long enough. */
    @Nullable
    RedirectState follow(@Nullable RedirectState before, Redirect redirect, Node from) {
        Node target = learn(redirect, from);
        long now = loop.nanoTime();
        long since = before == null ? now : before.sinceNanos();
        long failover = cluster.failoverWait().toNanos();
        long timeout = redirect.kind() == Redirect.Kind.DOWN
                ? Math.max(failover, redirect.isUnserved() ? REREAD_NANOS : 0)
                : failover + loop.options().nodes().replyTimeout().toNanos();
        return now - since >= timeout || loop.isClosed()
                ? null
                : new RedirectState(since, before == null ? 1 : before.count() + 1, redirect, target);
    }

    /** Lets the topology be read again. Returns the node that the redirect names, if that is known. */
    private @Nullable Node learn(Redirect redirect, Node from) {
        Node target = redirect.namesNode() ? cluster.primaryAt(redirect.address(), from) : null;
        if (redirect.kind() == Redirect.Kind.DOWN) {
            cluster.stalled(null);
        } else if (redirect.namesNode() && target == null) {
            cluster.stalled(from);
        } else if (redirect.kind() == Redirect.Kind.MOVED) {
            cluster.redirected(from);
        }
        return target;
    }

    @Override
    public @Nullable Redirect parse(String error) {
        return Redirect.in(error);
    }

    @Override
    public @Nullable Redirect parse(ByteBuf reply) {
        return Redirect.in(reply);
    }

    @Override
    public @Nullable Redirect after(Failure failure, boolean readOnly) {
        return Redirect.after(failure, readOnly);
    }

    @Override
    public Node target(Command command, Node owner) {
        RedirectState state = stateOf(command);
        Node target = state == null ? null : state.target(loop.adoptedTable());
        return target == null ? owner : target;
    }

    @Override
    public boolean scheduleRetry(Command command, Redirect redirect, Node from, long blockedNanos, Runnable retry) {
        History history = historyOf(command.client());
        history.ofCommand = follow(blockedNanos > BLOCKED_NANOS ? null : stateOf(command), redirect, from);
        history.commandNumber = command.number();
        return schedule(history.ofCommand, retry);
    }

    @Override
    public boolean scheduleClientRetry(ClientContext client, Redirect redirect, Node from, Runnable reply) {
        History history = historyOf(client);
        boolean consecutive = redirect.kind() == Redirect.Kind.DOWN
                && loop.nanoTime() - history.watchRedirectedAt < MAX_RETRY_GAP_NANOS;
        history.watchRedirectedAt = loop.nanoTime();
        history.ofWatches = follow(consecutive ? history.ofWatches : null, redirect, from);
        return schedule(history.ofWatches, reply);
    }

    private boolean schedule(@Nullable RedirectState state, Runnable task) {
        if (state != null) {
            loop.after(state.delayNanos(), task);
        }
        return state != null;
    }

    @Override
    public void onTransactionAccepted(ClientContext client) {
        historyOf(client).ofWatches = null;
    }

    @Override
    public void refreshTopology(Node from) {
        cluster.stalled(from);
    }

    @Override
    public boolean mayRetry() {
        return true;
    }

    @Override
    public Duration failoverWait() {
        return cluster.failoverWait();
    }

    private static History historyOf(ClientContext client) {
        return client.attachment(History.class, unused -> new History());
    }

    private static @Nullable RedirectState stateOf(Command command) {
        History history = historyOf(command.client());
        return history.commandNumber == command.number() ? history.ofCommand : null;
    }

    /** Sends {@code ASKING} if the command needs it on this connection. The command must follow at once. */
    void sendAskingIfNeeded(Command command, NodeConnection connection) {
        RedirectState state = stateOf(command);
        Node target = state != null && state.needsAsking() ? state.target(loop.adoptedTable()) : null;
        if (target != null && Endpoint.of(target).equals(Endpoint.of(connection.node()))) {
            sendAndForget(connection, "ASKING");
        }
    }

    static void sendAndForget(NodeConnection connection, String command) {
        connection.send(new OwnCall(OwnCall.encode(command), reply -> {}, failure -> {}));
    }
}
