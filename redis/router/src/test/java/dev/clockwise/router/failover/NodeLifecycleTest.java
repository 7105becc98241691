package dev.clockwise.router.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.internal.fence.Fence;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.testing.MockDns;
import dev.clockwise.router.testing.ScriptedNode;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.Revision;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests how the router connects to nodes, disconnects from them, and tracks their health. Each of its two event loops
 * has one connection per node, which CLIENT LIST shows with the prefix {@code name=test/}.
 */
@Tag("long")
class NodeLifecycleTest {

    private static final String NULL = "$-1\r\n";
    private static final Checks FAST_CHECKS = new Checks(Duration.ofMillis(100), 2, 2);

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    /** Replies like a minimal Redis, except that {@code SET lost} gets no reply. */
    private static @Nullable String answer(int connection, List<String> command) {
        return switch (command.get(0).toUpperCase(Locale.ROOT)) {
            case "PING" -> "+PONG\r\n";
            case "CLIENT" -> {
                String line = "id=" + (70 + connection) + " addr=10.1.2.3:" + connection + " laddr=x name=test\n";
                yield command.get(1).equals("INFO") ? "$" + line.length() + "\r\n" + line + "\r\n" : "+OK\r\n";
            }
            case "GET", "GETRANGE" -> NULL;
            case "SET" -> command.get(1).equals("lost") ? null : "+OK\r\n";
            default -> "-ERR unknown\r\n";
        };
    }

    /** Otherwise, a delayed command from the broken connection could run after commands from the new one. */
    @Test
    void brokenConnectionIsKilledBeforeTheNextOneServes() throws Exception {
        try (ScriptedNode node = new ScriptedNode(NodeLifecycleTest::answer);
                TestRouter router = fleet.newRouter(node.port())
                        .timeout(Duration.ofSeconds(2))
                        .start();
                TestClient client = router.openClient()) {
            assertThat(client.call("SET k 1")).isEqualTo("+OK\r\n");
            String brokenConnection = node.asked().stream()
                    .filter(line -> line.endsWith(" SET k 1"))
                    .map(line -> line.split(" ", 2)[0])
                    .findFirst()
                    .orElseThrow();
            assertThat(client.call("SET lost 1")).startsWith("-OUTCOMEUNKNOWN node \"a\" at");
            await().untilAsserted(() -> assertThat(client.call("SET k 2")).isEqualTo("+OK\r\n"));
            List<String> receivedCommands = node.asked();
            int lastSetIndex = receivedCommands.size() - 1;
            while (!receivedCommands.get(lastSetIndex).endsWith(" SET k 2")) {
                lastSetIndex--;
            }
            String nextConnection = receivedCommands.get(lastSetIndex).split(" ", 2)[0];
            assertThat(nextConnection).isNotEqualTo(brokenConnection);
            // The scripted node reports 70 plus the connection number as the client ID.
            String killCommand = " CLIENT KILL ID " + (70 + Integer.parseInt(brokenConnection)) + " ADDR 10.1.2.3:"
                    + brokenConnection;
            assertThat(receivedCommands.subList(0, lastSetIndex)).anyMatch(line -> line.endsWith(killCommand));
        }
    }

    @Test
    void missingNodePasswordIsReported() throws Exception {
        RedisServer node = fleet.startServer();
        try (TestClient direct = node.connect()) {
            assertThat(direct.call("CONFIG SET requirepass sesame")).isEqualTo("+OK\r\n");
        }
        try (TestRouter router = fleet.startRouter(node.port());
                TestClient client = router.openClient()) {
            await().untilAsserted(() -> assertThat(client.call("SET k 1"))
                    .contains(
                            "it requires a password: write redis://:PASSWORD@HOST:PORT",
                            "nodes.passwordFile",
                            "--nodes-password-file"));
        }
    }

    @Test
    void clientsCannotAccessTheFenceKey() throws Exception {
        RedisServer serverA = fleet.startServer();
        RedisServer serverB = fleet.startServer();
        TestRouter router = fleet.startRouter(serverA.port(), serverB.port());
        TestClient client = router.openClient();
        for (String command : List.of(
                "SET KEY 9", "GET KEY", "MSET a 1 KEY 2 b 3", "DEL KEY", "RENAME a KEY", "BLPOP KEY 1", "SET KEY 1")) {
            assertThat(client.call(command.replace("KEY", Fence.KEY)))
                    .as(command)
                    .startsWith("-ERR key 'clockwise:fence' is reserved");
        }
        assertThat(client.call("MULTI")).isEqualTo("+OK\r\n");
        assertThat(client.call("SET " + Fence.KEY + " 1")).startsWith("-ERR key 'clockwise:fence' is reserved");
        assertThat(client.call("EXEC")).startsWith("-EXECABORT");
        assertThat(client.call("DBSIZE")).isEqualTo(":0\r\n");
    }

    @Test
    void aNodeOfANewTopologyIsConnectedToBeforeItServes() throws Exception {
        RedisServer serverA = fleet.startServer();
        RedisServer serverB = fleet.startServer();
        TestRouter router = fleet.startRouter(serverA.port());
        TestClient direct = fleet.add(serverB.connect());
        router.serve(router.topology().plus(TestFleet.node("b", serverB.port())));
        String clientList = direct.call("CLIENT LIST");
        assertThat(clientList.lines().filter(line -> line.contains(" name=test/")))
                .as(clientList)
                .hasSizeGreaterThanOrEqualTo(2); // command discovery briefly adds a connection
    }

