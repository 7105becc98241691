package dev.clockwise.server.admin.status;

import dev.clockwise.Placement;
import dev.clockwise.Sharding;
import dev.clockwise.inspect.MoveReport;
import dev.clockwise.router.internal.table.RoutingTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Collects {@link FleetSnapshot} data for the web UI and {@code /status}. Thread-safe. */
public final class FleetCollector implements AutoCloseable {

    private static final long BRIEF_TIMEOUT_MILLIS = 250;

    private final ServedCluster cluster;
    private final NodeHistory nodeHistory;
    private final FleetProbe probe;
    private final StoredShares storedShares = new StoredShares(FleetProbe::runOnNewThread);
    private @Nullable Placement targetPlacement;
    private @Nullable KeyFlows flows;

    public FleetCollector(ServedCluster cluster) {
        this.cluster = cluster;
        nodeHistory = new NodeHistory(cluster.fleet());
        probe = new FleetProbe(cluster);
    }

    /** Samples the traffic counters and closes idle probe connections. Must be called once per second. */
    public void tick() {
        nodeHistory.sample(System.nanoTime());
        probe.observeMover(cluster.fleet().table()); // notes when a move starts
        probe.closeIfIdle();
    }

    /**
     * Starts refreshing the nodes' key counts, memory use, client list, history and stored shares, if they are out of date. The
     * returned future completes when that has finished.
     */
    public CompletableFuture<?> refresh() {
        RoutingTable table = cluster.fleet().table();
        probe.refresh(table, NodeSnapshot.fromHealthChecks(cluster, table));
        return table.revision().storedReplicas() > 1
                ? CompletableFuture.allOf(probe.pendingRefresh(), storedShares(table))
                : probe.pendingRefresh();
    }

    /** Refreshes the data, but waits only briefly for it, so that a slow node does not delay the caller. */
    public void refreshBriefly() {
        refresh()
                .orTimeout(BRIEF_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(failedOrLate -> null)
                .join();
    }

    /** Returns the current state, using the most recent responses from the nodes. */
    public FleetSnapshot snapshot() {
        RoutingTable table = cluster.fleet().table();
        Map<String, Double> shares = new HashMap<>();
        FleetKind kind = FleetKind.of(table);
        cluster.shares(table)
                .nodes()
                .forEach(nodeShare -> shares.put(
                        nodeShare.node().id(),
                        kind.servedShare(nodeShare.node(), nodeShare.share().toDouble())));
        Map<String, Double> stored =
                table.revision().storedReplicas() > 1 ? storedShares(table).getNow(Map.of()) : shares;
        String unshardedNode =
                table.topology().sharding().map(Sharding::unshardedNode).orElse(null);
        List<FleetSnapshot.NodeRow> rows = NodeSnapshot.fromHealthChecks(cluster, table).stream()
                .map(node -> new FleetSnapshot.NodeRow(
                        node,
                        shares.getOrDefault(node.node().id(), 0.0),
                        stored.isEmpty()
                                ? null
                                : stored.getOrDefault(node.node().id(), 0.0),
                        node.node().id().equals(unshardedNode),
                        nodeHistory.statsOf(node.status()),
                        probe.usageOf(node.node())))
                .toList();
        MoverWatch.Observation mover = probe.observeMover(table);
        return new FleetSnapshot(
                cluster,
                table,
                rows,
                cluster.monitor().health(),
                mover,
                flows(table, Optional.ofNullable(mover).map(MoverWatch.Observation::report)),
                probe.routers(),
                BusyKey.of(cluster, Integer.MAX_VALUE).stream()
                        .filter(key -> key.hotSince() != null)
                        .toList(),
                probe.history());
    }

    private CompletableFuture<Map<String, Double>> storedShares(RoutingTable table) {
        return storedShares.of(table.placement(), table.revision().storedReplicas());
    }

    /** Returns the progress of a running slot move. Waits briefly for a cluster node, and otherwise uses its previous reply. */
    public Optional<MoveReport> slotMove(RoutingTable table) {
        return FleetKind.of(table).slotMove(() -> {
            refreshBriefly();
            return Optional.ofNullable(probe.observeMover(table)).map(MoverWatch.Observation::report);
        });
    }

    private synchronized @Nullable KeyFlows flows(RoutingTable table, Optional<MoveReport> report) {
        if (!table.isMoving()) {
            return FleetKind.of(table).slotMove(() -> report).map(KeyFlows::of).orElse(null);
        }
        Placement after = table.afterMove().placement();
        if (after != targetPlacement) {
            targetPlacement = after;
            flows = FleetKind.of(table.afterMove()).incomingFlows(table.placement(), after);
        }
        return flows;
    }

    @Override
    public void close() {
        probe.close();
    }
}
