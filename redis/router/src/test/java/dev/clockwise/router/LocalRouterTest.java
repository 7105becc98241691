package dev.clockwise.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.LocalRouter.Option;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.Warnings;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.wire.resp.Value;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.StatefulRedisConnection;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** Tests the embedded {@link LocalRouter} and its framework compatibility options. */
class LocalRouterTest {

    private static final String OK = "+OK\r\n";
    private static final String SLOTS_PLACEMENT = "type: slots, tag: '{}', tagPrefixes: ['bull:']";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final List<RedisServer> servers = new ArrayList<>();

    @TempDir
    private Path folder = Path.of("");

    @BeforeEach
    void startServers() throws Exception {
        servers.add(fleet.add(RedisServer.start("--notify-keyspace-events", "Egx")));
        servers.add(fleet.add(RedisServer.start("--notify-keyspace-events", "Egx")));
    }

    private Path writeTopology(String placement, int nodes, int epoch) throws IOException {
        String list = IntStream.range(0, nodes)
                .mapToObj(i -> "{ id: n" + i + ", address: 'redis://127.0.0.1:"
                        + servers.get(i).port() + "'" + " }")
                .collect(Collectors.joining(", "));
        return Files.writeString(
                folder.resolve("t.yaml"),
                "clockwise: 1\nepoch: " + epoch + "\nplacement: { " + placement + " }\nnodes: [" + list + "]\n");
    }

    private LocalRouter start(String placement, int nodes, Option... options) throws IOException {
        return fleet.add(LocalRouter.start(writeTopology(placement, nodes, 1).toString(), options));
    }

    private TestClient connect(LocalRouter router) throws IOException {
        TestClient client = fleet.add(new TestClient(router.uri().getPort()));
        assertThat(client.call("AUTH " + router.uri().getUserInfo().replace(':', ' ')))
                .isEqualTo(OK);
        return client;
    }

    private String callServer(int server, String command) throws IOException {
        try (TestClient client = servers.get(server).connect()) {
            return client.call(command);
        }
    }

    private static String keyOf(LocalRouter router, int node) {
        return IntStream.range(0, 1000)
                .mapToObj(i -> "k" + i)
                .filter(key ->
                        router.fleet().table().placement().owner(key).id().equals("n" + node))
                .findFirst()
                .orElseThrow();
    }

    private static String exec(TestClient client, String... commands) throws IOException {
        assertThat(client.call("MULTI")).isEqualTo(OK);
        for (String command : commands) {
            assertThat(client.call(command)).as(command).isEqualTo("+QUEUED\r\n");
        }
        return client.call("EXEC");
    }

    @Test
    void onlyClientsWithTheUriPasswordAreServed() throws Exception {
        LocalRouter router = start(SLOTS_PLACEMENT, 2);
        try (Jedis jedis = new Jedis(router.uri());
                RedisClient lettuce = RedisClient.create(router.uri().toString());
                StatefulRedisConnection<String, String> connection = lettuce.connect();
                TestClient unauthenticatedClient = new TestClient(router.uri().getPort())) {
            jedis.set("user:42", "Ada");
            assertThat(connection.sync().get("user:42")).isEqualTo("Ada");
            assertThat(unauthenticatedClient.call("GET user:42")).startsWith("-NOAUTH");
            assertThat(unauthenticatedClient.call("AUTH guess")).startsWith("-WRONGPASS");
        }
        router.close();
        assertThatThrownBy(() -> new TestClient(router.uri().getPort()).close()).isInstanceOf(ConnectException.class);
    }

