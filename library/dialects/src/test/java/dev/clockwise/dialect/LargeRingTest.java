package dev.clockwise.dialect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A dialect has no option for the size of its ring, so the limit must fit large pools. */
class LargeRingTest {

    private static Topology pool(String dialect, int servers) {
        return Topology.of(
                Dialects.named(dialect).orElseThrow().rule(Map.of()),
                IntStream.range(0, servers)
                        .mapToObj(i -> Node.of("cache-" + i + ":11211").withWeight(i == 0 ? 2 : 1))
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"twemproxy-ketama", "libmemcached-ketama", "nginx-consistent"})
    void tenThousandServersFit(String dialect) {
        Topology pool = pool(dialect, 10_000);
        // About 160 points per server.
        assertThat(pool.rule().footprint(pool).points()).isBetween(1_500_000L, 1_700_000L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"twemproxy-ketama", "libmemcached-ketama", "nginx-consistent"})
    void oversizedRingIsRejectedWithApplicableRemedy(String dialect) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Placement.of(pool(dialect, 14_000)))
                .withMessageStartingWith("the " + dialect + " ring may have at most 2097152 points (")
                .withMessageContaining("use fewer servers");
    }
}
