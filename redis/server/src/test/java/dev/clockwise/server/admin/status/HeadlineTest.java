package dev.clockwise.server.admin.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.inspect.MoveReport;
import dev.clockwise.inspect.ReplicationBootstrap;
import dev.clockwise.local.LocalCluster;
import dev.clockwise.router.fleet.Checks;
import dev.clockwise.router.fleet.FailurePolicy;
import dev.clockwise.server.RouterServer;
import dev.clockwise.server.TestServer;
import dev.clockwise.server.admin.AdminContext;
import dev.clockwise.server.admin.AdminServer;
import dev.clockwise.server.admin.http.AdminOptions;
import dev.clockwise.server.document.ServerDocument;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the headline of the fleet view never understates a problem. */
@Tag("long")
class HeadlineTest {

    private static final Checks FAST_CHECKS = new Checks(Checks.SHORTEST, 2, 2);

    @TempDir
    private Path folder = Path.of("");

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(60)).pollInSameThread().untilAsserted(assertion);
    }

    private static String headline(TestServer fleet) throws Exception {
        return fleet.json("/page/fleet").at("/headlines/0").toString();
    }

    @Test
    void outOfMemoryNodeIsReportedAsUnhealthy() throws Exception {
        try (RedisServer fullServer = RedisServer.start("--maxmemory", "1");
                TestServer fleet = TestServer.of(folder, List.of(fullServer.port()));
                TestClient client = fleet.openClient()) {
            eventually(() -> {
                for (int i = 0; i < 100; i++) {
                    assertThat(client.call("SET k" + i + " v")).startsWith("-OOM");
                }
                assertThat(headline(fleet))
                        .contains("failing", "a is rejecting commands. Writes fail for 100.0 % of keys.", "OOM");
            });
        }
    }

    @Test
    void frequentErrorsOfAHealthyNodeAreAWarning() throws Exception {
        try (TestServer fleet = TestServer.ofServers(folder, 1);
                TestClient client = fleet.openClient()) {
            client.call("SET text v");
            eventually(() -> {
                for (int i = 0; i < 100; i++) {
                    assertThat(client.call("INCR text")).startsWith("-ERR");
                }
                assertThat(headline(fleet)).contains("warning", "a has recent errors.");
            });
        }
    }

    @Test
    void noFallbackIsReportedIfAllNodesAreDown() throws Exception {
        try (TestServer fleet = TestServer.ofNodes(
                folder,
                List.of(Node.of("a").withAddress("127.0.0.1:1")),
                options -> options.withChecks(FAST_CHECKS).withPolicy(FailurePolicy.REROUTE))) {
            eventually(() -> assertThat(headline(fleet)).contains("failing", "100.0 % of keys fail."));
        }
    }

    @Test
    void tooFewCopiesForAWriteAreAFailure() throws Exception {
        try (RedisServer serverA = RedisServer.start();
                RedisServer serverB = RedisServer.start();
                RedisServer serverC = RedisServer.start();
                TestServer fleet = TestServer.ofNodes(
                        folder,
                        List.of(
                                TestServer.node('a', serverA.port()),
                                TestServer.node('b', serverB.port()),
                                TestServer.node('c', serverC.port())),
                        options -> options.withChecks(FAST_CHECKS));
                TestClient client = fleet.openClient()) {
            fleet.serve(ReplicationBootstrap.initialize(
                    fleet.revision().then(fleet.topology().withReplicas(3))));
            eventually(() -> assertThat(client.call("SET k v")).isEqualTo("+OK\r\n"));
            serverA.signal("KILL");
            eventually(() -> assertThat(headline(fleet)).contains("warning", "a is down. Replicas are serving."));
            serverB.signal("KILL");
            eventually(() -> assertThat(client.call("SET k v")).startsWith("-NOREPLICAS"));
            eventually(() -> assertThat(headline(fleet))
                    .contains("failing", "Too few copies are in sync. Writes fail for 100.0 % of keys."));
        }
    }

    @Test
    void aClusterWithoutFullCoverageServesNothing() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3, 0);
                RouterServer server = RouterServer.start(ServerDocument.parse(
                        "clockwise: 1\nthreads: 1\nclusters: [{ name: c, listen: '127.0.0.1:0', topology: '"
                                + cluster.name() + "' }]",
                        folder.resolve("server.yaml")));
                AdminServer admin = AdminServer.start(
                        AdminOptions.loopback(0),
                        AdminContext.of(List.of(server.clusters().get(0).listener()), "1"),
                        false)) {
            cluster.primaries().get(0).close();
            eventually(() -> {
                try (InputStream page =
                        URI.create(admin.url() + "/page/fleet").toURL().openStream()) {
                    assertThat(page).asString(StandardCharsets.UTF_8).contains("is down. All keys fail.");
                }
            });
        }
    }

    @Test
    void theShareOfASlotMoveCountsFlowsThatItsReportLeavesOut() {
        MoveReport report = new MoveReport("copy", 0, 4096, List.of(new MoveReport.SlotFlow("a:1", "b:1", 100)));
        // 4,096 of the 16,384 slots move, although the only listed flow has 100.
        assertThat(KeyFlows.of(report).moved()).isEqualTo(0.25);
    }
}
