package dev.clockwise.cli.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.internal.placement.Ownership;
import dev.clockwise.internal.placement.Slots;
import dev.clockwise.placement.ModuloRule;
import dev.clockwise.placement.SlotsRule;
import dev.clockwise.testkit.Property;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Checks that the optimizations for large topologies match the full computation, and that the work is bounded. */
class ManyNodesTest {

    private static List<Node> nodes(int count, IntUnaryOperator weight) {
        return IntStream.range(0, count)
                .mapToObj(i -> Node.of("n" + i).withWeight(Integer.toString(weight.applyAsInt(i))))
                .toList();
    }

    @Test
    void moduloShortcutMatchesFlows() {
        Property.check("a change under modulo", 40, random -> {
            int maxWeight = random.nextInt(1, 5);
            Topology topology =
                    Topology.of(ModuloRule.NATIVE, nodes(random.nextInt(3, 12), i -> 1 + random.nextInt(maxWeight)));
            String id = "n" + random.nextInt(3);
            Placement placementWithNode = Placement.of(topology);
            Placement placementWithoutNode = Placement.of(topology.minus(id));
            NodeMovement shortcutMovement =
                    ModuloChange.of(placementWithNode, placementWithoutNode, id).orElseThrow();
            assertThat(shortcutMovement)
                    .isEqualTo(NodeMovement.ofLeave(Movement.of(placementWithNode, placementWithoutNode), id));
            assertThat(shortcutMovement)
                    .isEqualTo(NodeMovement.ofJoin(Movement.of(placementWithoutNode, placementWithNode), id));
        });
    }

    @Test
    void slotSuccessorIsSecondInPreferenceList() {
        for (int maxWeight = 1; maxWeight <= 3; maxWeight++) {
            int weights = maxWeight;
            Slots slots = (Slots) Ownership.of(Placement.of(
                    Topology.of(SlotsRule.ofBits(10), nodes(9, i -> 1 + i % weights))));
            char[] heirs = slots.heirNumbers();
            for (int slot = 0; slot < slots.cells(); slot++) {
                assertThat(slots.nodes().get(heirs[slot]))
                        .isEqualTo(slots.owners(slot, 2).get(1));
            }
        }
    }

    @Test
    void slotsThatRankEveryNodeAreLeftOutOfLargeComparisonsUnlessTheyAreInUse() {
        assertThat(skippedCandidates(1_000)).isEmpty();
        assertThat(skippedCandidates(2_000)).containsExactly("slots 2^18", "slots 2^16 to 1.02");
        assertThat(skippedCandidates(10_000)).containsExactly("slots 2^18", "slots 2^16 to 1.02");
    }

    private static List<String> skippedCandidates(int nodes) {
        return Candidates.of(Topology.of(SlotsRule.ofBits(16), nodes(nodes, i -> 1))).stream()
                .filter(candidate -> candidate.skipReason(nodes).isPresent())
                .map(Candidate::name)
                .toList();
    }
}
