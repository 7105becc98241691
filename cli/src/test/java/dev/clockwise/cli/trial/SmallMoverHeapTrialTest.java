package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.cli.ClockwiseJvm;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.TestClient;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Moves all keys of one server with a mover whose heap is too small for their names. */
@Tag("long")
class SmallMoverHeapTrialTest {
    private static final int KEYS = 20_000;

    @Test
    void sampledVerificationIsReportedAndAllKeysMove() throws Exception {
        try (Deployment deployment = new Deployment()) {
            String topologyUri = deployment.file("topology.yaml").toString();
            deployment.publishInitialTopology(topologyUri, deployment.startServers());
            String prefix = "k".repeat(1_000);
            List<String> names = Stream.iterate(0, i -> i + 1)
                    .map(i -> prefix + i)
                    .filter(deployment.keysOwnedBy(0, 4))
                    .limit(KEYS)
                    .toList();
            StringDataset.sendInBatches(
                    deployment.servers.get(0),
                    KEYS,
                    i -> TestClient.request(TestClient.splitArguments("SET " + names.get(i) + " v")));
            deployment
                    .startRouter("router", FreePorts.take(1).get(0), topologyUri, "")
                    .process()
                    .awaitLine("serving");

            String output = deployment
                    .startProcess(
                            "move",
                            ChildProcess.withArguments(
                                    ClockwiseJvm.command("-Xmx64m"),
                                    "move",
                                    "-t",
                                    topologyUri,
                                    "--yes",
                                    "--json",
                                    "--replace",
                                    "node-1=" + deployment.fifthNodeAddress()))
                    .awaitSuccess();

            assertThat(output).contains("the number of moved keys is an estimate", "-Xmx");
            assertThat(deployment.keyCount(0)).isZero();
            assertThat(deployment.keyCount(4)).isEqualTo(KEYS);
        }
    }

    @Test
    void outOfMemoryErrorNamesTheRemedy() {
        MoveException failure = MoveException.of(new CompletionException(new OutOfMemoryError("Java heap space")));

        assertThat(failure).hasMessageContainingAll("out of memory", "-Xmx").hasMessageNotContaining("java.");
        assertThat(failure.isRetryable()).isFalse();
    }
}
