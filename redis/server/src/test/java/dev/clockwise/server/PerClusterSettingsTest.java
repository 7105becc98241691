package dev.clockwise.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the per-cluster settings in the server document take effect. */
class PerClusterSettingsTest {

    private static final Path TLS_DIRECTORY =
            Path.of("src", "test", "resources", "tls").toAbsolutePath();
    private static final String FAST_CHECKS = ", checks: { period: 100ms, good: 2, bad: 2 }";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private static String document(String... clusters) {
        StringBuilder text = new StringBuilder("clockwise: 1\nadmin: off\nthreads: 1\nclusters:\n");
        for (int i = 0; i < clusters.length; i++) {
            text.append("  - { name: c")
                    .append(i)
                    .append(", listen: 127.0.0.1:0, topology: ")
                    .append(clusters[i])
                    .append(" }\n");
        }
        return text.toString();
    }

    private static int port(ServedRouter router, int cluster) {
        return router.server().clusters().get(cluster).listener().address().getPort();
    }

    private static FleetOptions options(ServedRouter router, int cluster) {
        return router.server().clusters().get(cluster).listener().fleet().options();
    }

    private static String keyOf(ServedRouter router, String node) {
        for (int i = 0; ; i++) {
            Node owner = router.listener().fleet().table().placement().owner("k" + i);
            if (owner.id().equals(node)) {
                return "k" + i;
            }
        }
    }

    private static void awaitDown(ServedRouter router) {
        await().until(() -> router.server().clusters().stream()
                .allMatch(each -> each.listener().fleet().statuses().get(0).state() == NodeState.DOWN));
    }

    @Test
    void replicationSettingsReachTheRouter() throws Exception {
        ServedRouter router =
                ServedRouter.startOnNewNodes(fleet, ", replication: { minInSync: 2, largestKey: 4KB, lostKeys: miss }");
        assertThat(options(router, 0).replication())
                .returns(2, ReplicationOptions::minInSync)
                .returns(ReplicationOptions.LostKeys.MISS, ReplicationOptions::lostKeys)
                .returns(4096, ReplicationOptions::largestKey);
    }

    @Test
    void policyAndTtlControlKeysOfADownNode() throws Exception {
        RedisServer serverA = fleet.startServer();
        RedisServer serverB = fleet.startServer();
        ServedRouter router = ServedRouter.startDocument(
                fleet,
                document(
                        "topology.yaml, policy: reroute, reroute: { ttl: 2s }" + FAST_CHECKS,
                        "topology.yaml, policy: fail-fast" + FAST_CHECKS,
                        "topology.yaml, policy: reroute" + FAST_CHECKS),
                TestFleet.nodes(List.of(serverA.port(), serverB.port())));
        TestClient shortTtlClient = fleet.add(new TestClient(port(router, 0)));
        TestClient failFastClient = fleet.add(new TestClient(port(router, 1)));
        TestClient defaultTtlClient = fleet.add(new TestClient(port(router, 2)));
        String key = keyOf(router, "a");
        assertThat(failFastClient.call("SET " + key + " before")).isEqualTo("+OK\r\n");
        assertThat(serverA.process().destroyForcibly()).isTrue();
        awaitDown(router);
        assertThat(failFastClient.call("GET " + key)).startsWith("-NODEDOWN ").contains("\"a\"");
        assertThat(defaultTtlClient.call("SET " + key + " 1")).isEqualTo("+OK\r\n");
        assertThat(ttlMillis(defaultTtlClient, key)).as("the default").isBetween(2_001L, 30_000L);
        assertThat(shortTtlClient.call("SET " + key + " 1")).isEqualTo("+OK\r\n");
        assertThat(ttlMillis(shortTtlClient, key)).isBetween(0L, 2_000L);
        assertThat(options(router, 1).policy()).isEqualTo(FailurePolicy.FAIL_FAST);
    }

    private static long ttlMillis(TestClient connection, String key) throws IOException {
        return Long.parseLong(connection.call("PTTL " + key).substring(1).trim());
    }

