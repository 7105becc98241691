package dev.clockwise.cli.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScenarioTest {

    private static Topology topologyWithWeights(String weights) {
        List<String> weightList = List.of(weights.split(" ", -1));
        Node[] nodes = new Node[weightList.size()];
        for (int i = 0; i < nodes.length; i++) {
            nodes[i] = Node.of("n" + i).withWeight(weightList.get(i));
        }
        return Topology.of(nodes);
    }

    @ParameterizedTest
    @CsvSource({
        "1 1 1, 1",
        "2 2 0, 2",
        "1 2, 1.5",
        "2 3, 2.5",
        "1 1 2, 1",
        "1 1 1 1 1 1 1 1 3 3 3 3, 1",
        "1 2 2, 2",
        "0, 1",
        "0.5 0.5 1 2.5, 1.125",
        "0.25 0.5, 0.375",
        "1000000000 1000000000, 1000000000",
        "0.000000001, 0.000000001",
        "0.000000001 0.000000002 0.000000001, 0.000000001",
    })
    void addedNodeHasWeightClosestToTheMean(String weights, String mean) {
        assertThat(Scenario.of(topologyWithWeights(weights)).addedNode().weight())
                .isEqualByComparingTo(mean);
    }

    @Test
    void addedNodeJoinsZoneWithFewestActiveNodes() {
        Node[] nodes = Stream.of("a1@a", "a2@a", "b1@b", "b2@b", "c1@c", "free@")
                .map(text -> text.split("@", -1))
                .map(parts -> Node.of(parts[0]).withZone(parts[1].isEmpty() ? null : parts[1]))
                .toArray(Node[]::new);
        Topology topology = Topology.of(nodes);
        assertThat(Scenario.of(topology).addedNode().zone()).isEqualTo("c");
        assertThat(Scenario.of(topology).zoneCount()).isEqualTo(3);
        Topology topologyWithDrainedNode =
                topology.with(Node.of("b1").withZone("b").withWeight(0));
        assertThat(Scenario.of(topologyWithDrainedNode).addedNode().zone()).isEqualTo("b");
        Node requestedNode = Node.of("new").withWeight(3);
        assertThat(Scenario.of(topology, requestedNode, Optional.of("a1")).addedNode())
                .isEqualTo(requestedNode.withZone("c"));
        assertThat(Scenario.of(topologyWithWeights("1 1")).addedNode().zone()).isNull();
    }

    @Test
    void addedNodeGetsUnusedId() {
        Topology topology = Topology.of(Node.of("new-node"), Node.of("new-node-2"));
        assertThat(Scenario.of(topology).addedNode().id()).isEqualTo("new-node-3");
        assertThat(Scenario.of(topologyWithWeights("1")).addedNode().id()).isEqualTo("new-node");
    }

    @Test
    void worksAtMaximumEpoch() {
        Topology topologyAtMaxEpoch = topologyWithWeights("1 0").withEpoch(Long.MAX_VALUE);
        Scenario scenario = Scenario.of(topologyAtMaxEpoch);
        assertThat(scenario.topology().plus(scenario.addedNode()).nodes()).hasSize(3);
        assertThat(scenario.activeNodeCount()).isEqualTo(1);
        assertThat(scenario.hasEqualWeights()).isTrue();
        assertThat(Scenario.of(topologyWithWeights("1 2")).hasEqualWeights()).isFalse();
    }
}