    @Test
    void clientsUseTheDatabaseInTheirUri() throws Exception {
        Path file =
                Files.writeString(writeTopology(SLOTS_PLACEMENT, 2, 1), "databases: 2\n", StandardOpenOption.APPEND);
        LocalRouter router = fleet.add(LocalRouter.start(file.toString()));
        try (Jedis queue = new Jedis(router.uri());
                Jedis cache = new Jedis(router.uri().resolve("/1"));
                RedisClient lettuce = RedisClient.create(router.uri() + "/1");
                StatefulRedisConnection<String, String> connection = lettuce.connect()) {
            queue.set("k", "job");
            cache.set("k", "page");
            assertThat(connection.sync().get("k")).isEqualTo("page");
            cache.flushDB();
            assertThat(connection.sync().get("k")).isNull();
            assertThat(queue.get("k")).isEqualTo("job");
        }
    }

    @Test
    void keysWithATagPrefixShareANode() throws Exception {
        TestClient client = connect(start(SLOTS_PLACEMENT, 2));
        assertThat(client.call("SET bull:0 v")).isEqualTo(OK);
        for (int i = 0; i < 20; i++) {
            assertThat(client.call("RENAME bull:" + i + " bull:" + (i + 1))).isEqualTo(OK);
        }
        assertThat(client.call("RENAME bull:20 other"))
                .startsWith("-CROSSNODE")
                .contains("docs/reference/choosing-keys.md");
    }

    @Test
    void oneNodeAcceptsAllKeys() throws Exception {
        TestClient client = connect(start("type: ring", 1));
        assertThat(client.call("RPUSH a v") + client.call("RENAME a b")).isEqualTo(":1\r\n" + OK);
        assertThat(client.call("BRPOP a b 1")).contains("b", "v");
    }

    @Test
    void aSplitTransactionAnswersInOrder() throws Exception {
        LocalRouter router = start(SLOTS_PLACEMENT, 2, Option.SPLIT_TRANSACTIONS);
        String keyOnNode0 = keyOf(router, 0);
        String keyOnNode1 = keyOf(router, 1);
        TestClient client = connect(router);
        for (String protocol : List.of("2", "3")) {
            client.call("HELLO " + protocol);
            assertThat(exec(
                            client,
                            "PING",
                            "MSET " + keyOnNode0 + " 1 " + keyOnNode1 + " 5",
                            "INCR " + keyOnNode1,
                            "INCR " + keyOnNode0,
                            "MGET " + keyOnNode1 + " " + keyOnNode0,
                            "SSCAN " + keyOnNode0 + "x 0",
                            "DEL " + keyOnNode0 + " " + keyOnNode1))
                    .isEqualTo(
                            "*7\r\n+PONG\r\n+OK\r\n:6\r\n:2\r\n*2\r\n$1\r\n6\r\n$1\r\n2\r\n*2\r\n$1\r\n0\r\n*0\r\n:2\r\n");
        }
        assertThat(callServer(0, "INFO commandstats") + callServer(1, "INFO commandstats"))
                .as("one probe and one transaction for each protocol")
                .containsPattern("(?s)cmdstat_exec:calls=4,.*cmdstat_exec:calls=4,");
        assertThat(exec(client, "SET " + keyOnNode0 + " 1", "INCR " + keyOnNode0))
                .isEqualTo("*2\r\n+OK\r\n:2\r\n");
    }

    @Test
    void neitherAWatchedTransactionNorOneCommandIsSplit() throws Exception {
        LocalRouter router = start(SLOTS_PLACEMENT, 2, Option.SPLIT_TRANSACTIONS);
        String keyOnNode0 = keyOf(router, 0);
        String keyOnNode1 = keyOf(router, 1);
        TestClient client = connect(router);
        assertThat(client.call("WATCH " + keyOnNode0) + client.call("MULTI")).isEqualTo(OK + OK);
        assertThat(client.call("SET " + keyOnNode1 + " 1"))
                .startsWith("-CROSSNODE")
                .contains("transaction=False", "docs/reference/choosing-keys.md");
        assertThat(client.call("EXEC")).startsWith("-EXECABORT");
        assertThat(client.call("MULTI") + client.call("SET " + keyOnNode0 + " 1"))
                .isEqualTo(OK + "+QUEUED\r\n");
        assertThat(client.call("RENAME " + keyOnNode0 + " " + keyOnNode1)).startsWith("-CROSSNODE");
        assertThat(client.call("EXEC")).startsWith("-EXECABORT");
        assertThat(client.call("EXISTS " + keyOnNode0 + " " + keyOnNode1)).isEqualTo(":0\r\n");
    }

