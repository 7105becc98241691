package dev.clockwise.bench;

import dev.clockwise.Balance;
import dev.clockwise.KeyBalance;
import dev.clockwise.Method;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import dev.clockwise.planner.Planner;
import dev.clockwise.topology.document.TopologyDocument;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/**
 * Prints the balance of each placement and the keys moved by adding and removing a node:
 * {@code bench/run evenness [SEEDS] [NODES…]}.
 *
 * <p>Each seed generates different node ids. Each cell shows the mean, 95th percentile and worst value over all seeds.
 * Movement is relative to the ideal; "needless" is the share moved between unchanged nodes. Placements with a planner
 * depend on their history, so they are grown incrementally from zero nodes. Shares that cannot be computed exactly are
 * counted on sample keys.
 */
public final class Evenness {

    private static final List<String> PLACEMENTS = List.of(
            "{ type: ring, points: 160 }",
            "{ type: ring, points: 1000 }",
            "{ type: slots, bits: 16 }",
            "{ type: slots, bits: 18 }",
            "{ type: slots, bits: 18, capacity: 1.02 }",
            "{ type: rendezvous }",
            "{ type: maglev }",
            "{ type: tokens }",
            "{ type: slot-table }",
            "{ type: slot-table, slots: 65536, hash: xxh3_64 }",
            "{ type: modulo }");

    private static final int KEYS = 1 << 17;

    private final PlacementRule rule;
    private final int nodes;
    private final Series maxOverMean = new Series();
    private final Series minOverMean = new Series();
    private final Series join = new Series();
    private final Series leave = new Series();
    private final Series needless = new Series();

    private Evenness(PlacementRule rule, int nodes) {
        this.rule = rule;
        this.nodes = nodes;
    }

    /** Prints the table for {@code SEEDS} seeds (default 200) and each number of nodes (default 10, 100 and 1000). */
    public static void main(String[] arguments) {
        int seeds = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 200;
        int[] counts = arguments.length > 1
                ? Arrays.stream(arguments).skip(1).mapToInt(Integer::parseInt).toArray()
                : new int[] {10, 100, 1000};
        System.out.printf(Locale.ROOT, "%d seeds; over the ideal: mean / p95 / worst%n", seeds);
        for (int count : counts) {
            System.out.printf(
                    Locale.ROOT,
                    "%n%-52s %-25s %-25s %-25s %-25s %s%n",
                    count + " nodes",
                    "max/mean",
                    "min/mean",
                    "join moves/ideal",
                    "leave moves/ideal",
                    "needless");
            for (String placement : PLACEMENTS) {
                PlacementRule rule = TopologyDocument.parse(
                                "clockwise: 1\nnodes: []\nplacement: " + placement, placement)
                        .rule();
                Evenness evenness = new Evenness(rule, count);
                for (int seed = 0; seed < seeds; seed++) {
                    evenness.measure(seed);
                }
                evenness.print(placement);
            }
        }
    }

    private void measure(int seed) {
        Topology topology = Topology.of(rule, List.of());
        while (topology.nodes().size() < nodes) {
            topology = planned(topology, grown(topology, seed));
        }
        Placement placement = Placement.of(topology);
        Balance balance = balance(placement, seed);
        maxOverMean.add(balance.maxOverMean().toDouble());
        minOverMean.add(balance.minOverMean().toDouble());
        measureChange(placement, topology.plus(node(seed, nodes)), join);
        measureChange(placement, topology.minus(node(seed, nodes / 2).id()), leave);
    }

    /** Adds one node, or ten once there are 100. */
    private Topology grown(Topology topology, int seed) {
        int size = topology.nodes().size();
        Topology grown = topology;
        for (int i = size; i < Math.min(nodes, size < 100 ? size + 1 : size + 10); i++) {
            grown = grown.plus(node(seed, i));
        }
        return grown;
    }

    private static Node node(int seed, int i) {
        return Node.of("s" + seed + "-n" + i);
    }

    /** Assigns points or slots if the rule has a planner. */
    private static Topology planned(Topology before, Topology target) {
        return Planner.of(before.rule())
                .map(planner -> planner.plan(before, target))
                .orElse(target);
    }

    private void measureChange(Placement before, Topology target, Series series) {
        Placement after = before.changedTo(planned(before.topology(), target));
        Movement movement = Movement.of(before, after);
        series.add(movement.moved().toDouble() / movement.ideal().toDouble());
        needless.add(movement.needless().toDouble());
    }

    private static Balance balance(Placement placement, int seed) {
        Balance computed = Balance.of(placement);
        if (computed.method() == Method.EXACT) {
            return computed;
        }
        KeyBalance counting = Balance.counting(placement);
        SplittableRandom random = new SplittableRandom(seed);
        byte[] key = new byte[12];
        for (int i = 0; i < KEYS; i++) {
            random.nextBytes(key);
            counting.add(key);
        }
        return counting.balance();
    }

    private void print(String placement) {
        System.out.printf(
                Locale.ROOT,
                "%-52s %-25s %-25s %-25s %-25s %.2f %%%n",
                placement,
                maxOverMean.summarizeHigh(),
                minOverMean.summarizeLow(),
                join.summarizeHigh(),
                leave.summarizeHigh(),
                100 * needless.mean());
    }
}
