package dev.clockwise.server.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.internal.node.NodeCredentials;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ReplicationBootstrap;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.Peer;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The dashboard and the alert rules in {@code examples/monitoring}, against a real router and Prometheus' own tool. */
@Tag("long")
class MonitoringExamplesTest {

    private static final Path EXAMPLES = Path.of("..", "..", "examples", "monitoring");

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private static String read(String name) throws IOException {
        return Files.readString(EXAMPLES.resolve(name));
    }

    private static List<String> distinctMatches(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(each -> each.group(1))
                .distinct()
                .toList();
    }

    @Test
    void everyMetricHasASampleOnARealRouter() throws Exception {
        List<String> referencedMetrics =
                distinctMatches("(clockwise_\\w+)", read("alerts.yaml") + read("dashboard.json"));
        assertThat(referencedMetrics).contains("clockwise_node_up", "clockwise_reply_seconds_bucket");
        // Some metrics exist only with TLS files or replication, so configure both.
        NodeCredentials tls = NodeOptions.of("test")
                .withTlsFiles(Path.of("src/test/resources/tls/server.crt"), null, null)
                .credentials();
        RedisServer serverA = fleet.startServer();
        RedisServer serverB = fleet.startServer();
        ServedRouter router = ServedRouter.start(fleet.newRouter(List.of(node("a", serverA), node("b", serverB)))
                .options(options -> new FleetOptions(
                        options.nodes().withCredentials(tls),
                        options.policy(),
                        options.checks(),
                        options.events(),
                        options.replication(),
                        options.readPolicy())));
        router.serve(ReplicationBootstrap.initialize(
                router.revision().then(router.topology().withReplicas(2))));
        await().untilAsserted(() -> {
            try (TestClient client = router.openClient()) {
                assertThat(client.call("SET key value")).isEqualTo("+OK\r\n");
            }
            assertThat(distinctMatches(
                            "(?m)^(clockwise_\\w+)[{ ]", router.get("/metrics").body()))
                    .containsAll(referencedMetrics);
        });
    }

    @Test
    void moveRunningGaugeIsOneOnlyDuringAMove() throws Exception {
        RedisServer serverA = fleet.startServer();
        RedisServer serverB = fleet.startServer();
        ServedRouter router = ServedRouter.start(fleet.newRouter(List.of(node("a", serverA))));
        awaitMoveRunningGauge(router, 0);
        router.serve(router.revision()
                .thenCopying(Topology.of(router.topology().rule(), List.of(node("a", serverA), node("b", serverB)))));
        awaitMoveRunningGauge(router, 1);
        router.serve(router.revision().then(router.topology()));
        awaitMoveRunningGauge(router, 0);
    }

    private static void awaitMoveRunningGauge(ServedRouter router, int value) {
        await().untilAsserted(() -> assertThat(router.get("/metrics").body())
                .contains("\nclockwise_move_running{cluster=\"redis\"} " + value));
    }

    private static Node node(String id, RedisServer server) {
        return Node.of(id).withAddress("redis://127.0.0.1:" + server.port());
    }

    @Test
    void prometheusAcceptsTheRulesAndEachOneFires() throws Exception {
        List<String> alerts = distinctMatches("- alert: (\\w+)", read("alerts.yaml"));
        assertThat(distinctMatches(
                        "- alertname: (\\w+)\\s+eval_time: \\w+\\s+exp_alerts:\\s+- ", read("alerts-test.yaml")))
                .as("alerts that must fire in a test")
                .isEqualTo(alerts);
        assertThat(promtool("check", "rules", "alerts.yaml")).contains(alerts.size() + " rules found");
        assertThat(promtool("test", "rules", "alerts-test.yaml")).contains("SUCCESS");
    }

    /** Each query of the dashboard becomes a recording rule, because that is what promtool can parse. */
    @Test
    void prometheusAcceptsTheQueriesOfTheDashboard() throws Exception {
        List<JsonNode> queries =
                JsonMapper.shared().readTree(read("dashboard.json")).findValues("expr");
        List<Map<String, String>> rules = queries.stream()
                .map(query -> Map.of(
                        "record",
                        "query" + queries.indexOf(query),
                        "expr",
                        query.asString().replace("$__rate_interval", "5m")))
                .toList();
        Path file = Files.writeString(
                fleet.folder().resolve("queries.json"),
                JsonMapper.shared()
                        .writeValueAsString(Map.of("groups", List.of(Map.of("name", "dashboard", "rules", rules)))));
        assertThat(queries).isNotEmpty();
        assertThat(promtool("check", "rules", file.toString())).contains(queries.size() + " rules found");
    }

    static String promtool(String... arguments) throws Exception {
        Stream<String> program = Stream.of(Peer.named("promtool").require().toString());
        Process process = new ProcessBuilder(
                        Stream.concat(program, Stream.of(arguments)).toList())
                .directory(EXAMPLES.toFile())
                .redirectErrorStream(true)
                .start();
        String out = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(out).isZero();
        return out;
    }
}
