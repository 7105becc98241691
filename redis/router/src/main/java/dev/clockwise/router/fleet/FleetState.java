package dev.clockwise.router.fleet;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.connection.DisconnectReason;
import dev.clockwise.router.connection.NodeObserver;
import dev.clockwise.router.membership.ReachabilityTracker;
import dev.clockwise.router.membership.ReadLease;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.router.resharding.CrossSlotCommands;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds a router's current routing table and the health of its nodes. Updates are serialized and reported in order;
 * reading the table takes no lock. Thread-safe.
 */
final class FleetState {

    private final FleetOptions options;
    private final Consumer<Node> onReturning;
    private final Map<String, NodeHealth> healthById = new HashMap<>();
    /** The last reported connection failure of each joining node, by node id. */
    private final Map<String, String> reportedJoinFailures = new HashMap<>();

    private final ReachabilityTracker reachability = new ReachabilityTracker();
    private final CrossSlotCommands crossSlotCommands = new CrossSlotCommands();
    private final Scheduler scheduler;
    private final ReadLease lease;
    private volatile RoutingTable table;

    /** When a confirmation of the {@link #lease} expires, which may change the table. */
    private volatile long leaseCheckNanos;

    /** Identifies the latest failover wait, so that timers of earlier waits are ignored. */
    private long failoverWaitId;

    /** Access to the router's event loops. */
    interface Scheduler {

        /** Returns the monotonic time of the event loops. */
        long nanoTime();

        /** Makes every event loop adopt the latest table. */
        void wake();

        /** Runs a task after the failover wait, which is the time that commands may wait for a failover. */
        void afterFailoverWait(Runnable task);
    }

    /**
     * Creates the state.
     *
     * @param onReturning called with the lock held when a node enters {@link NodeState#RETURNING}
     */
    FleetState(RoutingTable initial, FleetOptions options, Consumer<Node> onReturning, Scheduler scheduler) {
        this.scheduler = scheduler;
        this.options = options;
        this.onReturning = onReturning;
        this.table = initial;
        this.lease = new ReadLease(
                options.replication().refusesStaleReads(),
                options.replication().lostKeys() == ReplicationOptions.LostKeys.MISS);
        this.leaseCheckNanos = scheduler.nanoTime();
        initial.topology().nodes().forEach(node -> healthById.put(node.id(), newHealth(node)));
    }

    FleetOptions options() {
        return options;
    }

    CrossSlotCommands crossSlotCommands() {
        return crossSlotCommands;
    }

    RoutingTable table() {
        return table;
    }

    /**
     * Updates the table if the read lease has expired. Called before each command rather than by a timer, because a
     * process that was suspended may read its clients' commands before any timer fires.
     */
    void expireLeaseIfDue() {
        if (table.membership() != null && scheduler.nanoTime() - leaseCheckNanos >= 0) {
            checkLease();
        }
    }

    /** Adds a confirmation to the read lease, which may end the router's isolation. */
    synchronized void renewLease(Consumer<ReadLease> confirmation, long requestedAtNanos) {
        confirmation.accept(lease);
        Membership membership = table.membership();
        if (membership != null && membership.isIsolated()) {
            checkLease();
        } else if (requestedAtNanos + ReadLease.DURATION_NANOS - leaseCheckNanos < 0) {
            leaseCheckNanos = requestedAtNanos + ReadLease.DURATION_NANOS;
        }
    }

    synchronized boolean readLeaseExpiresWithin(long nanos) {
        Membership membership = table.membership();
        return membership != null
                && !unconfirmedAt(membership, scheduler.nanoTime() + nanos).isEmpty();
    }

    private synchronized void checkLease() {
        Membership membership = table.membership();
        long nowNanos = scheduler.nanoTime();
        updateReachability(tracker ->
                membership != null && !unconfirmedAt(membership, nowNanos).equals(membership.unconfirmedServers()));
        leaseCheckNanos = nowNanos + lease.nanosUntilExpiry(nowNanos);
    }

    private Set<String> unconfirmedAt(Membership membership, long nanos) {
        return lease.unconfirmedAt(membership.holders(), membership.replicas, nanos);
    }

    private NodeHealth newHealth(Node node) {
        return new NodeHealth(
                node, options.checks(), options.policy() == FailurePolicy.REROUTE, this::onNodeStateChanged);
    }

    /**
     * Marks this version's hold (the pause of commands on moving keys) as overdue, so that those commands fail instead
     * of waiting.
     */
    synchronized void markHoldOverdue(long version) {
        if (table.version() == version) {
            table = table.asOverdue();
        }
    }

    /**
     * Makes a table current if it is newer. Nodes that keep their address keep their health.
     *
     * @param beforeListeners runs before the listeners, which may be slow
     */
    synchronized void publish(RoutingTable next, Runnable beforeListeners) {
        Topology before = table.topology();
        Topology after = next.topology();
        if (!next.isNewerThan(table)) {
            return;
        }
        boolean onlySlotsChanged = next.version() == table.version()
                && after.nodes().stream()
                        .map(Node::id)
                        .toList()
                        .equals(before.nodes().stream().map(Node::id).toList());
        reportedJoinFailures.clear();
        healthById.keySet().removeIf(id -> after.node(id).isEmpty());
        for (Node node : after.nodes()) {
            if (!Endpoint.of(node).isIn(before)) {
                healthById.put(node.id(), newHealth(node));
                if (next.isCluster()) {
                    reachability.remove(MovingKeys.server(
                            node)); // discard state from an earlier period in which this server was a primary
                }
            }
        }
        for (Node node : table.activeOrJoining()) {
            if (!next.has(Endpoint.of(node))) {
                reachability.remove(MovingKeys.server(node));
                lease.remove(MovingKeys.server(node));
            }
        }
        if (next.membership() != null) {
            startFailoverWait();
        }
        updateTable(table.isOverdue() && next.version() == table.version() ? next.asOverdue() : next);
        beforeListeners.run();
        for (Node node : after.nodes()) {
            Objects.requireNonNull(healthById.get(node.id())).updateNode(node);
        }
        if (!onlySlotsChanged) {
            options.events().forEach(events -> events.onTopology(next.revision()));
        }
    }

