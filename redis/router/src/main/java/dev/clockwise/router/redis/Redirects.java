package dev.clockwise.router.redis;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.ClusterFeed;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.router.node.InternalCommand;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.OwnCall;
import dev.clockwise.router.route.Redirect;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Decides whether, when and where a command is sent again that a Redis Cluster has not carried out. Used in one event loop. */
final class Redirects {

    /** After so many redirects in a row, each further attempt waits. An open slot can send a command in circles. */
    private static final int PROMPT = 5;

    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long BLOCKED_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Within this time the router learns that a node has left the cluster. */
    private static final long REREAD_NANOS = TimeUnit.SECONDS.toNanos(2);

    final Scripts scripts;
    private final FleetLoop loop;
    private final ClusterFeed cluster;

    /** The redirects of one call so far. */
    static final class Trail {
        private final long since;
        private final int count;
        private final Redirect last;

        /** The node that the last one names; null if the next attempt goes to the slot's owner. */
        private final @Nullable Node target;

        private Trail(long since, int count, Redirect last, @Nullable Node target) {
            this.since = since;
            this.count = count;
            this.last = last;
            this.target = target;
        }

        Redirect last() {
            return last;
        }

        /** The node of the next attempt; null for the slot's owner. */
        @Nullable
        Node target(RoutingTable table) {
            return target != null && table.has(Endpoint.of(target)) ? target : null;
        }

        /** Whether an attempt at {@link #target} needs {@code ASKING}. */
        boolean asks() {
            return last.kind() == Redirect.Kind.ASK;
        }

        long pauseNanos() {
            int pauses = target != null ? count - PROMPT : count;
            return pauses <= 0 ? 0 : Math.min(LONGEST_PAUSE_NANOS, FIRST_PAUSE_NANOS << Math.min(pauses - 1, 10));
        }
    }

    Redirects(FleetLoop loop, ClusterFeed cluster, Scripts scripts) {
        this.scripts = scripts;
        this.loop = loop;
        this.cluster = cluster;
    }

    boolean waitsForFailover() {
        return !cluster.failoverWait().isZero();
    }

    /** The trail with one more redirect, which {@code from} has given. Null if the call has waited long enough. */
    @Nullable
    Trail follow(@Nullable Trail before, Redirect redirect, Node from) {
        Node target = learn(redirect, from);
        long now = loop.nanoTime();
        long since = before == null ? now : before.since;
        long failover = cluster.failoverWait().toNanos();
        long patience = redirect.kind() == Redirect.Kind.DOWN
                ? Math.max(failover, redirect.isUnserved() ? REREAD_NANOS : 0)
                : failover + loop.options().nodes().replyTimeout().toNanos();
        return now - since >= patience || loop.isClosed()
                ? null
                : new Trail(since, before == null ? 1 : before.count + 1, redirect, target);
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

    /**
     * For a command that is its client's only one in flight: a blocking command, or EXEC. Returns false if it must fail. Else
     * {@code again} runs when it is due, and {@link #node} says where it goes.
     *
     * @param blockedNanos how long it has waited for an element. A long wait ends its earlier trail
     */
    boolean retry(Command command, Redirect redirect, Node from, long blockedNanos, Runnable again) {
        Trail trail = follow(blockedNanos > BLOCKED_NANOS ? null : command.trail, redirect, from);
        command.trail = trail;
        if (trail != null) {
            loop.after(trail.pauseNanos(), again);
        }
        return trail != null;
    }

    /** The node for such a command: that of its last redirect, or else the owner. */
    static Node node(Command command, RoutingTable table, Node owner) {
        Node target = command.trail == null ? null : command.trail.target(table);
        return target == null ? owner : target;
    }

    /** Sends {@code ASKING} if the command needs it at this connection. The command must follow at once. */
    static void ask(Command command, RoutingTable table, NodeConnection connection) {
        Trail trail = command.trail;
        Node target = trail != null && trail.asks() ? trail.target(table) : null;
        if (target != null && Endpoint.of(target).equals(Endpoint.of(connection.node()))) {
            send(connection, "ASKING");
        }
    }

    /** Sends a command whose reply nobody needs. */
    static void send(NodeConnection connection, String command) {
        connection.send(new OwnCall(InternalCommand.frame(command), reply -> {}, failure -> {}));
    }
}
