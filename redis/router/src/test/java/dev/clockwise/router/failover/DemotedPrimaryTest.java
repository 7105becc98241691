package dev.clockwise.router.failover;

import static dev.clockwise.testkit.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests a node whose DNS name or virtual IP points to another server after a failover. A proxy simulates the address.
 * The router's connections appear in CLIENT LIST with the prefix {@code name=test}.
 */
@Tag("long")
class DemotedPrimaryTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private RedisServer oldPrimary;
    private RedisServer successor;
    private FaultProxy addressProxy;

    @BeforeEach
    void start() throws Exception {
        oldPrimary = fleet.startServer();
        successor = fleet.startServer();
        addressProxy = fleet.add(FaultProxy.start(oldPrimary.port()));
    }

    private static String call(RedisServer server, String line) throws IOException {
        try (TestClient client = server.connect()) {
            return client.call(line);
        }
    }

    @Test
    void aRefusedWriteEndsTheConnectionsOfAllLoops() throws Exception {
        // A null period disables health checks, so that they cannot detect the demotion first.
        TestRouter router = fleet.newRouter(addressProxy.port())
                .options(options -> options.withChecks(new Checks(null, 3, 3)))
                .start();
        TestClient writer = router.openClient();
        TestClient reader = router.openClient();
        writer.call("SET k old");
        assertThat(reader.call("GET k")).endsWith("old\r\n");
        call(successor, "SET k new");
        call(oldPrimary, "REPLICAOF 127.0.0.1 " + successor.port());
        addressProxy.setTarget(successor.port());

        assertThat(writer.call("SET k late")).startsWith("-READONLY");

        router.awaitReply("SET k newer", "+OK");
        eventually(() -> assertThat(call(oldPrimary, "CLIENT LIST")).doesNotContain("name=test"));
        assertThat(reader.call("GET k")).endsWith("newer\r\n");
    }

    @Test
    void aReplicaIsDownUntilTheAddressLeadsToAPrimary() throws Exception {
        TestRouter router = fleet.startRouter(addressProxy.port());
        TestClient reader = router.openClient();
        assertThat(reader.call("GET k")).isEqualTo("$-1\r\n");
        call(oldPrimary, "REPLICAOF 127.0.0.1 " + successor.port());

        router.awaitReason("a", "it is a replica");
        reader.send("GET", "k");
        assertThat(reader.isClosed()).isTrue();
        addressProxy.setTarget(successor.port());

        router.awaitReply("SET k v", "+OK");
    }

    @Test
    void allConnectionsSwitchWhenOneDetectsANewPrimary() throws Exception {
        TestRouter router = fleet.startRouter(addressProxy.port());
        TestClient producer = router.openClient();
        TestClient consumer = router.openClient();
        producer.call("SET where old");
        router.awaitRepliesFrom("a");
        call(successor, "SET where new");
        addressProxy.setTarget(successor.port());

        consumer.send("BLPOP", "jobs", "0");

        eventually(() -> assertThat(producer.call("GET where")).endsWith("new\r\n"));
        producer.call("RPUSH jobs one");
        assertThat(consumer.read()).asString().endsWith("one\r\n");
    }

    @Test
    void blockedCommandsEndWhenTheirServerGoesSilent() throws Exception {
        TestRouter router = fleet.newRouter(addressProxy.port())
                .timeout(Duration.ofSeconds(1))
                .start();
        TestClient listConsumer = router.openClient();
        TestClient streamConsumer = router.openClient();
        listConsumer.send("BLPOP", "jobs", "0");
        streamConsumer.send("XREAD", "BLOCK", "0", "STREAMS", "events", "$");
        eventually(() -> assertThat(call(oldPrimary, "INFO clients")).contains("blocked_clients:2"));

        oldPrimary.signal("STOP");

        assertThat(listConsumer.isClosed()).isTrue();
        assertThat(streamConsumer.isClosed()).isTrue();
    }

    @Test
    void blockedCommandsEndWhenTheAddressLeadsToAnotherServer() throws Exception {
        TestRouter router = fleet.startRouter(addressProxy.port());
        TestClient blockedClient = router.openClient();
        TestClient direct = fleet.add(oldPrimary.connect());
        blockedClient.send("BLPOP", "jobs", "0");
        eventually(() -> assertThat(direct.call("INFO clients")).contains("blocked_clients:1"));
        router.awaitRepliesFrom("a");

        addressProxy.setTarget(successor.port());
        // Kill the router's other connections, so that it reconnects and reaches the new server.
        for (String line : direct.call("CLIENT LIST").split("\n", -1)) {
            if (line.contains("name=test") && !line.contains("cmd=blpop")) {
                direct.call("CLIENT KILL ID " + line.replaceFirst("^id=(\\d+).*", "$1"));
            }
        }

        assertThat(blockedClient.isClosed()).isTrue();
    }
}
