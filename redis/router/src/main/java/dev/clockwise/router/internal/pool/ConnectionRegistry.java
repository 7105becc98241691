package dev.clockwise.router.internal.pool;

import dev.clockwise.Node;
import dev.clockwise.router.internal.connection.Dialer;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.connection.NodeObserver;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.io.DescriptorBudget;
import dev.clockwise.router.internal.io.Futures;
import dev.clockwise.router.internal.node.DisconnectReason;
import dev.clockwise.router.internal.node.Endpoint;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens, tracks and closes the node connections of one event loop. All clients of the loop share one connection per
 * node, database and RESP version, so a command never changes threads. Confined to that event loop.
 */
public final class ConnectionRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionRegistry.class);
    private static final long SWEEP_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The minimum time between two searches for closed exclusive connections, each of which visits all of them. */
    private static final long PRUNE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long a shared connection stays open if it was requested after its node had left the topology. */
    private static final long REMOVED_NODE_GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The number of shared connections outside database 0 at which a new one replaces an idle one. */
    private static final int MAX_DATABASE_CONNECTIONS = 1024;

    private final LoopContext loop;
    private final Dialer dialer;
    private final NodeObserver healthObserver;
    private final ConnectionPool pool;
    private final Set<NodeConnection> exclusiveConnections = new LinkedHashSet<>();

    private final Map<Endpoint, SharedConnections> sharedByEndpoint = new LinkedHashMap<>();

    /** The values of {@link #sharedByEndpoint}, keyed by node identity for allocation-free lookup. */
    private final IdentityHashMap<Node, SharedConnections> sharedByNode = new IdentityHashMap<>();

    private long lastPruneNanos;
    private boolean sweepScheduled;

    public ConnectionRegistry(
            LoopContext loop, Dialer dialer, DescriptorBudget descriptors, NodeObserver healthObserver) {
        this.loop = loop;
        this.dialer = dialer;
        this.healthObserver = healthObserver;
        this.pool = new ConnectionPool(loop, descriptors);
        this.lastPruneNanos = loop.nanoTime();
    }

    /** Returns the shared connection to a node for the router's internal commands. */
    public NodeConnection shared(Node node) {
        return shared(node, RedisProtocol.RESP2);
    }

    /** Returns the shared connection to a node's database 0 for the given protocol. */
    public NodeConnection shared(Node node, RedisProtocol protocol) {
        return shared(node, protocol, 0);
    }

    /** Returns a shared connection. Outside database 0, it may be closed once it is idle, so do not keep it. */
    public NodeConnection shared(Node node, RedisProtocol protocol, int database) {
        SharedConnections connections = sharedByNode.get(node);
        if (connections == null) {
            connections = sharedByEndpoint.computeIfAbsent(Endpoint.of(node), this::newSharedConnections);
            sharedByNode.put(node, connections);
        }
        NodeConnection connection = connections.find(protocol, database);
        if (connection == null) {
            connection = newShared(node, protocol, database);
            connections.add(connection);
        }
        return connection;
    }

    private SharedConnections newSharedConnections(Endpoint endpoint) {
        // An asynchronous task can outlast its node. Its connection would reconnect until the next topology change.
        if (!loop.isKnown(endpoint)) {
            loop.schedule(REMOVED_NODE_GRACE_NANOS, loop::forgetRemovedNodes);
        }
        return new SharedConnections();
    }

    private NodeConnection newShared(Node node, RedisProtocol protocol, int database) {
        if (database == 0) {
            return NodeConnection.shared(node, protocol, dialer, loop.versionsIn(0), healthObserver);
        }
        List<NodeConnection> existing = outsideDatabaseZero();
        existing.stream()
                .filter(connection -> connection.pendingCount() == 0 && (connection.isReady() || connection.isDown()))
                .limit(Math.max(0, existing.size() + 1 - MAX_DATABASE_CONNECTIONS))
                .forEach(idle -> sharedWith(idle.node()).closeOutsideDatabaseZero(idle::equals));
        scheduleSweep();
        return NodeConnection.shared(node, protocol, dialer, loop.versionsIn(database), new DatabaseObserver(database))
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
            loop.schedule(SWEEP_INTERVAL_NANOS, () -> {
                sweepScheduled = false;
                List.copyOf(sharedByEndpoint.values()).forEach(SharedConnections::closeUnused);
                if (!outsideDatabaseZero().isEmpty()) {
                    scheduleSweep();
                }
            });
        }
    }

    /** Opens an exclusive connection, which the caller must close. It does not reconnect. */
    public NodeConnection openExclusive(Node node, RedisProtocol protocol) {
        return openExclusive(node, protocol, 0);
    }

    NodeConnection openExclusive(Node node, RedisProtocol protocol, int database) {
        NodeConnection created = NodeConnection.exclusive(node, protocol, dialer, loop.versionsIn(database), broken -> {
            if (sharedByEndpoint.containsKey(Endpoint.of(node))) {
                shared(node).kill(broken);
            }
        });
        if (loop.nanoTime() - lastPruneNanos >= PRUNE_INTERVAL_NANOS) {
            exclusiveConnections.removeIf(connection -> connection.isClosed() && connection.pendingCount() == 0);
            lastPruneNanos = loop.nanoTime();
        }
        exclusiveConnections.add(created);
        return created.inDatabase(database);
    }

    /** Returns the pool of exclusive connections. */
    public ConnectionPool pool() {
        return pool;
    }

    /** Returns the existing shared connections to a node's database 0. */
    public List<NodeConnection> existingShared(Node node) {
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
                existingShared(node).stream().map(NodeConnection::connectNow).toList());
        // The first call may only join an earlier attempt.
        return CompletableFuture.completedFuture(node)
                .thenComposeAsync(attempt, loop.eventLoop())
                .thenComposeAsync(attempt, loop.eventLoop());
    }

    public List<NodeConnection> allShared() {
        return sharedByEndpoint.values().stream()
                .flatMap(SharedConnections::stream)
                .toList();
    }

    /** Disconnects the matching connections to a node. Shared connections reconnect. */
    public void disconnect(Node node, String reason, Predicate<NodeConnection> filter) {
        disconnect(
                DisconnectReason.of(reason),
                connection -> Endpoint.of(connection.node()).equals(Endpoint.of(node)) && filter.test(connection));
    }

    /** Disconnects the matching connections. Shared connections reconnect. */
    public void disconnect(DisconnectReason reason, Predicate<NodeConnection> filter) {
        Stream.concat(allShared().stream(), exclusiveConnections.stream())
                .filter(filter)
                .toList()
                .forEach(item -> item.drop(reason));
    }

    /** Closes a node's failed connections outside database 0, so that no command waits for their reconnect delays. */
    public void closeFailedOutsideDatabaseZero(Node node) {
        sharedWith(node).closeOutsideDatabaseZero(NodeConnection::isDown);
    }

    public void closeRemovedDatabases() {
        for (SharedConnections shared : List.copyOf(sharedByEndpoint.values())) {
            shared.closeOutsideDatabaseZero(connection -> !loop.adoptedTable().hasDatabase(connection.database()));
        }
    }

    /** Closes the shared connections to unknown endpoints. Pending replies still arrive. */
    public void closeUnknown() {
        List<NodeConnection> unknown = allShared().stream()
                .filter(connection -> !loop.isKnown(Endpoint.of(connection.node())))
                .toList();
        sharedByEndpoint.keySet().removeIf(endpoint -> !loop.isKnown(endpoint));
        sharedByNode.clear();
        for (NodeConnection connection : unknown) {
            if (isRenamed(connection.node())) {
                connection.closeAfterHandshake(); // its server still has the keys of the waiting calls
            } else {
                connection.close(); // the waiting calls are routed again at once, even if the server hangs
            }
        }
    }

    /** Returns whether another node now has the address of a node that has left. */
    private boolean isRenamed(Node former) {
        String address = former.address();
        return address != null
                && loop.adoptedTable().active().stream()
                        .anyMatch(node -> address.equals(node.address()) && loop.isKnown(Endpoint.of(node)));
    }

    /** Announces a new topology version on the shared connections that predate it, and on the idle pooled ones. */
    public void announceVersion(List<NodeConnection> before) {
        for (NodeConnection connection : before) {
            if (connection.isClosed()) {
                continue;
            }
            if (connection.isDown()) {
                // The new version may satisfy the node's fence (the minimum topology version that it accepts).
                CompletableFuture<?> unused = connection.connectNow();
            } else {
                connection.announceVersion();
            }
        }
        pool.announceVersion();
    }

    public void close() {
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
            healthObserver.onReadOnly(node);
        }

        @Override
        public void onConnectFailed(Node node, DisconnectReason reason) {
            if (!reason.equals(logged) && loop.isConnected(node)) {
                logged = reason;
                LOG.warn("commands for database {} of node {} fail: {}", database, node.quotedId(), reason.text());
            }
        }
    }
}
