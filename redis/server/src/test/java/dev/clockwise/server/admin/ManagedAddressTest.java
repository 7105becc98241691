package dev.clockwise.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.inspect.MoveReport;
import dev.clockwise.inspect.MoveReporter;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.Revision;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Tests that every connection follows a node's server behind a fixed address, and what {@code /status} reports. */
@SuppressWarnings("NullAway.Init") // startServers sets the fields
class ManagedAddressTest {
    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private RedisServer next;
    private TestClient oldServer;
    private TestClient newServer;
    private FaultProxy address;

    @BeforeEach
    void startServers() throws Exception {
        RedisServer first = fleet.startServer();
        next = fleet.startServer();
        oldServer = fleet.add(first.connect());
        newServer = fleet.add(next.connect());
        address = fleet.add(FaultProxy.start(first.port()));
    }

    @Test
    void noConnectionOfTheRouterStaysWithTheDemotedServer() throws Exception {
        ServedRouter router = startRouter(address.port());
        fleet.add(router.openClient()).call("SUBSCRIBE news");
        await().untilAsserted(() -> {
            assertThat(status(router).get("routers")).hasSize(1);
            assertThat(oldServer.call("CLIENT LIST")).contains("cmd=setrange");
        });

        failOver();

        await().untilAsserted(() -> {
            JsonNode status = status(router);
            assertThat(oldServer.call("CLIENT LIST TYPE normal")).containsOnlyOnce(" addr=");
            assertThat(oldServer.call("PUBLISH news hello")).isEqualTo(":0\r\n");
            assertThat(status.at("/health/writableShare").asDouble()).isOne();
            assertThat(status.get("routers")).hasSize(1);
            assertThat(status.at("/nodes/0/connectionRefused").toString()).isEqualTo("false");
        });
    }

    @Test
    void moveReportFollowsThePrimary() throws Exception {
        MoveReport report = new MoveReport("copy", 1, 2, List.of());
        fleet.add(new MoveReporter(
                        List.of(Node.of("127.0.0.1:" + address.port())),
                        TestFleet.withLongTimeouts(NodeOptions.of("mover"))))
                .publish(report);
        await().untilAsserted(() -> assertThat(oldServer.call("CLIENT LIST")).contains("progress:copy"));

        failOver();

        await().untilAsserted(() -> assertThat(newServer.call("CLIENT LIST")).contains("progress:copy"));
    }

    @Test
    void statusReportsThatNothingListensAtTheAddress() throws Exception {
        ServedRouter router = startRouter(FreePorts.take());

        await().untilAsserted(() -> {
            JsonNode status = status(router);
            assertThat(status.at("/nodes/0/connectionRefused").toString()).isEqualTo("true");
            assertThat(status.at("/headlines/0/text").asString())
                    .contains("Start the server")
                    .doesNotContain("do not restart");
        });
    }

    private void failOver() throws IOException {
        address.setTarget(next.port());
        oldServer.call("REPLICAOF 127.0.0.1 " + next.port());
    }

    private ServedRouter startRouter(int port) throws IOException {
        fleet.writeTopology(Revision.of(TestFleet.ring(List.of(TestFleet.node("a", port)))));
        return ServedRouter.start(fleet, fleet.topologyFile(), ", checks: { period: 100ms }");
    }

    private static JsonNode status(ServedRouter router) throws IOException, InterruptedException {
        return router.json("/status").at("/clusters/0");
    }
}
