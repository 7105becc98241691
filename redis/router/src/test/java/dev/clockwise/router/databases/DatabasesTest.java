package dev.clockwise.router.databases;

import static dev.clockwise.testkit.TestClient.bulk;
import static dev.clockwise.testkit.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.Connection;
import dev.clockwise.router.Router;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.testing.OnTwoServers;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.Warnings;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.FixedTopologySource;
import dev.clockwise.topology.internal.document.Member;
import dev.clockwise.topology.internal.document.Replication;
import dev.clockwise.wire.internal.reply.InfoReply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests numbered databases on two standalone servers. The tests publish the mover's revisions themselves. */
@Tag("long")
class DatabasesTest extends OnTwoServers {
    private Topology topologyWith(int databases) {
        return TestFleet.ring(TestFleet.nodes(List.of(firstPort, secondPort))).withDatabases(databases);
    }

    private void start(int databases) throws IOException {
        router = fleet.newRouter(topologyWith(databases)).start();
    }

    private TestClient clientIn(int database) throws IOException {
        TestClient client = client();
        assertThat(client.call("SELECT " + database)).isEqualTo(OK);
        return client;
    }

    /** Sends commands, separated by semicolons, in one write. */
    private static List<String> pipeline(TestClient client, String commands) throws IOException {
        String[] lines = commands.split(";", -1);
        client.send((String.join("\r\n", lines) + "\r\n").getBytes(StandardCharsets.UTF_8));
        List<String> replies = new ArrayList<>();
        while (replies.size() < lines.length) {
            replies.add(reply(client));
        }
        return replies;
    }

    /** Sends a command without waiting for its reply. The PONG shows that the router has read it. */
    private static TestClient submit(TestClient client, String line) throws IOException {
        client.send(("PING\r\n" + line + "\r\n").getBytes(StandardCharsets.UTF_8));
        assertThat(reply(client)).isEqualTo("+PONG\r\n");
        return client;
    }

    private void hold(Topology next) throws IOException {
        router.serve(router.revision().thenCopying(next));
        router.serve(router.revision().thenHolding(Instant.MAX));
        for (TestClient server : List.of(first, second)) {
            eventually(() -> assertThat(server.call("CLIENT LIST").lines())
                    .filteredOn(line -> line.contains(",version:"))
                    .isNotEmpty()
                    .allMatch(line ->
                            line.contains(",version:" + router.revision().version() + " ")));
            awaitBlocked(server, 0);
        }
    }

    private void cutOver() throws IOException {
        router.serve(router.revision().then(router.revision().next().orElseThrow()));
    }

    @Test
    void pipelinesBehaveAsOnOneRedis() throws Exception {
        start(4);
        TestClient direct = fleet.add(fleet.startServer("--databases", "4").connect());
        TestClient routed = client();
        String script = "EVAL \"redis.call('SELECT',2) return redis.call('INCR',KEYS[1])\" 1 n";
        for (String commands : List.of(
                "SET k v;MOVE k 1;SELECT 1;GET k;MOVE k 1;COPY k k DB 3;SELECT 3;KEYS *;RANDOMKEY;DBSIZE",
                "FLUSHALL;SELECT 2;SET k two;SELECT 0;SET k zero;SELECT 1;SET k one;FLUSHDB;RANDOMKEY;SELECT 2;GET k",
                "COPY k k DB 4;MOVE k 4;GET k;SELECT 4;SELECT -1;CONFIG GET databases;CONFIG GET datab*",
                "SELECT 0;" + script + ";GET k;SELECT 1;" + script + ";GET n;MULTI;" + script + ";GET n;EXEC",
                "SELECT 2;WATCH k;SELECT 0;APPEND k !;SELECT 2;MULTI;SELECT 2;GET n;EXEC;RESET;GET k")) {
            assertThat(pipeline(routed, commands)).as(commands).isEqualTo(pipeline(direct, commands));
        }
        routed.call("SELECT 2");
        setFence(first, router.revision().version());
        eventually(
                () -> assertThat(InfoReply.parse(routed.call("INFO keyspace")).keysByDatabase())
                        .isEqualTo(Map.of(0, 1L, 2, 2L)));
        assertThat(routed.call("CLIENT INFO")).contains(" db=2 ");
        assertThat(pipeline(routed, "SET clockwise:fence 1;MOVE clockwise:fence 0"))
                .allMatch(error -> error.contains("is reserved"));
    }

