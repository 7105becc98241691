package dev.clockwise.router.commands;

import static dev.clockwise.testkit.Waits.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.clockwise.Node;
import dev.clockwise.local.LocalCluster;
import dev.clockwise.router.Router;
import dev.clockwise.router.fleet.ReadPolicy;
import dev.clockwise.router.internal.fence.Sha1;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.internal.route.MultiKeyRule;
import dev.clockwise.router.internal.script.GuardMode;
import dev.clockwise.router.testing.MonitoredPrimary;
import dev.clockwise.router.testing.ReplicatedRouter;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.OtherServers;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.wire.internal.reply.InfoReply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A script that a client has sent once keeps working on its connection, whichever server runs it. */
@Tag("long")
class ScriptAvailabilityTest {
    private static final String INCR = "return(redis.call('INCR',KEYS[1]))";
    private static final String SHA = sha(INCR);

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private static String sha(String script) {
        return Sha1.hex(script.getBytes(StandardCharsets.UTF_8));
    }

    /** Sends commands in one write, and returns their replies without line ends. */
    private static List<String> pipeline(TestClient client, String... lines) throws IOException {
        client.send((String.join("\r\n", lines).replace("'", "\\x27").replaceAll("return\\S+", "\"$0\"") + "\r\n")
                .getBytes(StandardCharsets.UTF_8));
        List<String> replies = new ArrayList<>();
        for (int i = 0; i < lines.length; i++) {
            replies.add(new String(client.read(), StandardCharsets.UTF_8)
                    .replace("\r\n", " ")
                    .strip());
        }
        return replies;
    }

    /** The commands after each call make it impossible to repeat the call unnoticed. */
    private static void assertRunsInOrder(TestClient client, String key) throws IOException {
        String call = "EVALSHA " + SHA + " 1 " + key;
        assertThat(pipeline(client, "SET " + key + " 0", call, "INCRBY " + key + " 10", call, "INCR " + key))
                .containsExactly("+OK", ":1", ":11", ":12", ":13");
    }

    private static void assertRunsInTransaction(TestClient client, String key) throws IOException {
        String call = "EVALSHA " + SHA + " 1 " + key;
        assertThat(pipeline(client, "MULTI", "SET " + key + " 0", call, call, "EXEC"))
                .endsWith("*3 +OK :1 :2");
    }

    /** Sends distinct scripts of about the given size. */
    private static void sendOneOffs(TestClient client, int count, int bytes) throws IOException {
        for (int first = 0; first < count; first += 100) {
            String prefix = "EVAL return(1)--" + "x".repeat(bytes) + client.localPort() + ":";
            String[] lines = IntStream.range(first, first + 100)
                    .mapToObj(i -> prefix + i + " 1 k")
                    .toArray(String[]::new);
            assertThat(pipeline(client, lines)).containsOnly(":1");
        }
    }

    /** Calls the script until node {@code a} runs its copy. */
    private void awaitCopy(TestClient client) {
        fleet.callNode("a", "CONFIG RESETSTAT");
        until(() -> client.call("EVALSHA " + SHA + " 1 other").startsWith(":")
                && fleet.callNode("a", "INFO commandstats").matches("(?s).*cmdstat_evalsha:[^\\r]*failed_calls=0.*"));
    }

    private static TestClient openWithScript(TestRouter router) throws IOException {
        TestClient client = router.openClient();
        assertThat(client.ask("EVAL", INCR, "1", "first")).isEqualTo(":1\r\n");
        return client;
    }

    @Test
    void aScriptFollowsItsKeysToANewNodeButOneOffsDoNot() throws Exception {
        TestRouter router = fleet.startRouter(fleet.startNodes(1));
        TestClient client = openWithScript(router);
        client.call("EVAL return(0) 1 k");
        String loaded = client.call("SCRIPT LOAD return(5)").lines().toList().get(1);

        router.serve(router.topology().plus(fleet.startNode("b")).minus("a"));

        assertRunsInTransaction(client, "k");
        until(() -> fleet.callNode("b", "SCRIPT EXISTS " + loaded).endsWith(":1\r\n"));
        assertThat(fleet.callNode("b", "SCRIPT EXISTS " + sha("return(0)"))).endsWith(":0\r\n");
    }

