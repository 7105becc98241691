package dev.clockwise.bench;

import dev.clockwise.Balance;
import dev.clockwise.Balance.NodeShare;
import dev.clockwise.CopyMovement.NodeCopies;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.Topology;
import dev.clockwise.placement.RingRule;
import dev.clockwise.planner.TokenPlanner;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Measures how well the token planner keeps a ring balanced during random topology changes:
 * {@code bench/run planned [SEEDS] [CHANGES] [NODES…]}.
 *
 * <p>For each seed, a ring is grown node by node. Nodes are then added, removed, reweighted and drained at random, with
 * the node count kept within 20 % of its starting value. One in eight changes may affect several nodes. Each value is
 * shown as mean / 95th percentile / worst. "moved/minimum" compares the key movement with the minimum needed to stay
 * within the balance tolerance.
 *
 * <p>The replica rows use three copies, equal weights, and either three zones or none.
 */
public final class PlannedEvenness {

    private static final int COPIES = 3;

    /**
     * Maximum number of nodes to add one at a time. For a larger ring, the excess nodes are added first, in a single
     * step.
     */
    private static final int MAX_INCREMENTAL_NODES = 100;

    private static final Share TOLERANCE = Share.of(2, 100);
    private static final Share ONE = Share.of(1, 1);

    private final int targetNodeCount;
    private final int changeCount;
    private final Series maxOverMean = new Series();
    private final Series tokensPerNode = new Series();
    private final Series maxWeightedTokens = new Series();
    private final Series movedOverIdeal = new Series();
    private final Series movedOverMinimum = new Series();
    private final Series planMillis = new Series();

    private PlannedEvenness(int targetNodeCount, int changeCount) {
        this.targetNodeCount = targetNodeCount;
        this.changeCount = changeCount;
    }

    /**
     * Prints a table for {@code SEEDS} seeds (default 200), {@code CHANGES} changes per seed (default 100) and each
     * node count (default 10 and 100).
     */
    public static void main(String[] arguments) {
        int seeds = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 200;
        int changes = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 100;
        int[] sizes = arguments.length > 2
                ? Arrays.stream(arguments).skip(2).mapToInt(Integer::parseInt).toArray()
                : new int[] {10, 100};
        for (int size : sizes) {
            System.out.printf(
                    Locale.ROOT, "%n%d nodes, %d seeds, %d changes each: mean / p95 / worst%n", size, seeds, changes);
            PlannedEvenness growth = new PlannedEvenness(size, 0);
            PlannedEvenness churn = new PlannedEvenness(size, changes);
            for (int seed = 0; seed < seeds; seed++) {
                churn.applyRandomChanges(seed, growth.grow(seed));
            }
            growth.print("growth");
            churn.print("churn");
            for (int zones : new int[] {0, 3}) {
                printReplicaBalance(seeds, size, changes, zones);
            }
        }
    }

    private Topology grow(int seed) {
        int initialCount = Math.max(0, targetNodeCount - MAX_INCREMENTAL_NODES);
        Topology topology = Topology.of(RingRule.TOKENS, List.of());
        if (initialCount > 0) {
            List<Node> initialNodes = IntStream.range(0, initialCount)
                    .mapToObj(i -> Node.of("s" + seed + "-n" + i))
                    .toList();
            topology = planAndMeasure(topology, Topology.of(RingRule.TOKENS, initialNodes));
        }
        for (int i = initialCount; i < targetNodeCount; i++) {
            topology = planAndMeasure(topology, topology.plus(Node.of("s" + seed + "-n" + i)));
        }
        return topology;
    }

    private void applyRandomChanges(int seed, Topology start) {
        SplittableRandom random = new SplittableRandom(seed);
        Topology topology = start;
        for (int change = 0; change < changeCount; change++) {
            Topology target = topology;
            int batchSize = random.nextInt(8) == 0 ? 1 + random.nextInt(Math.max(2, targetNodeCount / 20)) : 1;
            for (int i = 0; i < batchSize; i++) {
                target = applyRandomChange(target, random, "s" + seed + "-c" + change + "-" + i);
            }
            topology = planAndMeasure(topology, target);
        }
    }

    private Topology applyRandomChange(Topology topology, SplittableRandom random, String newNodeId) {
        int changeType = topology.nodes().size() <= targetNodeCount - targetNodeCount / 5
                ? 0
                : topology.nodes().size() >= targetNodeCount + targetNodeCount / 5 ? 1 : random.nextInt(4);
        Node randomNode = topology.nodes().get(random.nextInt(topology.nodes().size()));
        int weight = 1 + random.nextInt(4);
        return switch (changeType) {
            case 0 -> topology.plus(Node.of(newNodeId).withWeight(weight));
            case 1 -> topology.minus(randomNode.id());
            case 2 -> topology.with(randomNode.withWeight(weight));
            default -> topology.with(randomNode.withWeight(randomNode.isActive() ? 0 : weight));
        };
    }

