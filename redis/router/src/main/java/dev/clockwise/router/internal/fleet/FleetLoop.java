package dev.clockwise.router.internal.fleet;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.internal.connection.Dialer;
import dev.clockwise.router.internal.connection.Failure;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.connection.NodeObserver;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.connection.ResolvingEnvironment;
import dev.clockwise.router.internal.connection.RoutingVersions;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.io.BackgroundTasks;
import dev.clockwise.router.internal.io.Futures;
import dev.clockwise.router.internal.io.LoopClock;
import dev.clockwise.router.internal.io.MemoryBudget;
import dev.clockwise.router.internal.io.WriteBatcher;
import dev.clockwise.router.internal.liveness.NodeHealth;
import dev.clockwise.router.internal.membership.Holder;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.node.ConnectionStatus;
import dev.clockwise.router.internal.node.DisconnectReason;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.router.internal.node.Environment;
import dev.clockwise.router.internal.node.NodeMeter;
import dev.clockwise.router.internal.pool.ConnectionRegistry;
import dev.clockwise.router.internal.pool.LoopContext;
import dev.clockwise.router.internal.resharding.CrossSlotCommands;
import dev.clockwise.router.internal.sentinel.SentinelStatus;
import dev.clockwise.router.internal.sentinel.Sentinels;
import dev.clockwise.router.internal.spool.Spool;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.router.internal.table.TableWatcher;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One event loop's view of the fleet: the routing table that it has adopted, and the services that its clients share.
 * Confined to that event loop.
 */
public final class FleetLoop implements LoopContext {
    private static final long PREPARE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Environment environment;
    private final EventLoop loop;

    private final Dialer dialer;
    private final Sentinels sentinels;
    private final FleetState state;
    private final ConnectionPolicies policies;
    private final boolean isControlLoop;
    private final List<TableWatcher> watchers = new CopyOnWriteArrayList<>();
    private final ConnectionRegistry connections;

    private RoutingTable table;

    /** Tables that are being prepared but are not published yet, oldest first. */
    private final List<RoutingTable> pendingTables = new ArrayList<>();

    /** The nodes to which a shared connection of this loop has failed to connect. */
    private final Set<Endpoint> unreachable = new HashSet<>();

    private int roundRobinIndex;
    private boolean closed;

    /** Revalidates queued commands after a routing table change. */
    public interface RouteValidator {
        /**
         * Returns whether the queued command still routes to this node and is not held by resharding. Does not modify
         * the frame.
         */
        boolean isStillValid(RoutingTable table, ByteBuf frame, Node node);
    }

    private volatile RouteValidator routeValidator = (current, frame, node) -> false;

    FleetLoop(
            Environment environment,
            EventLoop loop,
            Dialer dialer,
            Sentinels sentinels,
            FleetState state,
            ConnectionPolicies policies,
            boolean isControlLoop) {
        this.policies = policies;
        this.environment = environment;
        this.loop = loop;
        this.dialer = dialer;
        this.sentinels = sentinels;
        this.state = state;
        this.isControlLoop = isControlLoop;

        this.table = state.table();
        this.connections = new ConnectionRegistry(this, dialer, environment.descriptors(), new HealthObserver());
    }

    @Override
    public RoutingTable table() {
        adoptLatestTable();
        return table;
    }

    @Override
    public RoutingTable adoptedTable() {
        return table;
    }

    /** Returns whether a newer table has been published, without notifying watchers. */
    public boolean isOutdated(RoutingTable used) {
        return state.table() != used;
    }

    /** Connects to the new nodes of an upcoming table, and lets the watchers prepare. */
    CompletableFuture<Void> prepare(RoutingTable next) {
        if (next.isNewerThan(table())) {
            pendingTables.add(next);
        }
        Set<RedisProtocol> inUse = new LinkedHashSet<>(List.of(RedisProtocol.RESP2));
        connections.allShared().forEach(connection -> inUse.add(connection.protocol()));
        List<CompletableFuture<Void>> steps = new ArrayList<>();
        for (Node node : next.activeOrJoining()) {
            if (!table.isActive(node) && isKnown(Endpoint.of(node))) {
                inUse.forEach(
                        protocol -> steps.add(connections.shared(node, protocol).connectNow()));
            }
        }
        watchers.forEach(watcher -> steps.add(watcher.prepare(next)));
        CompletableFuture<Void> ready = Futures.allOf(steps);
        schedule(PREPARE_TIMEOUT_NANOS, () -> ready.complete(null));
        return ready;
    }

