package dev.clockwise.router.fleet;

import dev.clockwise.Node;
import dev.clockwise.router.connection.Dialer;
import dev.clockwise.router.connection.NodeConnection;
import dev.clockwise.router.connection.NodeObserver;
import dev.clockwise.router.connection.RedisProtocol;
import dev.clockwise.router.connection.ResolvingEnvironment;
import dev.clockwise.router.connection.RoutingVersions;
import dev.clockwise.router.io.BackgroundTasks;
import dev.clockwise.router.io.Futures;
import dev.clockwise.router.io.LoopClock;
import dev.clockwise.router.io.MemoryBudget;
import dev.clockwise.router.io.WriteBatcher;
import dev.clockwise.router.membership.Holder;
import dev.clockwise.router.node.ConnectionStatus;
import dev.clockwise.router.node.DisconnectReason;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.router.node.Environment;
import dev.clockwise.router.node.NodeMeter;
import dev.clockwise.router.resharding.CrossSlotCommands;
import dev.clockwise.router.sentinel.SentinelStatus;
import dev.clockwise.router.sentinel.Sentinels;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node connections and routing table of one event loop. All clients of the loop share one connection per node,
 * database and RESP version, so a command never changes threads. Confined to that event loop.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class FleetLoop {
    private static final Logger LOG = LoggerFactory.getLogger(Fleet.class);
    private static final long PREPARE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long SWEEP_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The number of shared connections outside database 0 at which a new one replaces an idle one. */
    private static final int MAX_DATABASE_CONNECTIONS = 1024;

    private final Environment environment;
    private final EventLoop loop;

    private final Dialer dialer;
    private final Sentinels sentinels;
    private final FleetState state;
    private final ConnectionPolicies policies;
    private final boolean isControlLoop;
    private final List<TableWatcher> watchers = new CopyOnWriteArrayList<>();
    private final ConnectionPool pool;
    private final Set<NodeConnection> exclusiveConnections = new LinkedHashSet<>();

    private final Map<Endpoint, SharedConnections> sharedByEndpoint = new LinkedHashMap<>();

    /** The values of {@link #sharedByEndpoint}, keyed by node identity for allocation-free lookup. */
    private final IdentityHashMap<Node, SharedConnections> sharedByNode = new IdentityHashMap<>();

    private RoutingTable table;

    /** Tables that are being prepared but are not published yet, oldest first. */
    private final List<RoutingTable> pendingTables = new ArrayList<>();

    private int roundRobinIndex;
    private boolean sweepScheduled;
    private boolean closed;

    /** Revalidates queued commands after a routing table change. */
    public interface RouteValidator {
        /**
         * Returns whether the queued command still routes to this node and is not paused by resharding. Does not modify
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
        this.pool = new ConnectionPool(this, environment.descriptors());
    }

    /** Returns the current table, first {@linkplain #adoptLatestTable adopting} it if it is new. Call this once per command. */
    public RoutingTable table() {
        adoptLatestTable();
        return table;
    }

    /** Returns the table that this loop adopted last, without checking for a newer one or notifying watchers. */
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
        allShared().forEach(connection -> inUse.add(connection.protocol()));
        List<CompletableFuture<Void>> steps = new ArrayList<>();
        for (Node node : next.activeOrJoining()) {
            if (!table.isActive(node) && isKnown(Endpoint.of(node))) {
                inUse.forEach(protocol -> steps.add(connectionTo(node, protocol).connectNow()));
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
        List.copyOf(sharedByEndpoint.values())
                .forEach(shared ->
                        shared.closeOutsideDatabaseZero(connection -> !table.hasDatabase(connection.database())));
        List<NodeConnection> before = allShared();
        policies.onTopologyChange(this);
        pendingTables.removeIf(next -> !next.isNewerThan(table));
        sharedByEndpoint.keySet().removeIf(endpoint -> !isKnown(endpoint));
        sharedByNode.clear();
        dialer.meters()
                .keep(Stream.concat(Stream.of(table), pendingTables.stream())
                        .flatMap(item -> Stream.concat(item.topology().nodes().stream(), item.joining().stream()))
                        .map(Node::id)
                        .collect(Collectors.toSet()));
        for (NodeConnection connection : before) {
            if (!sharedByEndpoint.containsKey(Endpoint.of(connection.node()))) {
                connection.close();
            } else if (connection.isDown()) {
                // The new version may satisfy the node's fence (the minimum topology version that it accepts).
                CompletableFuture<?> unused = connection.connectNow();
            } else {
                connection.announceVersion();
            }
        }
        pool.announceVersion();
    }

    /** Disconnects the matching connections to a node. Shared connections reconnect. */
    void disconnect(Node node, String reason, Predicate<NodeConnection> filter) {
        disconnect(
                reason,
                connection -> Endpoint.of(connection.node()).equals(Endpoint.of(node)) && filter.test(connection));
    }

    /** Disconnects the matching connections. Shared connections reconnect. */
    public void disconnect(String reason, Predicate<NodeConnection> filter) {
        Stream.concat(allShared().stream(), exclusiveConnections.stream())
                .filter(filter)
                .toList()
                .forEach(item -> item.drop(reason));
    }

    private boolean isKnown(Endpoint endpoint) {
        return table.has(endpoint) || pendingTables.stream().anyMatch(next -> next.has(endpoint));
    }

    void connectAll() {
        table().activeOrJoining().forEach(node -> connectionTo(node).connect());
    }

    /** Returns the shared connection to a node for the router's internal commands. */
    public NodeConnection connectionTo(Node node) {
        return connectionTo(node, RedisProtocol.RESP2);
    }

    /** Returns the shared connection to a node's database 0 for the given protocol. */
    public NodeConnection connectionTo(Node node, RedisProtocol protocol) {
        return connectionTo(node, protocol, 0);
    }

    /** Returns a shared connection. Outside database 0, it may be closed once it is idle, so do not keep it. */
    public NodeConnection connectionTo(Node node, RedisProtocol protocol, int database) {
        SharedConnections connections = sharedByNode.get(node);
        if (connections == null) {
            connections = sharedByEndpoint.computeIfAbsent(Endpoint.of(node), unused -> new SharedConnections());
            sharedByNode.put(node, connections);
        }
        NodeConnection connection = connections.find(protocol, database);
        if (connection == null) {
            connection = newShared(node, protocol, database);
            connections.add(connection);
        }
        return connection;
    }

    private NodeConnection newShared(Node node, RedisProtocol protocol, int database) {
        if (database == 0) {
            return NodeConnection.shared(node, protocol, dialer, versionsIn(0), new SharedConnectionObserver());
        }
        List<NodeConnection> existing = outsideDatabaseZero();
        existing.stream()
                .filter(connection -> connection.pendingCount() == 0 && (connection.isReady() || connection.isDown()))
                .limit(Math.max(0, existing.size() + 1 - MAX_DATABASE_CONNECTIONS))
                .forEach(idle -> sharedWith(idle.node()).closeOutsideDatabaseZero(idle::equals));
        scheduleSweep();
        return NodeConnection.shared(node, protocol, dialer, versionsIn(database), new DatabaseObserver(database))
                .inDatabase(database)
                .forClient();
    }

    private List<NodeConnection> outsideDatabaseZero() {
        return allShared().stream()
                .filter(connection -> connection.database() != 0)
                .toList();
    }

    private void scheduleSweep() {
        if (!sweepScheduled) {
            sweepScheduled = true;
            schedule(SWEEP_INTERVAL_NANOS, () -> {
                sweepScheduled = false;
                List.copyOf(sharedByEndpoint.values()).forEach(SharedConnections::closeUnused);
                if (!outsideDatabaseZero().isEmpty()) {
                    scheduleSweep();
                }
            });
        }
    }

    private RoutingVersions versionsIn(int database) {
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

    /** Opens an exclusive connection, which the caller must close. It does not reconnect. */
    public NodeConnection openExclusive(Node node, RedisProtocol protocol) {
        return openExclusive(node, protocol, 0);
    }

    NodeConnection openExclusive(Node node, RedisProtocol protocol, int database) {
        NodeConnection created = NodeConnection.exclusive(node, protocol, dialer, versionsIn(database), broken -> {
            if (sharedByEndpoint.containsKey(Endpoint.of(node))) {
                connectionTo(node).kill(broken);
            }
        });
        exclusiveConnections.removeIf(connection -> connection.isClosed() && connection.pendingCount() == 0);
        exclusiveConnections.add(created);
        return created.inDatabase(database);
    }

    /**
     * Sets the validator that decides whether a queued command may still be sent after its node has started to require
     * a newer topology version. Thread-safe.
     */
    public void setRouteValidator(RouteValidator validator) {
        routeValidator = validator;
    }

    /** Returns the pool of exclusive connections. */
    public ConnectionPool pool() {
        return pool;
    }

    /** Returns the existing shared connections to a node's database 0. */
    public List<NodeConnection> sharedConnections(Node node) {
        return sharedWith(node).stream()
                .filter(connection -> connection.database() == 0)
                .toList();
    }

    private SharedConnections sharedWith(Node node) {
        return Objects.requireNonNullElseGet(sharedByEndpoint.get(Endpoint.of(node)), SharedConnections::new);
    }

    /**
     * Retries a node's shared connections without waiting for their reconnect delays. The future completes when each is
     * connected, or has failed an attempt that started after this call. Thread-safe.
     */
    public CompletableFuture<Void> connectNow(Node node) {
        Function<Object, CompletableFuture<Void>> attempt = unused -> Futures.allOf(
                sharedConnections(node).stream().map(NodeConnection::connectNow).toList());
        // The first call may only join an earlier attempt.
        return CompletableFuture.completedFuture(node)
                .thenComposeAsync(attempt, loop)
                .thenComposeAsync(attempt, loop);
    }

    private List<NodeConnection> allShared() {
        return sharedByEndpoint.values().stream()
                .flatMap(SharedConnections::stream)
                .toList();
    }

    /** Returns the status of a node's Sentinels. Thread-safe. */
    public SentinelStatus sentinelStatus(Node node) {
        return sentinels.status(node);
    }

    /** Returns why some event loop cannot connect to a node; null if all can. Thread-safe. */
    public @Nullable DisconnectReason connectFailure(Node node) {
        return state.connectFailure(node);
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
        return allShared().stream().map(NodeConnection::status).toList();
    }

    /** Returns the event loop's monotonic time, which is virtual in simulations. */
    public long nanoTime() {
        return LoopClock.nanoTime(loop);
    }

    /** Runs a task in this loop after a delay, and logs any exception that it throws. */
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
            if (!table.isOut(node) && !connectionTo(node).isDown()) {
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
        allShared().forEach(NodeConnection::abort);
        sharedByEndpoint.clear();
        sharedByNode.clear();
        List.copyOf(exclusiveConnections).forEach(NodeConnection::abort);
        exclusiveConnections.clear();
    }

    /** Observes a connection outside database 0. Its failures do not affect the node's health. */
    private final class DatabaseObserver implements NodeObserver {
        private final int database;
        private @Nullable DisconnectReason logged;

        DatabaseObserver(int database) {
            this.database = database;
        }

        @Override
        public void onConnected(Node node) {
            logged = null;
        }

        @Override
        public void onReadOnly(Node node) {
            policies.policyFor(node).onReadOnly(FleetLoop.this, node);
        }

        @Override
        public void onConnectFailed(Node node, DisconnectReason reason) {
            if (!reason.equals(logged) && sharedConnections(node).stream().anyMatch(NodeConnection::isReady)) {
                logged = reason;
                LOG.warn("commands for database {} of node {} fail: {}", database, node.quotedId(), reason.text());
            }
        }
    }

    private final class SharedConnectionObserver implements NodeObserver {
        @Override
        public void onConnected(Node node) {
            sharedWith(node)
                    .closeOutsideDatabaseZero(
                            NodeConnection::isDown); // so that no other database waits for its reconnect delay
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
            state.onConnectFailed(node, FleetLoop.this, isControlLoop, reason);
        }
    }
}