    @Test
    void aScriptSurvivesARestartOfItsNode() throws Exception {
        TestRouter router = fleet.startRouter(fleet.startNodes(1));
        TestClient client = openWithScript(router);
        assertRunsInOrder(client, "k");

        fleet.kill("a");
        fleet.restart("a");
        router.awaitReply("DEL k", ":");
        router.await("a", NodeState.UP);

        assertRunsInOrder(client, "k");
    }

    @Test
    @Tag("exhaustive")
    void aScriptSurvivesASentinelFailover() throws Exception {
        MonitoredPrimary group = new MonitoredPrimary(fleet, 30_000);
        TestClient client = openWithScript(fleet.startRouter(List.of(group.node("a"))));
        assertRunsInOrder(client, "k");
        RedisServer oldPrimary = group.primary();

        group.failOver();
        group.awaitSuccessor(oldPrimary);

        assertRunsInOrder(client, "k");
        assertRunsInTransaction(client, "k");
    }

    @Test
    void aScriptFollowsClusterRedirects() throws Exception {
        LocalCluster cluster = fleet.startCluster(3, 0);
        TestClient client =
                openWithScript(fleet.newClusterRouter(cluster.name()).start());
        List<TestClient> primaries = new ArrayList<>();
        for (var primary : cluster.primaries()) {
            primaries.add(fleet.add(new TestClient(primary.port())));
        }
        TestClient source = primaries.get(0);
        TestClient target = primaries.get(1);
        String targetId = target.call("CLUSTER MYID").lines().toList().get(1);
        String slot = "CLUSTER SETSLOT "
                + source.call("CLUSTER KEYSLOT b").substring(1).strip();
        assertThat(source.call("DEL b")).isEqualTo(":0\r\n");
        assertRunsInOrder(client, "b");
        client.call("DEL b");
        target.call("SCRIPT FLUSH");

        target.call(slot + " IMPORTING "
                + source.call("CLUSTER MYID").lines().toList().get(1));
        assertThat(source.call(slot + " MIGRATING " + targetId)).isEqualTo("+OK\r\n");

        assertRunsInOrder(client, "b");
        target.call("SCRIPT FLUSH");
        assertRunsInTransaction(client, "b");
        assertThat(source.call("GET b")).startsWith("-ASK");
    }

    @Test
    void aReadOnlyScriptRunsOnARingReplica() throws Exception {
        assumeTrue(RedisServer.version().isAtLeast(7, 0), "needs Redis 7.0");
        ReplicatedRouter router = fleet.newRouter(fleet.startNodes(2))
                .options(options -> options.withReadPolicy(ReadPolicy.of(ReadPolicy.From.REPLICA)))
                .startReplicated(2);
        TestClient client = router.openClient();
        String replica = router.holders("k").get(1);
        assertThat(pipeline(client, "MULTI", "EVAL_RO return(7) 1 k", "EXEC")).endsWith("*1 :7");

        until(() -> {
            assertThat(client.call("EVALSHA_RO " + sha("return(7)") + " 1 k")).isEqualTo(":7\r\n");
            return fleet.callNode(replica, "INFO commandstats").contains("cmdstat_evalsha_ro:");
        });

        assertThat(fleet.callNode(replica, "INFO commandstats"))
                .containsPattern("cmdstat_eval_ro:calls=.*failed_calls=0")
                .containsPattern("cmdstat_evalsha_ro:calls=.*failed_calls=0");
    }

    @Test
    void aScriptSurvivesEvictionByRedis8() throws Exception {
        assertSurvivesEviction(fleet.add(RedisServer.start(OtherServers.redis8())));
    }

    @Test
    @Tag("exhaustive")
    void aScriptSurvivesEvictionByValkey() throws Exception {
        assertSurvivesEviction(fleet.add(RedisServer.start(OtherServers.valkey())));
    }

