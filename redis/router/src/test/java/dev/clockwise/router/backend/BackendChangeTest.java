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
                TestClient transaction = fleet.router.openClient();
                TestClient blocked = fleet.router.openClient();
                TestClient subscriber = fleet.router.openClient();
                TestClient other = fleet.router.openClient()) {
            assertThat(other.call("WAIT 1 0")).startsWith("-ERR");
            assertThat(transaction.call("MULTI")).isEqualTo("+OK\r\n");
            assertThat(transaction.call("SET k v")).isEqualTo("+QUEUED\r\n");
            assertThat(subscriber.call("SUBSCRIBE news")).endsWith(":1\r\n");
            blocked.send("BLMOVE", "{q}todo", "{q}done", "LEFT", "LEFT", "0");
            String owner = fleet.router.owner("{q}todo");
            ReplicatedFleet.await(() -> fleet.callNode(owner, "INFO clients").contains("blocked_clients:1"));

            fleet.startReplication(topology -> topology.withReplicas(2));

            assertThat(transaction.call("EXEC")).isEqualTo("*1\r\n+OK\r\n");
            assertThat(other.call("RPUSH {q}todo job")).isEqualTo(":1\r\n");
            assertThat(blocked.read()).asString().isEqualTo(ReplicatedFleet.bulk("job"));
            for (String node : List.of("a", "b")) {
                assertThat(fleet.callNode(node, "GET k")).isEqualTo(ReplicatedFleet.bulk("v"));
                assertThat(fleet.callNode(node, "LINDEX {q}done 0")).isEqualTo(ReplicatedFleet.bulk("job"));
            }
            assertThat(other.call("WAIT 1 0")).isEqualTo(":1\r\n");
            assertThat(other.call("PUBLISH news hello")).isEqualTo(":1\r\n");
            assertThat(subscriber.read()).asString().endsWith(ReplicatedFleet.bulk("hello"));
        }
    }
}
