package dev.clockwise.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Topology;
import dev.clockwise.placement.RingRule;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ReplicationBootstrap;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.OtherServers;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.Revision;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The router's own errors in the metrics and in {@code /status}, on real servers. */
class RejectionsTest {

    private static final Pattern SAMPLE =
            Pattern.compile("commands_rejected_total\\{.*command=\"(.*)\",reason=\"(.*)\"} (\\d+)");

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private static void send(ServedRouter router, String commands) throws IOException {
        TestClient client = router.openClient();
        for (String command : commands.split(", ", -1)) {
            client.call(command);
        }
    }

    private static List<String> counts(ServedRouter router) throws Exception {
        return SAMPLE.matcher(router.get("/metrics").body())
                .results()
                .map(sample -> sample.group(1) + " " + sample.group(2) + " " + sample.group(3))
                .toList();
    }

    private static void assertWarns(ServedRouter router, boolean expected) throws Exception {
        String status = router.get("/status").body();
        assertThat(status).doesNotContain("secret");
        assertThat(status.contains("has rejected commands")).as(status).isEqualTo(expected);
        assertThat(router.get("/metrics")
                        .body()
                        .lines()
                        .anyMatch(line -> line.matches("clockwise_rejection_warning.* 1.0")))
                .isEqualTo(expected);
    }

