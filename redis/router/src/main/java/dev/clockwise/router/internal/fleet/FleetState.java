package dev.clockwise.router.internal.fleet;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.liveness.NodeHealth;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.internal.liveness.NodeStatus;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.membership.ReachabilitySnapshot;
import dev.clockwise.router.internal.membership.ReadLease;
import dev.clockwise.router.internal.node.DisconnectReason;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.router.internal.resharding.CrossSlotCommands;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.router.internal.table.RoutingTable;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds a router's current routing table and the health of its nodes. Updates are serialized and reported in order;
 * reading the table takes no lock. Thread-safe.
 */
final class FleetState {

    private final FleetOptions options;
    private final Consumer<Node> onReturning;
    private final Map<Endpoint, NodeHealth> healthByEndpoint = new HashMap<>();
    /** The last reported connection failure of each joining node, by node id. */
    private final Map<String, String> reportedJoinFailures = new HashMap<>();

    private final CrossSlotCommands crossSlotCommands = new CrossSlotCommands();
    private final SelectedDatabases selectedDatabases = new SelectedDatabases();
    private final Scheduler scheduler;
    private final ReadLease lease;
    private volatile RoutingTable table;

    /** When a confirmation of the {@link #lease} expires, which may change the table. */
    private volatile long leaseCheckNanos;

    /** Identifies the latest failover wait, so that timers of earlier waits are ignored. */
    private long failoverWaitId;

