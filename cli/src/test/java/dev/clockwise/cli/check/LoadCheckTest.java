package dev.clockwise.cli.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Position;
import dev.clockwise.Space;
import dev.clockwise.Topology;
import dev.clockwise.placement.RendezvousRule;
import dev.clockwise.placement.RingRule;
import dev.clockwise.placement.SlotsRule;
import dev.clockwise.planner.Planner;
import java.math.BigDecimal;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class LoadCheckTest {

    private static final LoadCheck CHECK = new LoadCheck();

    private static List<String> proposedWeights(Inputs inputs) {
        return report(inputs.input()).nodes().stream()
                .map(each -> each.node().id() + "=" + each.weight().toPlainString())
                .toList();
    }

    @Test
    void missingLoadFindingNamesTheEpoch() {
        Topology topology = Topology.of(Node.of("a"), Node.of("b")).withEpoch(41);
        CheckFinding finding = Inputs.of(Placement.of(topology)).findings(CHECK).get(0);
        assertThat(finding.name()).isEqualTo(FindingName.NO_LOAD_CHECK);
        assertThat(finding.value()).isEqualTo(41);
        assertThat(finding.description()).contains("epoch 41");
    }

    @Test
    void anUnevenLoadIsFound() {
        Inputs inputs = Inputs.of(RingRule.NATIVE, "a=2", "b", "c").load("a=20", "b=20", "c=10");
        CheckFinding finding = inputs.findings(CHECK).get(0);
        assertThat(finding.name()).isEqualTo(FindingName.UNEVEN_LOAD);
        // b has 40 % of the load, and its target is 25 %
        assertThat(finding.value()).isCloseTo(1.6, within(1e-12));
        assertThat(finding.description()).startsWith("max/mean 1.600 (measured): node \"b\" takes 40.0 % of the load");
        assertThat(inputs.load("a=20", "b=11", "c=10").names(CHECK)).isEmpty();
    }

    /** The new weight is weight × target load / measured load: 1 × 25/40 for b, 1 × 25/20 for c, 2 × 50/40 for a. */
    @Test
    void proposedWeightsFollowTheLoad() {
        Inputs inputs = Inputs.of(RingRule.NATIVE, "a=2", "b", "c", "z=0").load("a=20", "b=20", "c=10");
        assertThat(proposedWeights(inputs)).containsExactly("a=2.5", "b=0.625", "c=1.25");
        LoadReport loadReport = report(inputs.input());
        Placement before = inputs.input().placement();
        Placement after = before.with(Node.of("a").withWeight("2.5"))
                .with(Node.of("b").withWeight("0.625"))
                .with(Node.of("c").withWeight("1.25"));
        LoadReport.Proposal proposal = Objects.requireNonNull(loadReport.proposal());
        assertThat(proposal.moved()).isEqualTo(Movement.between(before, after).moved());
    }

    /**
     * The target load follows the sizes rather than the weights, so that a second adjustment does not undo the first.
     */
    @Test
    void sizesAreTheTargetWhereTheyAreKnown() {
        Inputs inputs = Inputs.of(RingRule.NATIVE, "a=0.5", "b=1.5").sizes("a=1", "b=1");
        assertThat(proposedWeights(inputs.load("a=10", "b=10"))).containsExactly("a=0.5", "b=1.5");
        assertThat(inputs.names(CHECK)).isEmpty();
        assertThat(proposedWeights(inputs.load("a=15", "b=10"))).containsExactly("a=0.417", "b=1.88");
    }

    @Test
    void withinNoiseNothingIsProposed() {
        Inputs inputs = Inputs.of(RingRule.NATIVE, "a", "b").load("a=104", "b=96");
        assertThat(report(inputs.input()).proposal()).isNull();
        assertThat(report(inputs.load("a=106", "b=94").input()).proposal()).isNotNull();
    }

    @Test
    void tinyLoadKeepsWeightsPositiveAndWithinLimits() {
        Inputs inputs = Inputs.of(SlotsRule.NATIVE, "a=0.000000001", "b").load("a=1000000", "b=0.000001");
        for (LoadReport.NodeLoad each : report(inputs.input()).nodes()) {
            assertThat(each.weight()).isPositive().isLessThanOrEqualTo(Node.MAX_WEIGHT);
            assertThat(each.weight().scale()).isLessThanOrEqualTo(Node.MAX_WEIGHT_DECIMALS);
        }
    }

    @Test
    void noWeightsAreProposedWithExplicitPoints() {
        RingRule explicitPointsRule = RingRule.TOKENS.withSpace(Space.modulus(100));
        List<Node> nodes = List.of(
                Node.of("a").withPoints(List.of(Position.of(1))), Node.of("b").withPoints(List.of(Position.of(60))));
        CheckInput input = Inputs.of(Placement.of(Topology.of(explicitPointsRule, nodes)))
                .load("a=2", "b=1")
                .input();
        assertThat(report(input).proposal()).isNull();
    }

    /** If a planner converts weights to points, the reported movement is that of its plan. */
    @Test
    void plannedPlacementsMoveWhatTheirPlannerMoves() {
        Planner planner = Planner.of(RingRule.TOKENS).orElseThrow();
        List<Node> nodes = List.of(Node.of("a"), Node.of("b"), Node.of("c"));
        Topology before = planner.plan(Topology.of(RingRule.TOKENS, List.of()), Topology.of(RingRule.TOKENS, nodes));
        CheckInput input =
                Inputs.of(Placement.of(before)).load("a=2", "b=1", "c=1").input();
        LoadReport loadReport = report(input);
        LoadReport.Proposal proposal = Objects.requireNonNull(loadReport.proposal());
        Placement after = Placement.of(planner.plan(
                before,
                Topology.of(RingRule.TOKENS, Inputs.node("a=0.667"), Inputs.node("b=1.33"), Inputs.node("c=1.33"))));
        assertThat(proposal.moved())
                .isEqualTo(Movement.between(Placement.of(before), after).moved());
        // a gives up 1/3 − 1/5 of the keys
        assertThat(proposal.moved().toDouble()).isCloseTo(2.0 / 15, within(0.02));
    }

    @Test
    void everyActiveNodeMustBeMeasured() {
        Inputs inputs = Inputs.of(RingRule.NATIVE, "a", "b").load("a=2");
        assertThatThrownBy(inputs::input).hasMessageContaining("missing load for node \"b\"");
        assertThat(CheckInput.toFraction(new BigDecimal("1E+2")).toDouble()).isEqualTo(100);
    }

    @Test
    void aWeightChangesFourfoldAtMostInOneStep() {
        assertThat(proposedWeights(Inputs.of(RingRule.NATIVE, "a", "b", "c").load("a=1", "b=1000000", "c=1")))
                .containsExactly("a=4", "b=0.333", "c=4");
    }

    @Test
    void weightsThatCannotBePlacedAreNotProposed() {
        Inputs inputs = Inputs.of(RingRule.NATIVE.withMaxPoints(400), "a", "b").load("a=1", "b=9");
        assertThat(proposedWeights(inputs)).containsExactly("a=1", "b=1");
        assertThat(remedy(inputs)).endsWith("this placement does not support the required weights");
    }

    private static LoadReport report(CheckInput input) {
        return Objects.requireNonNull(input.load());
    }

    /** A weight may change by at most a factor of 4, even after rounding. */
    @Test
    void weightChangeNeverExceedsTheLimit() {
        assertThat(proposedWeights(Inputs.of(RingRule.NATIVE, "a", "b").load("a=0.000001", "b=1000000")))
                .containsExactly("a=4", "b=0.5");
        assertThat(proposedWeights(
                        Inputs.of(RendezvousRule.NATIVE, "a", "b=1000000000").load("a=1", "b=1")))
                .containsExactly("a=0.25", "b=1000000000");
        SplittableRandom random = new SplittableRandom(5);
        for (int round = 0; round < 200; round++) {
            String[] nodes = new String[2 + random.nextInt(5)];
            String[] load = new String[nodes.length];
            for (int i = 0; i < nodes.length; i++) {
                nodes[i] = "n" + i + "=" + decimal(random, 9);
                load[i] = "n" + i + "=" + decimal(random, 6);
            }
            CheckInput input =
                    Inputs.of(RendezvousRule.NATIVE, nodes).load(load).input();
            for (LoadReport.NodeLoad each : report(input).nodes()) {
                BigDecimal maxFactor = BigDecimal.valueOf(4);
                assertThat(each.weight())
                        .isLessThanOrEqualTo(each.node().weight().multiply(maxFactor));
                assertThat(each.weight().multiply(maxFactor))
                        .isGreaterThanOrEqualTo(each.node().weight());
            }
        }
    }

    /** A number of up to 9 digits, of which up to {@code decimals} are decimals. */
    private static String decimal(SplittableRandom random, int decimals) {
        long digits = 1 + random.nextLong(random.nextBoolean() ? 10 : 1_000_000_000L);
        return BigDecimal.valueOf(digits, random.nextInt(decimals + 1)).toPlainString();
    }

    private static String remedy(Inputs inputs) {
        return inputs.findings(CHECK).get(0).remedy();
    }

    @Test
    void pointsAreTheRemedyWhereWeightsMoveNothing() {
        RingRule explicitPointsRule = RingRule.TOKENS.withSpace(Space.modulus(100));
        List<Node> nodes = List.of(
                Node.of("A").withPoints(List.of(Position.of(12))),
                Node.of("B").withPoints(List.of(Position.of(45))),
                Node.of("C").withPoints(List.of(Position.of(78))));
        Inputs inputs =
                Inputs.of(Placement.of(Topology.of(explicitPointsRule, nodes))).load("A=1", "B=2", "C=3");
        assertThat(remedy(inputs))
                .isEqualTo("give node \"C\" fewer keys, or raise --balance; this placement ignores weights");
        assertThat(report(inputs.input()).proposal()).isNull();
    }

    /** No weights are proposed for an imbalance within noise, so the remedy must not refer to them. */
    @Test
    void imbalanceWithinNoiseSuggestsRaisingLimit() {
        Inputs inputs =
                Inputs.of(RingRule.NATIVE, "a", "b").load("a=102", "b=98").wanted("1.01");
        assertThat(remedy(inputs)).endsWith("raise --balance; each node is within 5 % of its target load");
        assertThat(inputs.wanted("1.02").names(CHECK)).isEmpty();
    }

    @Test
    void weightsThatMoveNoKeyAreNotProposed() {
        assertThat(remedy(Inputs.of(SlotsRule.NATIVE, "a", "b=1000000000").load("a=1", "b=1")))
                .endsWith("the new weights would not move any keys");
    }
}
