package dev.clockwise.router.internal.pool;

import dev.clockwise.Node;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.io.BackgroundTasks;
import dev.clockwise.router.internal.io.DescriptorBudget;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.router.internal.table.RoutingTable;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A pool of idle dedicated connections. A client borrows one for WATCH or a blocking command, so idle clients hold no
 * sockets on the nodes. A few connections stay open, so that occasional users do not pay for a handshake. Confined to one event loop.
 */
public final class ConnectionPool {
    /** The interval between sweeps. Also the idle time after which a connection beyond the limits below is closed. */
    private static final long SWEEP_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long MAX_IDLE_NANOS = TimeUnit.MINUTES.toNanos(30);

    /** Applies outside database 0, because a move that drops a database takes a connection to it for a client. */
    private static final long MAX_IDLE_IN_OTHER_DATABASES_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final int MAX_IDLE_PER_NODE = 4;
    private static final int MAX_IDLE_TOTAL = 128;

    private record PoolKey(Endpoint endpoint, RedisProtocol protocol, int database) {}

    private record IdleConnection(NodeConnection connection, long sinceNanos) {}

    private final LoopContext loop;
    private final DescriptorBudget descriptors;

    /** The idle connections, oldest first. A sweep is scheduled while the map is not empty. */
    private final Map<PoolKey, ArrayDeque<IdleConnection>> idle = new LinkedHashMap<>();

    ConnectionPool(LoopContext loop, DescriptorBudget descriptors) {
        this.loop = loop;
        this.descriptors = descriptors;
    }

    /** Returns an idle or new connection. The caller must release or close it. */
    public NodeConnection borrow(Node node, RedisProtocol protocol, int database) {
        ArrayDeque<IdleConnection> queue = idle.get(new PoolKey(Endpoint.of(node), protocol, database));
        while (queue != null && !queue.isEmpty()) {
            NodeConnection connection = queue.removeLast().connection();
            if (!connection.isClosed()) {
                connection.announceVersion();
                return connection;
            }
        }
        return loop.connections().openExclusive(node, protocol, database).forClient();
    }

    /** Returns a connection to the pool. It must have no pending replies and no server-side state. */
    public void release(NodeConnection connection) {
        connection.markStateless();
        connection.announceVersion();
        if (idle.isEmpty()) {
            loop.schedule(SWEEP_INTERVAL_NANOS, this::sweep);
        }
        idle.computeIfAbsent(
                        new PoolKey(Endpoint.of(connection.node()), connection.protocol(), connection.database()),
                        key -> new ArrayDeque<>())
                .addLast(new IdleConnection(connection, loop.nanoTime()));
    }

    /**
     * Reports the current topology version in the client names of idle connections. During resharding, the mover waits
     * until all connections report the new version.
     */
    void announceVersion() {
        idle.values().forEach(queue -> queue.forEach(entry -> entry.connection().announceVersion()));
    }

    private void trim(ArrayDeque<IdleConnection> queue, int limit, long maxIdleNanos) {
        queue.removeIf(entry -> entry.connection().isClosed());
        while (!queue.isEmpty()
                && loop.nanoTime() - queue.getFirst().sinceNanos()
                        >= (queue.size() > limit ? SWEEP_INTERVAL_NANOS : maxIdleNanos)) {
            BackgroundTasks.runGuarded(queue.removeFirst().connection()::close);
        }
    }

    private void sweep() {
        int remaining = descriptors.hasSpareCapacity() ? MAX_IDLE_TOTAL : 0;
        int perNode = Math.max(1, Math.min(MAX_IDLE_PER_NODE, remaining / idle.size()));
        for (Map.Entry<PoolKey, ArrayDeque<IdleConnection>> entry : idle.entrySet()) {
            RoutingTable table = loop.adoptedTable();
            PoolKey key = entry.getKey();
            int limit =
                    table.has(key.endpoint()) && table.hasDatabase(key.database()) ? Math.min(perNode, remaining) : 0;
            trim(entry.getValue(), limit, key.database() == 0 ? MAX_IDLE_NANOS : MAX_IDLE_IN_OTHER_DATABASES_NANOS);
            remaining -= Math.min(limit, entry.getValue().size());
        }
        announceVersion(); // a busy server may have rejected the last announcement
        idle.values().removeIf(ArrayDeque::isEmpty);
        if (!idle.isEmpty()) {
            loop.schedule(SWEEP_INTERVAL_NANOS, this::sweep);
        }
    }
}
