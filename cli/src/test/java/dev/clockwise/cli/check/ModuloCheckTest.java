package dev.clockwise.cli.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.placement.ModuloRule;
import dev.clockwise.placement.RingRule;
import org.junit.jupiter.api.Test;

class ModuloCheckTest {

    private static final ModuloCheck CHECK = new ModuloCheck();

    @Test
    void reportsKeysMovedByAddingANode() {
        Inputs inputs = Inputs.of(ModuloRule.NATIVE, "a", "b", "c");
        CheckFinding finding = inputs.findings(CHECK).get(0);
        Movement join = Movement.between(
                inputs.input().placement(), inputs.input().placement().plus(Node.of("joiner-new")));
        assertThat(finding.name()).isEqualTo(FindingName.MODULO);
        assertThat(finding.value()).isEqualTo(join.moved().toDouble());
        assertThat(finding.description()).isEqualTo("adding a node would move 75.0 % of keys (exact)");
        assertThat(finding.limit()).isEqualTo("25.0 %, the share of the new node");
        assertThat(finding.remedy()).endsWith("clockwise compare -t t.yaml --within 1.25");
    }

    @Test
    void simulatedNodeGetsUnusedId() {
        assertThat(Inputs.of(ModuloRule.NATIVE, "joiner-new", "joiner").names(CHECK))
                .containsExactly(FindingName.MODULO);
    }

    @Test
    void largeTopologyFallsBackToSampling() {
        CheckFinding finding = Inputs.of(ModuloRule.NATIVE, Inputs.ids("n", 2100))
                .findings(CHECK)
                .get(0);
        assertThat(finding.description()).endsWith("(counted)");
        assertThat(finding.value()).isCloseTo(1 - 1 / 2101.0, within(0.001));
    }

    @Test
    void otherPlacementsHaveNoFinding() {
        assertThat(Inputs.of(RingRule.NATIVE, "a", "b").names(CHECK)).isEmpty();
        assertThat(Inputs.of(ModuloRule.NATIVE, "a=0").names(CHECK)).isEmpty();
    }
}