    /** Adopts the published table if it has changed, and notifies the watchers. */
    void adoptLatestTable() {
        state.expireLeaseIfDue();
        RoutingTable latest = state.table();
        if (latest != table) {
            boolean newTopology = latest.isNewerThan(table);
            table = latest;
            if (newTopology) {
                updateConnections();
            }
            watchers.forEach(watcher -> BackgroundTasks.runGuarded(() -> watcher.onTableChanged(table)));
        }
    }

    private void updateConnections() {
        connections.closeRemovedDatabases();
        List<NodeConnection> before = connections.allShared();
        policies.onTopologyChange(this);
        pendingTables.removeIf(next -> !next.isNewerThan(table));
        dialer.meters()
                .keep(Stream.concat(Stream.of(table), pendingTables.stream())
                        .flatMap(item -> Stream.concat(item.topology().nodes().stream(), item.joining().stream()))
                        .map(Node::id)
                        .collect(Collectors.toSet()));
        forgetRemovedNodes();
        connections.announceVersion(before);
    }

    @Override
    public void forgetRemovedNodes() {
        connections.closeUnknown();
        unreachable.removeIf(endpoint -> !isKnown(endpoint));
    }

    @Override
    public boolean isKnown(Endpoint endpoint) {
        return !closed && (table.has(endpoint) || pendingTables.stream().anyMatch(next -> next.has(endpoint)));
    }

    void connectAll() {
        table().activeOrJoining().forEach(node -> connections.shared(node).connect());
    }

    @Override
    public ConnectionRegistry connections() {
        return connections;
    }

    @Override
    public RoutingVersions versionsIn(int database) {
        return new RoutingVersions() {
            @Override
            public long current(Node node) {
                return versionFor(node);
            }

            @Override
            public boolean stillRoutesTo(Node node, ByteBuf frame) {
                return table.version() == versionFor(node)
                        && table.hasDatabase(database)
                        && routeValidator.isStillValid(table, frame, node);
            }
        };
    }

    /**
     * Returns the topology version to report in a connection's client name. Reporting it guarantees that no further
     * command is routed with an older table. The result is the version that this loop has adopted or, for a joining
     * node, the first pending version that uses the node.
     */
    private long versionFor(Node node) {
        if (!pendingTables.isEmpty() && !table.uses(node)) {
            for (RoutingTable next : pendingTables) {
                if (next.uses(node)) {
                    return next.version();
                }
            }
        }
        return table.version();
    }

    /**
     * Sets the validator that decides whether a queued command may still be sent after its node has started to require
     * a newer topology version. Thread-safe.
     */
    public void setRouteValidator(RouteValidator validator) {
        routeValidator = validator;
    }

    /** Returns the status of a node's Sentinels. Thread-safe. */
    public SentinelStatus sentinelStatus(Node node) {
        return sentinels.status(node);
    }

    /** Returns why some event loop cannot connect to a node; null if all can. Thread-safe. */
    public @Nullable DisconnectReason connectFailure(Node node) {
        return state.connectFailure(node);
    }

    /** Returns false if this loop knows of no node that is unreachable or is being failed over. */
    public boolean mayHaveOutage() {
        Membership membership = table.membership();
        return !unreachable.isEmpty() || table.isRerouting() || (membership != null && !membership.isHealthy());
    }

    /** Returns the outage that fails the commands for a node at once, or null if there is none. */
    public @Nullable RouterError outageOf(Node node) {
        for (NodeConnection connection : connections.existingShared(node)) {
            Failure failure = connection.immediateFailure();
            if (failure != null && failure.error().isOutage()) {
                return failure.error();
            }
        }
        return null;
    }

    @Override
    public boolean isConnected(Node node) {
        return connections.existingShared(node).stream().anyMatch(NodeConnection::isReady);
    }

    /** Returns whether the node has a {@link #connectFailure} of this kind. Thread-safe. */
    public boolean failsToConnect(Node node, DisconnectReason.Kind kind) {
        DisconnectReason failure = connectFailure(node);
        return failure != null && failure.kind() == kind;
    }

    /** Records that a server knew no newer topology version than this router when it was asked. Thread-safe. */
    public void onVersionConfirmed(Holder holder, long requestedAtNanos) {
        state.renewLease(lease -> lease.confirmByServer(holder.server(), requestedAtNanos), requestedAtNanos);
    }