    @Test
    void everyNoscriptInATransactionWarnsButNoneOutside() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, "");
        String call = "EVALSHA " + "1".repeat(40) + " 1 k secret";
        send(router, call + ", MULTI, EVAL return(redis.error_reply('NOSCRIPT')) 1 k, EXEC");
        assertThat(counts(router)).isEmpty();

        send(router, "MULTI, " + call + ", INCR k, " + call + ", EXEC");

        assertThat(counts(router)).containsExactly("evalsha no-script 2", "exec aborted 1");
        assertWarns(router, true);
        assertThat(router.get("/status").body()).contains("1".repeat(40), "SCRIPT LOAD");

        // No client sends the body, so the router passes the calls on.
        await().until(() ->
                router.openClient().call("EVALSHA " + "1".repeat(40) + " 0").contains("declares no key"));
        send(router, "MULTI, " + call + ", INCR k, " + call + ", EXEC");
        assertThat(counts(router)).containsExactly("evalsha no-script 5", "exec aborted 1");
    }

    @Test
    void incompatibleCommandsWarnWithoutRevealingKeysOrValues() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, ", deny: [KEYS]");
        List<String> keys = router.keysWithDifferentOwners();
        fleet.callAllNodes("CONFIG SET masterauth secret");
        router.openClient().ask("RENAME", "x): secret; secret\u2028", "(secret");
        send(router, "RENAME x y, KEYS *, AUTH secret, MONITOR, SELECT 1, FLUSHDB, CONFIG SET masterauth secret2");
        send(router, "MULTI, SET " + keys.get(0) + " secret, SET " + keys.get(1) + " secret, EXEC");

        assertThat(counts(router))
                .containsExactlyInAnyOrder(
                        "rename cross-node 2",
                        "keys denied 1",
                        "auth no-users 1",
                        "monitor unsupported 1",
                        "select database 1",
                        "flushdb database 1",
                        "config|set unsupported 1",
                        "set cross-node 1",
                        "exec aborted 1");
        assertWarns(router, true);
        assertThat(router.get("/readyz").statusCode()).isEqualTo(200);
    }

    @Test
    void probesAndMistakesAreCountedWithoutAWarning() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, ", deny: [CONFIG], hotKeys: { names: shown }");
        send(
                router,
                "secret secret, SENTINEL MASTERS, CLIENT MAINT_NOTIFICATIONS ON, CLUSTER NODES, CONFIG GET timeout");
        send(router, "READONLY, HELLO 3 secret, HELLO 4, GET, PING 1 2, SCAN x, EXEC, EXEC 1, SELECT x");
        send(
                router,
                "EVAL secret -1, FCALL f x, ZUNION 0 k, LMPOP 0 k LEFT, XREAD STREAMS a b 0, MULTI, MULTI, WATCH k");
        send(router, "SUBSCRIBE news, GET k");

        assertThat(counts(router))
                .contains("unknown invalid 3", "cluster|nodes probe 1", "ping invalid 1", "get invalid 2");
        assertWarns(router, false);
    }

    @Test
    @Tag("long")
    void capabilityProbeOfValkeyClientsRaisesNoWarning() throws Exception {
        RedisServer valkey = fleet.add(RedisServer.start(OtherServers.valkey()));
        fleet.writeTopology(Revision.of(Topology.of(RingRule.NATIVE, List.of(TestFleet.node("a", valkey.port())))));
        ServedRouter router = ServedRouter.start(fleet, fleet.topologyFile(), "");
        TestClient client = router.openClient();
        await().until(() -> client.call("CLIENT CAPA redirect").contains("is refused")); // once it has been discovered
        assertThat(counts(router)).contains("client|capa probe 1");
        assertWarns(router, false);
    }

    @Test
    void oversizedRequestIsALimit() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, "");
        TestClient client = router.openClient();
        client.send("*999999999\r\n".getBytes(StandardCharsets.US_ASCII));
        client.read();

        assertThat(counts(router)).containsExactly("unknown limit 1");
    }

    @Test
    void errorsOfServersAreNotCounted() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, "");
        fleet.callAllNodes("ACL SETUSER default -lpush -mget -randomkey -subscribe");
        assertThat(router.openClient().ask("EVAL", "return {err='CROSSNODE x'}", "0"))
                .startsWith("-CROSSNODE");
        send(router, "SET k v, INCR k, MGET a b c d, RANDOMKEY, MULTI, LPUSH k v, EXEC, SUBSCRIBE news");

        assertThat(counts(router)).isEmpty();
    }

    @Test
    @Tag("long")
    void scriptThatImitatesTheRouterIsNeitherARejectionNorALostReply() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, "");
        router.serve(ReplicationBootstrap.initialize(
                router.revision().then(router.topology().withReplicas(2))));
        TestClient client = router.openClient();
        await().until(() -> client.call("MSET k v").equals("+OK\r\n"));
        String error = "TOOLARGE the router does not have enough memory";

        assertThat(client.ask("EVAL", "return {err='" + error + "'}", "1", "k")).isEqualTo("-" + error + "\r\n");

        assertThat(counts(router)).noneMatch(count -> count.startsWith("eval"));
        assertThat(router.listener().clients().meter().lostReplyCount()).isZero();
    }

    @Test
    @Tag("long")
    void outageCountsEachFailedCommandOnceWithoutAWarning() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, ", transactions: split, mget: partial");
        List<String> keys = router.keysWithDifferentOwners();
        String owner = router.owner(keys.get(0));
        fleet.kill(owner);
        router.await(owner, NodeState.DOWN);
        send(
                router,
                "GET %1$s, MGET %1$s %2$s, DEL %1$s %2$s, INFO, MULTI, GET %1$s, GET %2$s, EXEC"
                        .formatted(keys.get(0), keys.get(1)));
        TestClient worker = router.openClient();
        worker.send("BLPOP", keys.get(0), "1");
        assertThat(worker.isClosed()).isTrue();

        assertThat(counts(router))
                .containsExactlyInAnyOrder(
                        "get unavailable 1",
                        "mget unavailable 1",
                        "del unavailable 1",
                        "blpop disconnected 1",
                        "exec unavailable 1");
        assertWarns(router, false);
    }

    @Test
    @Tag("long")
    void replicationLimitIsCountedButAScriptErrorIsNot() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, ", replication: { largestKey: 1KB }");
        router.serve(ReplicationBootstrap.initialize(
                router.revision().then(router.topology().withReplicas(2))));
        TestClient client = router.openClient();
        await().until(() -> client.call("MSET secret v").equals("+OK\r\n"));
        send(router, "EVAL ( 1 secret, SET secret " + "v".repeat(2000));

        assertThat(counts(router))
                .filteredOn(count -> !count.startsWith("mset"))
                .containsExactly("set limit 1");
        assertWarns(router, true);
    }

    @Test
    @Tag("long")
    void crossSlotCommandsAreCounted() throws Exception {
        ServedRouter router = ServedRouter.start(
                fleet.newClusterRouter(fleet.startCluster(1, 0).name()));
        send(router, "RENAME secret1 secret2, MULTI, GET secret1, GET secret2");

        assertThat(counts(router)).containsExactly("get cross-slot 1", "rename cross-slot 1");
        assertWarns(router, true);
    }
}
