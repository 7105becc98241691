package dev.clockwise.server.admin.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Balance;
import dev.clockwise.Node;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the Prometheus metrics of a router with two nodes. {@link ServedRouter} gives it two event loops, epoch 7 and the
 * version 9.8.7.
 */
class MetricsTest {

    private static final Pattern SAMPLE = Pattern.compile(
            "([a-zA-Z_:][a-zA-Z0-9_:]*)(\\{(?:[a-zA-Z_][a-zA-Z0-9_]*=\"(?:[^\"\\\\\\n]|\\\\[\\\\\"n])*\",?)*})?"
                    + " ([0-9.eE+-]+|\\+Inf|-Inf|NaN)");
    private static final Pattern COMMENT = Pattern.compile(
            "# (?:HELP [a-zA-Z_:][a-zA-Z0-9_:]* .*|TYPE ([a-zA-Z_:][a-zA-Z0-9_:]*) (?:counter|gauge|histogram|summary|untyped))");

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final List<RedisServer> nodes = new ArrayList<>();

    private ServedRouter router;

    @BeforeEach
    void start() throws Exception {
        List<Node> topologyNodes = new ArrayList<>();
        // The second ID needs escaping in a label.
        for (String id : List.of("a", "odd \"id\" \\")) {
            RedisServer node = fleet.startServer();
            nodes.add(node);
            topologyNodes.add(Node.of(id).withAddress("redis://127.0.0.1:" + node.port()));
        }
        router =
                ServedRouter.start(fleet.newRouter(TestFleet.ring(topologyNodes).withEpoch(7)));
        await().until(() -> router.json("/ready").get("up").asInt() == 2);
    }

