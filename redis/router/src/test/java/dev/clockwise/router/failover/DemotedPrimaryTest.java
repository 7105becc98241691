package dev.clockwise.router.failover;

import static dev.clockwise.router.testing.OnTwoServers.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.fleet.Checks;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a node whose DNS name or virtual IP points to another server after a failover. A proxy simulates the address.
 * The router's connections appear in CLIENT LIST with the prefix {@code name=test}.
 */
@Tag("long")
class DemotedPrimaryTest {

    @TempDir
    private Path folder = Path.of("");

    private RedisServer oldPrimary;
    private RedisServer successor;
    private FaultProxy addressProxy;

    @BeforeEach
    void start() throws Exception {
        oldPrimary = RedisServer.start();
        successor = RedisServer.start();
        addressProxy = FaultProxy.start(oldPrimary.port());
    }

    @AfterEach
    void stop() {
        addressProxy.close();
        oldPrimary.close();
        successor.close();
    }

    private static String call(RedisServer server, String line) throws IOException {
        try (TestClient client = server.connect()) {
            return client.call(line);
        }
    }

    @Test
    void aRefusedWriteEndsTheConnectionsOfAllLoops() throws Exception {
        // A null period disables health checks, so that they cannot detect the demotion first.
        try (TestFleet fleet = TestFleet.of(
                        folder,
                        List.of(addressProxy.port()),
                        Duration.ofSeconds(30),
                        options -> options.withChecks(new Checks(null, 3, 3)));
                TestClient writer = fleet.openClient();
                TestClient reader = fleet.openClient()) {
            writer.call("SET k old");
            assertThat(reader.call("GET k")).endsWith("old\r\n");
            call(successor, "SET k new");
            call(oldPrimary, "REPLICAOF 127.0.0.1 " + successor.port());
            addressProxy.setTarget(successor.port());

            assertThat(writer.call("SET k late")).startsWith("-READONLY");

            eventually(() -> assertThat(writer.call("SET k newer")).isEqualTo("+OK\r\n"));
            eventually(() -> assertThat(call(oldPrimary, "CLIENT LIST")).doesNotContain("name=test"));
            assertThat(reader.call("GET k")).endsWith("newer\r\n");
        }
    }

    @Test
    void aReplicaIsDownUntilTheAddressLeadsToAPrimary() throws Exception {
        try (TestFleet fleet = TestFleet.of(folder, List.of(addressProxy.port()));
                TestClient reader = fleet.openClient()) {
            assertThat(reader.call("GET k")).isEqualTo("$-1\r\n");
            call(oldPrimary, "REPLICAOF 127.0.0.1 " + successor.port());

            eventually(() ->
                    assertThat(reader.call("GET k")).startsWith("-NODEDOWN").contains("it is a replica"));
            addressProxy.setTarget(successor.port());

            eventually(() -> assertThat(reader.call("SET k v")).isEqualTo("+OK\r\n"));
        }
    }

    @Test
    void allConnectionsSwitchWhenOneDetectsANewPrimary() throws Exception {
        try (TestFleet fleet = TestFleet.of(folder, List.of(addressProxy.port()));
                TestClient producer = fleet.openClient();
                TestClient consumer = fleet.openClient()) {
            producer.call("SET where old");
            fleet.awaitRepliesFrom("a");
            call(successor, "SET where new");
            addressProxy.setTarget(successor.port());

            consumer.send("BLPOP", "jobs", "0");

            eventually(() -> assertThat(producer.call("GET where")).endsWith("new\r\n"));
            producer.call("RPUSH jobs one");
            assertThat(consumer.read()).asString().endsWith("one\r\n");
        }
    }

    @Test
    void blockedCommandsEndWhenTheirServerGoesSilent() throws Exception {
        try (TestFleet fleet = TestFleet.of(folder, List.of(addressProxy.port()), Duration.ofSeconds(1));
                TestClient listConsumer = fleet.openClient();
                TestClient streamConsumer = fleet.openClient()) {
            listConsumer.send("BLPOP", "jobs", "0");
            streamConsumer.send("XREAD", "BLOCK", "0", "STREAMS", "events", "$");
            eventually(() -> assertThat(call(oldPrimary, "INFO clients")).contains("blocked_clients:2"));

            oldPrimary.signal("STOP");

            assertThat(listConsumer.read())
                    .asString()
                    .startsWith("-OUTCOMEUNKNOWN")
                    .contains("the server stopped responding");
            assertThat(streamConsumer.read()).asString().startsWith("-OUTCOMEUNKNOWN");
        }
    }

    @Test
    void blockedCommandsEndWhenTheAddressLeadsToAnotherServer() throws Exception {
        try (TestFleet fleet = TestFleet.of(folder, List.of(addressProxy.port()));
                TestClient blockedClient = fleet.openClient();
                TestClient direct = oldPrimary.connect()) {
            blockedClient.send("BLPOP", "jobs", "0");
            eventually(() -> assertThat(direct.call("INFO clients")).contains("blocked_clients:1"));
            fleet.awaitRepliesFrom("a");

            addressProxy.setTarget(successor.port());
            // Kill the router's other connections, so that it reconnects and reaches the new server.
            for (String line : direct.call("CLIENT LIST").split("\n", -1)) {
                if (line.contains("name=test") && !line.contains("cmd=blpop")) {
                    direct.call("CLIENT KILL ID " + line.replaceFirst("^id=(\\d+).*", "$1"));
                }
            }

            assertThat(blockedClient.read())
                    .asString()
                    .startsWith("-OUTCOMEUNKNOWN")
                    .contains("points to another server");
        }
    }
}
