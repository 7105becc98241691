package dev.clockwise.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.placement.RingRule;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In the node lists, {@code a@x} is node a in zone x, and {@code =0} sets a node's weight to 0. */
class RedundancyCheckTest {

    private static final RedundancyCheck CHECK = new RedundancyCheck();

    @ParameterizedTest
    @CsvSource(textBlock = """
            1, a b,             [one-copy]
            1, a@x b@y,         [one-copy]
            1, a@x b@x,         '[one-copy, one-zone]'
            1, a=0,             [copies-over-nodes]
            2, a@x b@y,         []
            2, a b,             [one-zone]
            2, a@x b@x,         [one-zone]
            2, a@x b,           [missing-zone]
            2, a@x b@x c@y=0,   [one-zone]
            3, a@x b@y c@y,     [copies-over-zones]
            3, a@x b@y c@z,     []
            3, a@x b@y,         [copies-over-nodes]
            3, a b,             '[one-zone, copies-over-nodes]'
            2, a@x b@x=0,       '[one-zone, copies-over-nodes]'
            """)
    void checksReplicasAgainstNodesAndZones(int replicas, String nodes, String names) {
        String[] nodeSpecs = nodes.replaceAll("@(\\w)=0", "=0@$1").split(" ", -1);
        assertThat(Inputs.of(RingRule.NATIVE, nodeSpecs).replicas(replicas).names(CHECK))
                .hasToString(names);
    }

    @Test
    void findingValuesAreCopyNodeAndZoneCounts() {
        Inputs oneCopyInputs = Inputs.of(RingRule.NATIVE, "a", "b=3");
        CheckFinding oneCopy = oneCopyInputs.findings(CHECK).get(0);
        assertThat(oneCopy.value()).isEqualTo(1);
        assertThat(oneCopy.description())
                .contains("up to "
                        + oneCopyInputs.input().balance().nodes().get(1).share().toPercent(1));
        CheckFinding zoneFinding = Inputs.of(RingRule.NATIVE, "a@x", "b@y", "c@y", "d@y")
                .replicas(4)
                .findings(CHECK)
                .get(0);
        assertThat(zoneFinding.value()).isEqualTo(2);
        assertThat(zoneFinding.description())
                .isEqualTo("4 copies of each key over 2 zones: losing a zone loses up to 3 of them");
        CheckFinding nodeFinding = Inputs.of(RingRule.NATIVE, "a@x", "b@y", "c=0@z")
                .replicas(3)
                .findings(CHECK)
                .get(0);
        assertThat(nodeFinding.value()).isEqualTo(2);
        assertThat(nodeFinding.limit()).isEqualTo("at least 3 active nodes");
    }

    /** The reported value must equal the maximum number of copies in one zone in the actual preference lists. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            5, a@z0 b@z1 c@z0 d@z1 e@z0 f@z1, 5, 3
            5, a@z1 b@z1 c@z2 d=0@z2,         3, 2
            4, a@x b@y c@y d@y,               4, 3
            4, a@x b@x c@y d@y e,             4, 2
            6, a@x b@x c@x d@x e@y f g,       6, 3
            """)
    void reportedCopiesPerZoneMatchPlacement(int replicas, String nodes, int placedCopies, int maxCopiesPerZone) {
        Inputs inputs = Inputs.of(RingRule.NATIVE, nodes.split(" ", -1)).replicas(replicas);
        CheckFinding zoneFinding = inputs.findings(CHECK).get(0);
        assertThat(zoneFinding.name()).isEqualTo(FindingName.COPIES_OVER_ZONES);
        assertThat(zoneFinding.description())
                .startsWith(placedCopies + " copies of each key over ")
                .endsWith(": losing a zone loses up to " + maxCopiesPerZone + " of them");
        long observedMaximum = 0;
        for (int key = 0; key < 200; key++) {
            Map<String, Long> copiesByZone = new HashMap<>();
            for (Node node : inputs.input().placement().owners("key:" + key, replicas)) {
                copiesByZone.merge(Objects.requireNonNullElse(node.zone(), node.id()), 1L, Long::sum);
            }
            observedMaximum = Math.max(observedMaximum, Collections.max(copiesByZone.values()));
        }
        assertThat(observedMaximum).isEqualTo(maxCopiesPerZone);
    }

    @Test
    void remedySuggestsOnlyFeasibleActions() {
        assertThat(remedy(1, "a=0")).isEqualTo("add nodes, or give a drained node a weight above 0");
        assertThat(remedy(1)).isEqualTo("add nodes");
        assertThat(remedy(2, "a@x")).isEqualTo("add nodes, or lower the replication factor");
    }

    private static String remedy(int replicas, String... nodes) {
        return Inputs.of(RingRule.NATIVE, nodes).replicas(replicas).findings(CHECK).stream()
                .filter(finding -> finding.name() == FindingName.COPIES_OVER_NODES)
                .findFirst()
                .orElseThrow()
                .remedy();
    }

    @Test
    void singleCopyRemedySuggestsMove() {
        assertThat(Inputs.of(RingRule.NATIVE, "a", "b").findings(CHECK).get(0).remedy())
                .contains("clockwise move --replicas 2");
    }
}