    /** The third topology arrives while the second is still waiting for an unresponsive node, and supersedes it. */
    @Test
    void nodeOfASupersededTopologyIsConnectedOnlyOnce() throws Exception {
        try (RedisServer serverA = fleet.startServer();
                RedisServer serverB = fleet.startServer();
                ScriptedNode silentNode = new ScriptedNode((connection, command) -> null);
                TestRouter router = fleet.startRouter(serverA.port());
                TestClient direct = serverB.connect()) {
            Topology withNodeB = router.topology().plus(TestFleet.node("b", serverB.port()));
            Topology supersededTopology = withNodeB.plus(TestFleet.node("c", silentNode.port()));
            router.publish(Revision.of(supersededTopology));
            await().until(() -> silentNode.asked().size() > 1);
            router.serve(supersededTopology.minus("c"));
            await().untilAsserted(() -> assertThat(direct.call("CLIENT LIST").lines())
                    .filteredOn(line -> line.contains(" name=test/"))
                    .hasSize(2));
        }
    }

    /** The router parses replies to merge them, so it must tolerate a server that does not reply like Redis. */
    @Test
    void malformedNodeReplyBecomesAClientError() throws Exception {
        try (ScriptedNode faultyNode = new ScriptedNode((connection, command) -> switch (command.get(0)) {
                    case "SCAN" -> "*2\r\n$3\r\nfoo\r\n*0\r\n";
                    case "INFO" -> "$12\r\ndb0:keys=1,b\r\n";
                    default -> NodeLifecycleTest.answer(connection, command);
                });
                ScriptedNode otherNode =
                        new ScriptedNode((connection, command) -> command.get(0).equals("INFO")
                                ? "$12\r\ndb0:keys=1,b\r\n"
                                : NodeLifecycleTest.answer(connection, command));
                TestRouter router = fleet.startRouter(faultyNode.port(), otherNode.port());
                TestClient client = router.openClient()) {
            assertThat(client.call("SCAN 0")).startsWith("-ERR unexpected reply from a node");
            assertThat(client.call("INFO")).startsWith("$").contains("db0:keys=2\r\n");
            assertThat(client.call("GET k")).isEqualTo(NULL);
        }
    }

    @Test
    void unresponsiveNewNodeDelaysTheTopologyOnlyBriefly() throws Exception {
        RedisServer serverA = fleet.startServer();
        ScriptedNode silentNode = fleet.add(new ScriptedNode((connection, command) -> null));
        TestRouter router = fleet.startRouter(serverA.port());
        TestClient client = router.openClient();
        router.serve(router.topology().plus(TestFleet.node("b", silentNode.port())));
        assertThat(router.fleet().table().topology().nodes()).hasSize(2);
        assertThat(client.call("PING")).isEqualTo("+PONG\r\n");
    }

    @Test
    void hostNamesAreResolved() throws Exception {
        MockDns dns = fleet.add(new MockDns(fleet.folder(), Duration.ofSeconds(3)));
        RedisServer serverA = fleet.startServer();
        TestRouter router = fleet.startRouter(serverA.port());
        TestClient client = router.openClient();
        dns.writeHostsFile("127.0.0.1 localhost");
        Node nodeWithHostName = Node.of("a").withAddress("redis://localhost:" + serverA.port());
        router.serve(router.topology().with(nodeWithHostName));
        assertThat(client.call("SET k 1")).isEqualTo("+OK\r\n");
        Node unresolvableNode = Node.of("a").withAddress("redis://no-such-name.invalid:" + serverA.port());
        router.serve(router.topology().with(unresolvableNode));
        client.send("SET", "k", "1");
        assertThat(client.isClosed()).isTrue();
        router.awaitReason("a", "no-such-name.invalid");
    }

    @Test
    void healthChecksMarkANodeDownAndUpAgain() throws Exception {
        RedisServer originalServer = fleet.startServer();
        int port = originalServer.port();
        TestRouter router = fleet.newRouter(port)
                .options(options -> options.withChecks(FAST_CHECKS))
                .start();
        originalServer.close();
        router.await("a", NodeState.DOWN);
        await().untilAsserted(
                        () -> assertThat(router.fleet().statuses().get(0).why()).contains("Connection refused"));
        try (RedisServer restartedServer = RedisServer.start(port)) {
            router.await("a", NodeState.UP);
            assertThat(restartedServer.port()).isEqualTo(port);
        }
    }

    @Test
    void aNodeThatAnswersChecksWithErrorsIsDown() throws Exception {
        ScriptedNode loadingNode = fleet.add(
                new ScriptedNode((connection, command) -> command.get(0).equals("PING")
                        ? "-LOADING Redis is loading the dataset in memory\r\n"
                        : answer(connection, command)));
        TestRouter router = fleet.newRouter(loadingNode.port())
                .options(options -> options.withChecks(FAST_CHECKS))
                .start();
        router.await("a", NodeState.DOWN);
        assertThat(router.fleet().statuses().get(0).why()).contains("LOADING");
    }
}
