package dev.clockwise.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.LocalRouter.Option;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.StatefulRedisConnection;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** The router in an application, and the settings for frameworks. */
class LocalRouterTest {

    private static final String OK = "+OK\r\n";
    private static final String SLOTS = "type: slots, tag: '{}', tagPrefixes: ['bull:']";

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final List<RedisServer> servers = new ArrayList<>();

    @TempDir
    private Path folder = Path.of("");

    @BeforeEach
    void startServers() throws Exception {
        servers.add(own(RedisServer.start("--notify-keyspace-events", "Egx")));
        servers.add(own(RedisServer.start("--notify-keyspace-events", "Egx")));
    }

    @AfterEach
    void closeAll() throws Exception {
        while (!opened.isEmpty()) {
            opened.remove(opened.size() - 1).close();
        }
    }

    private <T extends AutoCloseable> T own(T part) {
        opened.add(part);
        return part;
    }

    private Path write(String placement, int nodes, int epoch) throws IOException {
        String list = IntStream.range(0, nodes)
                .mapToObj(i -> "{ id: n" + i + ", address: 'redis://127.0.0.1:"
                        + servers.get(i).port() + "'" + " }")
                .collect(Collectors.joining(", "));
        return Files.writeString(
                folder.resolve("t.yaml"),
                "clockwise: 1\nepoch: " + epoch + "\nplacement: { " + placement + " }\nnodes: [" + list + "]\n");
    }

    private LocalRouter start(String placement, int nodes, Option... options) throws IOException {
        return own(LocalRouter.start(write(placement, nodes, 1).toString(), options));
    }

    private TestClient talk(LocalRouter router) throws IOException {
        TestClient talk = own(new TestClient(router.uri().getPort()));
        assertThat(talk.ask("AUTH " + router.uri().getUserInfo().replace(':', ' ')))
                .isEqualTo(OK);
        return talk;
    }

