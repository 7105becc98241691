package dev.clockwise.server.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.placement.ModuloRule;
import dev.clockwise.placement.RendezvousRule;
import dev.clockwise.placement.SlotsRule;
import dev.clockwise.server.json.Json;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Checks that the arcs of a movement diagram are proportional to the shares that they represent. */
class MovementDiagramTest {

    private static final List<Node> NODES =
            List.of(Node.of("a"), Node.of("b"), Node.of("c").withWeight(2));

    static Stream<Movement> movements() {
        return Stream.of(
                        Lesson.ring(NODES, 1),
                        Placement.ring("a"),
                        Placement.ring("a", "b"),
                        modulo("a", "b", "c"),
                        Placement.of(Topology.of(SlotsRule.NATIVE, NODES)),
                        Placement.of(Topology.of(RendezvousRule.NATIVE, NODES)))
                .flatMap(placement -> Stream.of(
                        Movement.of(placement, placement),
                        Movement.of(placement, placement.minus("a")),
                        Movement.of(placement.minus("a"), placement)));
    }

    private static JsonNode frame(Movement movement, int maxArcs) {
        return JsonMapper.shared().readTree(Json.toText(new MovementDiagram(movement, maxArcs).frame()));
    }

    private static double length(JsonNode frame, JsonNode arc) {
        List<JsonNode> arcs = frame.get("arcs").valueStream().toList();
        int next = arcs.indexOf(arc) + 1;
        return arcs.get(next % arcs.size()).get("from").asDouble()
                + (next == arcs.size() ? 1 : 0)
                - arc.get("from").asDouble();
    }

    private static void assertTotalArcLength(JsonNode frame, Predicate<JsonNode> arcs, double share) {
        assertThat(frame.get("arcs")
                        .valueStream()
                        .filter(arcs)
                        .mapToDouble(arc -> length(frame, arc))
                        .sum())
                .isCloseTo(share, within(1e-4));
    }

    @ParameterizedTest
    @MethodSource("movements")
    void arcsAddUpToTheSharesAndToWhatMoves(Movement movement) {
        JsonNode frame = frame(movement, 1440);
        assertTotalArcLength(frame, arc -> true, 1);
        assertTotalArcLength(
                frame,
                arc -> !arc.get("before").equals(arc.get("after")),
                movement.moved().toDouble());
        for (int i = 0; i < frame.get("nodes").size(); i++) {
            int node = i;
            for (String side : List.of("before", "after")) {
                assertTotalArcLength(
                        frame,
                        arc -> arc.get(side).asInt() == node,
                        frame.get("nodes").get(node).path(side).path("share").asDouble(0));
            }
        }
    }

    @Test
    void ringArcsMatchOwnerPositions() {
        Placement before = Lesson.ring(NODES, 10);
        JsonNode frame = frame(Movement.of(before, before.minus("b")), 1440);
        assertThat(frame.get("arcs")).hasSizeGreaterThan(10).allSatisfy(arc -> {
            double middle = (arc.get("from").asDouble() + length(frame, arc) / 2) % 1;
            assertThat(before.advanced().ownerAt((long) (middle * 0x1p32)))
                    .isEqualTo(NODES.get(arc.get("before").asInt()));
        });
    }

    @Test
    void flowsBeyondTheLimitAreMergedBySourceNode() {
        JsonNode frame = frame(Movement.of(modulo("a", "b", "c", "d"), modulo("a", "b", "c", "d", "e")), 2);
        // Two flows are drawn separately. Each of the four old nodes also has a merged arc and an unmoved arc.
        assertThat(frame.get("arcs")).hasSize(2 + 4 + 4);
        // The index -2 marks a merged arc. Sixteen flows of 0.05 move 0.8 of the keys, and all but two are merged.
        assertTotalArcLength(frame, arc -> arc.get("after").asInt() == -2, 0.8 - 2 * 0.05);
    }

    private static Placement modulo(String... ids) {
        return Placement.of(
                Topology.of(ModuloRule.NATIVE, Arrays.stream(ids).map(Node::of).toList()));
    }
}
