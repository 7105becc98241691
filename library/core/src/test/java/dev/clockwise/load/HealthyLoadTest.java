package dev.clockwise.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.testkit.Property;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests {@link BoundedLoad} with a health predicate. */
class HealthyLoadTest {

    @Test
    void unhealthyNodesAreTreatedAsRemoved() {
        Property.check("unhealthy nodes are treated as removed", 30, random -> {
            List<Node> nodes = IntStream.range(0, 12)
                    .mapToObj(i -> Node.of("n" + i).withWeight(1 + random.nextInt(3)))
                    .toList();
            List<Node> healthy = nodes.subList(0, 1 + random.nextInt(nodes.size()));
            double factor = random.nextBoolean() ? 1 : 1.25;
            BoundedLoad load = BoundedLoad.of(Placement.ring(nodes), factor);
            BoundedLoad expected = BoundedLoad.of(Placement.ring(healthy), factor);
            for (int i = 0; i < 200; i++) {
                String key = "key:" + random.nextInt(20);
                assertThat(load.acquire(key, healthy::contains)).isEqualTo(expected.acquire(key));
            }
            assertThat(load.total()).isEqualTo(200);
        });
    }

    @Test
    void failedAcquisitionAddsNoLoad() {
        BoundedLoad load = BoundedLoad.of(Placement.ring("a", "b"), 1.25);
        assertThat(load.acquire("key", node -> false)).isSameAs(Node.NONE);
        assertThatIllegalStateException()
                .isThrownBy(() -> load.acquire("key", node -> {
                    throw new IllegalStateException("the health check failed");
                }));
        load.update(Placement.ring(List.of()));
        assertThat(load.acquire("key", node -> true)).isSameAs(Node.NONE);
        assertThat(load.total()).isZero();
    }
}