    /**
     * Sets the current table to {@code next} combined with node health. Nodes are ejected only under the reroute
     * policy.
     */
    private void updateTable(RoutingTable next) {
        Set<String> ejected = new HashSet<>();
        Set<String> returning = new HashSet<>();
        if (options.policy() == FailurePolicy.REROUTE) {
            healthById.forEach((id, health) -> {
                switch (health.state()) {
                    case DOWN -> ejected.add(id);
                    case RETURNING -> returning.add(id);
                    default -> {}
                }
            });
        }
        Membership membership = next.membership();
        table = membership == null
                ? next.withNodeHealth(ejected, returning)
                : next.withReachability(reachability.nextSnapshot(unconfirmedAt(membership, scheduler.nanoTime())));
    }

    private void startFailoverWait() {
        long waitId = ++failoverWaitId;
        reachability.setAwaitingFailover(true);
        scheduler.afterFailoverWait(() -> endFailoverWait(waitId));
    }

    private synchronized void endFailoverWait(long waitId) {
        if (waitId == failoverWaitId) {
            reachability.setAwaitingFailover(false);
            publishReachability();
        }
    }

    /** Updates reachability, which replicated routing depends on. {@code update} returns whether anything changed. */
    private synchronized void updateReachability(Predicate<ReachabilityTracker> update) {
        if (update.test(reachability) && table.membership() != null) {
            startFailoverWait();
            publishReachability();
        }
    }

    /**
     * Records a failed connection attempt. A changed reason updates client errors but does not restart the failover
     * wait.
     */
    private synchronized void onUnreachable(String server, Object loop, DisconnectReason reason) {
        DisconnectReason before = reachability.cause(server);
        updateReachability(tracker -> tracker.onConnectFailed(server, loop, reason));
        if (before != null && !before.equals(reason)) {
            publishReachability();
        }
    }

    @Nullable
    DisconnectReason connectFailure(Node node) {
        String server = MovingKeys.server(node);
        synchronized (this) {
            return reachability.cause(server);
        }
    }

    private void publishReachability() {
        if (table.membership() != null) {
            updateTable(table);
            scheduler.wake();
        }
    }

    /**
     * Records a topology version that a server has reported. With a replicated topology, no keys are served until the
     * table reaches that version.
     */
    void onNewerVersionSeen(long version) {
        updateReachability(tracker -> tracker.onVersionSeen(version));
    }

    private void onNodeStateChanged(Node node, NodeState before, NodeState after, String reason) {
        updateTable(table);
        if (table.membership() != null) {
            scheduler.wake();
        }
        options.events().forEach(events -> events.onNode(node, before, after, reason));
        if (after == NodeState.RETURNING) {
            onReturning.accept(node);
        }
    }

    /** Updates a node's health, unless the node has left the topology or changed its address. */
    synchronized void updateHealth(Node node, Consumer<NodeHealth> update) {
        NodeHealth health = healthById.get(node.id());
        if (health != null && Endpoint.of(node).isIn(table.topology())) {
            update.accept(health);
        }
    }

    /**
     * Returns the connection observer for an event loop.
     *
     * @param isControlLoop whether this loop's failures are counted; counting in every loop would multiply each failure
     * @param onConnected called for each connection that becomes ready
     */
    NodeObserver observer(boolean isControlLoop, Consumer<Node> onConnected) {
        return new NodeObserver() {
            @Override
            public void onConnected(Node node) {
                if (isControlLoop) {
                    updateHealth(node, NodeHealth::onConnected);
                }
                updateReachability(tracker -> tracker.onConnected(MovingKeys.server(node), this));
                onConnected.accept(node);
            }

            @Override
            public void onBusy(Node node) {
                updateHealth(node, NodeHealth::onBusy);
            }

            @Override
            public void onConnectionLost(Node node, String reason) {
                updateHealth(node, health -> health.onConnectionLost(reason));
            }

            @Override
            public void onConnectFailed(Node node, DisconnectReason cause) {
                String reason = cause.text();
                onUnreachable(MovingKeys.server(node), this, cause);
                updateHealth(
                        node,
                        isControlLoop ? health -> health.onFailure(reason) : health -> health.onConnectionLost(reason));
                reportUnreachableJoiner(node, reason);
            }
        };
    }

    private synchronized void reportUnreachableJoiner(Node node, String reason) {
        boolean isJoining = table.joining().stream().map(Endpoint::of).anyMatch(Endpoint.of(node)::equals);
        if (isJoining && !reason.equals(reportedJoinFailures.put(node.id(), reason))) {
            options.events().forEach(events -> events.onUnreachableJoiner(node, reason));
        }
    }

    /** Returns the status of each node, ordered by id. */
    synchronized List<NodeStatus> statuses() {
        return table.topology().nodes().stream()
                .map(node -> {
                    NodeHealth health = Objects.requireNonNull(healthById.get(node.id()));
                    return new NodeStatus(node, health.state(), health.reason());
                })
                .toList();
    }
}