    /** Like {@link #onVersionConfirmed}, for the topology store. */
    public void onVersionConfirmedByStore(long requestedAtNanos) {
        state.renewLease(lease -> lease.confirmByStore(requestedAtNanos), requestedAtNanos);
    }

    /** Returns whether some keys could be stale within the given time unless the version is confirmed. Thread-safe. */
    public boolean readLeaseExpiresWithin(long nanos) {
        return state.readLeaseExpiresWithin(nanos);
    }

    /** Returns the status of each shared connection. */
    public List<ConnectionStatus> connectionStatuses() {
        return connections.allShared().stream().map(NodeConnection::status).toList();
    }

    @Override
    public long nanoTime() {
        return LoopClock.nanoTime(loop);
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        Future<?> unused = loop.schedule(() -> BackgroundTasks.runGuarded(task), delayNanos, TimeUnit.NANOSECONDS);
    }

    /** Returns the router's record of commands that Redis Cluster would reject. */
    public CrossSlotCommands crossSlotCommands() {
        return state.crossSlotCommands();
    }

    /** Returns the databases that the clients of all event loops have selected. */
    public SelectedDatabases selectedDatabases() {
        return state.selectedDatabases();
    }

    public FleetOptions options() {
        return state.options();
    }

    /** Returns the router's buffer memory budget. */
    public MemoryBudget memory() {
        return environment.memory();
    }

    /** Returns the spool for the replies that do not fit in memory. */
    public Spool spool() {
        return environment.spool();
    }

    /** Returns the random generator, which is seeded in simulations. */
    public RandomGenerator random() {
        return environment.random();
    }

    /** Returns a line for each of a node's host names that no longer resolves to the address in use. Thread-safe. */
    public Stream<String> staleAddresses(Node node) {
        return environment instanceof ResolvingEnvironment resolving
                ? resolving.hostResolver().staleAddresses(node)
                : Stream.empty();
    }

    @Override
    public EventLoop eventLoop() {
        return loop;
    }

    /** Returns this loop's write batcher. */
    public WriteBatcher writeBatcher() {
        return dialer.writeBatcher();
    }

    /** Registers a watcher, which is notified in this loop before any command uses a new table. Thread-safe. */
    public void watch(TableWatcher watcher) {
        watchers.add(watcher);
    }

    /**
     * Returns a serving node in round-robin order, preferring nodes that are up; {@link Node#NONE} if there is none.
     */
    public Node anyNode() {
        List<Node> active = table.serving();
        for (int i = 0; i < active.size(); i++) {
            Node node = active.get(Math.floorMod(roundRobinIndex++, active.size()));
            if (!table.isOut(node) && !connections.shared(node).isDown()) {
                return node;
            }
        }
        return active.isEmpty() ? Node.NONE : active.get(0);
    }

    /** Returns this loop's request metrics for each node. Thread-safe. */
    public Collection<NodeMeter> meters() {
        return dialer.meters().all();
    }

    public boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
        connections.close();
    }

    /** Observes the shared connections to database 0, which determine a node's health. */
    private final class HealthObserver implements NodeObserver {
        @Override
        public void onConnected(Node node) {
            connections.closeFailedOutsideDatabaseZero(node);
            if (connections.existingShared(node).stream().noneMatch(NodeConnection::isDown)) {
                unreachable.remove(Endpoint.of(node));
            }
            state.onConnected(node, FleetLoop.this, isControlLoop);
            watchers.forEach(watcher -> watcher.onConnected(node));
        }

        @Override
        public void onBusy(Node node) {
            state.updateHealth(node, NodeHealth::onBusy);
        }

        @Override
        public void onReadOnly(Node node) {
            policies.policyFor(node).onReadOnly(FleetLoop.this, node);
        }

        @Override
        public void onConnectionLost(Node node, DisconnectReason reason) {
            state.updateHealth(node, health -> health.onConnectionLost(reason.text()));
            if (reason.kind() == DisconnectReason.Kind.TIMEOUT) {
                policies.policyFor(node).onTimeout(node);
            }
        }

        @Override
        public void onConnectFailed(Node node, DisconnectReason reason) {
            unreachable.add(Endpoint.of(node));
            state.onConnectFailed(node, FleetLoop.this, isControlLoop, reason);
        }
    }
}
