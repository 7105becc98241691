package dev.clockwise.cli.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.clockwise.Balance;
import dev.clockwise.placement.RendezvousRule;
import dev.clockwise.placement.RingRule;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class HeadroomCheckTest {

    private static final HeadroomCheck CHECK = new HeadroomCheck();

    /** The worst failure is not always that of the largest node, so the check simulates each one. */
    @Test
    void reportsFullestNodeAfterWorstFailure() {
        Inputs inputs = Inputs.of(RingRule.NATIVE, "a=3", "b", "c", "d=2").utilization("0.8");
        CheckFinding finding = inputs.findings(CHECK).get(0);
        assertThat(finding.name()).isEqualTo(FindingName.NO_HEADROOM);
        double maxUtilization = 0;
        for (String failedId : List.of("a", "b", "c", "d")) {
            maxUtilization = Math.max(maxUtilization, maxUtilizationAfterFailure(inputs.input(), failedId, 0.8));
        }
        assertThat(finding.value()).isCloseTo(maxUtilization, within(1e-12));
        assertThat(finding.description())
                .startsWith("if \"a\" fails, node \"")
                .endsWith("; 4 of 4 node failures were simulated");
        assertThat(finding.limit()).isEqualTo("100 %, assuming a current utilization of 80 % (--utilization)");
    }

    private static double maxUtilizationAfterFailure(CheckInput input, String failedId, double utilization) {
        double totalWeight = input.activeShares().stream()
                .mapToDouble(each -> each.node().weight().doubleValue())
                .sum();
        double maxUtilization = 0;
        for (Balance.NodeShare each :
                Balance.of(input.placement().minus(failedId)).nodes()) {
            double capacity = each.node().weight().doubleValue() / totalWeight;
            maxUtilization = Math.max(maxUtilization, utilization * each.share().toDouble() / capacity);
        }
        return maxUtilization;
    }

    /** Uses the node IDs of three-zones.yaml. Losing store-c2 is the worst case, although it is not the most loaded. */
    @Test
    void aLossOfASmallNodeCanBeTheWorst() {
        String[] stores = {"store-a1", "store-a2", "store-b1", "store-b2", "store-c1", "store-c2"};
        Inputs inputs = Inputs.of(RingRule.NATIVE, stores).utilization("0.73");
        CheckFinding finding = inputs.findings(CHECK).get(0);
        assertThat(finding.description())
                .startsWith("if \"store-c2\" fails, node ")
                .contains(" reaches 104.2 % utilization (exact)");
        for (String store : stores) {
            assertThat(maxUtilizationAfterFailure(inputs.input(), store, 0.73))
                    .isLessThanOrEqualTo(Objects.requireNonNull(finding.value()) + 1e-12);
        }
        assertThat(inputs.input().mostLoaded().node().id()).isNotEqualTo("store-c2");
    }

    @Test
    void findsWorstFailureAmongManyNodes() {
        Inputs inputs = Inputs.of(RingRule.ofPoints(3), Inputs.ids("n", 120));
        CheckFinding finding = inputs.findings(CHECK).get(0);
        assertThat(finding.description()).endsWith("; 120 of 120 node failures were simulated");
        double maxUtilization = 0;
        for (String id : Inputs.ids("n", 120)) {
            maxUtilization = Math.max(maxUtilization, maxUtilizationAfterFailure(inputs.input(), id, 0.7));
        }
        assertThat(finding.value()).isCloseTo(maxUtilization, within(1e-9));
    }

    @Test
    void sampledFailuresIncludeTheLargestNode() {
        String[] nodes = Inputs.ids("n", 40);
        nodes[20] += "=30";
        assertThat(Inputs.of(RendezvousRule.NATIVE, nodes)
                        .findings(CHECK)
                        .get(0)
                        .description())
                .startsWith("if \"n21\" fails")
                .endsWith("; 8 of 40 node failures were simulated");
    }

    /** Better balance does not help if even a perfectly balanced fleet would be overloaded. */
    @Test
    void suggestsBetterBalanceOnlyIfItHelps() {
        CheckFinding threeNodeFinding =
                Inputs.of(RingRule.NATIVE, "a", "b", "c").findings(CHECK).get(0);
        assertThat(threeNodeFinding.remedy()).isEqualTo("keep utilization at or below 64 %, or add nodes");
        CheckFinding sixNodeFinding = Inputs.of(RingRule.ofPoints(4), Inputs.ids("n", 6))
                .findings(CHECK)
                .get(0);
        assertThat(sixNodeFinding.remedy()).endsWith(", or add nodes, or distribute the keys more evenly");
    }

    /** The suggested utilization passes the check, and one percentage point more fails it. */
    @Test
    void remedyGivesSafeUtilization() {
        Inputs inputs = Inputs.of(RendezvousRule.NATIVE, "a", "b", "c").utilization("0.7");
        CheckFinding finding = inputs.findings(CHECK).get(0);
        // Two nodes take the load of three: 0.7 * 3 / 2.
        assertThat(finding.value()).isCloseTo(1.05, within(1e-9));
        assertThat(finding.remedy()).startsWith("keep utilization at or below 66 %");
        assertThat(inputs.utilization("0.66").names(CHECK)).isEmpty();
        assertThat(inputs.utilization("0.67").names(CHECK)).containsExactly(FindingName.NO_HEADROOM);
    }

    @Test
    void singleNodeHasNoHeadroom() {
        CheckFinding finding =
                Inputs.of(RingRule.NATIVE, "a", "b=0").findings(CHECK).get(0);
        assertThat(finding.value()).isNull();
        assertThat(finding.description()).contains("\"a\" is the only active node");
        assertThat(Inputs.of(RingRule.NATIVE, "a=0").names(CHECK)).isEmpty();
    }

    /** With capacities 1 and 2, losing the larger node leaves a third of the capacity: 3 × 70 % = 210 % utilization. */
    @Test
    void simulatesFailureOfLargestCapacityNode() {
        for (String[] ids : new String[][] {{"a", "b"}, {"x", "node-2"}, {"10.0.0.1:80", "node-2"}}) {
            Inputs inputs = Inputs.of(RingRule.NATIVE, ids).sizes(ids[1] + "=2").utilization("0.7");
            CheckFinding finding = inputs.findings(CHECK).get(0);
            assertThat(finding.value()).isCloseTo(2.1, within(1e-12));
            assertThat(finding.description()).startsWith("if \"" + ids[1] + "\" fails, node \"" + ids[0] + "\"");
            assertThat(finding.remedy()).startsWith("keep utilization at or below 33 %");
        }
    }

    @Test
    void noUtilizationIsSuggestedForTinySuccessor() {
        CheckFinding finding = Inputs.of(RendezvousRule.NATIVE, "a=0.000000001", "b=1000000000")
                .utilization("0.7")
                .findings(CHECK)
                .get(0);
        // Node a has 1e-18 of the capacity and takes the whole load of 0.7.
        assertThat(finding.value()).isCloseTo(7e17, within(1e6));
        assertThat(finding.remedy()).isEqualTo("add nodes as large as \"b\"");
    }
}