    /** Waiting for 25 checks of one node takes long enough to show that the other node gets none. */
    @Test
    @Tag("long")
    void healthChecksUseConfiguredPeriodOrAreDisabled() throws Exception {
        try (RedisServer checkedServer = fleet.startServer();
                RedisServer uncheckedServer = fleet.startServer()) {
            writeTopology("second.yaml", "redis://127.0.0.1:" + uncheckedServer.port());
            try (ServedRouter router = ServedRouter.startDocument(
                            fleet,
                            document(
                                    "topology.yaml, checks: { period: 100ms, good: 4, bad: 5 }",
                                    "second.yaml, checks: { period: off }"),
                            TestFleet.nodes(List.of(checkedServer.port())));
                    TestClient checkedClient = new TestClient(port(router, 0));
                    TestClient uncheckedClient = new TestClient(port(router, 1))) {
                assertThat(checkedClient.call("SET k v") + uncheckedClient.call("SET k v"))
                        .isEqualTo("+OK\r\n+OK\r\n");
                int pingsAtStart = healthCheckCount(uncheckedServer);
                await().until(() -> healthCheckCount(checkedServer) >= 25);
                assertThat(healthCheckCount(uncheckedServer)).isEqualTo(pingsAtStart);
                assertThat(options(router, 0).checks()).isEqualTo(new Checks(Duration.ofMillis(100), 5, 4));
                assertThat(options(router, 1).checks().period()).isNull();
            }
        }
    }

    private static int healthCheckCount(RedisServer server) throws IOException {
        try (TestClient direct = new TestClient(server.port())) {
            Matcher calls = Pattern.compile("cmdstat_ping:calls=([0-9]+)").matcher(direct.call("INFO commandstats"));
            return calls.find() ? Integer.parseInt(calls.group(1)) : 0;
        }
    }

    /** Two clusters share a hung node. Only the client of the cluster with the short reply timeout gets an error. */
    @Test
    @Tag("long")
    void nodeTimeoutsAreConfigurable() throws Exception {
        try (RedisServer redis = fleet.startServer();
                ServedRouter router = ServedRouter.startDocument(
                        fleet,
                        document(
                                "topology.yaml, checks: { period: off }, timeouts: { connect: 400ms, reply: 300ms }",
                                "topology.yaml, checks: { period: off }, timeouts: { reply: 10m }"),
                        TestFleet.nodes(List.of(redis.port())));
                TestClient shortTimeoutClient = new TestClient(port(router, 0));
                TestClient longTimeoutClient = new TestClient(port(router, 1))) {
            assertThat(shortTimeoutClient.call("SET k v") + longTimeoutClient.call("SET k v"))
                    .isEqualTo("+OK\r\n+OK\r\n");
            redis.signal("STOP");
            try {
                longTimeoutClient.send(TestClient.request(TestClient.splitArguments("GET k")));
                assertThat(shortTimeoutClient.call("GET k")).startsWith("-");
                assertThat(router.server()
                                .clusters()
                                .get(1)
                                .listener()
                                .clients()
                                .all())
                        .singleElement()
                        .satisfies(client ->
                                assertThat(client.session().inFlight()).isEqualTo(1));
            } finally {
                redis.signal("CONT");
            }
            assertThat(longTimeoutClient.read()).asString().isEqualTo("$1\r\nv\r\n");
            assertThat(options(router, 0).nodes().connectTimeout()).isEqualTo(Duration.ofMillis(400));
            assertThat(options(router, 1).nodes().connectTimeout()).isEqualTo(Duration.ofSeconds(1));
        }
    }

