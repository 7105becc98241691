package dev.clockwise.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.local.LocalCluster;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.document.ServerDocument;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.OtherServers;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.SentinelServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.internal.resp.ValueParser;
import dev.clockwise.wire.resp.Value;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * SLOWLOG, ROLE, ACL WHOAMI, MODULE LIST and CONFIG GET on each backend, in RESP2 and RESP3.
 */
@Tag("long")
class OperatorCommandsTest {

    private static final String OK = "+OK\r\n";
    private static final String USERS = ", users: [ { name: default, password: '" + ServedRouter.PASSWORD_HASH
            + "' }, { name: ops, password: '" + ServedRouter.PASSWORD_HASH + "' } ]";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @Test
    @Tag("every-redis")
    void standaloneNodesServeAllCommands() throws Exception {
        List<Integer> ports = startServers();
        fleet.writeTopology(Revision.of(TestFleet.ring(TestFleet.nodes(ports))));
        assertCommands("topology.yaml", ports);
    }

    @Test
    void replicatedNodesServeAllCommands() throws Exception {
        List<Integer> ports = startServers();
        fleet.writeTopology(ReplicationBootstrap.initialize(
                Revision.of(TestFleet.ring(TestFleet.nodes(ports)).withReplicas(2))));
        assertCommands("topology.yaml", ports);
    }

    @Test
    void nodesBehindSentinelServeAllCommands() throws Exception {
        RedisServer serverA = fleet.startServer();
        RedisServer serverB = fleet.startServer();
        String address = "redis-sentinel://127.0.0.1:"
                + fleet.startSentinel(
                                FreePorts.take(), serverA, "sentinel monitor b 127.0.0.1 " + serverB.port() + " 1")
                        .port();
        fleet.writeTopology(Revision.of(Topology.of(
                Node.of("a").withAddress(address + "/" + SentinelServer.PRIMARY_NAME),
                Node.of("b").withAddress(address + "/b"))));
        assertCommands("topology.yaml", List.of(serverA.port(), serverB.port()));
    }

    @Test
    void redisClusterServesAllCommands() throws Exception {
        LocalCluster cluster = fleet.startCluster(3, 0);
        assertCommands(
                cluster.name(),
                cluster.primaries().stream().map(LocalRedis::port).toList());
    }

    @Test
    void slowlogIsDeniedByDefaultAndTheErrorNamesTheRemedy() throws Exception {
        TestClient client = ServedRouter.startOnNewNodes(fleet, "").openClient();
        for (String command : List.of("SLOWLOG GET", "slowlog len", "SLOWLOG RESET")) {
            assertThat(client.call(command)).startsWith("-NOPERM ").contains("slowlogUsers", "--allow-slowlog");
        }
        assertThat(client.call("SLOWLOG HELP")).startsWith("*");
    }

    @Test
    void slowlogPermissionFollowsTheLastSuccessfulLogin() throws Exception {
        TestClient client = ServedRouter.startOnNewNodes(fleet, USERS + ", slowlogUsers: [ops]")
                .openClient();
        assertThat(client.call("ACL WHOAMI")).startsWith("-NOAUTH");
        client.call("HELLO 3 AUTH ops right");
        assertThat(value(client, "ACL WHOAMI")).hasToString("ops");
        assertThat(client.call("SLOWLOG LEN")).startsWith(":");

        client.call("RESET");
        assertThat(client.call("SLOWLOG LEN")).startsWith("-NOAUTH");
        client.send("AUTH ops right\r\nAUTH right\r\nAUTH ops wrong\r\nSLOWLOG LEN\r\n".getBytes(UTF_8));
        for (String reply : List.of(OK, OK, "-WRONGPASS", "-NOPERM")) {
            assertThat(client.read()).asString(UTF_8).startsWith(reply);
        }
        assertThat(value(client, "ACL WHOAMI")).hasToString("default");
        assertRefusedInTransaction(client);
    }

    @Test
    void slowlogUsersRejectsAnUnknownUser() {
        assertThatThrownBy(() -> document("t", USERS + ", slowlogUsers: [opz]"))
                .hasMessageContainingAll("opz", "default, ops");
        assertThatThrownBy(() -> document("t", ", slowlogUsers: [ops]")).hasMessageContainingAll("ops", "default");
    }

    @Test
    void aDeadNodeFailsSlowlogButNotTheRoutersOwnAnswers() throws Exception {
        ServedRouter.start(fleet.newRouter(fleet.startServer().port(), FreePorts.take()))
                .close();
        TestClient client = connect("topology.yaml");
        assertThat(client.call("SLOWLOG GET")).startsWith("-NODEDOWN node \"b\"");
        assertThat(client.call("SLOWLOG RESET")).contains("1 of 2 nodes");
        assertThat(value(client, "CONFIG GET databases cluster-enabled"))
                .hasToString("[databases, 1, cluster-enabled, no]");
    }

    @Test
    void moduleListHasTheModulesCommonToAllNodesAndNeedsNoAdminPermission() throws Exception {
        RedisServer serverA = fleet.add(RedisServer.start(OtherServers.redis8()));
        RedisServer serverB = fleet.add(RedisServer.start(OtherServers.redis8()));
        RedisServer valkey = fleet.add(RedisServer.start(OtherServers.valkey()));
        assertThat(fleet.add(serverA.connect()).call("ACL SETUSER default -module"))
                .isEqualTo(OK);
        ServedRouter router = ServedRouter.start(fleet.newRouter(serverA.port(), serverB.port()));
        TestClient client = router.openClient();
        TestClient direct = fleet.add(serverB.connect());
        for (String hello : List.of("HELLO 2", "HELLO 3")) {
            client.call(hello);
            direct.call(hello);
            assertThat(client.call("MODULE LIST")).contains("vectorset").isEqualTo(direct.call("MODULE LIST"));
        }
        router.serve(router.topology().with(TestFleet.node("b", valkey.port())).withEpoch(2));
        await().untilAsserted(() -> assertThat(client.call("MODULE LIST")).isEqualTo("*0\r\n"));
    }

