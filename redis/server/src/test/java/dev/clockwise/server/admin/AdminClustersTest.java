package dev.clockwise.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.RouterServer;
import dev.clockwise.server.admin.http.AdminOptions;
import dev.clockwise.server.document.AdminSettings;
import dev.clockwise.server.document.ServerDocument;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests one admin server for two clusters that share event loops and have one node each. */
class AdminClustersTest {

    private static final JsonMapper MAPPER = JsonMapper.builder().build();
    private static final String DOCUMENT = """
            clockwise: 1
            admin: { address: 127.0.0.1:0 }
            threads: 2
            clusters:
              - name: sessions
                listen: 127.0.0.1:0
                topology: sessions.yaml
                allow: [127.0.0.1/32]
                timeouts: { connect: 60s, reply: 60s }
              - name: cache
                listen: 127.0.0.1:0
                topology: cache.yaml
                limits: { clients: 1, rate: 10 }
                timeouts: { connect: 60s, reply: 60s }
            """;

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final HttpClient client = HttpClient.newHttpClient();

    private RedisServer sessionsServer;
    private RedisServer cacheServer;
    private RouterServer server;
    private AdminServer admin;

    @BeforeEach
    void start() throws Exception {
        sessionsServer = fleet.startServer();
        cacheServer = fleet.startServer();
        writeTopology("sessions", 3, "one", sessionsServer);
        writeTopology("cache", 5, "two", cacheServer);
        ServerDocument document = ServerDocument.parse(DOCUMENT, fleet.folder().resolve("server.yaml"));
        server = RouterServer.start(document);
        AdminSettings adminSettings = document.admin();
        assertThat(adminSettings).isNotNull();
        admin = AdminServer.start(
                AdminOptions.of(adminSettings),
                AdminContext.of(
                        server.clusters().stream()
                                .map(RouterServer.RunningCluster::listener)
                                .toList(),
                        "1"),
                false);
        await().until(() -> json("/ready").get("up").asInt() == 2);
    }

    private void writeTopology(String cluster, int epoch, String node, RedisServer redis) throws IOException {
        Files.writeString(
                fleet.folder().resolve(cluster + ".yaml"),
                "clockwise: 1\nepoch: " + epoch + "\nnodes:\n  - { id: " + node + ", address: \"redis://127.0.0.1:"
                        + redis.port() + "\" }\n");
    }

    @AfterEach
    void close() {
        admin.close();
        server.close();
        sessionsServer.close();
        cacheServer.close();
    }

    private HttpResponse<String> get(String target) throws IOException, InterruptedException {
        return client.send(
                HttpRequest.newBuilder(URI.create(admin.url() + target)).build(), HttpResponse.BodyHandlers.ofString());
    }

    private JsonNode json(String target) throws IOException, InterruptedException {
        return MAPPER.readTree(get(target).body());
    }

