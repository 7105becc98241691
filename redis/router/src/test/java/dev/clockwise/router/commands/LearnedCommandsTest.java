package dev.clockwise.router.commands;

import static dev.clockwise.router.testing.CustomCommandServer.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.testing.CustomCommandServer;
import dev.clockwise.router.testing.ReplicatedRouter;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how the router discovers additional commands from the COMMAND replies of its nodes. The arguments of {@code
 * command} are the name, the arity, a flag, and the positions of the first and last key.
 */
class LearnedCommandsTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private static String awaitReply(TestClient client, String line, String expectedStart) throws IOException {
        long deadline = System.nanoTime() + Waits.TIMEOUT.toNanos();
        String reply = client.call(line);
        while (!reply.startsWith(expectedStart) && System.nanoTime() < deadline) {
            reply = client.call(line);
        }
        assertThat(reply).as(line).startsWith(expectedStart);
        return reply;
    }

    private static String owner(TestRouter router, String key) {
        return router.fleet().table().placement().owner(key).id();
    }

    private static String keyOf(TestRouter router, String node) {
        for (int i = 0; ; i++) {
            if (owner(router, "k" + i).equals(node)) {
                return "k" + i;
            }
        }
    }

    @Test
    void commandDiscoveredOnOneNodeIsRoutedByItsKey() throws Exception {
        CustomCommandServer nodeA = fleet.add(new CustomCommandServer("*1\r\n" + command("foo.set", 3, "write", 1, 1)));
        CustomCommandServer nodeB = fleet.add(new CustomCommandServer("-NOPERM this user has no permissions\r\n"));
        TestRouter router = fleet.startRouter(nodeA.port(), nodeB.port());
        TestClient client = router.openClient();
        String keyOnA = keyOf(router, "a");
        String keyOnB = keyOf(router, "b");
        awaitReply(client, "FOO.SET " + keyOnA + " value", "+FOO");
        awaitReply(client, "foo.set " + keyOnB + " value", "+FOO");
        assertThat(nodeA.came()).containsOnly("foo.set " + keyOnA);
        assertThat(nodeB.came()).containsOnly("foo.set " + keyOnB);
        assertThat(client.call("FOO.SET " + keyOnA))
                .isEqualTo("-ERR wrong number of arguments for 'foo.set' command\r\n");
        assertThat(client.call("FOO.NONE k")).startsWith("-ERR unknown command 'FOO.NONE'");
        // The node received COMMAND only once.
        assertThat(nodeA.questions()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"FOO.SET k value", "ZRANK k member WITHSCORE"})
    void commandWaitsUntilTheNodesHaveListedTheirs(String command) throws Exception {
        CustomCommandServer node = fleet.add(new CustomCommandServer(
                "*2\r\n" + command("foo.set", 3, "write", 1, 1) + command("zrank", -3, "readonly", 1, 1)));
        FaultProxy slow = fleet.add(FaultProxy.start(node.port()));
        slow.setFault(NetworkFault.slow(Duration.ofMillis(50), 1 << 20));
        TestClient client =
                fleet.newRouter(slow.port()).withoutWaiting().start().openClient();

        assertThat(client.call(command)).startsWith("+");
    }

    @Test
    @Tag("long")
    void noCommandIsUnknownUntilANodeHasBeenReached() throws Exception {
        CustomCommandServer node = fleet.add(new CustomCommandServer("*1\r\n" + command("foo.set", 3, "write", 1, 1)));
        FaultProxy proxy = fleet.add(FaultProxy.start(node.port()));
        proxy.setFault(NetworkFault.REFUSING);
        TestRouter router = fleet.newRouter(proxy.port()).withoutWaiting().start();
        TestClient early = router.openClient();
        early.send("FOO.SET", "k", "value");
        assertThat(early.isClosed()).isTrue();

        proxy.setFault(NetworkFault.NONE);
        router.await("a", NodeState.UP);

        assertThat(router.openClient().call("FOO.SET k value")).isEqualTo("+FOO\r\n");
    }

    @Test
    void aNewerNodeMayTakeMoreArgumentsButNoMoreKeys() throws Exception {
        String commandSpecs = command("zrank", -3, "readonly", 1, 1)
                + command("strlen", -2, "readonly", 1, -1)
                + command("foo.set", 3, "write", 1, 1);
        CustomCommandServer nodeA = fleet.add(new CustomCommandServer("*3\r\n" + commandSpecs));
        TestRouter router = fleet.startRouter(nodeA.port());
        TestClient client = router.openClient();
        awaitReply(client, "FOO.SET k value", "+FOO");
        assertThat(client.call("ZRANK k member WITHSCORE")).doesNotStartWith("-");
        assertThat(client.call("ZRANK k")).startsWith("-ERR wrong number of arguments");
        assertThat(client.call("STRLEN k other")).startsWith("-ERR wrong number of arguments");
    }

    /** Redis 6.2 lists {@code post} and {@code host:} in its COMMAND reply. */
    @Test
    void httpKeywordsAreNeverAddedAsCommands() throws Exception {
        String commandSpecs = command("post", -1, "readonly", 0, 0)
                + command("host:", -1, "readonly", 0, 0)
                + command("foo.set", 3, "write", 1, 1);
        try (CustomCommandServer nodeA = new CustomCommandServer("*3\r\n" + commandSpecs);
                TestRouter router = fleet.startRouter(nodeA.port())) {
            for (String line : List.of("POST / HTTP/1.1", "Host: x")) {
                try (TestClient browser = router.openClient()) {
                    awaitReply(browser, "FOO.SET k value", "+FOO");
                    assertThat(browser.call(line)).startsWith("-ERR this is a Redis port, not an HTTP port");
                    assertThat(browser.isClosed()).isTrue();
                }
            }
        }
    }

    @Test
    void commandIsRejectedIfNodesDisagreeOnItsKeys() throws Exception {
        CustomCommandServer nodeA = fleet.add(new CustomCommandServer("*1\r\n" + command("foo.set", 3, "write", 1, 1)));
        CustomCommandServer nodeB = fleet.add(new CustomCommandServer("*1\r\n" + command("foo.set", 3, "write", 2, 2)));
        TestRouter router = fleet.startRouter(nodeA.port(), nodeB.port());
        TestClient client = router.openClient();
        assertThat(awaitReply(client, "FOO.SET k value", "-ERR command 'foo.set' is refused: nodes '"))
                .endsWith("disagree about where its keys are\r\n");
    }

    @Test
    void commandsOfAJoiningNodeAreDiscovered() throws Exception {
        CustomCommandServer nodeA = fleet.add(new CustomCommandServer("*0\r\n"));
        CustomCommandServer nodeB = fleet.add(new CustomCommandServer(
                "*2\r\n" + command("foo.set", 3, "write", 1, 1) + command("get", 3, "write", 2, 2)));
        TestRouter router = fleet.startRouter(nodeA.port());
        TestClient client = router.openClient();
        assertThat(client.call("FOO.SET k value")).startsWith("-ERR unknown command");
        router.serve(router.topology().plus(TestFleet.node("b", nodeB.port())));
        awaitReply(client, "FOO.SET k value", "+FOO");
        assertThat(client.call("GET k")).isEqualTo("$-1\r\n");
        await().untilAsserted(() -> assertThat(nodeA.questions()).isEqualTo(1));
        assertThat(nodeB.questions()).isEqualTo(1);
    }

    @Test
    void malformedCommandReplyIsIgnored() throws Exception {
        CustomCommandServer nodeA = fleet.add(new CustomCommandServer("*1\r\n" + command("foo.set", 3, "write", 1, 1)));
        CustomCommandServer nodeB = fleet.add(new CustomCommandServer("garbage\r\n"));
        CustomCommandServer nodeC = fleet.add(new CustomCommandServer(":12\r\n"));
        TestRouter router = fleet.startRouter(nodeA.port(), nodeB.port(), nodeC.port());
        TestClient client = router.openClient();
        for (String node : List.of("a", "b", "c")) {
            awaitReply(client, "FOO.SET " + keyOf(router, node) + " value", "+FOO");
            assertThat(client.call("GET " + keyOf(router, node))).isEqualTo("$-1\r\n");
        }
    }

    @Test
    void aServerThatIsUpgradedInPlaceIsAskedAgain() throws Exception {
        CustomCommandServer nodeA = fleet.add(new CustomCommandServer("*1\r\n" + command("foo.old", 2, "write", 1, 1)));
        CustomCommandServer nodeB = fleet.add(new CustomCommandServer("*0\r\n"));
        TestRouter router = fleet.startRouter(nodeA.port(), nodeB.port());
        TestClient client = router.openClient();
        nodeB.restart("8.10.0", "*0\r\n");
        awaitReply(client, "FOO.OLD k", "+FOO");
        assertThat(client.call("FOO.SET k value")).startsWith("-ERR unknown command");
        nodeA.restart("8.8.0", "*1\r\n" + command("foo.set", 3, "write", 1, 1));
        awaitReply(client, "FOO.SET k value", "+FOO");
        await().untilAsserted(() -> assertThat(client.call("HELLO")).contains("8.8.0"));
    }

    /** Redis 8 declares no key for a search, and older releases of the module declare the index as one. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void searchCommandsWorkOnlyOnOneNode(int key) throws Exception {
        String specs =
                "*2\r\n" + command("FT.SEARCH", -1, "readonly", key, key) + command("FT.SUGLEN", -1, "readonly", 1, 1);
        int port = fleet.add(new CustomCommandServer(specs)).port();
        awaitReply(fleet.newFleet().startRouter(port).openClient(), "FT.SEARCH index word", "+OK");
        TestClient client = fleet.startRouter(
                        port, fleet.add(new CustomCommandServer(specs)).port())
                .openClient();
        awaitReply(client, "FT.SUGLEN dictionary", "+OK");
        assertThat(client.call("FT.SEARCH index word")).startsWith("-ERR command 'ft.search' is refused");
        client.call("MULTI");
        assertThat(client.call("FT.SEARCH index word")).contains("is refused");
        assertThat(client.call("EXEC")).startsWith("-EXECABORT");
    }

    /** Each module declares only the first argument as a key. {@code @} is a key on node a, and {@code #} the other key. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "JSON.MGET @ # $.name",
                "JSON.MSET @ $ 1 # $ 2",
                "CMS.MERGE @ 2 @ # WEIGHTS 1 2",
                "TDIGEST.MERGE @ 1 # OVERRIDE",
                "TS.CREATERULE @ # AGGREGATION avg 1000",
                "TS.DELETERULE @ #"
            })
    void moduleCommandsAreRoutedByTheKeysThatTheyDoNotDeclare(String line) throws Exception {
        String specs = "*1\r\n" + command(line.substring(0, line.indexOf(' ')), -1, "write", 1, 1);
        TestRouter router = fleet.startRouter(
                fleet.add(new CustomCommandServer(specs)).port(),
                fleet.add(new CustomCommandServer(specs)).port());
        TestClient client = router.openClient();
        String onNodeA = line.replace("@", keyOf(router, "a"));

        awaitReply(client, onNodeA.replace("#", keyOf(router, "a")), "+OK");
        assertThat(client.call(onNodeA.replace("#", keyOf(router, "b")))).startsWith("-CROSSNODE");
    }

    @Test
    @Tag("long")
    void compactionRulesAreRefusedWithReplication() throws Exception {
        ReplicatedRouter router = fleet.startReplicated(2, 1);
        CustomCommandServer withModule =
                fleet.add(new CustomCommandServer("*1\r\n" + command("ts.createrule", -6, "write", 1, 2)));
        TestClient client = router.openClient();
        router.serve(router.topology().plus(TestFleet.node("c", withModule.port())));
        awaitReply(client, "TS.CREATERULE", "-ERR wrong number");
        router.serve(router.topology().minus("c"));
        router.startReplication(topology -> topology.withReplicas(2));

        assertThat(client.call("TS.CREATERULE {t}raw {t}hourly AGGREGATION avg 1000"))
                .startsWith("-ERR command 'ts.createrule' is refused");
    }

    /** RedisTimeSeries 1.4 declares the filter as a key. */
    @Test
    void timeSeriesIndexQueryIsNotRoutedByItsFilter() throws Exception {
        CustomCommandServer node =
                fleet.add(new CustomCommandServer("*1\r\n" + command("ts.queryindex", -1, "readonly", 1, 1)));
        TestClient client = fleet.startRouter(node.port()).openClient();
        assertThat(awaitReply(client, "TS.QUERYINDEX room=1", "-ERR command")).contains("it has no keys");
    }

    @Test
    void timeSeriesReadIsRefusedOnlyIfItBlocks() throws Exception {
        CustomCommandServer node =
                fleet.add(new CustomCommandServer("*1\r\n" + command("ts.read", -3, "readonly", 1, 1)));
        TestClient client = fleet.startRouter(node.port()).openClient();
        awaitReply(client, "TS.READ block 0 MAX_COUNT 5", "+OK");
        assertThat(client.call("TS.READ k 0 BLOCK 0 1")).contains("with BLOCK is refused");
        assertThat(client.call("TS.READ k 0 MAX_COUNT 5 block 0 1")).contains("with BLOCK is refused");
    }
}