    @Test
    void aTransactionInAnotherDatabaseThanItsWatchExecutesNothing() throws Exception {
        start(2);
        TestClient client = client();
        assertThat(pipeline(client, "WATCH k;SELECT 1;WATCH k").get(2))
                .startsWith("-ERR keys are watched in database 0");
        assertThat(pipeline(client, "MULTI;SET k v;EXEC").get(2))
                .startsWith("-EXECABORT")
                .contains("SELECT before WATCH");
        assertThat(pipeline(client, "GET k;SELECT 0;GET k")).containsExactly(NULL, OK, NULL);
    }

    @Test
    void keysAreRefusedAfterARejectedSelectUntilOneSucceeds() throws Exception {
        start(1);
        TestClient client = client();
        assertThat(pipeline(client, "SET k v;MOVE k 1;COPY k k DB 1;SELECT 1").subList(1, 4))
                .allMatch(error -> error.contains("'databases'"));
        String onKeys =
                "GET k;SET k other;DEL k j;BLPOP k 1;WATCH k;EVAL return 0;SCAN 0;KEYS *;RANDOMKEY;DBSIZE;FLUSHDB";
        assertThat(pipeline(client, onKeys))
                .allSatisfy(reply -> assertThat(reply).contains("last SELECT was rejected", "move --databases"));
        assertThat(pipeline(client, "MULTI;SET k other;EXEC").get(2)).startsWith("-EXECABORT");
        assertThat(pipeline(client, "PING;PUBLISH news x;INFO server")).noneMatch(reply -> reply.startsWith("-"));
        router.serve(router.revision().then(topologyWith(2)));
        assertThat(client.call("FLUSHDB")).contains("last SELECT was rejected");
        assertThat(pipeline(client, "SELECT 1;FLUSHDB;SELECT 0;GET k")).containsExactly(OK, OK, OK, bulk("v"));
    }

    @Test
    void loweringTheCountHoldsEveryKeyAndThenRefusesTheDroppedDatabases() throws Exception {
        start(3);
        String key = keyOf("a");
        TestClient writer = clientIn(2);
        writer.call("GET " + key);
        TestClient blocked = submit(clientIn(2), "BLPOP " + key + " 0");
        awaitBlocked(first, 1);
        TestClient queued = clientIn(2);
        pipeline(queued, "WATCH k;MULTI;SET k v");
        TestClient queuedMove = client();
        pipeline(queuedMove, "SET k v;MULTI;MOVE k 2");

        hold(topologyWith(2));
        List<TestClient> refused = List.of(
                blocked, submit(writer, "SET k v"), submit(client(), "MOVE k 2"), submit(clientIn(2), "FLUSHDB"));
        TestClient kept = submit(clientIn(1), "INCR " + key);
        pipeline(first, "SELECT 1;SET " + key + " 10");
        cutOver();

        assertThat(reply(kept)).isEqualTo(":11\r\n");
        for (TestClient client : refused) {
            assertThat(reply(client)).startsWith("-ERR DB index is out of range");
        }
        for (TestClient client : List.of(queued, queuedMove)) {
            assertThat(client.call("EXEC")).startsWith("-EXECABORT").contains("database 2");
        }
        assertThat(pipeline(writer, "SELECT 0;GET k")).containsExactly(OK, bulk("v"));
        for (TestClient server : List.of(first, second)) {
            assertThat(server.call("INFO keyspace")).doesNotContain("db2");
            eventually(() -> assertThat(server.call("CLIENT LIST")).doesNotContain(" db=2 "));
        }
    }

    @Test
    void loweringTheCountWithoutAMoveIsRejected() throws Exception {
        start(2);
        TestClient client = clientIn(1);
        client.call("SET k one");
        Revision lowered = router.revision().then(topologyWith(1));
        router.publish(lowered);
        eventually(() -> assertThat(router.fleet().refusal()).contains("could strand keys", "--databases 1"));
        assertThat(client.call("GET k")).isEqualTo(bulk("one"));
        router.serve(lowered.then(topologyWith(2)));
        assertThat(clientIn(1).call("GET k")).isEqualTo(bulk("one"));
    }

    @Test
    void heldAndBlockedCommandsKeepTheirDatabaseOnTheNewOwner() throws Exception {
        start(3);
        String key = keyOf("a");
        TestClient blocked = submit(clientIn(1), "BLPOP " + key + " 0");
        awaitBlocked(first, 1);
        hold(router.topology().minus("a"));
        TestClient flusher = submit(clientIn(2), "FLUSHDB\r\nSELECT 1\r\nRPUSH " + key + " one");
        pipeline(second, "RPUSH " + key + " zero;SELECT 2;RPUSH " + key + " two");
        cutOver();
        assertThat(reply(flusher)).isEqualTo(OK);
        assertThat(reply(blocked)).endsWith(bulk("one"));
        assertThat(pipeline(second, "DBSIZE;SELECT 0;LPOP " + key)).containsExactly(":0\r\n", OK, bulk("zero"));
    }