    private int port(int cluster) {
        return server.clusters().get(cluster).listener().address().getPort();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/topology", "/topology?cluster=cash", "/explain?key=k", "/explain?key=k&cluster="})
    void missingClusterParameterErrorListsTheNames(String target) throws Exception {
        HttpResponse<String> response = get(target);
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains("one of sessions, cache").hasLineCount(1);
    }

    @Test
    void clusterParameterSelectsTheFleet() throws Exception {
        assertThat(json("/topology?cluster=sessions").get("epoch").asInt()).isEqualTo(3);
        JsonNode topology = json("/topology?cluster=cache");
        assertThat(topology.get("epoch").asInt()).isEqualTo(5);
        assertThat(topology.get("cluster").asString()).isEqualTo("cache");
        JsonNode router = json("/explain?key=k&cluster=cache").get("router");
        assertThat(router.get("servedBy").asString()).isEqualTo("two");
        assertThat(router.get("cluster").asString()).isEqualTo("cache");
        assertThat(json("/explain?cluster=sessions&key=k").get("owner").asString())
                .isEqualTo("one");
    }

    @Test
    void routerStaysReadyWhileOneClusterIsServed() throws Exception {
        JsonNode readiness = json("/ready");
        assertThat(readiness.get("nodes").asInt()).isEqualTo(2);
        assertThat(readiness.get("missing")).isEmpty();
        cacheServer.close();
        await().until(() -> get("/readyz?cluster=cache").statusCode() == 503);
        assertThat(get("/readyz").statusCode()).isEqualTo(200);
        assertThat(get("/readyz?cluster=none").body()).doesNotContain("sessions");
        await().until(() ->
                json("/ready").get("health").findValuesAsString("state").equals(List.of("healthy", "unavailable")));
        JsonNode cacheReadiness = json("/ready?cluster=cache");
        assertThat(cacheReadiness.get("reason").asString())
                .startsWith("cluster cache: none of 1 active nodes can be reached: \"two\" is ")
                .doesNotContain("sessions");
        assertThat(cacheReadiness.get("missing").get(0).get("cluster").asString())
                .isEqualTo("cache");
        assertThat(get("/ready?cluster=sessions").statusCode()).isEqualTo(200);
        assertThat(get("/ready?cluster=cache").statusCode()).isEqualTo(503);
        assertThat(get("/ready?cluster=none").statusCode()).isEqualTo(400);
        sessionsServer.close();
        await().until(() -> get("/ready").statusCode() == 503);
        assertThat(json("/ready").get("reason").asString()).startsWith("cluster sessions");
        assertThat(json("/ready").get("reason").asString()).contains("; cluster cache: none of 1");
    }

    /** Both clusters are served by two threads. */
    @Test
    void loopsThatClustersShareAreCountedOnce() throws Exception {
        assertThat(get("/health").body()).isEqualTo("{\"status\":\"ok\",\"loops\":2}\n");
        assertThat(get("/metrics").body().lines().filter(line -> line.startsWith("clockwise_loop_answers{")))
                .containsExactlyInAnyOrder(
                        "clockwise_loop_answers{loop=\"0\"} 1.0", "clockwise_loop_answers{loop=\"1\"} 1.0");
    }

    @Test
    void metricsNameTheCluster() throws Exception {
        List<String> samples = get("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("clockwise_")
                        && !line.startsWith("clockwise_build_info{")
                        && !line.startsWith("clockwise_loop_answers{")
                        && !line.startsWith("clockwise_spool_"))
                .toList();
        assertThat(samples)
                .allMatch(line -> line.matches("\\w+\\{(.*,)?cluster=\"(sessions|cache)\"[,}].*"))
                .contains(
                        "clockwise_topology_epoch{cluster=\"sessions\"} 3.0",
                        "clockwise_topology_epoch{cluster=\"cache\"} 5.0",
                        "clockwise_node_up{cluster=\"sessions\",node=\"one\"} 1.0",
                        "clockwise_node_share_ratio{cluster=\"cache\",node=\"two\"} 1.0",
                        "clockwise_clients_limit{cluster=\"sessions\"} 20000.0",
                        "clockwise_clients_limit{cluster=\"cache\"} 1.0");
        assertThat(samples.stream().filter(line -> line.startsWith("clockwise_connections{")))
                .anyMatch(line -> line.contains("cluster=\"sessions\",loop=\"0\",node=\"one\""))
                .anyMatch(line -> line.contains("cluster=\"cache\",loop=\"1\",node=\"two\""));
    }

    @Test
    void rejectedAndThrottledClientsAreCounted() throws Exception {
        assertThat(get("/metrics").body())
                .contains(
                        "clockwise_clients_refused_total{cluster=\"cache\",reason=\"clients\"} 0.0",
                        "clockwise_client_pauses_total{cluster=\"cache\"} 0.0");
        // The cache cluster allows one client and ten commands per second.
        try (TestClient cacheClient = new TestClient(port(1));
                TestClient sessionsClient = new TestClient(port(0))) {
            for (int i = 0; i < 5; i++) {
                assertThat(cacheClient.call("PING")).isEqualTo("+PONG\r\n");
                assertThat(sessionsClient.call("PING")).isEqualTo("+PONG\r\n");
            }
            try (TestClient excessClient = new TestClient(port(1))) {
                assertThat(new String(excessClient.read(), StandardCharsets.US_ASCII))
                        .startsWith("-ERR max number of clients");
            }
            await().untilAsserted(() -> assertThat(get("/metrics").body())
                    .contains(
                            "clockwise_clients_refused_total{cluster=\"cache\",reason=\"clients\"} 1.0",
                            "clockwise_clients_refused_total{cluster=\"sessions\",reason=\"clients\"} 0.0",
                            "clockwise_clients{cluster=\"cache\"} 1.0",
                            "clockwise_client_pauses_total{cluster=\"sessions\"} 0.0")
                    .doesNotContain("clockwise_client_pauses_total{cluster=\"cache\"} 0.0"));
        }
    }
}