    /** Returns the samples by name and labels, asserting that each is well-formed and in a declared metric family. */
    private Map<String, Double> scrape() throws Exception {
        HttpResponse<String> response = router.get("/metrics");
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("Content-Type")).hasValue("text/plain; version=0.0.4; charset=utf-8");
        Map<String, Double> samples = new HashMap<>();
        Set<String> families = new HashSet<>();
        for (String line : response.body().split("\n", -1)) {
            if (line.isEmpty()) {
                continue;
            }
            if (line.startsWith("#")) {
                Matcher comment = COMMENT.matcher(line);
                assertThat(comment.matches()).as(line).isTrue();
                if (comment.group(1) != null) {
                    assertThat(families.add(comment.group(1))).as(line).isTrue();
                }
                continue;
            }
            Matcher sample = SAMPLE.matcher(line);
            assertThat(sample.matches()).as(line).isTrue();
            String family = sample.group(1).replaceFirst("_(bucket|sum|count)$", "");
            assertThat(families.contains(family) || families.contains(sample.group(1)))
                    .as(line)
                    .isTrue();
            String name = sample.group(1) + (sample.group(2) == null ? "" : sample.group(2));
            String number = sample.group(3).replace("+Inf", "Infinity");
            assertThat(samples.put(name, Double.valueOf(number))).as(line).isNull();
        }
        return samples;
    }

    private static double sum(Map<String, Double> samples, String prefix) {
        return samples.entrySet().stream()
                .filter(each -> each.getKey().startsWith(prefix))
                .mapToDouble(Map.Entry::getValue)
                .sum();
    }

    @Test
    void theRouterItsNodesAndItsProcessAreMeasured() throws Exception {
        Map<String, Double> samples = scrape();
        assertThat(samples.keySet())
                .contains(
                        "clockwise_build_info{java=\"" + Runtime.version() + "\",version=\"9.8.7\"}",
                        "clockwise_clients{cluster=\"redis\"}",
                        "clockwise_node_waiting{cluster=\"redis\",node=\"a\"}",
                        "clockwise_node_unanswered{cluster=\"redis\",node=\"a\"}",
                        "process_start_time_seconds",
                        "jvm_threads_current")
                .anyMatch(name -> name.startsWith("jvm_memory_used_bytes{"))
                .anyMatch(name -> name.startsWith("jvm_gc_"));
        assertThat(samples.get("clockwise_topology_epoch{cluster=\"redis\"}")).isEqualTo(7);
        assertThat(samples.get("clockwise_draining{cluster=\"redis\"}")).isZero();
        Balance.of(router.listener().fleet().table().placement())
                .nodes()
                .forEach(each -> assertThat(samples.get("clockwise_node_share_ratio{cluster=\"redis\",node=\""
                                + each.node().id().replace("\\", "\\\\").replace("\"", "\\\"") + "\"}"))
                        .isEqualTo(each.share().toDouble()));
        assertThat(sum(samples, "clockwise_node_up{")).isEqualTo(2);
        // Each of the two event loops has one connection to each node.
        assertThat(sum(samples, "clockwise_connections{")).isEqualTo(4);
        assertThat(samples.get("clockwise_connections{cluster=\"redis\",loop=\"0\",node=\"a\",state=\"ready\"}"))
                .isEqualTo(1);
    }

    @Test
    void countersGrowByWhatWasSent() throws Exception {
        try (TestClient client = router.openClient()) {
            assertThat(client.call("PING")).isEqualTo("+PONG\r\n");
            Map<String, Double> samplesBefore = scrape();
            assertThat(samplesBefore.get("clockwise_clients{cluster=\"redis\"}"))
                    .isEqualTo(1);
            for (int i = 0; i < 100; i++) {
                assertThat(client.call("SET k" + i + " value")).isEqualTo("+OK\r\n");
                assertThat(client.call("GET k" + i)).isEqualTo("$5\r\nvalue\r\n");
            }
            assertThat(client.call("LPUSH k1 x")).startsWith("-WRONGTYPE");
            client.call("DEL k1");
            client.call("DBSIZE");
            Map<String, Double> samplesAfter = scrape();
            assertThat(counterIncrease(samplesBefore, samplesAfter, "overwrite", "answered"))
                    .isEqualTo(100);
            assertThat(counterIncrease(samplesBefore, samplesAfter, "read", "answered"))
                    .isEqualTo(100);
            assertThat(counterIncrease(samplesBefore, samplesAfter, "modify", "error"))
                    .isEqualTo(1);
            assertThat(counterIncrease(samplesBefore, samplesAfter, "delete", "answered"))
                    .isEqualTo(1);
            assertThat(counterIncrease(samplesBefore, samplesAfter, "keyless", "answered"))
                    .as("DBSIZE of two")
                    .isEqualTo(2);
            String owner =
                    router.listener().fleet().table().placement().owner("k1").id();
            assertThat(owner).isNotEmpty();
            // 100 SETs, 100 GETs, LPUSH, DEL, and DBSIZE on both nodes.
            assertThat(sum(samplesAfter, "clockwise_reply_seconds_count")
                            - sum(samplesBefore, "clockwise_reply_seconds_count"))
                    .isEqualTo(204);
            assertThat(sum(samplesAfter, "clockwise_reply_seconds_sum"))
                    .isPositive()
                    .isLessThan(3600);
            assertThat(samplesAfter.get("clockwise_reply_seconds_bucket{cluster=\"redis\",node=\"a\",le=\"+Inf\"}"))
                    .isEqualTo(samplesAfter.get("clockwise_reply_seconds_count{cluster=\"redis\",node=\"a\"}"));
            int minSetBytes = "*3\r\n$3\r\nSET\r\n$2\r\nk0\r\n$5\r\nvalue\r\n".length() * 100;
            assertThat(sum(samplesAfter, "clockwise_sent_bytes_total")
                            - sum(samplesBefore, "clockwise_sent_bytes_total"))
                    .isGreaterThan(minSetBytes);
            assertThat(sum(samplesAfter, "clockwise_received_bytes_total")
                            - sum(samplesBefore, "clockwise_received_bytes_total"))
                    .isGreaterThan(100 * ("+OK\r\n".length() + "$5\r\nvalue\r\n".length()));
        }
        await().until(() -> scrape().getOrDefault("clockwise_clients{cluster=\"redis\"}", -1.0) == 0);
        assertThat(scrape().get("clockwise_clients_accepted_total{cluster=\"redis\"}"))
                .isEqualTo(1);
    }

    @Test
    void failedCommandsAreCountedByOutcome() throws Exception {
        Node failedNode = router.topology().node("a").orElseThrow();
        String key = "k";
        while (!router.listener().fleet().table().placement().owner(key).equals(failedNode)) {
            key += "k";
        }
        nodes.get(0).close();
        await().until(() -> router.json("/ready").get("up").asInt() == 1);
        TestClient client = router.openClient();
        String keyOnFailedNode = key;
        await().until(() -> client.call("GET " + keyOnFailedNode).startsWith("-NODEDOWN"));
        Map<String, Double> samplesBefore = scrape();
        assertThat(client.call("GET " + key)).startsWith("-NODEDOWN");
        Map<String, Double> samplesAfter = scrape();
        assertThat(counterIncrease(samplesBefore, samplesAfter, "read", "down")).isEqualTo(1);
        assertThat(samplesAfter.get("clockwise_node_up{cluster=\"redis\",node=\"a\"}"))
                .isZero();
    }

    private static double counterIncrease(
            Map<String, Double> samplesBefore, Map<String, Double> samplesAfter, String kind, String outcome) {
        return calls(samplesAfter, kind, outcome) - calls(samplesBefore, kind, outcome);
    }

    private static double calls(Map<String, Double> samples, String kind, String outcome) {
        return samples.entrySet().stream()
                .filter(each ->
                        each.getKey().startsWith("clockwise_commands_total{cluster=\"redis\",kind=\"" + kind + "\"")
                                && each.getKey().endsWith("outcome=\"" + outcome + "\"}"))
                .mapToDouble(Map.Entry::getValue)
                .sum();
    }
}
