package dev.clockwise.server.admin;

import dev.clockwise.Placement;
import dev.clockwise.inspect.MoveReport;
import dev.clockwise.router.cluster.ClusterView;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.topology.HistoryEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Collects the {@link FleetFacts} of one cluster for the page and {@code /status}. Thread-safe. */
final class FleetWatch implements AutoCloseable {

    private static final int MAX_HOT_KEYS = 5;

    private final ServedCluster cluster;
    private final NodeHistory nodeHistory;
    private final FleetProbe probe;
    private @Nullable Placement goal;
    private @Nullable Flows flows;

    FleetWatch(ServedCluster cluster) {
        this.cluster = cluster;
        nodeHistory = new NodeHistory(cluster.fleet());
        probe = new FleetProbe(cluster);
    }

    /** Samples the counters. Call it each second. */
    void tick() {
        nodeHistory.sample(System.nanoTime());
        probe.closeIfIdle();
    }

    /** Asks the nodes for their sizes and clients. The result completes when they have answered. */
    CompletableFuture<?> refresh() {
        RoutingTable table = cluster.fleet().table();
        probe.refresh(table, NodeFacts.byHealth(cluster, table));
        return probe.refreshed();
    }

    /** Returns the current facts, with the last answers of the nodes. */
    FleetFacts facts() {
        RoutingTable table = cluster.fleet().table();
        Map<String, Double> shares = new HashMap<>();
        // The placement spreads a cluster's unassigned slots over its nodes, which do not serve them.
        cluster.shares(table)
                .nodes()
                .forEach(each -> shares.put(
                        each.node().id(),
                        table.isCluster()
                                ? (double) each.node().points().size() / ClusterView.SLOTS
                                : each.share().toDouble()));
        List<FleetFacts.Row> rows = NodeFacts.byHealth(cluster, table).stream()
                .map(node -> new FleetFacts.Row(
                        node,
                        shares.getOrDefault(node.node().id(), 0.0),
                        nodeHistory.of(node.status()),
                        probe.size(node.node())))
                .toList();
        FleetProbe.Seen seen = probe.seen();
        return new FleetFacts(
                cluster,
                table,
                rows,
                cluster.monitor().health(),
                flows(table, seen.move()),
                seen,
                KeyFacts.of(cluster, MAX_HOT_KEYS));
    }

    /** Returns the last versions of the topology, the oldest first. */
    List<HistoryEntry> history() {
        return probe.history();
    }

    private synchronized @Nullable Flows flows(RoutingTable table, Optional<MoveReport> report) {
        if (!table.isMoving()) {
            return table.isCluster() ? report.map(Flows::of).orElse(null) : null;
        }
        Placement after = table.afterMove().placement();
        if (after != goal) {
            goal = after;
            flows = Flows.between(table.placement(), after);
        }
        return flows;
    }

    @Override
    public void close() {
        probe.close();
    }
}
