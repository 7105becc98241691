package dev.clockwise.mover.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.clockwise.local.LocalCluster;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.RedisServer;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The mover must choose the same cluster and endpoints as the routers. */
@Tag("long")
class ClusterSeedsTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @Test
    void moverReadsTheClusterOfMostSeedsAtItsPreferredEndpoints() throws Exception {
        assumeTrue(RedisServer.version().isAtLeast(7, 0), "needs Redis 7.0");
        LocalCluster minorityCluster = fleet.startCluster(1, 0);
        LocalCluster majorityCluster = fleet.startCluster(
                2, 0, "--cluster-announce-hostname", "localhost", "--cluster-preferred-endpoint-type", "hostname");
        String mixedSeedsUri = majorityCluster.name().replace("cluster://", minorityCluster.name() + ",");
        List<String> owners = ClusterClient.withCluster(
                mixedSeedsUri,
                UnaryOperator.identity(),
                cluster -> cluster.settledSnapshot(List.of()).owners());
        assertThat(owners)
                .containsExactlyInAnyOrderElementsOf(majorityCluster.primaries().stream()
                        .map(primary -> "localhost:" + primary.port())
                        .toList());
    }
}