    private Topology planAndMeasure(Topology before, Topology target) {
        long start = System.nanoTime();
        Topology after = TokenPlanner.DEFAULT.plan(before, target);
        planMillis.add((System.nanoTime() - start) / 1e6);
        long activeCount = after.nodes().stream().filter(Node::isActive).count();
        if (activeCount < 2) {
            return after;
        }
        Placement placement = Placement.of(after);
        Balance balance = Balance.of(placement);
        maxOverMean.add(balance.maxOverMean().toDouble());
        tokensPerNode.add((double) tokenCount(after) / activeCount);
        maxWeightedTokens.add(balance.nodes().stream()
                .mapToDouble(nodeShare -> nodeShare.node().points().size()
                        / Math.max(1, nodeShare.ideal().toDouble() * activeCount))
                .max()
                .orElse(0));
        if (before.nodes().stream().anyMatch(Node::isActive)) {
            Movement movement = Movement.between(Placement.of(before), placement);
            if (!movement.ideal().isZero()) {
                movedOverIdeal.add(
                        movement.moved().toDouble() / movement.ideal().toDouble());
            }
            Share bound = minimumMovement(movement, balance);
            if (!bound.isZero()) {
                movedOverMinimum.add(movement.moved().toDouble() / bound.toDouble());
            }
        }
        return after;
    }

    private static int tokenCount(Topology topology) {
        return topology.nodes().stream().mapToInt(node -> node.points().size()).sum();
    }

    /**
     * Returns a lower bound on the movement needed to bring all nodes within the tolerance: the larger of the total
     * deficit and the total surplus.
     */
    private static Share minimumMovement(Movement movement, Balance after) {
        Share deficit = Share.ZERO;
        Share kept = Share.ZERO;
        Balance before = Balance.of(movement.before());
        for (NodeShare node : after.nodes()) {
            Share oldShare = before.nodes().stream()
                    .filter(nodeShare ->
                            nodeShare.node().id().equals(node.node().id()))
                    .map(NodeShare::share)
                    .findFirst()
                    .orElse(Share.ZERO);
            Share floor = node.ideal().times(ONE.minusOrZero(TOLERANCE));
            Share ceiling = node.ideal().times(ONE.plus(TOLERANCE));
            deficit = deficit.plus(floor.minusOrZero(oldShare)).reduced();
            kept = kept.plus(oldShare.compareTo(ceiling) < 0 ? oldShare : ceiling)
                    .reduced();
        }
        Share surplus = ONE.minusOrZero(kept);
        return deficit.compareTo(surplus) > 0 ? deficit : surplus;
    }

    private void print(String label) {
        System.out.printf(
                Locale.ROOT,
                "%-7s max/mean %s, mean tokens per node %s, max tokens per node (weight-adjusted) %s%n  "
                        + "      moved/ideal %s, moved/minimum %s, planning time (ms) %s%n",
                label,
                maxOverMean,
                tokensPerNode,
                maxWeightedTokens,
                movedOverIdeal,
                movedOverMinimum,
                planMillis);
    }

    private static void printReplicaBalance(int seeds, int size, int changes, int zones) {
        Series replicaBalance = new Series();
        Series balanceAfterFailure = new Series();
        TokenPlanner planner = TokenPlanner.DEFAULT;
        for (int seed = 0; seed < seeds; seed++) {
            Placement placement = Placement.of(buildReplicatedRing(planner, seed, size, changes, zones));
            replicaBalance.add(placement.topology().nodes().size()
                    * Movement.between(placement, placement).copies(COPIES).nodes().stream()
                            .map(NodeCopies::kept)
                            .mapToDouble(Share::toDouble)
                            .max()
                            .orElse(0)
                    / COPIES);
            balanceAfterFailure.add(worstBalanceAfterFailure(placement));
        }
        System.out.printf(
                Locale.ROOT,
                "%d copies, %d zones: replica max/mean %s, max/mean after the worst node failure %s%n",
                COPIES,
                zones,
                replicaBalance,
                balanceAfterFailure);
    }

    /** Grows a ring to a multiple of three nodes, then alternately removes and adds nodes. */
    private static Topology buildReplicatedRing(TokenPlanner planner, int seed, int size, int changes, int zones) {
        SplittableRandom random = new SplittableRandom(seed);
        int nodeCount = size - size % COPIES;
        Topology topology = Topology.of(RingRule.TOKENS, List.of()).withReplicas(COPIES);
        for (int i = 0; i < nodeCount; i++) {
            topology = planner.plan(topology, topology.plus(nodeInZone("s" + seed + "-n" + i, zones, i)));
        }
        for (int i = 0; i < changes / 2; i++) {
            Node removedNode = topology.nodes().get(random.nextInt(nodeCount));
            topology = planner.plan(topology, topology.minus(removedNode.id()));
            topology = planner.plan(
                    topology, topology.plus(Node.of("s" + seed + "-c" + i).withZone(removedNode.zone())));
        }
        return topology;
    }

    private static Node nodeInZone(String id, int zones, int number) {
        return zones == 0 ? Node.of(id) : Node.of(id).withZone("z" + number % zones);
    }

    private static double worstBalanceAfterFailure(Placement placement) {
        double worst = 0;
        for (Node failedNode : placement.topology().nodes()) {
            Placement after = Placement.of(placement.topology().minus(failedNode.id()));
            worst = Math.max(worst, Balance.of(after).maxOverMean().toDouble());
        }
        return worst;
    }
}
