package dev.clockwise.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Tests the admin API while a fallback node serves the keys of a node that is down. */
@Tag("long")
class AdminFallbackTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final Map<String, RedisServer> servers = new HashMap<>();

    private ServedRouter router;

    @BeforeEach
    void start() throws Exception {
        for (String id : List.of("a", "b", "c")) {
            servers.put(id, fleet.startServer());
        }
        router = ServedRouter.start(fleet.newRouter(servers.entrySet().stream()
                        .map(each -> Node.of(each.getKey())
                                .withAddress(
                                        "redis://127.0.0.1:" + each.getValue().port()))
                        .toList())
                .timeout(Duration.ofSeconds(1))
                .options(options -> options.withPolicy(FailurePolicy.REROUTE)
                        .withChecks(new Checks(Duration.ofMillis(100), 2, 2))));
        await().until(() -> router.json("/ready").get("up").asInt() == 3);
    }

    private RedisServer server(String id) {
        return Objects.requireNonNull(servers.get(id));
    }

    private JsonNode explainRouting() throws Exception {
        return router.json("/explain?key=user:42&copies=3").get("router");
    }

    private String servedBy() throws Exception {
        return explainRouting().get("servedBy").asString();
    }

    /** Returns the node's state from {@code /topology}. */
    private JsonNode reportedNodeState(String id) throws Exception {
        for (JsonNode node : router.json("/topology").get("nodes")) {
            if (node.get("id").asString().equals(id)) {
                return node;
            }
        }
        throw new AssertionError(id + " is not told");
    }

    private static boolean hasKey(RedisServer server) throws IOException {
        try (TestClient direct = new TestClient(server.port())) {
            return direct.call("EXISTS user:42").equals(":1\r\n");
        }
    }

    @Test
    void fallbackNodeIsReportedWhileOwnerIsDown() throws Exception {
        JsonNode preferenceList = explainRouting().get("owners");
        String owner = preferenceList.get(0).get("node").asString();
        String fallback = preferenceList.get(1).get("node").asString();
        assertThat(explainRouting().get("policy").asString()).isEqualTo("reroute");
        assertThat(servedBy()).isEqualTo(owner);

        server(owner).signal("STOP");
        await().until(() -> servedBy().equals(fallback));
        assertThat(explainRouting().get("owners").get(0).get("state").asString())
                .isEqualTo("down");
        assertThat(reportedNodeState(owner).get("state").asString()).isEqualTo("down");
        assertThat(reportedNodeState(owner).get("cause").asString()).isNotEmpty();
        assertThat(reportedNodeState(fallback).get("state").asString()).isEqualTo("up");
        try (TestClient client = router.openClient()) {
            assertThat(client.call("SET user:42 value")).isEqualTo("+OK\r\n");
        }
        assertThat(hasKey(server(fallback))).as("what serves the key has it").isTrue();

        server(owner).signal("CONT");
        await().until(() -> owner.equals(servedBy()));
        assertThat(reportedNodeState(owner).get("state").asString()).isEqualTo("up");
    }

    @Test
    void fallbackSkipsAllDownNodes() throws Exception {
        JsonNode preferenceList = explainRouting().get("owners");
        server(preferenceList.get(0).get("node").asString()).signal("STOP");
        server(preferenceList.get(1).get("node").asString()).signal("STOP");
        await().until(() -> servedBy().equals(preferenceList.get(2).get("node").asString()));
    }
}
