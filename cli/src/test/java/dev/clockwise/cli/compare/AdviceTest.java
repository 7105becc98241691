package dev.clockwise.cli.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Position;
import dev.clockwise.Space;
import dev.clockwise.Topology;
import dev.clockwise.cli.compare.Advice.Thresholds;
import dev.clockwise.hash.DigestCut;
import dev.clockwise.hash.HashFunction;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.placement.Boundary;
import dev.clockwise.placement.ModuloRule;
import dev.clockwise.placement.RendezvousRule;
import dev.clockwise.placement.RingRule;
import dev.clockwise.placement.SlotTableRule;
import dev.clockwise.placement.SlotsRule;
import dev.clockwise.planner.Planner;
import dev.clockwise.planner.TokenPlanner;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the advice of {@code compare} by setting thresholds just above and below the computed values. */
@Tag("cpu-bound")
class AdviceTest {

    private static Topology nodes(PlacementRule rule, int count) {
        return Topology.of(
                rule,
                IntStream.rangeClosed(1, count).mapToObj(i -> Node.of("n" + i)).toList());
    }

    private static PlacementComparison compare(Topology topology) {
        return new PlacementComparison(Scenario.of(topology), (what, step) -> step.run()).measure(false);
    }

    private static ComparisonRow row(PlacementComparison comparison, String name) {
        return comparison.rows().stream()
                .filter(row -> row.candidate().name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static Advice advice(PlacementComparison comparison, Thresholds limits) {
        return Advice.of(comparison, limits);
    }

    @Test
    void keepsCurrentPlacementUpToTheThreshold() {
        PlacementComparison comparison = compare(nodes(RingRule.NATIVE, 5));
        double own = row(comparison, "ring of 160 points").maxOverMean();
        Advice kept = advice(comparison, Thresholds.DEFAULT.withMaxRatio(own));
        assertThat(kept.keepsCurrent()).isTrue();
        assertThat(kept.migrationShare()).isNull();
        assertThat(kept.describe()).startsWith("keep ring of 160 points: max/mean is 1.");
        Advice changed = advice(comparison, Thresholds.DEFAULT.withMaxRatio(Math.nextDown(own)));
        assertThat(changed.keepsCurrent()).isFalse();
    }

    @Test
    void recommendsRendezvousForFewNodes() {
        PlacementComparison comparison = compare(nodes(RingRule.NATIVE, 5));
        Advice few = advice(comparison, new Thresholds(1.02, 0.1, 5, 0.1));
        assertThat(few.choice().candidate().rule()).isEqualTo(RendezvousRule.NATIVE);
        assertThat(few.reason())
                .contains(
                        "fast enough with 5 nodes (the recommended maximum is 5)",
                        "1.000 (expected), while ring of 160 points has 1.");
        Advice many = advice(comparison, new Thresholds(1.02, 0.1, 4, 0.1));
        assertThat(many.choice().candidate().rule()).isEqualTo(SlotsRule.NATIVE);
        assertThat(many.reason()).contains("needs no stored map");
    }

    @Test
    void reportsKeysMovedBySwitching() {
        PlacementComparison comparison = compare(nodes(RingRule.NATIVE, 5));
        Advice slots = advice(comparison, new Thresholds(1.02, 0.1, 0, 0.1));
        Movement change = Movement.between(
                comparison.placement(row(comparison, "ring of 160 points")), comparison.placement(slots.choice()));
        assertThat(slots.migrationShare()).isEqualTo(change.moved());
        assertThat(slots.describe())
                .startsWith("change to slots 2^16: ")
                .endsWith("; switching moves " + change.moved().toPercent(1) + " of keys once");
    }

    @Test
    void replacesPlacementWithNeedlessMovement() {
        Advice advice = advice(compare(nodes(ModuloRule.NATIVE, 4)), Thresholds.DEFAULT);
        assertThat(advice.choice().candidate().rule()).isEqualTo(RendezvousRule.NATIVE);
        assertThat(advice.reason()).contains("modulo has needless movement of 300.0 % of the ideal movement");
    }

    @Test
    @Tag("long")
    void recommendsCapacityBoundOnlyAsLastResort() {
        PlacementComparison comparison = compare(nodes(RingRule.NATIVE, 60));
        ComparisonRow capped = row(comparison, "slots 2^18 to 1.02");
        assertThat(row(comparison, "slots 2^18").maxOverMean()).isGreaterThan(1.025);
        assertThat(capped.needlessRatio()).isPositive();
        double within = capped.maxOverMean();
        Advice advice = advice(comparison, new Thresholds(within, 0.1, 16, capped.needlessRatio()));
        assertThat(advice.choice()).isEqualTo(capped);
        assertThat(advice.reason()).contains("no stateless placement with minimal movement", "(slots 2^18 has 1.");
        Advice strict = advice(comparison, new Thresholds(within, 0.1, 16, capped.needlessRatio() / 2));
        assertThat(strict.choice().candidate().isPlanned()).isTrue();
        assertThat(strict.reason()).contains("(slots 2^18 has 1.", "stores its map in the topology document");
        Advice none = advice(comparison, new Thresholds(0.9, 0.1, 16, 0.1));
        // Two rows are more even. Rendezvous is too slow here, and jump moves keys needlessly.
        assertThat(none.choice()).isEqualTo(comparison.rows().get(2));
        assertThat(none.reason()).contains("none is within 0.9");
    }

    @Test
    void requiresBalanceAfterNodeFailure() {
        PlacementComparison comparison = compare(Topology.of(
                IntStream.rangeClosed(1, 5).mapToObj(i -> Node.of("cache-" + i)).toArray(Node[]::new)));
        ComparisonRow own = row(comparison, "ring of 160 points");
        double within = own.maxOverMean();
        double loss = Objects.requireNonNull(own.failures())
                .worstBalanced()
                .maxOverMean()
                .toDouble();
        assertThat(loss).isGreaterThan(within);
        double more = Math.nextUp(loss - within);
        assertThat(advice(comparison, new Thresholds(within, more, 16, 0.1)).keepsCurrent())
                .isTrue();
        Advice changed = advice(comparison, new Thresholds(within, more - 0.001, 16, 0.1));
        assertThat(changed.keepsCurrent()).isFalse();
        assertThat(changed.reason()).contains("ring of 160 points has 1.", " after a node failure");
    }

    @Test
    void replacesPlacementThatCannotAddNodes() {
        RingRule given = RingRule.of(PositionHash.of(HashFunction.MD5, DigestCut.first(4), Space.bits(32)))
                .withGivenPoints()
                .withBoundary(Boundary.AT_OR_BEFORE);
        List<Node> nodes = List.of(
                Node.of("a").withPoints(List.of(new Position(0, 0))),
                Node.of("b").withPoints(List.of(new Position(0, 1L << 31))));
        Advice advice = advice(compare(Topology.of(given, nodes)), Thresholds.DEFAULT);
        assertThat(advice.keepsCurrent()).isFalse();
        assertThat(advice.reason()).contains("cannot add a node as configured");
    }

    @Test
    @Tag("long")
    void rendezvousIsNotForManyNodes() {
        Advice advice = advice(compare(nodes(RendezvousRule.NATIVE, 20)), Thresholds.DEFAULT);
        assertThat(advice.choice().candidate().rule()).isEqualTo(SlotsRule.NATIVE);
        assertThat(advice.reason()).contains("rendezvous scores all 20 nodes");
        assertThat(advice(compare(nodes(RendezvousRule.NATIVE, 16)), Thresholds.DEFAULT)
                        .keepsCurrent())
                .isTrue();
    }

    @Test
    void mentionsCopiesAndZones() {
        Topology topology = Topology.of(
                        RingRule.NATIVE,
                        List.of(
                                Node.of("a").withZone("z1"),
                                Node.of("b").withZone("z2"),
                                Node.of("c").withZone("z2")))
                .withReplicas(2);
        assertThat(advice(compare(topology), Thresholds.DEFAULT).reason())
                .endsWith("; the 2 copies of a key are in different zones");
        assertThat(advice(compare(topology.withReplicas(3)), Thresholds.DEFAULT).reason())
                .endsWith("; 3 copies of a key share 2 zones");
    }

    private static Advice adviceForIds(String... ids) {
        Topology topology =
                Topology.of(ModuloRule.NATIVE, Arrays.stream(ids).map(Node::of).toList());
        return advice(compare(topology), Thresholds.DEFAULT);
    }

    @Test
    @Tag("long")
    void recommendsJumpForEqualNumberedShards() {
        Advice advice = adviceForIds("shard-1", "shard-2", "shard-3");
        assertThat(advice.choice().type()).isEqualTo("jump");
        assertThat(advice.reason()).startsWith("the nodes are numbered shards of equal weight");
        assertThat(adviceForIds("bucket0", "bucket2", "bucket1").choice().type())
                .isEqualTo("jump");
        for (String[] other : new String[][] {
            {"shard-1", "shard-3"}, {"shard-2", "shard-3"}, {"cache-1", "cache-2"}, {"shard-1", "shard-01"}
        }) {
            assertThat(adviceForIds(other).choice().type()).isEqualTo("rendezvous");
        }
        Topology uneven = Topology.of(
                ModuloRule.NATIVE,
                List.of(Node.of("shard-0"), Node.of("shard-1").withWeight(2)));
        assertThat(advice(compare(uneven), Thresholds.DEFAULT).choice().type()).isEqualTo("rendezvous");
    }

    @Test
    void aPlannedPlacementThatIsUnevenIsPlannedAgain() {
        Topology uneven = Topology.of(
                SlotTableRule.ofSlots(600),
                List.of(
                        Node.of("a")
                                .withPoints(LongStream.range(0, 280)
                                        .mapToObj(Position::of)
                                        .toList()),
                        Node.of("b")
                                .withPoints(LongStream.range(280, 440)
                                        .mapToObj(Position::of)
                                        .toList()),
                        Node.of("c")
                                .withPoints(LongStream.range(440, 600)
                                        .mapToObj(Position::of)
                                        .toList())));
        PlacementComparison comparison = compare(uneven);
        Advice advice = advice(comparison, Thresholds.DEFAULT);
        assertThat(advice.choice().candidate().name()).isEqualTo("slot-table 600 replanned");
        assertThat(advice.reason()).contains("while slot-table 600 has 1.400", "the placement type stays the same");
        Topology again = Planner.of(uneven.rule()).orElseThrow().plan(uneven, uneven);
        assertThat(comparison.placement(advice.choice()).topology().nodes()).isEqualTo(again.nodes());
        assertThat(advice.migrationShare())
                .isEqualTo(Movement.between(Placement.of(uneven), Placement.of(again))
                        .moved());
    }

    @Test
    void unchangedReplanIsOmitted() {
        Topology wanted = nodes(RingRule.TOKENS, 3);
        Topology planned = TokenPlanner.DEFAULT.plan(nodes(RingRule.TOKENS, 0), wanted);
        PlacementComparison comparison = compare(planned);
        assertThat(comparison.rows().stream().filter(row -> row.type().equals("tokens")))
                .hasSize(1)
                .allMatch(ComparisonRow::isCurrent);
    }

    @Test
    void oneNodeNeedsNoAdvice() {
        Advice advice = advice(compare(nodes(ModuloRule.NATIVE, 1)), Thresholds.DEFAULT);
        assertThat(advice.describe()).isEqualTo("keep modulo: one node owns every key");
    }
}