    private List<Integer> startServers() throws Exception {
        return List.of(
                fleet.startServer().port(),
                fleet.startServer("--databases", "4").port());
    }

    private ServerDocument document(String topology, String fields) {
        return ServerDocument.parse(
                "clockwise: 1\nthreads: 1\nclusters: [ { name: c, listen: '127.0.0.1:0', topology: '" + topology + "'"
                        + fields + " } ]",
                fleet.folder().resolve("server.yaml"));
    }

    private TestClient connect(String topology) throws IOException {
        return ServedRouter.start(fleet, topology, ", slowlogUsers: [default]").openClient();
    }

    private void assertCommands(String topology, List<Integer> ports) throws IOException {
        TestClient client = connect(topology);
        await().untilAsserted(() -> assertThat(client.call("DBSIZE")).startsWith(":"));
        for (int protocol : List.of(2, 3)) {
            client.call("HELLO " + protocol);
            assertThat(client.call("ROLE")).isEqualTo("*3\r\n$6\r\nmaster\r\n:0\r\n*0\r\n");
            assertThat(client.call("ACL WHOAMI")).isEqualTo("$7\r\ndefault\r\n");
            assertThat(client.call("MODULE LIST")).startsWith("*");
            String replyHeader = protocol == 2 ? "*2" : "%1";
            for (String pattern : List.of("databases", "DATABASES", "datab*")) {
                assertThat(client.call("CONFIG GET " + pattern))
                        .isEqualToIgnoringCase(replyHeader + "\r\n$9\r\ndatabases\r\n$1\r\n1\r\n");
            }
            for (String pattern : List.of("cluster-enabled", "cluster-enable?")) {
                assertThat(value(client, "CONFIG GET " + pattern)).hasToString("[cluster-enabled, no]");
            }
            assertSlowlog(client, ports);
            assertRefusedInTransaction(client);
        }
    }

    private void assertSlowlog(TestClient client, List<Integer> ports) throws IOException {
        long entryCount = 0;
        for (int port : ports) {
            TestClient node = fleet.add(new TestClient(port));
            assertThat(node.call("CONFIG SET slowlog-log-slower-than 0")).isEqualTo(OK);
            for (int i = 0; i < 8; i++) {
                node.call("ECHO at-" + port);
            }
            node.call("CONFIG SET slowlog-log-slower-than -1");
            entryCount += ((Value.Number) value(node, "SLOWLOG LEN")).number();
        }
        assertThat(value(client, "SLOWLOG LEN")).hasToString("" + entryCount);
        List<Value> allEntries = items(value(client, "SLOWLOG GET -1"));
        assertThat(allEntries).hasSize((int) entryCount);
        // Field 5 is the client name, to which the router appends @ and the node ID.
        assertThat(allEntries.stream()
                        .map(entry -> items(entry).get(5).toString().replaceFirst(".*@", ""))
                        .distinct())
                .hasSameSizeAs(ports);
        ports.forEach(port -> assertThat(allEntries.toString()).contains("[ECHO, at-" + port + "]"));
        assertThat(items(value(client, "SLOWLOG GET"))).isEqualTo(allEntries.subList(0, 10));
        assertThat(items(value(client, "SLOWLOG GET 3"))).isEqualTo(allEntries.subList(0, 3));
        assertThat(items(value(client, "SLOWLOG GET " + Long.MAX_VALUE))).isEqualTo(allEntries);
        assertThat(client.call("SLOWLOG GET 0")).isEqualTo("*0\r\n");
        for (String count : List.of("x", "1 2", "9".repeat(30))) {
            assertThat(client.call("SLOWLOG GET " + count)).startsWith("-ERR ");
        }
        assertThat(client.call("SLOWLOG RESET")).isEqualTo(OK);
        assertThat(client.call("SLOWLOG LEN")).isEqualTo(":0\r\n");
    }

    @Test
    void slowlogGetReturnsTheNewestEntryFirst() throws Exception {
        List<Integer> ports = startServers();
        fleet.writeTopology(Revision.of(TestFleet.ring(TestFleet.nodes(ports))));
        for (int port : ports) {
            TestClient node = fleet.add(new TestClient(port));
            node.call("CONFIG SET slowlog-log-slower-than 0");
            // Timestamps are in seconds. Wait for the next one, so that node b ends up with the newest entries.
            Value initialTimestamp = newestTimestamp(node);
            await().until(() -> !newestTimestamp(node).equals(initialTimestamp));
            node.call("CONFIG SET slowlog-log-slower-than -1");
        }
        assertThat(items(value(connect("topology.yaml"), "SLOWLOG GET 2")))
                .extracting(entry -> items(entry).get(5).toString())
                .containsExactly("@b", "@b");
    }

    private static Value newestTimestamp(TestClient node) throws IOException {
        return items(items(value(node, "SLOWLOG GET 1")).get(0)).get(1);
    }

    private static void assertRefusedInTransaction(TestClient client) throws IOException {
        client.call("MULTI");
        assertThat(client.call("SLOWLOG GET")).startsWith("-");
        assertThat(client.call("EXEC")).startsWith("-EXECABORT");
    }

    private static Value value(TestClient client, String command) throws IOException {
        return ValueParser.parse(Unpooled.wrappedBuffer(client.call(TestClient.splitArguments(command))));
    }

    private static List<Value> items(Value array) {
        return ((Value.Values) array).values();
    }
}
