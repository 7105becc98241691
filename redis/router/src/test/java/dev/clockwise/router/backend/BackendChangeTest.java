package dev.clockwise.router.backend;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.testing.ReplicatedFleet;
import dev.clockwise.testkit.TestClient;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients keep their connections and their state when the routing table selects another backend. */
class BackendChangeTest {

    @Test
    void commandsBegunOnTheStandaloneBackendAreReplicatedAfterTheChange(@TempDir Path folder) throws Exception {
        try (ReplicatedFleet fleet = new ReplicatedFleet(folder, 2, ReplicationOptions.DEFAULT);
                TestClient transactionClient = fleet.router.openClient();
                TestClient blockedClient = fleet.router.openClient();
                TestClient subscriber = fleet.router.openClient();
                TestClient otherClient = fleet.router.openClient()) {
            // The standalone backend rejects WAIT, so its reply shows which backend is in use.
            assertThat(otherClient.call("WAIT 1 0")).startsWith("-ERR");
            assertThat(transactionClient.call("MULTI")).isEqualTo("+OK\r\n");
            assertThat(transactionClient.call("SET k v")).isEqualTo("+QUEUED\r\n");
            assertThat(subscriber.call("SUBSCRIBE news")).endsWith(":1\r\n");
            blockedClient.send("BLMOVE", "{q}todo", "{q}done", "LEFT", "LEFT", "0");
            String owner = fleet.router.owner("{q}todo");
            ReplicatedFleet.await(() -> fleet.callNode(owner, "INFO clients").contains("blocked_clients:1"));

            fleet.startReplication(topology -> topology.withReplicas(2));

            assertThat(transactionClient.call("EXEC")).isEqualTo("*1\r\n+OK\r\n");
            assertThat(otherClient.call("RPUSH {q}todo job")).isEqualTo(":1\r\n");
            assertThat(blockedClient.read()).asString().isEqualTo(ReplicatedFleet.bulk("job"));
            for (String node : List.of("a", "b")) {
                assertThat(fleet.callNode(node, "GET k")).isEqualTo(ReplicatedFleet.bulk("v"));
                assertThat(fleet.callNode(node, "LINDEX {q}done 0")).isEqualTo(ReplicatedFleet.bulk("job"));
            }
            assertThat(otherClient.call("WAIT 1 0")).isEqualTo(":1\r\n");
            assertThat(otherClient.call("PUBLISH news hello")).isEqualTo(":1\r\n");
            assertThat(subscriber.read()).asString().endsWith(ReplicatedFleet.bulk("hello"));
        }
    }
}