    private boolean awaitingFailover;
    private long newestSeenVersion;
    private long reachabilityChanges;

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
        initial.topology().nodes().forEach(this::healthOf);
    }

    FleetOptions options() {
        return options;
    }

    CrossSlotCommands crossSlotCommands() {
        return crossSlotCommands;
    }

    SelectedDatabases selectedDatabases() {
        return selectedDatabases;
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
        if (membership != null && !unconfirmedAt(membership, nowNanos).equals(membership.unconfirmedServers())) {
            onReachabilityChanged();
        }
        leaseCheckNanos = nowNanos + lease.nanosUntilExpiry(nowNanos);
    }

    private Set<String> unconfirmedAt(Membership membership, long nanos) {
        return lease.unconfirmedAt(membership.holders(), membership.replicas, nanos);
    }

    private NodeHealth healthOf(Node node) {
        return healthByEndpoint.computeIfAbsent(
                Endpoint.of(node),
                unused -> new NodeHealth(node, options.checks(), options.policy(), this::onNodeStateChanged));
    }

    /**
     * Marks this version's hold as overdue, so that held commands fail instead of waiting.
     */
    synchronized void markHoldOverdue(long version) {
        if (table.version() == version) {
            table = table.asOverdue();
        }
    }

    /**
     * Makes a table current if it is newer. Nodes that keep their address keep their health. A rerouted node with a new
     * address stays down until it is readmitted, because the keys written during its outage must still be deleted.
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
        // A joining node keeps its failures. A new cluster primary does not, as they may be from an earlier term.
        healthByEndpoint
                .keySet()
                .removeIf(endpoint ->
                        endpoint.isIn(before) ? !endpoint.isIn(after) : next.isCluster() || !next.has(endpoint));
        for (Node node : table.activeOrJoining()) {
            if (!next.has(Endpoint.of(node))) {
                lease.remove(MovingKeys.server(node));
            }
        }
        List<NodeHealth> readdressed = after.nodes().stream()
                .filter(node -> table.isOut(node) || table.isReturning(node))
                .filter(node -> !Endpoint.of(node).isIn(before))
                .map(this::healthOf)
                .toList();
        readdressed.forEach(NodeHealth::requireReadmission);
        if (next.membership() != null) {
            startFailoverWait();
        }
        updateTable(table.isOverdue() && next.version() == table.version() ? next.asOverdue() : next);
        beforeListeners.run();
        after.nodes().forEach(node -> healthOf(node).updateNode(node));
        // The loops connected before this table was published. Without health checks, no other event would follow.
        readdressed.forEach(NodeHealth::onConnected);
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
            for (Node node : next.topology().nodes()) {
                switch (healthOf(node).state()) {
                    case DOWN -> ejected.add(node.id());
                    case RETURNING -> returning.add(node.id());
                    default -> {}
                }
            }
        }
        Membership membership = next.membership();
        table = membership == null
                ? next.withNodeHealth(ejected, returning)
                : next.withReachability(nextSnapshot(membership));
    }

    private ReachabilitySnapshot nextSnapshot(Membership membership) {
        Map<String, DisconnectReason> unreachable = new HashMap<>();
        membership
                .holders()
                .forEach(holder ->
                        unreachable.compute(holder.server(), (server, none) -> connectFailure(holder.node())));
        return new ReachabilitySnapshot(
                Map.copyOf(unreachable),
                unconfirmedAt(membership, scheduler.nanoTime()),
                newestSeenVersion,
                awaitingFailover,
                ++reachabilityChanges);
    }

    private void startFailoverWait() {
        long waitId = ++failoverWaitId;
        awaitingFailover = true;
        scheduler.afterFailoverWait(() -> endFailoverWait(waitId));
    }

    private synchronized void endFailoverWait(long waitId) {
        if (waitId == failoverWaitId) {
            awaitingFailover = false;
            publishReachability();
        }
    }

    private void onReachabilityChanged() {
        if (table.membership() != null) {
            startFailoverWait();
            publishReachability();
        }
    }

    synchronized @Nullable DisconnectReason connectFailure(Node node) {
        return healthOf(node).connectFailure();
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
    synchronized void onNewerVersionSeen(long version) {
        if (version != newestSeenVersion) {
            newestSeenVersion = version;
            onReachabilityChanged();
        }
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
        if (Endpoint.of(node).isIn(table.topology())) {
            update.accept(healthOf(node));
        }
    }

    /** Records a successful connection, and makes the failing connections retry. Called in the given loop. */
    synchronized void onConnected(Node node, FleetLoop loop, boolean isControlLoop) {
        NodeHealth health = healthOf(node);
        if (loop.connections().existingShared(node).stream().noneMatch(NodeConnection::isDown)
                && health.removeFailingLoop(loop)) {
            onReachabilityChanged();
        }
        // The control loop's failed retries count toward ejection, so other loops trigger them only for a down node.
        if (isControlLoop || health.state() == NodeState.DOWN) {
            health.retryFailingLoops();
        }
        if (health.connectFailure() == null) {
            updateHealth(node, NodeHealth::onConnected);
        }
    }

    /** Records a failed attempt. Only those of the control loop add up, or each failure would count once per loop. */
    synchronized void onConnectFailed(Node node, FleetLoop loop, boolean isControlLoop, DisconnectReason cause) {
        String reason = cause.text();
        DisconnectReason before = connectFailure(node);
        healthOf(node).addFailingLoop(loop, cause);
        if (before == null) {
            onReachabilityChanged();
        } else if (!before.equals(cause)) {
            publishReachability(); // updates client errors, but does not restart the failover wait
        }
        updateHealth(
                node, isControlLoop ? health -> health.onFailure(reason) : health -> health.onConnectionLost(reason));
        boolean isJoining = table.joining().stream().map(Endpoint::of).anyMatch(Endpoint.of(node)::equals);
        if (isJoining && !reason.equals(reportedJoinFailures.put(node.id(), reason))) {
            options.events().forEach(events -> events.onUnreachableJoiner(node, reason));
        }
    }

    /** Returns the status of each node, ordered by id. */
    synchronized List<NodeStatus> statuses() {
        return table.topology().nodes().stream()
                .map(node -> new NodeStatus(
                        node, healthOf(node).state(), healthOf(node).reason()))
                .toList();
    }
}
