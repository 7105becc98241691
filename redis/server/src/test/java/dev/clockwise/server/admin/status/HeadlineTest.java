package dev.clockwise.server.admin.status;

import static dev.clockwise.testkit.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.inspect.MoveReport;
import dev.clockwise.local.LocalCluster;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ReplicationBootstrap;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that the headline of the fleet view never understates a problem. */
@Tag("long")
class HeadlineTest {

    private static final Checks FAST_CHECKS = new Checks(Checks.SHORTEST, 2, 2);

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private static String headline(ServedRouter router) throws Exception {
        return router.json("/page/fleet").at("/headlines/0").toString();
    }

    @Test
    void outOfMemoryNodeIsReportedAsUnhealthy() throws Exception {
        RedisServer fullServer = fleet.startServer("--maxmemory", "1");
        ServedRouter router = ServedRouter.start(fleet.newRouter(fullServer.port()));
        TestClient client = router.openClient();
        eventually(() -> {
            for (int i = 0; i < 100; i++) {
                assertThat(client.call("SET k" + i + " v")).startsWith("-OOM");
            }
            assertThat(headline(router))
                    .contains("failing", "a is rejecting commands. Writes fail for 100.0 % of keys.", "OOM");
        });
    }

    @Test
    void frequentErrorsOfAHealthyNodeAreAWarning() throws Exception {
        ServedRouter router = ServedRouter.start(fleet.newRouter(fleet.startNodes(1)));
        TestClient client = router.openClient();
        client.call("SET text v");
        eventually(() -> {
            for (int i = 0; i < 100; i++) {
                assertThat(client.call("INCR text")).startsWith("-ERR");
            }
            assertThat(headline(router)).contains("warning", "a has recent errors.");
        });
    }

    @Test
    void noFallbackIsReportedIfAllNodesAreDown() throws Exception {
        ServedRouter router =
                ServedRouter.start(fleet.newRouter(List.of(Node.of("a").withAddress("127.0.0.1:1")))
                        .options(options -> options.withChecks(FAST_CHECKS).withPolicy(FailurePolicy.REROUTE)));
        eventually(() -> assertThat(headline(router)).contains("failing", "100.0 % of keys fail."));
    }

    @Test
    void tooFewCopiesForAWriteAreAFailure() throws Exception {
        RedisServer serverA = fleet.startServer();
        RedisServer serverB = fleet.startServer();
        RedisServer serverC = fleet.startServer();
        ServedRouter router = ServedRouter.start(fleet.newRouter(List.of(
                        TestFleet.node("a", serverA.port()),
                        TestFleet.node("b", serverB.port()),
                        TestFleet.node("c", serverC.port())))
                .options(options -> options.withChecks(FAST_CHECKS)));
        TestClient client = router.openClient();
        router.serve(ReplicationBootstrap.initialize(
                router.revision().then(router.topology().withReplicas(3))));
        eventually(() -> assertThat(client.call("SET k v")).isEqualTo("+OK\r\n"));
        serverA.signal("KILL");
        eventually(() -> assertThat(headline(router)).contains("warning", "a is down. Replicas are serving."));
        serverB.signal("KILL");
        eventually(() -> assertThat(client.call("SET k v")).startsWith("-NOREPLICAS"));
        eventually(() -> assertThat(headline(router))
                .contains("failing", "Too few copies are in sync. Writes fail for 100.0 % of keys."));
    }

    @Test
    void aClusterWithoutFullCoverageServesNothing() throws Exception {
        LocalCluster cluster = fleet.startCluster(3, 0, "--cluster-node-timeout", "2000");
        ServedRouter router = ServedRouter.start(fleet, cluster.name(), "");
        cluster.primaries().get(0).close();
        eventually(() -> assertThat(router.get("/page/fleet").body()).contains("is down. All keys fail."));
    }

    @Test
    void theShareOfASlotMoveCountsFlowsThatItsReportLeavesOut() {
        MoveReport report = new MoveReport("copy", 0, 4096, List.of(new MoveReport.SlotFlow("a:1", "b:1", 100)));
        // 4,096 of the 16,384 slots move, although the only listed flow has 100.
        assertThat(KeyFlows.of(report).moved()).isEqualTo(0.25);
    }
}