    private void assertSurvivesEviction(RedisServer server) throws IOException {
        TestClient client = openWithScript(fleet.startRouter(server.port()));
        for (int round = 0; round < 2; round++) {
            sendOneOffs(fleet.add(server.connect()), 600, 0);
            assertThat(server.call("INFO stats")).containsPattern("evicted_scripts:[1-9]");
            assertRunsInOrder(client, "k");
        }
    }

    @Test
    void anUnusedScriptSurvivesAFloodOfOneOffs() throws Exception {
        TestRouter router = fleet.startRouter(fleet.startNodes(1));
        TestClient client = openWithScript(router);

        sendOneOffs(router.openClient(), 500, 40_000);
        fleet.callNode("a", "SCRIPT FLUSH");

        assertRunsInTransaction(client, "k");
        assertRunsInOrder(client, "k");
    }

    @Test
    void repeatedCallsDoNotResendTheBody() throws Exception {
        TestClient client = openWithScript(fleet.startRouter(fleet.startNodes(1)));
        awaitCopy(client);
        fleet.callNode("a", "CONFIG RESETSTAT");

        assertRunsInOrder(client, "k");
        assertRunsInTransaction(client, "k");

        assertThat(fleet.callNode("a", "INFO commandstats")).contains("cmdstat_evalsha:calls=3,");
    }

    @Test
    void aCallIsRepeatedAfterADirectFlushUnlessThatWouldReorderIt() throws Exception {
        TestClient client = openWithScript(fleet.startRouter(fleet.startNodes(1)));
        String call = "EVALSHA " + SHA + " 1 k";
        assertRunsInOrder(client, "k");
        awaitCopy(client);

        fleet.callNode("a", "SCRIPT FLUSH");
        assertThat(client.call(call)).isEqualTo(":14\r\n");
        assertRunsInOrder(client, "k");
        awaitCopy(client);

        fleet.callNode("a", "SCRIPT FLUSH");
        List<String> replies = pipeline(client, call, "INCRBY k 10");
        assertThat(replies.get(0)).startsWith("-NOSCRIPT");
        assertThat(replies.get(1)).isEqualTo(":23");
        assertRunsInOrder(client, "k");

        fleet.callNode("a", "SCRIPT FLUSH");
        client.ask("SCRIPT", "LOAD", INCR);
        assertRunsInOrder(client, "k");
    }

    @Test
    void aPipelineAfterScriptExistsRunsAlthoughAnotherRouterHasFlushedTheScript() throws Exception {
        List<Node> nodes = fleet.startNodes(1);
        TestClient client = openWithScript(fleet.startRouter(nodes));
        awaitCopy(client);
        assertThat(fleet.startRouter(nodes).openClient().call("SCRIPT FLUSH")).isEqualTo("+OK\r\n");

        assertThat(client.call("SCRIPT EXISTS " + SHA)).isEqualTo("*1\r\n:1\r\n");

        String[] lines = IntStream.range(0, 200)
                .mapToObj(i -> i % 2 == 0 ? "EVALSHA " + SHA + " 1 k" : "INCR k")
                .toArray(String[]::new);
        assertThat(pipeline(client, lines))
                .isEqualTo(IntStream.rangeClosed(1, 200).mapToObj(i -> ":" + i).toList());
    }

    @Test
    void aScriptThatReturnsNoscriptRunsOnce() throws Exception {
        TestClient client = fleet.newRouter(fleet.startNodes(1))
                .scriptGuard(GuardMode.OFF, MultiKeyRule.SAME_TAG)
                .start()
                .openClient();
        String script = "redis.call('INCR', KEYS[1]) return redis.error_reply('NOSCRIPT No matching script')";
        client.ask("SCRIPT", "LOAD", script);

        for (int i = 0; i < 20; i++) {
            assertThat(client.call("EVALSHA " + sha(script) + " 1 k")).isEqualTo("-NOSCRIPT No matching script\r\n");
        }

        assertThat(client.call("GET k")).isEqualTo(TestClient.bulk("20"));
    }

