package dev.clockwise.mover.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.local.LocalCluster;
import dev.clockwise.router.testing.TestFleet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One late reply, such as the first one in a new JVM on a busy machine, must not prevent a move. */
@Tag("long")
class SlowClusterNodeTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @Test
    void nodeThatMissesOneReplyTimeoutIsQueriedAgain() throws Exception {
        LocalCluster cluster = fleet.startCluster(3, 0);
        ClusterSnapshot snapshot = ClusterClient.withCluster(cluster.name(), options -> options, client -> {
            assertThat(client.settledSnapshot(List.of()).problems()).isEmpty();
            int pauseMillis = (ClusterClient.REPLY_TIMEOUT_SECONDS + 1) * 1000;
            assertThat(ClusterNodes.ask(cluster.primaries().get(0), "CLIENT PAUSE " + pauseMillis))
                    .isEqualTo("+OK");
            return client.settledSnapshot(List.of());
        });

        assertThat(snapshot.problems()).isEmpty();
    }
}
