package dev.clockwise.router.internal.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.router.health.HealthProblem;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.wire.internal.reply.InfoReply;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the report of lost data on real servers. {@link DataLossDetectorTest} has the rules and the races. */
@Tag("every-redis")
class DataLossTest {

    private static final String READ_RECORD = "HEXISTS " + ReservedKeys.REPLICATION + " " + Mark.FLUSHED;

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @Test
    @Tag("long")
    void everyRouterCountsOnlyDirectFlushesOfDatabaseZeroAndEmptyRestarts() throws Exception {
        List<Node> nodes = fleet.startNodes(5);
        List<TestRouter> routers = List.of(startRouter(nodes), startRouter(nodes));
        awaitMarks();
        assertThat(routers.get(0).openClient().call("FLUSHALL")).isEqualTo("+OK\r\n");
        awaitMarks();

        try (TestClient client = fleet.server("a").connect()) {
            client.call("SELECT 1");
            client.call("FLUSHDB");
        }
        fleet.snapshot("b", fleet.folder());
        fleet.restart("b", "--dir", fleet.folder().toString());
        Node replaced = TestFleet.node("c", fleet.startServer().port());
        for (TestRouter router : routers) {
            router.serve(router.revision().then(router.topology().with(replaced)));
            router.awaitReady();
        }
        fleet.callNode("d", "FLUSHDB");
        fleet.restart("e");

        for (TestRouter router : routers) {
            IdentityGuard guard = router.fleet().identities();
            await().untilAsserted(
                            () -> assertThat(nodes).map(guard::dataLossCount).containsExactly(0L, 0L, 0L, 1L, 1L));
            assertThat(guard.problems(router.fleet().table()))
                    .map(HealthProblem::summary)
                    .satisfiesExactly(
                            flush -> assertThat(flush).startsWith("data-lost \"d\": the server was flushed directly"),
                            restart -> assertThat(restart).startsWith("data-lost \"e\": the server was found empty"));
            router.awaitRepliesFrom("e");
        }
    }

    @Test
    void flushThroughARouterIsRecordedBeforeItsReplyEvenOnAFullServer() throws Exception {
        TestClient client = startRouter(fleet.startNodes(1, "--maxmemory", "1")).openClient();

        for (String flush : List.of("0 FLUSHDB", "0 FLUSHALL ASYNC", "1 FLUSHALL")) {
            assertThat(client.call("SELECT " + flush.charAt(0))).isEqualTo("+OK\r\n");
            assertThat(client.call(flush.substring(2))).isEqualTo("+OK\r\n");
            assertThat(fleet.callNode("a", READ_RECORD)).as(flush).isEqualTo(":1\r\n");
        }
        fleet.callNode("a", "ACL SETUSER default -hset");
        assertThat(client.call("FLUSHALL")).isEqualTo("+OK\r\n");
    }

    @Test
    @Tag("long")
    void flushIsRecordedAgainIfItsConnectionBreaks() throws Exception {
        TestRouter router = fleet.newRouter(fleet.startNodes(1))
                .options(options -> options.withChecks(new Checks(null, 2, 2)))
                .start();
        TestClient client = router.openClient();
        fleet.callNode("a", "CLIENT PAUSE 60000 WRITE");
        client.send("FLUSHALL");
        await().until(() -> fleet.callNode("a", "CLIENT LIST").contains("cmd=flushall"));

        fleet.callNode("a", "CLIENT KILL TYPE normal");
        fleet.callNode("a", "CLIENT UNPAUSE");

        await().until(() -> fleet.callNode("a", READ_RECORD).equals(":1\r\n"));
    }

    private TestRouter startRouter(List<Node> nodes) throws IOException {
        return fleet.newRouter(TestFleet.ring(nodes).withDatabases(2))
                .options(options -> options.withChecks(new Checks(Checks.SHORTEST, 2, 2)))
                .start();
    }

    /** Waits until each server is marked, and the routers have read the mark several times. */
    private void awaitMarks() {
        for (String id : fleet.runningNodes()) {
            await().until(() ->
                    fleet.callNode(id, "HVALS " + ReservedKeys.REPLICATION).contains(Mark.CONFIRMED));
        }
        fleet.callAllNodes("CONFIG RESETSTAT");
        for (String id : fleet.runningNodes()) {
            await().until(() ->
                    InfoReply.parse(fleet.callNode(id, "INFO commandstats")).number("cmdstat_hgetall") >= 10);
        }
    }
}