    @Test
    void splitTransactionFailsPartlyOnRejectionAndAbortsIfANodeIsDown() throws Exception {
        LocalRouter router = start(SLOTS_PLACEMENT, 2, Option.SPLIT_TRANSACTIONS);
        String[] incrementOnEachNode = {"INCR " + keyOf(router, 0), "INCR " + keyOf(router, 1)};
        TestClient client = connect(router);
        assertThat(callServer(1, "CONFIG SET maxmemory 1")).isEqualTo(OK);
        assertThat(exec(client, incrementOnEachNode))
                .startsWith("*2\r\n:1\r\n-ERR this command's node")
                .contains("OOM")
                .doesNotContain("EXECABORT");
        servers.get(1).close();
        await().until(() -> client.call("GET " + keyOf(router, 1)).startsWith("-NODEDOWN"));
        assertThat(exec(client, incrementOnEachNode)).startsWith("-EXECABORT").contains("NODEDOWN");
        assertThat(client.call("GET " + keyOf(router, 0))).isEqualTo("$1\r\n1\r\n");
    }

    @Test
    void exactSubscribersAreCountedOnceAlsoWhenTheirChannelMoves() throws Exception {
        // Use a two-node router to find a channel that moves to n1 when that node joins.
        String channel;
        try (LocalRouter twoNodes = start(SLOTS_PLACEMENT, 2)) {
            channel = keyOf(twoNodes, 1);
        }
        for (RedisServer server : servers) {
            try (TestClient direct = server.connect()) {
                direct.call("FLUSHALL"); // removes the record of that router's owners
            }
        }
        LocalRouter router = start(SLOTS_PLACEMENT, 1);
        List<TestClient> subscribers = List.of(connect(router), connect(router), connect(router));
        for (TestClient subscriber : subscribers) {
            assertThat(subscriber.call("SUBSCRIBE " + channel)).endsWith(":1\r\n");
        }
        TestClient client = connect(router);
        assertThat(client.call("PUBSUB NUMSUB " + channel)).endsWith(":3\r\n");
        writeTopology(SLOTS_PLACEMENT, 2, 2);
        await().until(() -> router.fleet().table().topology().epoch() == 2);
        assertThat(client.call("PUBSUB NUMSUB " + channel)).endsWith(":3\r\n");
        assertThat(client.call("PUBLISH " + channel + " hello")).isEqualTo(":3\r\n");
        for (TestClient subscriber : subscribers) {
            assertThat(subscriber.read()).asString(StandardCharsets.UTF_8).endsWith("hello\r\n");
        }
        subscribers.get(0).close();
        await().untilAsserted(() ->
                assertThat(client.call("PUBSUB NUMSUB " + channel)).endsWith(":2\r\n"));
    }

    @Test
    void sharedSubscribersCountAsOne() throws Exception {
        LocalRouter router = start(SLOTS_PLACEMENT, 1, Option.SHARED_SUBSCRIBERS);
        for (int i = 0; i < 3; i++) {
            assertThat(connect(router).call("SUBSCRIBE news")).endsWith(":1\r\n");
        }
        assertThat(connect(router).call("PUBLISH news hello")).isEqualTo(":1\r\n");
    }

    @Test
    void closingTheRouterSendsNoErrorToABlockedClient() throws Exception {
        LocalRouter router = start(SLOTS_PLACEMENT, 1);
        TestClient client = connect(router);
        client.send("BLPOP", "queue", "0");
        await().until(() -> callServer(0, "INFO clients").contains("blocked_clients:1"));

        router.close();

        assertThat(client.isClosed()).isTrue();
    }

