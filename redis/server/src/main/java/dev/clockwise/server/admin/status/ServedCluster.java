package dev.clockwise.server.admin.status;

import dev.clockwise.Balance;
import dev.clockwise.router.internal.cluster.ClusterSource;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.monitor.BalanceCache;
import dev.clockwise.router.internal.monitor.HealthMonitor;
import dev.clockwise.router.internal.redis.RedisRouter;
import dev.clockwise.router.internal.rejection.RejectionMeter;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.server.RedisListener;
import dev.clockwise.server.hot.HotKeyOptions;
import dev.clockwise.topology.TopologySource;
import java.util.List;

/**
 * The admin server's view of one fleet (an entry under {@code clusters}): its listener, health monitor and node shares.
 * Thread-safe.
 */
public final class ServedCluster {
    private final RedisListener listener;
    private final CommandTarget target;
    private final HealthMonitor monitor;
    private final BalanceCache balances = new BalanceCache();

    public ServedCluster(RedisListener listener, CommandTarget target) {
        this.target = target;
        this.listener = listener;
        monitor = new HealthMonitor(listener.router(), listener.source(), this::shares);
        listener.secretFiles().forEach(monitor::addSecretFile);
    }

    /** Returns the node shares for a routing table. */
    public synchronized Balance shares(RoutingTable table) {
        return balances.shares(table);
    }

    public RedisListener listener() {
        return listener;
    }

    public boolean showsKeyNames() {
        return listener.hotKeyOptions().names() == HotKeyOptions.Names.SHOWN;
    }

    public CommandTarget target() {
        return target;
    }

    public HealthMonitor monitor() {
        return monitor;
    }

    public String name() {
        return listener.clusterName();
    }

    public TopologySource source() {
        return listener.source();
    }

    /** Returns whether the topology cannot be read from a Redis Cluster, as opposed to a store. */
    boolean isClusterAway() {
        return source() instanceof ClusterSource ? fleet().storeAway() != null : fleet().isReferencedClusterAway();
    }

    public RedisRouter router() {
        return listener.router();
    }

    /** Returns the recent rejections, most urgent first. */
    public List<RejectionMeter.Series> recentRejections() {
        return listener.clients()
                .meter()
                .rejections()
                .recent(fleet().controlLoop().nanoTime());
    }

    /** Returns the rejections of the last day, most urgent first. */
    public List<RejectionMeter.HistoryEntry> rejectionHistory() {
        return listener.clients()
                .meter()
                .rejections()
                .history(fleet().controlLoop().nanoTime(), fleet().table().topology());
    }

    /** Returns the calls of the last day that the script guard has only recorded, or could not check. */
    public List<RejectionMeter.HistoryEntry> scriptNotices() {
        return listener.clients()
                .meter()
                .scriptNotices()
                .history(fleet().controlLoop().nanoTime(), fleet().table().topology());
    }

    public Fleet fleet() {
        return listener.fleet();
    }
}
