package dev.clockwise.dialect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.testkit.Property;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Compares the table with HAProxy's algorithm, which scans every server for every entry. */
class HaproxyMapTableTest {

    private static List<Node> servers(int[] weights) {
        return IntStream.range(0, weights.length)
                .mapToObj(i -> Node.of("s" + i).withWeight(weights[i]).withAttribute("order", Integer.toString(i)))
                .toList();
    }

    private static Node[] table(List<Node> servers) {
        return new HaproxyMapTable().entries(Topology.of(servers.toArray(Node[]::new)));
    }

    @Test
    void matchesNaiveImplementation() {
        Property.check("smooth turns", 300, random -> {
            int[] weights = random.ints(random.nextInt(1, 30), 1, random.nextBoolean() ? 4 : 40)
                    .toArray();
            weights[random.nextInt(weights.length)] = 1;
            List<Node> servers = servers(weights);
            Node[] expected = new Node[IntStream.of(weights).sum()];
            int size = expected.length;
            int[] scores = new int[weights.length];
            for (int entry = 0; entry < size; entry++) {
                int bestServer = 0;
                for (int i = 0; i < scores.length; i++) {
                    scores[i] += weights[i];
                    bestServer = (scores[i] + size) / size > (scores[bestServer] + size) / size ? i : bestServer;
                }
                scores[bestServer] -= size;
                expected[entry] = servers.get(bestServer);
            }
            assertThat(table(servers)).isEqualTo(expected);
        });
    }

    /** The naive algorithm would take minutes for this input. */
    @Test
    void equalWeightServersAppearInListOrder() {
        List<Node> servers = servers(IntStream.generate(() -> 1).limit(100_000).toArray());
        assertThat(List.of(table(servers))).isEqualTo(servers);
    }
}