    @Test
    void configGetRequiresIdenticalNodesAndConfigSetChangesNothing() throws Exception {
        TestClient client = connect(start(SLOTS_PLACEMENT, 2));
        assertThat(client.call("CONFIG GET notify-keyspace-events"))
                .isEqualTo(callServer(0, "CONFIG GET notify-keyspace-events"));
        assertThat(client.call("CONFIG GET port")).startsWith("-ERR the nodes differ in port (n0 and n1)");
        assertThat(client.call("CONFIG SET notify-keyspace-events Egx")).isEqualTo(OK);
        assertThat(client.call("CONFIG SET notify-keyspace-events KEA"))
                .startsWith("-ERR CONFIG SET cannot change settings");
        // Redis reports the original flags, Egx, in its own order.
        assertThat(callServer(0, "CONFIG GET notify-keyspace-events")).contains("gxE");
        assertThat(callServer(0, "CONFIG SET masterauth sesame") + callServer(1, "CONFIG SET masterauth sesame"))
                .isEqualTo(OK + OK);
        assertThat(client.call("CONFIG GET masterauth") + client.call("CONFIG GET requirepas*"))
                .isEqualTo("*0\r\n*0\r\n");
        assertThat(client.call("CONFIG SET masterauth sesame"))
                .startsWith("-ERR")
                .contains("is unknown");
        client.call("HELLO 3");
        assertThat(client.call("CONFIG GET databases")).isEqualTo("%1\r\n$9\r\ndatabases\r\n$1\r\n1\r\n");
        assertThat(client.call("CONFIG SET notify-keyspace-events Egx")).isEqualTo(OK);
        assertThat(client.call("CONFIG GET port")).startsWith("-ERR the nodes differ");
        assertThat(client.call("CONFIG GET masterauth")).isEqualTo("%0\r\n");
    }

    @Test
    void routerPresentsItselfAsOneStandaloneServer() throws Exception {
        TestClient client = connect(start(SLOTS_PLACEMENT, 2));
        assertThat(client.call("READONLY")).isEqualTo("-ERR This instance has cluster support disabled\r\n");
        String version = callServer(0, "INFO server").replaceFirst("(?s).*redis_version:(\\S+).*", "$1");
        assertThat(client.call("INFO"))
                .contains("redis_version:" + version + "\r\n", "role:master", "loading:0")
                .doesNotContain("tcp_port");
        await().untilAsserted(() -> assertThat(client.call("HELLO")).contains("\r\n" + version + "\r\n"));
    }

    @Test
    void failedMgetIsOneErrorExceptInTheJavaApi() throws Exception {
        LocalRouter router = start(SLOTS_PLACEMENT, 2, Option.SPLIT_TRANSACTIONS);
        String mget = "MGET " + keyOf(router, 0) + " " + keyOf(router, 1);
        TestClient client = connect(router);
        callServer(1, "ACL SETUSER default -mget");
        assertThat(client.call(mget)).startsWith("-NOPERM");
        assertThat(exec(client, mget)).startsWith("*1\r\n-ERR");
        assertThat(connect(start(SLOTS_PLACEMENT, 2, Option.PARTIAL_MGET)).call(mget))
                .startsWith("*2\r\n$-1\r\n-NOPERM");
        TopologySource source =
                fleet.add(TopologySource.open(folder.resolve("t.yaml").toString()));
        Value reply = fleet.add(Router.connect(source))
                .send(TestClient.splitArguments(mget))
                .join();
        assertThat(((Value.Values) reply).values()).hasExactlyElementsOfTypes(Value.Nothing.class, Value.Error.class);
    }

    @Test
    void splittingWithoutAHashTagIsLoggedWhenASecondNodeJoins() throws Exception {
        start("type: slots", 1, Option.SPLIT_TRANSACTIONS);
        assertThat(Warnings.take()).noneMatch(line -> line.contains("no hash tag"));
        writeTopology("type: slots", 2, 2);
        Warnings.await("no hash tag");
    }
}
