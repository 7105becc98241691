package dev.clockwise.server.admin;

import dev.clockwise.Balance;
import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.redis.RedisRouter;
import dev.clockwise.server.RedisListener;
import dev.clockwise.server.health.HealthMonitor;
import dev.clockwise.topology.TopologySource;
import org.jspecify.annotations.Nullable;

/** A cluster that an admin reports on: its listener, its health and the shares of its nodes. Thread-safe. */
final class ServedCluster {
    private final RedisListener listener;
    private final HealthMonitor monitor;
    private @Nullable RoutingTable balancedTable;
    private @Nullable Balance balance;

    ServedCluster(RedisListener listener) {
        this.listener = listener;
        monitor = new HealthMonitor(listener.router(), listener.source(), this::shares);
    }

    /** Returns the shares of a table's nodes. The last result is cached, because a large ring takes a while. */
    synchronized Balance shares(RoutingTable table) {
        if (balance == null || balancedTable != table) {
            balance = Balance.of(table.placement());
            balancedTable = table;
        }
        return balance;
    }

    RedisListener listener() {
        return listener;
    }

    HealthMonitor monitor() {
        return monitor;
    }

    String name() {
        return listener.cluster();
    }

    TopologySource source() {
        return listener.source();
    }

    RedisRouter router() {
        return listener.router();
    }

    Fleet fleet() {
        return listener.fleet();
    }
}
