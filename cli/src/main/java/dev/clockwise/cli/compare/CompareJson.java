package dev.clockwise.cli.compare;

import dev.clockwise.Method;
import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.compare.NodeRemovals.Removal;
import dev.clockwise.server.json.BalanceJson;
import dev.clockwise.server.json.Inline;
import dev.clockwise.server.json.ShareJson;
import java.math.BigDecimal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The output of {@code compare --json}. */
record CompareJson(
        TopologyJson topology,
        Joiner joiner,
        @Nullable String leaver,
        @Nullable Long keys,
        List<Row> placements,
        List<Unserved> unserved,
        Advice advice) {

    record TopologyJson(String name, long epoch, int nodes, long activeNodes, long zones, int replicas) {}

    record Joiner(Node id, BigDecimal weight, @Nullable String zone) {}

    record Unserved(String placement, String type, String reason) {}

    record Advice(
            String placement,
            boolean keep,
            double within,
            String reason,
            @Nullable ShareJson moves) {}

    record Row(
            String placement,
            String type,
            boolean own,
            boolean planned,
            BalanceJson balance,
            @Nullable BalanceJson storedCopies,
            @Nullable Counted counted,
            @Nullable Join join,
            @Nullable Leave leave,
            @Nullable Loss loss,
            long bytes,
            @Nullable String limit,
            List<String> missing) {
        static Row of(ComparisonRow row) {
            ComparisonRow.KeyCounts keys = row.keyCounts();
            return new Row(
                    row.candidate().name(),
                    row.type(),
                    row.isCurrent(),
                    row.candidate().isPlanned(),
                    BalanceJson.of(row.balance()),
                    row.copies() == null ? null : BalanceJson.of(row.copies().balance()),
                    keys == null ? null : new Counted(BalanceJson.of(keys.balance()), keys.movedByJoin()),
                    row.join() == null
                            ? null
                            : new Join(Moved.of(row.join()), row.join().partners()),
                    row.removals() == null ? null : Leave.of(row.removals()),
                    row.failures() == null ? null : Loss.of(row.failures()),
                    row.memoryBytes(),
                    row.candidate().drawback(),
                    row.errors());
        }
    }

    record Counted(@Inline BalanceJson balance, @Nullable Long joined) {}

    record Moved(
            @Inline ShareJson share,
            ShareJson ideal,
            ShareJson needless,
            @Nullable Long arcs,
            Method method) {
        static Moved of(NodeMovement movement) {
            return new Moved(
                    ShareJson.of(movement.moved()),
                    ShareJson.of(movement.ideal()),
                    ShareJson.of(movement.needless()),
                    movement.arcs(),
                    movement.method());
        }
    }

    record Join(@Inline Moved moved, long donors) {}

    record Largest(Node id, @Inline Moved moved, long heirs) {}

    record Leave(int tried, int nodes, ShareJson mean, ShareJson meanIdeal, ShareJson meanNeedless, Largest largest) {
        static Leave of(NodeRemovals removals) {
            Removal largest = removals.largest();
            return new Leave(
                    removals.removals().size(),
                    removals.removableNodeCount(),
                    ShareJson.of(removals.meanMoved()),
                    ShareJson.of(removals.meanIdeal()),
                    ShareJson.of(removals.meanNeedless()),
                    new Largest(
                            largest.node(),
                            Moved.of(largest.movement()),
                            largest.movement().partners()));
        }
    }

    record Loss(int tried, int nodes, Node id, double maxOverMean, Method method) {
        static Loss of(NodeRemovals failures) {
            Removal worst = failures.worstBalanced();
            return new Loss(
                    failures.removals().size(),
                    failures.removableNodeCount(),
                    worst.node(),
                    worst.maxOverMean().toDouble(),
                    failures.method());
        }
    }

    static CompareJson of(CompareReport report) {
        Scenario scenario = report.scenario();
        Topology topology = scenario.topology();
        Node joiner = scenario.addedNode();
        Recommendation advice = report.advice();
        return new CompareJson(
                new TopologyJson(
                        report.name(),
                        report.epoch(),
                        topology.nodes().size(),
                        scenario.activeNodeCount(),
                        scenario.zoneCount(),
                        topology.replicas()),
                new Joiner(joiner, joiner.weight(), joiner.zone()),
                scenario.removedNodeId().orElse(null),
                report.keys(),
                report.rows().stream().map(Row::of).toList(),
                report.skipped().stream()
                        .map(skipped -> new Unserved(
                                skipped.candidate().name(),
                                skipped.candidate().rule().type(),
                                skipped.reason()))
                        .toList(),
                new Advice(
                        advice.choice().candidate().name(),
                        advice.keepsCurrent(),
                        report.maxRatio(),
                        advice.reason(),
                        advice.migrationShare() == null ? null : ShareJson.of(advice.migrationShare())));
    }
}
