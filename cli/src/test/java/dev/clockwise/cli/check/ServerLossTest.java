package dev.clockwise.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.placement.RingRule;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that share a server fail together. */
class ServerLossTest {

    /** Returns 16 nodes. In the address, S stands for the number of the server, and N for that of the node. */
    private static Inputs pool(int servers, String address) {
        return Inputs.of(Placement.of(Topology.of(
                RingRule.NATIVE,
                IntStream.range(0, 16)
                        .mapToObj(i -> Node.of("n" + i)
                                .withAddress(
                                        address.replace("S", "" + i % servers).replace("N", "" + i)))
                        .toList())));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"redis://hostS:1", "redis://:secretN@hostS/N", "memcached://hostS:1", "redis-sentinel://host/S"})
    void headroomAssumesTheLossOfAWholeServer(String address) {
        assertThat(pool(4, address).utilization("0.8").findings(new HeadroomCheck()))
                .singleElement()
                .satisfies(finding -> assertThat(finding.description()).contains("the server of", "4 of 4"));
        assertThat(pool(16, address).names(new HeadroomCheck())).isEmpty();
        assertThat(pool(1, address).names(new HeadroomCheck())).containsExactly(FindingName.NO_HEADROOM);
    }

    @Test
    void oneCopyReportsTheShareOfTheLargestServer() {
        assertThat(pool(4, "hostS:1").findings(new RedundancyCheck()).get(0).description())
                .containsPattern("losing a server loses up to 2[5-9]");
    }

    @Test
    void replicasOnSharedServersAreAFinding() {
        assertThat(pool(4, "hostS:1").replicas(2).names(new RedundancyCheck()).toString())
                .contains("same-server");
        assertThat(pool(4, "embedded").replicas(2).names(new RedundancyCheck()).toString())
                .doesNotContain("same-server");
    }
}
