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
 * Exclusive connections that nobody uses at the moment. A client borrows one for a transaction or a blocking command,
 * so an idle client holds no socket at a node. Used in one event loop.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class ConnectionPool {
    /** A connection that was idle for so long is closed at the next sweep. Sweeps are as far apart. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Kind(Endpoint endpoint, RedisProtocol protocol) {}

    private record Idle(NodeConnection connection, long since) {}

    private final FleetLoop loop;

    /** The oldest is first. A sweep is scheduled while the map is not empty. */
    private final Map<Kind, ArrayDeque<Idle>> idle = new LinkedHashMap<>();

    ConnectionPool(FleetLoop loop) {
        this.loop = loop;
    }

    /** An idle connection, or a new one. The caller gives it back or closes it. */
    public NodeConnection borrow(Node node, RedisProtocol protocol) {
        ArrayDeque<Idle> kept = idle.get(new Kind(Endpoint.of(node), protocol));
        while (kept != null && !kept.isEmpty()) {
            NodeConnection connection = kept.removeLast().connection();
            if (!connection.isClosed()) {
                connection.rename();
                return connection;
            }
        }
        return loop.exclusive(node, protocol).forClient();
    }

    /** Takes a connection back. It must have all its replies, and no state at the node. */
    public void giveBack(NodeConnection connection) {
        connection.forgetUser();
        connection.rename();
        if (idle.isEmpty()) {
            loop.after(IDLE_NANOS, this::sweep);
        }
        idle.computeIfAbsent(
                        new Kind(Endpoint.of(connection.node()), connection.protocol()), kind -> new ArrayDeque<>())
                .addLast(new Idle(connection, loop.nanoTime()));
    }

    /** Puts the present version into the names of the idle connections. A mover waits for that. */
    void rename() {
        idle.values().forEach(kept -> kept.forEach(each -> each.connection().rename()));
    }

    private void sweep() {
        for (ArrayDeque<Idle> kept : idle.values()) {
            while (!kept.isEmpty() && loop.nanoTime() - kept.getFirst().since() >= IDLE_NANOS) {
                BackgroundTasks.runGuarded(kept.removeFirst().connection()::close);
            }
        }
        idle.values().removeIf(ArrayDeque::isEmpty);
        if (!idle.isEmpty()) {
            loop.after(IDLE_NANOS, this::sweep);
        }
    }
}
