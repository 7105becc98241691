package dev.clockwise.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ReplicationBootstrap;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/**
 * Tests the admin API on four nodes with a replication factor of 2. Each key has one copy in each zone. Nodes a1 and a2
 * are in zone a, and b1 and b2 in zone b.
 */
@Tag("long")
class AdminReplicationTest {

    private static final String PASSWORD = "s3cret";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final Map<String, RedisServer> servers = new HashMap<>();

    private ServedRouter router;

    @BeforeEach
    void start() throws Exception {
        List<Node> nodes = new ArrayList<>();
        for (String id : List.of("a1", "a2", "b1", "b2")) {
            servers.put(id, fleet.startServer("--requirepass", PASSWORD));
            nodes.add(Node.of(id)
                    .withZone(id.substring(0, 1))
                    .withAddress(
                            "redis://:" + PASSWORD + "@127.0.0.1:" + server(id).port()));
        }
        router = ServedRouter.start(fleet.newRouter(nodes)
                .timeout(Duration.ofSeconds(1))
                .options(options -> options.withChecks(new Checks(Checks.SHORTEST, 2, 2))));
        assertThat(router.json("/topology").get("replication").isNull()).isTrue();
        router.serve(ReplicationBootstrap.initialize(
                router.revision().then(router.topology().withReplicas(2))));
        await().until(() -> router.json("/ready").get("up").asInt() == 4);
    }

    private RedisServer server(String id) {
        return Objects.requireNonNull(servers.get(id));
    }

    private JsonNode explainRouting() throws Exception {
        return router.json("/explain?key=user:42").get("router");
    }

    private void awaitMetric(String sample) {
        await().untilAsserted(() -> assertThat(router.get("/metrics").body()).contains("\nclockwise_" + sample));
    }

    @Test
    void aFailoverAndAHintedHandoffAreReported() throws Exception {
        String owner = explainRouting().at("/owners/0/node").asString();
        String replica = explainRouting().at("/owners/1/node").asString();
        assertThat(explainRouting().at("/replication/primary").asString()).isEqualTo(owner);

        server(owner).signal("STOP");
        awaitMetric("node_sync_state{cluster=\"redis\",node=\"" + owner + "\",state=\"out-of-sync\"} 1.0");
        try (TestClient client = router.openClient()) {
            assertThat(client.call("SET user:42 value")).isEqualTo("+OK\r\n");
        }
        awaitMetric("node_hints{cluster=\"redis\",node=\"" + replica + "\"} 1.0");
        awaitMetric("replication_failovers_total{cluster=\"redis\"} 1.0");
        assertThat(router.get("/ready").statusCode()).isEqualTo(200);
        JsonNode routing = explainRouting();
        assertThat(routing.get("servedBy").asString()).isEqualTo(replica);
        assertThat(routing.get("replication"))
                .hasToString("{\"primary\":\"" + replica + "\",\"replicas\":2,\"inSync\":1,\"minInSync\":1}");
        assertThat(routing.at("/owners/0/replication/missing").asString()).isEqualTo("hinted");
        assertThat(routing.at("/owners/1/replication/hints").asInt()).isEqualTo(1);
        assertThat(router.json("/topology").at("/document/replication/members").toString())
                .contains("out-of-sync");

        server(owner).signal("CONT");
        awaitMetric("replication_refills_total{cluster=\"redis\"} 1.0");
        await().until(() -> explainRouting().at("/replication/inSync").asInt() == 2);
        assertThat(explainRouting().get("servedBy").asString()).isEqualTo(owner);
    }

    @Test
    void aLostZoneIsNoProblemAndKeysWithoutACopyAreCounted() throws Exception {
        server("a1").close();
        server("a2").close();
        awaitMetric("replication_failovers_total{cluster=\"redis\"} 2.0");
        await().until(() -> router.json("/ready").get("up").asInt() == 2);
        assertThat(router.get("/ready").statusCode()).as("zone b has every key").isEqualTo(200);
        assertThat(router.json("/topology").at("/replication/problem").isNull()).isTrue();
        assertThat(router.json("/page/fleet").at("/headlines/0").toString())
                .contains("Replicas are serving.")
                .doesNotContain("Writes fail");

        server("b1").close();
        awaitMetric("replication_failovers_total{cluster=\"redis\"} 3.0");
        await().until(() -> router.json("/ready").get("up").asInt() == 1);
        assertThat(router.get("/readyz").statusCode())
                .as("no other router could serve more")
                .isEqualTo(200);
        // Only b2 is left, and it holds about half of the keys.
        assertThat(router.json("/topology").at("/replication/unavailableShare").asDouble())
                .isBetween(0.4, 0.6);
        for (String route : List.of("/topology", "/ready", "/explain?key=k", "/metrics")) {
            assertThat(router.get(route).body()).contains("replication").doesNotContain(PASSWORD);
        }
    }
}