    @Test
    void aScriptThatWasRejectedDoesNotExist() throws Exception {
        TestClient client = fleet.startRouter(fleet.startNodes(2)).openClient();
        assertThat(client.call("EVAL return(1) 2 x y")).startsWith("-CROSSNODE");
        fleet.callAllNodes("ACL SETUSER default -eval");
        assertThat(client.call("EVAL return(2) 1 x")).startsWith("-NOPERM");
        fleet.callAllNodes("ACL SETUSER default +eval");

        assertThat(client.call("SCRIPT EXISTS " + sha("return(1)") + " " + sha("return(2)")))
                .isEqualTo("*2\r\n:0\r\n:0\r\n");
        assertThat(pipeline(client, "EVAL return(2) 1 x", "SCRIPT EXISTS " + sha("return(2)")))
                .containsExactly(":2", "*1 :1");

        pipeline(
                client,
                "MULTI",
                "SCRIPT LOAD return((",
                "SCRIPT LOAD return(3)",
                "EXEC",
                "MULTI",
                "EVAL return(4) 0",
                "DISCARD");
        assertThat(pipeline(
                        client, "SCRIPT EXISTS " + sha("return((") + " " + sha("return(3)") + " " + sha("return(4)")))
                .containsExactly("*3 :0 :1 :0");
    }

