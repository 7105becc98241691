package dev.clockwise.router.fleet;

import dev.clockwise.Node;
import dev.clockwise.router.node.BackgroundTasks;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.RedisProtocol;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A pool of idle dedicated connections. A client borrows one for a transaction or blocking command, so idle clients
 * hold no sockets on the nodes. Confined to one event loop.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class ConnectionPool {
    /** Idle time after which a connection is closed. Also the interval between sweeps. */
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record PoolKey(Endpoint endpoint, RedisProtocol protocol) {}

    private record IdleConnection(NodeConnection connection, long sinceNanos) {}

    private final FleetLoop loop;

    /** The idle connections, oldest first. A sweep is scheduled while the map is not empty. */
    private final Map<PoolKey, ArrayDeque<IdleConnection>> idle = new LinkedHashMap<>();

    ConnectionPool(FleetLoop loop) {
        this.loop = loop;
    }

    /** Returns an idle or new connection. The caller must release or close it. */
    public NodeConnection borrow(Node node, RedisProtocol protocol) {
        ArrayDeque<IdleConnection> queue = idle.get(new PoolKey(Endpoint.of(node), protocol));
        while (queue != null && !queue.isEmpty()) {
            NodeConnection connection = queue.removeLast().connection();
            if (!connection.isClosed()) {
                connection.announceVersion();
                return connection;
            }
        }
        return loop.openExclusive(node, protocol).forClient();
    }

    /** Returns a connection to the pool. It must have no pending replies and no server-side state. */
    public void release(NodeConnection connection) {
        connection.markStateless();
        connection.announceVersion();
        if (idle.isEmpty()) {
            loop.schedule(IDLE_TIMEOUT_NANOS, this::sweep);
        }
        idle.computeIfAbsent(
                        new PoolKey(Endpoint.of(connection.node()), connection.protocol()), key -> new ArrayDeque<>())
                .addLast(new IdleConnection(connection, loop.nanoTime()));
    }

    /**
     * Reports the current topology version in the client names of idle connections. During resharding, the mover waits
     * until all connections report the new version.
     */
    void announceVersion() {
        idle.values().forEach(queue -> queue.forEach(entry -> entry.connection().announceVersion()));
    }

    private void sweep() {
        for (ArrayDeque<IdleConnection> queue : idle.values()) {
            while (!queue.isEmpty() && loop.nanoTime() - queue.getFirst().sinceNanos() >= IDLE_TIMEOUT_NANOS) {
                BackgroundTasks.runGuarded(queue.removeFirst().connection()::close);
            }
        }
        idle.values().removeIf(ArrayDeque::isEmpty);
        if (!idle.isEmpty()) {
            loop.schedule(IDLE_TIMEOUT_NANOS, this::sweep);
        }
    }
}