    @Test
    void tlsNodesAreVerifiedWithConfiguredCa() throws Exception {
        int port = FreePorts.take();
        String certificate = TLS_DIRECTORY.resolve("server.crt").toString();
        RedisServer redis = fleet.startServer(
                "--bind",
                "127.0.0.1",
                "127.0.0.2",
                "--tls-port",
                "" + port,
                "--tls-cert-file",
                certificate,
                "--tls-key-file",
                TLS_DIRECTORY.resolve("server.key").toString(),
                "--tls-ca-cert-file",
                certificate,
                "--tls-auth-clients",
                "no");
        // The certificate names 127.0.0.1 and localhost, but not 127.0.0.2.
        writeTopology("tls.yaml", "rediss://127.0.0.1:" + port);
        writeTopology("named.yaml", "rediss://localhost:" + port);
        writeTopology("misnamed.yaml", "rediss://127.0.0.2:" + port);
        String correctCa = ", nodes: { tls: { ca: " + certificate + " } }";
        String wrongCa = ", nodes: { tls: { ca: " + TLS_DIRECTORY.resolve("other.crt") + " } }";
        try (ServedRouter router = ServedRouter.startDocument(
                fleet,
                document(
                        "tls.yaml" + correctCa,
                        "named.yaml" + correctCa,
                        "misnamed.yaml" + correctCa,
                        "tls.yaml" + wrongCa,
                        "tls.yaml"),
                TestFleet.nodes(List.of(redis.port())))) {
            for (int i = 0; i < 2; i++) {
                try (TestClient connection = new TestClient(port(router, i))) {
                    assertThat(connection.call("SET k" + i + " v")).isEqualTo("+OK\r\n");
                }
            }
            assertRefused(router, 2, "127.0.0.2");
            assertRefused(router, 3, "unable to find valid certification path");
            assertRefused(router, 4, "unable to find valid certification path");
            assertRefused(router, 4, "set nodes.tls.ca");
        }
    }

    private static void assertRefused(ServedRouter router, int cluster, String reason) throws IOException {
        try (TestClient connection = new TestClient(port(router, cluster))) {
            await().untilAsserted(() -> assertThat(connection.call("GET k"))
                    .startsWith("-NODEDOWN node \"a\" ")
                    .contains("TLS connection failed", reason));
        }
    }

    @Test
    void unreadableNodeCaFailsStartup() throws IOException {
        Files.writeString(fleet.folder().resolve("none.crt"), "nothing");
        assertThatThrownBy(() -> ServedRouter.startOnNewNodes(fleet, ", nodes: { tls: { ca: none.crt } }"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("none.crt contains no certificate, or an invalid one: specify a PEM file");
    }

    private void writeTopology(String file, String address) throws IOException {
        Files.writeString(
                fleet.folder().resolve(file), "clockwise: 1\nnodes:\n  - { id: a, address: \"" + address + "\" }\n");
    }

    @Test
    void partialMgetReturnsAnErrorInPlaceOfEachFailedValue() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, ", mget: partial");
        fleet.kill("a");
        assertThat(router.openClient().call("MGET " + keyOf(router, "b") + " " + keyOf(router, "a")))
                .startsWith("*2\r\n$-1\r\n-");
    }

    @Test
    void deniedCommandsAreRefusedAlsoInTransactions() throws Exception {
        TestClient client = ServedRouter.startOnNewNodes(
                        fleet, ", deny: [FLUSHALL, keys, Del, SCRIPT FLUSH, client|list, CONFIG, SELECT]")
                .openClient();
        client.call("SET k v");
        for (String command : List.of(
                "flushall async", "KEYS *", "DEL k", "script Flush", "CLIENT LIST", "CONFIG GET save", "SELECT 1")) {
            assertThat(client.call(command)).startsWith("-NOPERM").contains("deny");
            client.call("MULTI");
            client.call("SET k changed");
            assertThat(client.call(command)).startsWith("-NOPERM");
            assertThat(client.call("EXEC")).startsWith("-EXECABORT");
        }
        assertThat(client.call("FLUSHDB")).contains("last SELECT was rejected");
        assertThat(client.call("RESET")).isEqualTo("+RESET\r\n");
        assertThat(client.call("SCRIPT EXISTS 0")).isEqualTo("*1\r\n:0\r\n");
        assertThat(client.call("GET k")).isEqualTo(TestClient.bulk("v"));
    }

    @ParameterizedTest
    @CsvSource({
        "[FLUSHAL], write FLUSHALL",
        "[script flsh], write SCRIPT FLUSH",
        "[FLUSHALL KEYS], Redis 7 command",
        "[JSON.DEL], ACL",
        "[exec], cannot be denied",
        "KEYS, brackets"
    })
    void invalidDenyListIsRejectedWithARemedy(String list, String remedy) {
        assertThatThrownBy(() -> ServedRouter.start(fleet, "topology.yaml", ", deny: " + list))
                .hasMessageContaining(remedy)
                .hasMessageNotContaining("\n");
    }
}
