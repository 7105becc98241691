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
 * <p>Each seed generates different node ids. Cells show the mean, the 95th percentile (the 5th for min/mean) and the
 * worst value over all seeds. Movement is relative to the theoretical minimum. The "needless" column is the mean share
 * of keys that move between unchanged nodes.
 *
 * <p>Topologies are grown incrementally from zero nodes, because the points or slots that a planner assigns depend on
 * earlier changes. Shares that cannot be computed exactly are estimated from sample keys.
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

    private static final int SAMPLE_KEYS = 1 << 17;

    private final PlacementRule rule;
    private final int nodeCount;
    private final Series maxOverMean = new Series();
    private final Series minOverMean = new Series();
    private final Series joinMovement = new Series();
    private final Series leaveMovement = new Series();
    private final Series needlessMovement = new Series();

    private Evenness(PlacementRule rule, int nodeCount) {
        this.rule = rule;
        this.nodeCount = nodeCount;
    }

    /** Prints the table for {@code SEEDS} seeds (default 200) and each number of nodes (default 10, 100 and 1000). */
    public static void main(String[] arguments) {
        int seeds = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 200;
        int[] nodeCounts = arguments.length > 1
                ? Arrays.stream(arguments).skip(1).mapToInt(Integer::parseInt).toArray()
                : new int[] {10, 100, 1000};
        System.out.printf(Locale.ROOT, "%d seeds; each cell shows mean / p95 / worst, relative to the ideal%n", seeds);
        for (int count : nodeCounts) {
            System.out.printf(
                    Locale.ROOT,
                    "%n%-52s %-25s %-25s %-25s %-25s %s%n",
                    count + " nodes",
                    "max/mean",
                    "min/mean",
                    "moved/ideal on add",
                    "moved/ideal on remove",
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
        while (topology.nodes().size() < nodeCount) {
            topology = applyPlanner(topology, addNodes(topology, seed));
        }
        Placement placement = Placement.of(topology);
        Balance balance = measureBalance(placement, seed);
        maxOverMean.add(balance.maxOverMean().toDouble());
        minOverMean.add(balance.minOverMean().toDouble());
        measureChange(placement, topology.plus(node(seed, nodeCount)), joinMovement);
        measureChange(placement, topology.minus(node(seed, nodeCount / 2).id()), leaveMovement);
    }

    /** Returns the topology with one more node, or with up to ten more if it already has at least 100. */
    private Topology addNodes(Topology topology, int seed) {
        int size = topology.nodes().size();
        Topology grown = topology;
        for (int i = size; i < Math.min(nodeCount, size < 100 ? size + 1 : size + 10); i++) {
            grown = grown.plus(node(seed, i));
        }
        return grown;
    }

    private static Node node(int seed, int i) {
        return Node.of("s" + seed + "-n" + i);
    }

    /** Assigns points or slots if the rule has a planner. */
    private static Topology applyPlanner(Topology before, Topology target) {
        return Planner.of(before.rule())
                .map(planner -> planner.plan(before, target))
                .orElse(target);
    }

    private void measureChange(Placement before, Topology target, Series series) {
        Placement after = before.changedTo(applyPlanner(before.topology(), target));
        Movement movement = Movement.of(before, after);
        series.add(movement.moved().toDouble() / movement.ideal().toDouble());
        needlessMovement.add(movement.needless().toDouble());
    }

    private static Balance measureBalance(Placement placement, int seed) {
        Balance computed = Balance.of(placement);
        if (computed.method() == Method.EXACT) {
            return computed;
        }
        KeyBalance counter = Balance.counting(placement);
        SplittableRandom random = new SplittableRandom(seed);
        byte[] key = new byte[12];
        for (int i = 0; i < SAMPLE_KEYS; i++) {
            random.nextBytes(key);
            counter.add(key);
        }
        return counter.balance();
    }

    private void print(String placement) {
        System.out.printf(
                Locale.ROOT,
                "%-52s %-25s %-25s %-25s %-25s %.2f %%%n",
                placement,
                maxOverMean.summarizeUpperTail(),
                minOverMean.summarizeLowerTail(),
                joinMovement.summarizeUpperTail(),
                leaveMovement.summarizeUpperTail(),
                100 * needlessMovement.mean());
    }
}
