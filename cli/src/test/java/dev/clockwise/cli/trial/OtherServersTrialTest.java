package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.local.RedisBinary;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.OtherServers;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Moves one node's data from Redis 8 to Valkey, and then to an older Redis, while clients check every reply. Neither
 * target can restore the DUMP format of its source.
 */
@Tag("long")
@Tag("exhaustive")
class OtherServersTrialTest {

    private static final String FAR_FUTURE_MILLIS = "4102444800000";

    private final KeyspaceModel model = new KeyspaceModel(4000);
    private int deliveredCount;

    @Test
    void noAcknowledgedWriteIsLost() throws Exception {
        List<RedisBinary> binaries = List.of(OtherServers.redis8(), OtherServers.valkey(), RedisServer.version());
        try (Deployment deployment = new Deployment()) {
            for (RedisBinary binary : binaries) {
                deployment.servers.add(deployment.register(RedisServer.start(binary)));
            }
            String topologyUri = Files.writeString(
                            deployment.file("topology.yaml"),
                            "clockwise: 1\nnodes: [{ id: a, address: '" + address(deployment.servers.get(0)) + "' }]\n")
                    .toString();
            model.addBigKeys(4000, name -> true);
            model.populate(deployment.servers.get(0), name -> true);
            int port = FreePorts.take();
            deployment
                    .startRouter("router", port, topologyUri, ", timeouts: { connect: 60s, reply: 60s }")
                    .process()
                    .awaitLine("serving");
            TestClient consumer = deployment.register(RespCalls.connect(port));
            consumer.call("XGROUP CREATE jobs workers 0 MKSTREAM");
            consumer.call("PEXPIREAT jobs " + FAR_FUTURE_MILLIS);
            model.allowExtraKey("jobs");

            for (RedisServer target : deployment.servers.subList(1, 3)) {
                ModelWorkload workload = new ModelWorkload(model, port, 2000);
                try (workload) {
                    ModelWorkload.awaitProgress(List.of(workload));
                    ChildProcess move =
                            deployment.startMove(topologyUri, "--patience", "10", "--replace", "a=" + address(target));
                    while (move.isAlive()) {
                        produceAndConsumeEntry(consumer);
                        Thread.sleep(50);
                    }
                    move.awaitSuccess();
                    ModelWorkload.awaitProgress(List.of(workload));
                }
                assertThat(workload.violations()).isEmpty();
                assertThat(workload.errors()).isEmpty();
                for (RedisServer server : deployment.servers) {
                    assertThat(model.differences(server, name -> server.equals(target)))
                            .isEmpty();
                }
                produceAndConsumeEntry(consumer);
                consumer.send("PTTL", "jobs");
                assertThat(consumer.readNumber()).isPositive();
            }
        }
    }

    private static String address(RedisServer server) {
        return "redis://127.0.0.1:" + server.port();
    }

    /**
     * Adds a stream entry, and asserts that the consumer group delivers only that entry. Leaves every second one
     * pending.
     */
    private void produceAndConsumeEntry(TestClient client) throws IOException {
        String id = ++deliveredCount + "-1";
        client.call("XADD jobs " + id + " f v");
        assertThat(RespCalls.flatten(client.call("XREADGROUP GROUP workers anna STREAMS jobs >")))
                .containsExactly("jobs", id, "f", "v");
        if (deliveredCount % 2 == 0) {
            assertThat(client.call("XACK jobs workers " + id)).isEqualTo(":1\r\n");
        }
        assertThat(RespCalls.flatten(client.call("XPENDING jobs workers")))
                .endsWith("anna", "" + (deliveredCount + 1) / 2);
    }
}