    @ParameterizedTest
    @CsvSource({"true, 12000, 2", "true, 2000, 6", "false, 2000, 6"})
    void generatedScriptsDoNotFillAServer(boolean redis8, int scripts, int calls) throws Exception {
        RedisServer server = fleet.add(RedisServer.start(
                redis8 ? OtherServers.redis8() : RedisServer.version(),
                "--maxmemory",
                "20mb",
                "--maxmemory-policy",
                "allkeys-lru"));
        TestClient client = fleet.startRouter(server.port()).openClient();
        client.call("SET kept v");

        for (int i = 0; i < scripts; i++) {
            String script = "return(" + i + ")--" + "x".repeat(1000);
            String[] lines = IntStream.range(0, calls)
                    .mapToObj(call -> (call == 0 ? "EVAL " + script : "EVALSHA " + sha(script)) + " 1 k")
                    .toArray(String[]::new);
            assertThat(pipeline(client, lines)).containsOnly(":" + i);
        }

        assertThat(InfoReply.parse(server.call("INFO memory")).number("used_memory_scripts"))
                .isLessThan(5 << 20);
        assertThat(server.call("INFO stats")).contains("evicted_keys:0\r\n");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aScriptOutlivesItsRouterAndThenItsServer(boolean loaded) throws Exception {
        List<Node> nodes = fleet.startNodes(1);
        TestRouter first = fleet.startRouter(nodes);
        assertThat(
                        loaded
                                ? first.openClient().ask("SCRIPT", "LOAD", INCR)
                                : first.openClient().ask("EVAL", INCR, "1", "k"))
                .doesNotStartWith("-");
        until(() -> fleet.callNode("a", "HKEYS clockwise:replication:guards").contains(SHA));
        first.close();
        TestRouter second = fleet.startRouter(nodes);

        second.serve(second.topology().plus(fleet.startNode("b")));
        second.openClient().call("SCRIPT EXISTS " + "0".repeat(40)); // waits for the store
        second.serve(second.topology().minus("a"));
        fleet.kill("a");

        assertRunsInTransaction(second.openClient(), "k");
        until(() -> fleet.callNode("b", "HKEYS clockwise:replication:guards").contains(SHA));
    }

    @Test
    void anotherRouterFindsALoadedScriptAtOnceAndARouterRestoresItAfterAFlush() throws Exception {
        List<Node> nodes = fleet.startNodes(2);
        TestClient loader = fleet.startRouter(nodes).openClient();
        TestClient caller = fleet.startRouter(nodes).openClient();

        for (int i = 0; i < 20; i++) {
            loader.call("SCRIPT LOAD return(" + i + ")");
            assertThat(caller.call("EVALSHA " + sha("return(" + i + ")") + " 0"))
                    .isEqualTo(":" + i + "\r\n");
        }

        assertThat(loader.call("DBSIZE") + loader.call("KEYS *") + loader.call("FLUSHALL"))
                .isEqualTo(":0\r\n*0\r\n+OK\r\n");
        until(() -> fleet.callNode("b", "HLEN clockwise:replication:guards").equals(":20\r\n"));
    }

    @Test
    void aFloodOfLoadedScriptsStaysWithinTheStoresLimitAndSparesEarlierOnes() throws Exception {
        TestClient client = fleet.startRouter(fleet.startNodes(1)).openClient();
        client.ask("SCRIPT", "LOAD", INCR);

        for (int i = 0; i < 300; i++) {
            client.call("SCRIPT LOAD return(" + i + ")--" + "x".repeat(20_000));
        }

        assertThat(fleet.callNode("a", "HKEYS clockwise:replication:guards"))
                .contains(SHA)
                .startsWith("*105\r\n");
        assertThat(client.call("SCRIPT FLUSH")).isEqualTo("+OK\r\n");
        assertThat(fleet.callNode("a", "EXISTS clockwise:replication:guards")).isEqualTo(":0\r\n");
    }

    @Test
    void aScriptRunsOnANodeThatDeniesScriptLoad() throws Exception {
        TestClient client =
                openWithScript(fleet.startRouter(fleet.startNodes(1, "--rename-command", "SCRIPT", "HIDDEN")));
        assertRunsInOrder(client, "k");
        fleet.callNode("a", "HIDDEN FLUSH");
        assertRunsInOrder(client, "k");
    }

    @Test
    void aScriptFlushThatTheNodesRefuseForgetsNothing() throws Exception {
        TestClient client =
                openWithScript(fleet.startRouter(fleet.startNodes(1, "--rename-command", "SCRIPT", "HIDDEN")));
        assertThat(client.call("SCRIPT FLUSH")).startsWith("-");
        fleet.callNode("a", "HIDDEN FLUSH");
        assertRunsInTransaction(client, "k");
    }

    @Test
    void largeArgumentsReachTheScriptInBothFormsOfACall() throws Exception {
        TestClient client = fleet.startRouter(fleet.startNodes(1)).openClient();
        String echo = "return ARGV[1]";
        String large = "x".repeat(100_000) + "y";
        client.ask("EVAL", echo, "1", "k", "small");
        for (int i = 0; i < 3; i++) {
            assertThat(client.ask("EVALSHA", sha(echo), "1", "k", large)).isEqualTo(TestClient.bulk(large));
        }
    }

    @Test
    void scriptExistsIgnoresAScriptThatOnlyTheServerHas() throws Exception {
        TestRouter router = fleet.startRouter(fleet.startNodes(1));
        TestClient client = router.openClient();
        fleet.callNode("a", "SCRIPT LOAD " + INCR);

        assertThat(client.call("SCRIPT EXISTS " + SHA)).isEqualTo("*1\r\n:0\r\n");
        router.awaitReply("EVALSHA " + SHA + " 1 k", ":");
        assertRunsInOrder(client, "k");
    }

    @Test
    void callsOfAScriptThatOnlyTheServerHasStopLookingForIt() throws Exception {
        TestClient client = fleet.newRouter(fleet.startNodes(1))
                .scriptGuard(GuardMode.OFF, MultiKeyRule.SAME_TAG)
                .start()
                .openClient();
        fleet.callNode("a", "SCRIPT LOAD " + INCR);

        until(() -> {
            fleet.callNode("a", "CONFIG RESETSTAT");
            assertRunsInOrder(client, "k");
            return !fleet.callNode("a", "INFO commandstats").contains("hkeys");
        });
    }

    @Test
    void theJavaClientRunsAScriptOnEveryNode() throws Exception {
        fleet.startRouter(fleet.startNodes(3));
        TopologySource source = fleet.add(TopologySource.open(fleet.topologyFile()));
        Router router = fleet.add(Router.connect(source, TestFleet.routerOptions("test")));
        router.send("EVAL", INCR, "1", "first").join();

        for (int i = 0; i < 20; i++) {
            assertThat(router.send("EVALSHA", SHA, "1", "k" + i).join()).hasToString("1");
        }
    }
}
