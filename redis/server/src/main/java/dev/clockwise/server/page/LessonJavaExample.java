package dev.clockwise.server.page;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.placement.SlotsRule;
import java.util.List;
import java.util.stream.Collectors;

/** The Java example that ends the lesson, and each drawn key's owner before and after its last node is added. */
public record LessonJavaExample(List<String> lines, List<Node> nodes, String before, String after) {

    /** The lines that the page shows. */
    public static final String SOURCE = """
            HashRing<DataSource> shards = HashRing.slots(Map.of("db-1", first, "db-2", second));
            DataSource shard = shards.locate(userId);
            RingChange<DataSource> change = shards.previewPut("db-3", third);
            // copy the keys for which change.moves(key) is true, and then:
            shards.apply(change);
            """;

    private static final List<Node> NODES = List.of(Node.of("db-1"), Node.of("db-2"), Node.of("db-3"));

    public static LessonJavaExample create() {
        return new LessonJavaExample(
                SOURCE.lines().toList(), NODES, ownerLetters(NODES.subList(0, NODES.size() - 1)), ownerLetters(NODES));
    }

    /** Encodes the first node as A, the second as B, and so on. */
    private static String ownerLetters(List<Node> nodes) {
        return Lesson.drawnKeyOwners(Placement.of(Topology.of(SlotsRule.NATIVE, nodes)))
                .map(owner -> Character.toString('A' + NODES.indexOf(owner)))
                .collect(Collectors.joining());
    }
}
