package dev.clockwise.planner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.clockwise.Balance;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Position;
import dev.clockwise.Share;
import dev.clockwise.Space;
import dev.clockwise.Topology;
import dev.clockwise.placement.RingRule;
import dev.clockwise.testkit.Property;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class TokenPlannerTest {

    private static final TokenPlanner PLANNER = TokenPlanner.DEFAULT;
    private static final int TOLERANCE_THOUSANDTHS = 20;
    private static final int MAX_TOKENS = 64;
    private static final Topology EMPTY = Topology.of(RingRule.TOKENS, List.of());

    private static Topology unplannedTopology(Node... nodes) {
        return Topology.of(RingRule.TOKENS, List.of(nodes));
    }

    private static Topology plannedTopology(int nodes) {
        List<Node> members =
                IntStream.range(0, nodes).mapToObj(i -> Node.of("n" + i)).toList();
        return PLANNER.plan(EMPTY, Topology.of(RingRule.TOKENS, members));
    }

    /** Plans a change to an already planned topology, and checks the invariants. */
    private static Topology planAndVerify(Topology before, Topology desiredTopology) {
        Topology after = PLANNER.plan(before, desiredTopology);
        assertEqualExceptForPoints(desiredTopology, after);
        TokenOracle newRing = new TokenOracle(after);
        if (newRing.active() == 0) {
            assertThat(newRing.tokens()).isZero();
            return after;
        }
        assertThat(newRing.outside(TOLERANCE_THOUSANDTHS)).isEmpty();
        TokenOracle oldRing = new TokenOracle(before);
        if (oldRing.active() > 0) {
            assertThat(oldRing.needless(newRing, oldRing.flows(newRing))).isEmpty();
            assertMinimalMovement(oldRing, newRing, after, TOLERANCE_THOUSANDTHS);
        }
        return after;
    }

    /**
     * Asserts that no node both gains and loses positions, and that movement is the minimum for the tolerance, apart
     * from rounding to whole positions.
     */
    private static void assertMinimalMovement(TokenOracle oldRing, TokenOracle newRing, Topology after, int tolerance) {
        BigInteger moved = TokenOracle.moved(oldRing.flows(newRing));
        assertThat(moved).isEqualTo(oldRing.gained(newRing));
        assertThat(moved.subtract(oldRing.least(after, tolerance)))
                .isBetween(BigInteger.valueOf(-1L - newRing.active()), BigInteger.valueOf(1L + newRing.active()));
    }

    /** Asserts that the library reports the same shares as the reference implementation. */
    private static void assertBalanceAgrees(Topology topology) {
        Map<String, BigInteger> shares = new TokenOracle(topology).shares();
        assertThat(Balance.of(Placement.of(topology)).nodes())
                .allSatisfy(each -> assertThat(each.share().numerator())
                        .isEqualTo(shares.getOrDefault(each.node().id(), BigInteger.ZERO)));
    }

    private static void assertEqualExceptForPoints(Topology desiredTopology, Topology after) {
        assertThat(after.rule()).isEqualTo(desiredTopology.rule());
        assertThat(after.replicas()).isEqualTo(desiredTopology.replicas());
        assertThat(after.epoch()).isEqualTo(desiredTopology.epoch());
        assertThat(after.nodes()).hasSameSizeAs(desiredTopology.nodes());
        for (int i = 0; i < after.nodes().size(); i++) {
            Node node = after.nodes().get(i);
            assertThat(node).isEqualTo(desiredTopology.nodes().get(i).withPoints(node.points()));
            assertThat(node.points().isEmpty()).isNotEqualTo(node.isActive());
        }
    }

    private static void assertFewTokens(Topology topology) {
        TokenOracle oracle = new TokenOracle(topology);
        assertThat(oracle.tokens()).isLessThanOrEqualTo((int) (MAX_TOKENS * oracle.active()));
        assertThat(oracle.densest()).isLessThanOrEqualTo(2 * MAX_TOKENS);
    }

    @ParameterizedTest
    @ValueSource(ints = 12)
    void thousandRandomChangesStayBalancedWithMinimalMovement(int size) {
        Property.check("1,000 changes of " + size + " nodes", 1, random -> {
            Topology topology = plannedTopology(size);
            for (int i = 0; i < 1000; i++) {
                topology = planAndVerify(topology, applyRandomChanges(topology, random, size, i));
                assertFewTokens(topology);
            }
            assertBalanceAgrees(topology);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = 80)
    @Tag("exhaustive")
    void changesOfLargeFleetsStayBalancedWithMinimalMovement(int size) {
        thousandRandomChangesStayBalancedWithMinimalMovement(size);
    }

    @Test
    void movementIsMinimalWithFewNodesAndExtremeWeights() {
        Property.check("changes of 0 to 6 nodes", 60, random -> {
            Topology topology = EMPTY;
            for (int i = 0; i < 30; i++) {
                topology = planAndVerify(topology, applyExtremeChanges(topology, random, i));
            }
        });
    }

    /**
     * Applies one or more joins, leaves, drains, or weight or zone changes. The node count stays within 20% of size.
     */
    private static Topology applyRandomChanges(Topology topology, SplittableRandom random, int size, int number) {
        Topology desiredTopology = topology;
        int changeCount = random.nextInt(8) == 0 ? 1 + random.nextInt(size / 4) : 1;
        for (int i = 0; i < changeCount; i++) {
            int count = desiredTopology.nodes().size();
            int kind = count <= size - size / 5 ? 0 : count >= size + size / 5 ? 1 : random.nextInt(5);
            Node randomNode = desiredTopology.nodes().get(random.nextInt(count));
            int weight = 1 + random.nextInt(4);
            desiredTopology = switch (kind) {
                case 0 -> desiredTopology.plus(Node.of("j" + number + "-" + i).withWeight(weight));
                case 1 -> desiredTopology.minus(randomNode.id());
                case 2 -> desiredTopology.with(randomNode.withWeight(weight));
                case 3 -> desiredTopology.with(randomNode.withWeight(randomNode.isActive() ? 0 : weight));
                default -> desiredTopology.with(randomNode.withZone("z" + random.nextInt(3)));
            };
        }
        return desiredTopology;
    }

    private static Topology applyExtremeChanges(Topology topology, SplittableRandom random, int number) {
        List<Node> nodes = new ArrayList<>();
        for (Node node : topology.nodes()) {
            int draw = random.nextInt(6);
            if (draw > 0) {
                nodes.add(draw == 1 ? node.withWeight(extremeWeight(random)) : node);
            }
        }
        for (int i = random.nextInt(3); i > 0 && nodes.size() < 6; i--) {
            nodes.add(Node.of("w" + number + "-" + i).withWeight(extremeWeight(random)));
        }
        return Topology.of(RingRule.TOKENS, nodes).withReplicas(1 + random.nextInt(3));
    }

    private static String extremeWeight(SplittableRandom random) {
        List<String> weights = List.of("1", "1", "2", "0", "0.1", "1000", "0.000000001", "1000000000");
        return weights.get(random.nextInt(weights.size()));
    }

    @Test
    @Tag("exhaustive")
    void growsNodeByNodeAndShrinksAgain() {
        Topology topology = EMPTY;
        for (int i = 0; i < 150; i++) {
            topology = planAndVerify(topology, topology.plus(Node.of("n" + i)));
            assertFewTokens(topology);
        }
        SplittableRandom random = new SplittableRandom(1);
        while (!topology.nodes().isEmpty()) {
            String leaver = topology.nodes()
                    .get(random.nextInt(topology.nodes().size()))
                    .id();
            topology = planAndVerify(topology, topology.minus(leaver));
            assertFewTokens(topology);
        }
    }

    @Test
    void theFirstNodesOwnTheirIdealSharesExactly() {
        Topology topology = PLANNER.plan(
                EMPTY,
                unplannedTopology(Node.of("a"), Node.of("b"), Node.of("c").withWeight(2)));
        assertThat(Balance.of(Placement.of(topology)).maxOverMean()).isEqualTo(Share.of(1, 1));
        // The nodes get 30, 30 and 60 cells, and adjacent cells of one node are merged.
        assertThat(topology.nodes()).extracting(node -> node.points().size()).containsExactly(28, 30, 39);
    }

    @Test
    void singleNodeGetsOneTokenAndEmptyRingGetsNone() {
        assertThat(planAndVerify(EMPTY, EMPTY).nodes()).isEmpty();
        Topology singleNodeRing = planAndVerify(
                EMPTY, unplannedTopology(Node.of("a"), Node.of("idle").withWeight(0)));
        assertThat(singleNodeRing.nodes())
                .extracting(node -> node.points().size())
                .containsExactly(1, 0);
        Topology twoNodeRing = planAndVerify(singleNodeRing, singleNodeRing.plus(Node.of("b")));
        Topology ringAfterLeave = planAndVerify(twoNodeRing, twoNodeRing.minus("b"));
        assertThat(ringAfterLeave.nodes().get(0).points()).hasSize(1);
        Topology drainedRing = planAndVerify(
                ringAfterLeave,
                ringAfterLeave.with(ringAfterLeave.nodes().get(0).withWeight(0)));
        assertThat(Placement.of(drainedRing).owner("key")).isSameAs(Node.NONE);
        planAndVerify(drainedRing, drainedRing.with(Node.of("a")).plus(Node.of("b")));
    }

    @Test
    void allNodesCanBeReplacedAtOnce() {
        Topology before = plannedTopology(10);
        Topology replacementTopology = Topology.of(
                RingRule.TOKENS,
                IntStream.range(0, 7).mapToObj(i -> Node.of("o" + i)).toList());
        Topology after = planAndVerify(before, replacementTopology);
        assertThat(Balance.of(Placement.of(after)).maxOverMean().toDouble()).isLessThan(1.000001);
    }

    @Test
    void aReplacementTakesOverTheTokensOfTheNodeItReplaces() {
        Topology before = plannedTopology(10);
        Topology after = planAndVerify(before, before.minus("n3").plus(Node.of("o")));
        assertThat(after.node("o").orElseThrow().points())
                .isEqualTo(before.node("n3").orElseThrow().points());
        after.nodes().stream()
                .filter(node -> !node.id().equals("o"))
                .forEach(node ->
                        assertThat(node).isEqualTo(before.node(node.id()).orElseThrow()));
    }

    @Test
    void aSmallChangeOfWeightMovesNothing() {
        Topology before = plannedTopology(10);
        Topology after = planAndVerify(before, before.with(before.nodes().get(0).withWeight("1.01")));
        assertThat(after.nodes())
                .extracting(Node::points)
                .isEqualTo(before.nodes().stream().map(Node::points).toList());
    }

    /** Uses a ring from another system, with 32-bit positions and random imbalance. */
    @Test
    void unchangedNodesOfAnAdoptedRingExchangeNothing() {
        RingRule rule = RingRule.NATIVE.withSpace(Space.bits(32)).withGivenPoints();
        Property.check("changes of an adopted ring", 5, random -> {
            Topology topology = Topology.of(rule, List.of());
            for (int i = 0; i < 12; i++) {
                topology = topology.plus(Node.of("n" + i)
                        .withPoints(random.longs(160, 0, 1L << 32)
                                .mapToObj(Position::of)
                                .toList()));
            }
            for (int i = 0; i < 30; i++) {
                Topology before = topology;
                topology = PLANNER.plan(before, applyRandomChanges(before, random, 12, i));
                Set<String> unchanged = new HashSet<>();
                for (Node node : topology.nodes()) {
                    before.node(node.id())
                            .filter(oldNode -> oldNode.scaledWeight() == node.scaledWeight())
                            .ifPresent(oldNode -> unchanged.add(oldNode.id()));
                }
                assertThat(Movement.between(Placement.of(before), Placement.of(topology))
                                .flows())
                        .noneMatch(flow -> unchanged.contains(flow.from().id())
                                && unchanged.contains(flow.to().id()));
            }
        });
    }

    /** The points are unbalanced, sometimes shared, and clustered, including at both ends of the space. */
    @Test
    void manualPointsAreRebalancedWithinTolerance() {
        Property.check("rings made by hand", 40, random -> {
            Topology before = EMPTY;
            for (int i = 1 + random.nextInt(5); i > 0; i--) {
                List<Position> points = new ArrayList<>();
                for (int k = 1 + random.nextInt(4); k > 0; k--) {
                    points.add(Position.of(random.nextBoolean() ? random.nextLong() : random.nextInt(5) - 2));
                }
                before = before.plus(Node.of("h" + i).withPoints(points));
            }
            Topology desiredTopology = random.nextBoolean() ? before : before.plus(Node.of("new"));
            Topology after = PLANNER.plan(before, desiredTopology);
            TokenOracle oldRing = new TokenOracle(withoutSharedPoints(before));
            TokenOracle newRing = new TokenOracle(after);
            assertThat(newRing.outside(TOLERANCE_THOUSANDTHS)).isEmpty();
            assertMinimalMovement(oldRing, newRing, after, TOLERANCE_THOUSANDTHS);
        });
    }

    /** Keeps each shared point only on its owner, the node with the lowest ID. */
    private static Topology withoutSharedPoints(Topology topology) {
        List<Position> claimedPoints = new ArrayList<>();
        List<Node> nodes = new ArrayList<>();
        for (Node node : topology.nodes()) {
            List<Position> ownedPoints = node.points().stream()
                    .filter(point -> !claimedPoints.contains(point))
                    .toList();
            claimedPoints.addAll(ownedPoints);
            nodes.add(node.withPoints(ownedPoints));
        }
        return Topology.of(topology.rule(), nodes);
    }

    @Test
    void aPlanDependsOnItsArgumentsAlone() {
        List<Node> nodes = new ArrayList<>();
        IntStream.range(0, 20).forEach(i -> nodes.add(Node.of("n" + i).withWeight(1 + i % 3)));
        Topology firstPlan = PLANNER.plan(EMPTY, Topology.of(RingRule.TOKENS, nodes));
        Collections.shuffle(nodes, new Random(3));
        assertThat(PLANNER.plan(EMPTY, Topology.of(RingRule.TOKENS, nodes)).nodes())
                .isEqualTo(firstPlan.nodes());
        Topology desiredTopology = firstPlan.minus("n4").plus(Node.of("n99").withPoints(List.of(Position.of(5))));
        List<Node> plannedNodes = PLANNER.plan(firstPlan, desiredTopology).nodes();
        assertThat(PLANNER.plan(firstPlan, desiredTopology).nodes()).isEqualTo(plannedNodes);
    }

    /** Plans must be stable across machines and versions. Any change to the expected value needs a changelog entry. */
    @Test
    void aPlanIsTheSameOnEveryMachine() {
        Topology topology = plannedTopology(9).withReplicas(3);
        for (int i = 0; i < 20; i++) {
            Topology next = topology.plus(Node.of("j" + i).withWeight(1 + i % 3).withZone("z" + i % 4));
            topology = PLANNER.plan(topology, i % 3 == 2 ? next.minus("j" + (i - 1)) : next);
        }
        BigInteger sum = BigInteger.ZERO;
        for (Node node : topology.nodes()) {
            for (Position point : node.points()) {
                sum = sum.multiply(BigInteger.valueOf(31))
                        .add(point.toBigInteger())
                        .mod(TokenOracle.SPACE);
            }
        }
        assertThat(sum.toString(16)).isEqualTo("d399f2756c5ff51e");
    }

    @Test
    void otherPlacementsAreRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PLANNER.plan(Topology.of(Node.of("a")), EMPTY))
                .withMessage("tokens can be planned only for placements of type tokens (was ring): change the rule,"
                        + " or start from a topology without nodes; nothing was planned");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PLANNER.plan(EMPTY, Topology.of(RingRule.RANGE, List.of())));
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        PLANNER.plan(unplannedTopology(Node.of("a")), unplannedTopology(Node.of("a"), Node.of("b"))))
                .withMessageContaining("has no points");
        assertThat(Planner.of(RingRule.TOKENS)).contains(PLANNER);
        assertThat(Planner.of(RingRule.NATIVE)).isEmpty();
    }
}