    @Test
    void notificationsOfCopiedKeysAreHiddenInEveryDatabase() throws Exception {
        start(2);
        router.serve(router.revision().thenCopying(router.topology().minus("a")));
        TestClient subscriber = client();
        subscriber.call("SUBSCRIBE __keyevent@1__:set");
        pipeline(second, "CONFIG SET notify-keyspace-events EA;SELECT 1;SET " + keyOf("a") + " copy");
        clientIn(1).call("SET " + keyOf("b") + " v");
        assertThat(reply(subscriber)).endsWith(bulk(keyOf("b")));
    }

    @Test
    void theFenceInDatabaseZeroLocksARouterOutOfOtherDatabases() throws Exception {
        router = fleet.newRouter(topologyWith(2))
                .options(options -> options.withChecks(new Checks(null, 3, 3)))
                .start();
        setFence(first, 99);
        assertThat(clientIn(1).call("SET " + keyOf("a") + " v"))
                .startsWith("-NODEDOWN")
                .contains("fenced at version 99");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--databases 2", "--user default on nopass ~* &* +@all -select"})
    void aServerThatRefusesSelectFailsOnlyThatDatabase(String settings) throws Exception {
        Topology topology =
                TestFleet.ring(fleet.startNodes(1, settings.split(" ", -1))).withDatabases(3);
        Router embedded = fleet.add(Router.connect(
                new FixedTopologySource(topology),
                TestFleet.routerOptions("test").withChecks(new Checks(Checks.SHORTEST, 1, 1))));
        embedded.set("k", "zero").join();
        Connection connection = fleet.add(embedded.connection());
        connection.send("SELECT", "2").join();
        for (String line : List.of("SET k two", "FLUSHDB", "BLPOP k 0")) {
            assertThatThrownBy(connection.send(line.split(" ", -1))::join).hasMessageContaining("refuses SELECT 2");
        }
        Warnings.await("database 2", "refuses SELECT 2");
        eventually(() -> assertThat(embedded.health().problems())
                .anyMatch(problem -> problem.detail().contains("databases to at least 3")));
        assertThat(embedded.fleet().statuses()).allMatch(status -> status.state() == NodeState.UP);
        assertThat(embedded.get("k").join()).contains("zero");
    }

    @Test
    void theSharedInProcessClientStaysInDatabaseZero() throws Exception {
        Router embedded =
                fleet.add(Router.connect(new FixedTopologySource(topologyWith(2)), TestFleet.routerOptions("test")));
        embedded.set("k", "zero").join();
        assertThatThrownBy(embedded.send("SELECT", "1")::join).hasMessageContaining("use connection()");
        assertThatThrownBy(embedded.send("FLUSHDB")::join).hasMessageContaining("last SELECT was rejected");
        assertThat(embedded.send("SELECT", "0").join()).hasToString("OK");
        assertThat(embedded.get("k").join()).contains("zero");
    }

    @Test
    void replicationRefusesSeveralDatabases() throws Exception {
        Topology topology = topologyWith(2);
        List<Member> members = List.of(Member.inSync("a", "first", 1), Member.inSync("b", "second", 1));
        fleet.writeTopology(Revision.of(topology)
                .thenCopying(topologyWith(1).withReplicas(2))
                .withReplication(
                        Optional.of(Replication.of(topology, 1, members).movingTo(members))));
        TopologySource source = fleet.add(TopologySource.open(fleet.topologyFile()));
        assertThatThrownBy(() -> Router.connect(source)).hasMessageContainingAll("ring replication", "--databases 1");
    }

    @Test
    void rerouteAndClustersRefuseSeveralDatabases() throws Exception {
        router = fleet.newRouter(topologyWith(1))
                .options(options -> options.withPolicy(FailurePolicy.REROUTE))
                .start();
        router.publish(router.revision().then(topologyWith(2)));
        eventually(() -> assertThat(router.fleet().refusal())
                .contains("reroute", "clockwise move -t " + fleet.topologyFile() + " --databases 1"));
        assertThat(client().call("SELECT 1")).startsWith("-ERR");
        assertThatThrownBy(() -> Router.connect(router.source(), router.fleet().options()))
                .hasMessageContaining("--databases 1");
        Topology cluster = Topology.of(Node.of("cluster").withAddress("cluster://127.0.0.1:" + firstPort));
        assertThatThrownBy(() -> Router.connect(new FixedTopologySource(cluster.withDatabases(2))))
                .hasMessageContainingAll("Redis Cluster", "--databases 1");
    }
}
