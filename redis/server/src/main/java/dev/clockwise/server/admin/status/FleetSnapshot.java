package dev.clockwise.server.admin.status;

import dev.clockwise.Node;
import dev.clockwise.inspect.ConnectedRouters;
import dev.clockwise.router.health.Health;
import dev.clockwise.router.health.HealthProblem;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.internal.table.RoutingTable;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The measurements of a fleet at one point in time, from which {@link FleetStatusBuilder} builds its status.
 *
 * @param mover the state of the unfinished move (resharding), or null if there is none
 * @param flows the shares of keys that it transfers between nodes; null if there is no move or it has cut over
 * @param routers the routers found in one node's client list
 * @param hotKeys all hot keys, busiest first
 * @param history the most recent topology versions, newest first
 */
public record FleetSnapshot(
        ServedCluster cluster,
        RoutingTable table,
        List<NodeRow> rows,
        Health health,
        MoverWatch.@Nullable Observation mover,
        @Nullable KeyFlows flows,
        List<ConnectedRouters.RouterEntry> routers,
        List<BusyKey> hotKeys,
        List<VersionReport> history) {

    /** Minimum number of commands for load ratios to be meaningful. */
    private static final int MIN_COMMANDS = 200;

    /** Ratio of load share to key share at which a node counts as busy. Busy nodes are listed before normal nodes. */
    private static final double BUSY_LOAD_RATIO = 1.5;

    /**
     * Fraction of failed commands at which a node's error rate counts as high. Lower rates are ignored, because
     * applications normally cause a few errors themselves.
     */
    private static final double ERROR_RATE_THRESHOLD = 0.1;

    /**
     * One node, with the shares of the keys that it owns and that it stores (null until computed).
     *
     * @param unsharded whether it also owns all unsharded keys, which the shares do not cover
     */
    record NodeRow(
            NodeSnapshot snapshot,
            double share,
            @Nullable Double storedShare,
            boolean unsharded,
            NodeHistory.TrafficStats traffic,
            FleetProbe.@Nullable NodeUsage usage) {

        /** Returns the best available measure of this node's data, for comparison with other rows. */
        double relativeSize() {
            return storedShare == null ? share : storedShare;
        }

        Node node() {
            return snapshot.node();
        }

        boolean isDown() {
            return !snapshot.isUp();
        }

        boolean isReturning() {
            return snapshot.status().state() == NodeState.RETURNING;
        }

        boolean hasHighErrorRate() {
            return !isDown()
                    && traffic.commands() >= MIN_COMMANDS / 2
                    && traffic.errorRate() >= ERROR_RATE_THRESHOLD * traffic.rate();
        }

        boolean isOutOfSync() {
            return snapshot.replica() != null && !snapshot.replica().member().isInSync();
        }

        boolean isResyncing() {
            return snapshot.replica() != null && snapshot.replica().member().isJoining();
        }
    }

    /** Returns the problem, if any, that prevents a node from serving its keys. */
    Optional<HealthProblem> faultOf(NodeRow row) {
        return health.problems().stream()
                .filter(problem -> problem.node().equals(row.node()) && problem.isNodeFault())
                .findFirst();
    }

    /** Returns the node state shown in the web UI and {@code /status}. */
    String stateOf(NodeRow row) {
        return faultOf(row)
                .map(fault -> switch (fault.cause()) {
                    case NODE_REFUSES, CLUSTER_DOWN -> "refusing";
                    case NODE_FLUSHED -> "flushed";
                    default -> row.isReturning() ? "returning" : "down";
                })
                .orElse(row.snapshot().stateName());
    }

    /** Returns the id of another node whose row has the key count and memory of this node's server, or null. */
    @Nullable
    String countedUnder(NodeRow row) {
        String id = table.sharedServers().representativeOf(row.node()).id();
        return id.equals(row.node().id()) ? null : id;
    }

    /** Returns the number of recent commands for sharded keys. The unsharded node's part is estimated from its share. */
    long shardedCommands() {
        long commands = rows.stream()
                .filter(row -> !row.unsharded())
                .mapToLong(row -> row.traffic().commands())
                .sum();
        double share = 1
                - rows.stream()
                        .filter(NodeRow::unsharded)
                        .mapToDouble(NodeRow::share)
                        .sum();
        return share > 0 ? Math.round(commands / share) : 0;
    }

    double commandsPerSecond() {
        return rows.stream().mapToDouble(row -> row.traffic().rate()).sum();
    }

    /**
     * Returns the node's fraction of the {@link #shardedCommands} divided by its share of keys. Null if there is too
     * little data, and for the unsharded node, whose load does not follow from its share.
     */
    static @Nullable Double loadRatio(NodeRow row, long shardedCommands) {
        return shardedCommands < MIN_COMMANDS || row.share() == 0 || row.unsharded()
                ? null
                : row.traffic().commands() / row.share() / shardedCommands;
    }

    /**
     * Returns a sort key; nodes with higher values are listed first. It is coarse so that the order is stable between
     * refreshes.
     */
    static int severity(NodeRow row, long shardedCommands) {
        Double ratio = loadRatio(row, shardedCommands);
        if (row.isDown()
                || row.isOutOfSync()
                || row.hasHighErrorRate()
                || row.snapshot().status().state() == NodeState.SUSPECT) {
            return row.isDown() ? 2000 : 1000;
        }
        // The ratio of a node with few commands is mostly noise.
        boolean busy =
                ratio != null && ratio >= BUSY_LOAD_RATIO && row.traffic().commands() >= MIN_COMMANDS / 2;
        return ratio != null && busy ? (int) Math.min(999, ratio) : 0;
    }

    /** Estimates the number of keys that the node's resync will copy, or returns 0 if unknown. */
    long estimateResyncKeys(NodeRow resyncing) {
        ReplicaSnapshot replica = resyncing.snapshot().replica();
        List<NodeRow> inSyncRows =
                rows.stream().filter(row -> !row.isOutOfSync()).toList();
        if (replica != null && replica.member().missing().word().equals("hinted")) {
            return inSyncRows.stream()
                    .mapToLong(row -> row.snapshot().replica() == null
                            ? 0
                            : row.snapshot().replica().hintedKeys())
                    .sum();
        }
        double share = inSyncRows.stream()
                .filter(row -> row.usage() != null)
                .mapToDouble(NodeRow::relativeSize)
                .sum();
        long storedKeys = inSyncRows.stream()
                .mapToLong(row -> row.usage() == null ? 0 : row.usage().keys())
                .sum();
        return share == 0 ? 0 : Math.round(storedKeys / share * resyncing.relativeSize());
    }
}
