package dev.clockwise.cli.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Balance;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import dev.clockwise.placement.ModuloRule;
import dev.clockwise.placement.RingRule;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ComparisonRowTest {

    private static final Topology TWO_NODES = Topology.of(Node.of("a"), Node.of("b"));

    private static ComparisonRow row(PlacementRule rule, @Nullable NodeMovement join) {
        Placement placement = Placement.of(TWO_NODES.withRule(rule));
        Candidate candidate = new Candidate("it", rule, false, "");
        return new ComparisonRow(candidate, Balance.of(placement), null, 0, null, true, join, null, null, List.of());
    }

    @Test
    void needlessMovementIsRelativeToIdeal() {
        Placement before = Placement.of(TWO_NODES.withRule(ModuloRule.NATIVE));
        Movement join = Movement.between(before, before.plus(Node.of("c")));
        assertThat(row(ModuloRule.NATIVE, NodeMovement.ofJoin(join, "c")).needlessRatio())
                .isEqualTo(join.needless().over(join.ideal()).toDouble())
                .isPositive();
    }

    @Test
    void unknownMovementIsZeroOnlyForMinimalPlacements() {
        assertThat(row(ModuloRule.NATIVE, null).needlessRatio()).isInfinite();
        assertThat(row(RingRule.NATIVE, null).needlessRatio()).isZero();
    }
}