    private String at(int server, String command) throws IOException {
        try (TestClient talk = servers.get(server).connect()) {
            return talk.ask(command);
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

    private static String exec(TestClient talk, String... commands) throws IOException {
        assertThat(talk.ask("MULTI")).isEqualTo(OK);
        for (String command : commands) {
            assertThat(talk.ask(command)).as(command).isEqualTo("+QUEUED\r\n");
        }
        return talk.ask("EXEC");
    }

    @Test
    void itsUriServesClientsAndNobodyElse() throws Exception {
        LocalRouter router = start(SLOTS, 2);
        try (Jedis jedis = new Jedis(router.uri());
                RedisClient lettuce = RedisClient.create(router.uri().toString());
                StatefulRedisConnection<String, String> connection = lettuce.connect();
                TestClient stranger = new TestClient(router.uri().getPort())) {
            jedis.set("user:42", "Ada");
            assertThat(connection.sync().get("user:42")).isEqualTo("Ada");
            assertThat(stranger.ask("GET user:42")).startsWith("-NOAUTH");
            assertThat(stranger.ask("AUTH guess")).startsWith("-WRONGPASS");
        }
        router.close();
        assertThatThrownBy(() -> new TestClient(router.uri().getPort()).close()).isInstanceOf(ConnectException.class);
    }

    @Test
    void keysOfATagPrefixGoTogether() throws Exception {
        TestClient talk = talk(start(SLOTS, 2));
        assertThat(talk.ask("SET bull:0 v")).isEqualTo(OK);
        for (int i = 0; i < 20; i++) {
            assertThat(talk.ask("RENAME bull:" + i + " bull:" + (i + 1))).isEqualTo(OK);
        }
        assertThat(talk.ask("RENAME bull:20 other")).startsWith("-CROSSNODE").contains("docs/frameworks.md");
    }

    @Test
    void oneNodeAcceptsAllKeys() throws Exception {
        TestClient talk = talk(start("type: ring", 1));
        assertThat(talk.ask("RPUSH a v") + talk.ask("RENAME a b")).isEqualTo(":1\r\n" + OK);
        assertThat(talk.ask("BRPOP a b 1")).contains("b", "v");
    }

    @Test
    void aSplitTransactionAnswersInOrder() throws Exception {
        LocalRouter router = start(SLOTS, 2, Option.SPLIT_TRANSACTIONS);
        String a = keyOf(router, 0);
        String b = keyOf(router, 1);
        TestClient talk = talk(router);
        for (String protocol : List.of("2", "3")) {
            talk.ask("HELLO " + protocol);
            assertThat(exec(
                            talk,
                            "PING",
                            "MSET " + a + " 1 " + b + " 5",
                            "INCR " + b,
                            "INCR " + a,
                            "MGET " + b + " " + a,
                            "SSCAN " + a + "x 0",
                            "DEL " + a + " " + b))
                    .isEqualTo(
                            "*7\r\n+PONG\r\n+OK\r\n:6\r\n:2\r\n*2\r\n$1\r\n6\r\n$1\r\n2\r\n*2\r\n$1\r\n0\r\n*0\r\n:2\r\n");
        }
        assertThat(at(0, "INFO commandstats") + at(1, "INFO commandstats"))
                .containsPattern("(?s)cmdstat_exec:calls=2,.*cmdstat_exec:calls=2,");
        assertThat(exec(talk, "SET " + a + " 1", "INCR " + a)).isEqualTo("*2\r\n+OK\r\n:2\r\n");
    }

    @Test
    void neitherAWatchedTransactionNorOneCommandIsSplit() throws Exception {
        LocalRouter router = start(SLOTS, 2, Option.SPLIT_TRANSACTIONS);
        String a = keyOf(router, 0);
        String b = keyOf(router, 1);
        TestClient talk = talk(router);
        assertThat(talk.ask("WATCH " + a) + talk.ask("MULTI")).isEqualTo(OK + OK);
        assertThat(talk.ask("SET " + b + " 1"))
                .startsWith("-CROSSNODE")
                .contains("transaction=False", "docs/frameworks.md");
        assertThat(talk.ask("EXEC")).startsWith("-EXECABORT");
        assertThat(talk.ask("MULTI") + talk.ask("SET " + a + " 1")).isEqualTo(OK + "+QUEUED\r\n");
        assertThat(talk.ask("RENAME " + a + " " + b)).startsWith("-CROSSNODE");
        assertThat(talk.ask("EXEC")).startsWith("-EXECABORT");
        assertThat(talk.ask("EXISTS " + a + " " + b)).isEqualTo(":0\r\n");
    }

    @Test
    void aNodeThatRefusesItsPartFailsOnlyItsCommandsAndADeadOneFailsAll() throws Exception {
        LocalRouter router = start(SLOTS, 2, Option.SPLIT_TRANSACTIONS);
        String[] both = {"INCR " + keyOf(router, 0), "INCR " + keyOf(router, 1)};
        TestClient talk = talk(router);
        assertThat(at(1, "CONFIG SET maxmemory 1")).isEqualTo(OK);
        assertThat(exec(talk, both))
                .startsWith("*2\r\n:1\r\n-ERR this command's node")
                .contains("OOM")
                .doesNotContain("EXECABORT");
        servers.get(1).close();
        await().until(() -> talk.ask("GET " + keyOf(router, 1)).startsWith("-NODEDOWN"));
        assertThat(exec(talk, both)).startsWith("-EXECABORT").contains("NODEDOWN");
        assertThat(talk.ask("GET " + keyOf(router, 0))).isEqualTo("$1\r\n1\r\n");
    }

    @Test
    void exactSubscribersAreCountedOnceAlsoWhenTheirChannelMoves() throws Exception {
        String channel = keyOf(start(SLOTS, 2), 1);
        LocalRouter router = start(SLOTS, 1, Option.EXACT_SUBSCRIBERS);
        List<TestClient> subscribers = List.of(talk(router), talk(router), talk(router));
        for (TestClient subscriber : subscribers) {
            assertThat(subscriber.ask("SUBSCRIBE " + channel)).endsWith(":1\r\n");
        }
        TestClient talk = talk(router);
        assertThat(talk.ask("PUBSUB NUMSUB " + channel)).endsWith(":3\r\n");
        write(SLOTS, 2, 2);
        await().until(() -> router.fleet().table().topology().epoch() == 2);
        assertThat(talk.ask("PUBSUB NUMSUB " + channel)).endsWith(":3\r\n");
        assertThat(talk.ask("PUBLISH " + channel + " hello")).isEqualTo(":3\r\n");
        for (TestClient subscriber : subscribers) {
            assertThat(subscriber.read()).asString(StandardCharsets.UTF_8).endsWith("hello\r\n");
        }
        subscribers.get(0).close();
        await().untilAsserted(
                        () -> assertThat(talk.ask("PUBSUB NUMSUB " + channel)).endsWith(":2\r\n"));
    }

    @Test
    void settingsAreReadIfAllNodesAgreeAndAreNeverChanged() throws Exception {
        TestClient talk = talk(start(SLOTS, 2));
        assertThat(talk.ask("CONFIG GET notify-keyspace-events")).isEqualTo(at(0, "CONFIG GET notify-keyspace-events"));
        assertThat(talk.ask("CONFIG GET port")).startsWith("-ERR the nodes differ in port (n0 and n1)");
        assertThat(talk.ask("CONFIG SET notify-keyspace-events Egx")).isEqualTo(OK);
        assertThat(talk.ask("CONFIG SET notify-keyspace-events KEA")).startsWith("-ERR CONFIG SET may change nothing");
        assertThat(at(0, "CONFIG GET notify-keyspace-events")).contains("gxE");
        assertThat(at(0, "CONFIG SET masterauth sesame") + at(1, "CONFIG SET masterauth sesame"))
                .isEqualTo(OK + OK);
        assertThat(talk.ask("CONFIG GET masterauth") + talk.ask("CONFIG GET requirepas*"))
                .isEqualTo("*0\r\n*0\r\n");
        assertThat(talk.ask("CONFIG SET masterauth sesame")).startsWith("-ERR").contains("is unknown");
        talk.ask("HELLO 3");
        assertThat(talk.ask("CONFIG GET databases")).isEqualTo("%1\r\n$9\r\ndatabases\r\n$1\r\n1\r\n");
        assertThat(talk.ask("CONFIG SET notify-keyspace-events Egx")).isEqualTo(OK);
        assertThat(talk.ask("CONFIG GET port")).startsWith("-ERR the nodes differ");
        assertThat(talk.ask("CONFIG GET masterauth")).isEqualTo("%0\r\n");
    }

    @Test
    void itDescribesItselfAsOnePlainServer() throws Exception {
        TestClient talk = talk(start(SLOTS, 2));
        assertThat(talk.ask("READONLY")).isEqualTo("-ERR This instance has cluster support disabled\r\n");
        String version = at(0, "INFO server").replaceFirst("(?s).*redis_version:(\\S+).*", "$1");
        assertThat(talk.ask("INFO"))
                .contains("redis_version:" + version + "\r\n", "role:master", "loading:0")
                .doesNotContain("tcp_port");
        await().untilAsserted(() -> assertThat(talk.ask("HELLO")).contains("\r\n" + version + "\r\n"));
    }
}
