package dev.clockwise.server.admin;

import dev.clockwise.Node;
import dev.clockwise.inspect.MoveReport;
import dev.clockwise.router.fleet.NodeState;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.server.health.Health;
import dev.clockwise.server.health.Problem;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How a cluster stands at one moment.
 *
 * @param flows what the move under way moves; null without one, and after its switch
 * @param seen what one of the nodes reports
 */
record FleetFacts(
        ServedCluster cluster,
        RoutingTable table,
        List<Row> rows,
        Health health,
        @Nullable Flows flows,
        FleetProbe.Seen seen,
        List<KeyFacts> keys) {

    /** Fewer commands say nothing about balance. */
    private static final int LEAST_COMMANDS = 200;

    /** From so many times its share on, a node is listed before the others. */
    private static final double BUSY = 1.5;

    /** From this part of its commands on, a node's errors are reported. Applications cause a few themselves. */
    private static final double ERRING = 0.1;

    /** One node, with its share of the keys. */
    record Row(NodeFacts facts, double share, NodeHistory.Figures figures, FleetProbe.@Nullable Size size) {

        Node node() {
            return facts.node();
        }

        boolean isDown() {
            return !facts.isUp();
        }

        boolean isReturning() {
            return facts.status().state() == NodeState.RETURNING;
        }

        boolean isErring() {
            return !isDown()
                    && figures.commands() >= LEAST_COMMANDS / 2
                    && figures.errorRate() >= ERRING * figures.rate();
        }

        boolean isOutOfSync() {
            return facts.replica() != null && !facts.replica().member().isInSync();
        }

        boolean isRefilled() {
            return facts.replica() != null && facts.replica().member().isJoining();
        }
    }

    /** Returns the problem that keeps a node from serving its keys. */
    Optional<Problem> faultOf(Row row) {
        return health.problems().stream()
                .filter(problem -> problem.node().equals(row.node()) && problem.isNodeFault())
                .findFirst();
    }

    /** Returns the state of a node for the page and {@code /status}. */
    String stateOf(Row row) {
        return faultOf(row)
                .map(fault -> switch (fault.cause()) {
                    case NODE_REFUSES, CLUSTER_DOWN -> "refusing";
                    case NODE_FLUSHED -> "flushed";
                    default -> row.isReturning() ? "returning" : "down";
                })
                .orElse(row.facts().word());
    }

    long commands() {
        return rows.stream().mapToLong(row -> row.figures().commands()).sum();
    }

    double rate() {
        return rows.stream().mapToDouble(row -> row.figures().rate()).sum();
    }

    /** A node's part of the commands over its share; null if that is unknown. {@code all} are the {@link #commands}. */
    static @Nullable Double times(Row row, long all) {
        return all < LEAST_COMMANDS || row.share() == 0 ? null : row.figures().commands() / row.share() / all;
    }

    /** The higher, the earlier a node is listed. It is coarse, so that rows keep their order. */
    static int trouble(Row row, long all) {
        Double times = times(row, all);
        if (row.isDown()
                || row.isOutOfSync()
                || row.isErring()
                || row.facts().status().state() == NodeState.SUSPECT) {
            return row.isDown() ? 2000 : 1000;
        }
        // A small share gets few commands, and so its ratio is mostly chance.
        boolean busy = times != null && times >= BUSY && row.figures().commands() >= LEAST_COMMANDS / 2;
        return times != null && busy ? (int) Math.min(999, times) : 0;
    }

    /** What the mover of the move under way reports. */
    Optional<MoveReport> report() {
        return seen.move();
    }

    boolean isMoving() {
        return table.isMoving() || report().isPresent();
    }

    /** Whether a node has listed its clients, and no mover was among them. */
    boolean lacksMover() {
        return seen.listed() && report().isEmpty();
    }

    /** About how many keys the refill of a node brings; 0 if that is unknown. */
    long expectedKeys(Row refilled) {
        ReplicaFacts replica = refilled.facts().replica();
        List<Row> others = rows.stream().filter(row -> !row.isOutOfSync()).toList();
        if (replica != null && replica.member().missing().word().equals("hinted")) {
            return others.stream()
                    .mapToLong(row -> row.facts().replica() == null
                            ? 0
                            : row.facts().replica().hints())
                    .sum();
        }
        double share = others.stream()
                .filter(row -> row.size() != null)
                .mapToDouble(Row::share)
                .sum();
        long held = others.stream()
                .mapToLong(row -> row.size() == null ? 0 : row.size().keys())
                .sum();
        return share == 0 ? 0 : Math.round(held / share * refilled.share());
    }
}
