package dev.clockwise.router.internal.cluster;

import static dev.clockwise.router.internal.cluster.Slots.ask;
import static dev.clockwise.router.internal.cluster.Slots.number;
import static dev.clockwise.testkit.TestClient.bulk;
import static dev.clockwise.testkit.Waits.until;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.clockwise.local.LocalCluster;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.router.Router;
import dev.clockwise.router.internal.hot.NearCache;
import dev.clockwise.router.internal.hot.NearCacheOptions;
import dev.clockwise.router.internal.route.KeyOwners;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.router.testing.TransactionPipeline;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests standalone clients against a routed Redis Cluster while slots migrate. Each test uses its own slot. In
 * commands, {@code #} stands for that slot's hash tag. The keys b and f belong to the source, c to the target, and a to
 * the third primary.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class ClusterRoutingTest {

    private static final String OK = "+OK\r\n";
    private static final String QUEUED = "+QUEUED\r\n";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private LocalCluster cluster;
    private TestRouter router;
    private TestClient client;
    private LocalRedis source;
    private LocalRedis target;
    private Slots slot;
    private int nextTagNumber;

    /** A hash tag whose slot the source owns. */
    private String tag = "";

    @BeforeAll
    void start() throws Exception {
        cluster = fleet.startCluster(3, 0, "--cluster-require-full-coverage", "no", "--notify-keyspace-events", "E$");
        source = cluster.primaries().get(0);
        target = cluster.primaries().get(1);
        router = fleet.newClusterRouter(cluster.name())
                .nearCache(NearCacheOptions.DEFAULT)
                .start();
    }

    @BeforeEach
    void connect() throws IOException {
        // The source owns the first third of the 16,384 slots, which includes 0 to 5000.
        do {
            tag = "{t" + nextTagNumber++ + "}";
        } while (KeyOwners.slot(tag.getBytes(StandardCharsets.UTF_8)) > 5000);
        slot = new Slots(tag, source, target);
        client = router.openClient();
    }

    private static String read(TestClient from) throws IOException {
        return new String(from.read(), StandardCharsets.UTF_8);
    }

    /** Sends lines in one write. {@code #} stands for the tag. */
    private void send(TestClient to, String... lines) throws IOException {
        to.send((String.join("\r\n", lines).replace("#", tag) + "\r\n").getBytes(StandardCharsets.UTF_8));
    }

    private List<String> pipeline(String... lines) throws IOException {
        send(client, lines);
        List<String> replies = new ArrayList<>();
        while (replies.size() < lines.length) {
            replies.add(read(client));
        }
        return replies;
    }

    private void awaitOwner(LocalRedis server) {
        until(() -> router.owner(tag).endsWith(":" + server.port()));
    }

    @Test
    void splittableCommandsAcceptKeysOfAnySlots() throws IOException {
        String keys = IntStream.range(0, 200).mapToObj(i -> "any" + i).collect(Collectors.joining(" "));
        assertThat(client.call("MSET " + keys.replaceAll("any(\\d+)", "$0 $1"))).isEqualTo(OK);
        assertThat(client.call("MGET " + keys))
                .isEqualTo(IntStream.range(0, 200)
                        .mapToObj(i -> bulk("" + i))
                        .collect(Collectors.joining("", "*200\r\n", "")));
        assertThat(client.call("KEYS any*")).startsWith("*200\r\n");
        assertThat(pipeline("EXISTS " + keys, "TOUCH " + keys, "UNLINK any0 any1", "DEL " + keys))
                .containsExactly(":200\r\n", ":200\r\n", ":2\r\n", ":198\r\n");
    }

    @Test
    void keysOfTwoSlotsAreRejectedEvenOnOneNode() throws IOException {
        assertThat(router.owner("b")).isEqualTo(router.owner("f"));
        assertThat(client.call("RENAME b f"))
                .startsWith("-CROSSSLOT keys of 'rename' are in several slots (b in 3300, f in 3168)");
        List<String> replies = pipeline("MULTI", "SET b 1", "PUBLISH a x", "SET f 1", "EXEC", "EXISTS b f");
        assertThat(replies.subList(0, 3)).containsExactly(OK, QUEUED, QUEUED);
        assertThat(replies.get(3))
                .startsWith("-CROSSSLOT this transaction uses slot 3300, but a key of 'set' is in slot 3168");
        assertThat(replies.get(4)).startsWith("-EXECABORT");
        assertThat(replies.get(5)).isEqualTo(":0\r\n");
    }

    @Test
    void clientsSeeAStandaloneServer() throws IOException {
        assertThat(client.call("INFO")).contains("_mode:standalone", "cluster_enabled:0");
        assertThat(client.call("CLUSTER SLOTS")).startsWith("-ERR");
    }

    @Test
    void standaloneTopologyOfClusterNodesSuggestsAClusterUri() throws IOException {
        TestRouter standaloneRouter = fleet.startRouter(source.port());
        TestClient connection = standaloneRouter.openClient();
        assertThat(connection.call("GET k"))
                .startsWith("-NODEDOWN")
                .contains("use cluster://127.0.0.1:" + source.port());
    }

    @Test
    void clusterUriOfAStandaloneServerIsRejected() throws Exception {
        RedisServer standaloneServer = fleet.startServer();
        assertThatThrownBy(() -> ClusterSource.open("cluster://127.0.0.1:" + standaloneServer.port()))
                .hasMessageContaining("is a standalone server");
    }

    @Test
    void embeddedRouterSkipsADeadSeed() throws Exception {
        RedisServer deadSeed = fleet.startServer();
        deadSeed.close();
        try (ClusterSource clusterSource =
                        ClusterSource.open("cluster://127.0.0.1:" + deadSeed.port() + ",127.0.0.1:" + target.port());
                Router router = Router.connect(clusterSource, TestFleet.routerOptions("test"))) {
            assertThat(router.add((tag + "n").getBytes(StandardCharsets.UTF_8), 3)
                            .join())
                    .isEqualTo(3);
        }
    }

    @Test
    void anOpenSlotIsServedByBothNodes() throws IOException {
        pipeline("SET #stays 1", "SET #goes 2", "HSET #hash f v");
        slot.open().migrate(tag + "goes").migrate(tag + "hash");
        assertThat(pipeline(
                        "INCR #goes",
                        "INCR #stays",
                        "INCR #new",
                        "MGET #goes a",
                        "EVAL \"return redis.call('incr', KEYS[1])\" 1 #goes"))
                .containsExactly(":3\r\n", ":2\r\n", ":1\r\n", "*2\r\n" + bulk("3") + "$-1\r\n", ":4\r\n");
        assertThat(client.call("HSCAN " + tag + "hash 0")).endsWith(bulk("f") + bulk("v"));
        assertThat(pipeline("MULTI", "INCR #goes", "INCR #goes", "EXEC")).endsWith("*2\r\n:5\r\n:6\r\n");
        slot.close();
        assertThat(ask(target, "MGET " + tag + "goes " + tag + "stays " + tag + "new"))
                .isEqualTo("*3\r\n" + bulk("6") + bulk("2") + bulk("1"));
    }

    @Test
    void multiKeyCommandWaitsWhileItsKeysAreSplitByAMigration() throws IOException {
        pipeline("MSET #1 a #2 b");
        slot.open().migrate(tag + "1");
        long errorsBefore = number(source, "INFO errorstats", "errorstat_TRYAGAIN:count=");
        send(client, "MSET #1 c #2 d", "GET #1");
        until(() -> number(source, "INFO errorstats", "errorstat_TRYAGAIN:count=") > errorsBefore + 1);
        slot.close();
        assertThat(read(client) + read(client)).isEqualTo(OK + bulk("c"));
    }

    @Test
    void redirectedCommandIsNotResentAfterALaterWrite() throws IOException {
        pipeline("MSET #1 a #2 b");
        slot.open().migrate(tag + "1");
        List<String> replies = pipeline("MSET #1 early #2 early", "SET #2 late");
        slot.close();
        assertThat(replies.get(0)).startsWith("-TRYAGAIN").contains("was not executed");
        assertThat(pipeline("MGET #1 #2")).containsExactly("*2\r\n" + bulk("a") + bulk("late"));
    }

    @Test
    void pipelinesKeepTheirOrderWhileASlotMovesBackAndForth() throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        List<CompletableFuture<Void>> writers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            String list = "#list" + i;
            pipeline("RPUSH " + list + " 0");
            writers.add(CompletableFuture.runAsync(() -> push(list, done), task -> new Thread(task).start()));
        }
        long errorsBefore = number(source, "INFO errorstats", "errorstat_MOVED:count=");
        for (int i = 0; i < 5; i++) {
            slot.move();
            awaitOwner(target);
            awaitWriters(writers);
            slot.back().move();
            awaitOwner(source);
            awaitWriters(writers);
        }
        done.set(true);
        writers.forEach(CompletableFuture::join);
        assertThat(number(source, "INFO errorstats", "errorstat_MOVED:count=")).isGreaterThan(errorsBefore);
    }

    /**
     * Waits until each writer's in-flight commands have completed. Moving a slot back before the router has seen it
     * leave could cause a TRYAGAIN.
     */
    private void awaitWriters(List<CompletableFuture<Void>> writers) throws IOException {
        for (int i = 0; i < 3; i++) {
            long initialLength = length("#list" + i);
            long length = initialLength;
            while (length < initialLength + 20 && !writers.get(i).isDone()) {
                length = length("#list" + i);
            }
        }
    }

    private long length(String list) throws IOException {
        return Long.parseLong(pipeline("LLEN " + list).get(0).substring(1).strip());
    }

    /** Keeps ten commands in flight. Each reply is the list's length, so it shows the order. */
    private void push(String list, AtomicBoolean done) {
        try (TestClient connection = router.openClient()) {
            int sent = 1;
            for (int answered = 1; answered < sent || !done.get(); answered++) {
                while (sent < answered + 10 && (sent == answered || !done.get())) {
                    send(connection, "RPUSH " + list + " " + sent++);
                }
                assertThat(read(connection)).isEqualTo(":" + (answered + 1) + "\r\n");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aTransactionFollowsItsSlotUnlessItIsWatched() throws IOException {
        assertThat(pipeline("MULTI", "INCR #n")).containsExactly(OK, QUEUED);
        slot.move();
        assertThat(client.call("EXEC")).isEqualTo("*1\r\n:1\r\n");
        awaitOwner(target);
        assertThat(pipeline("WATCH #n", "MULTI", "INCR #n")).containsExactly(OK, OK, QUEUED);
        slot.back().move();
        assertThat(client.call("EXEC")).isEqualTo("*-1\r\n");
        awaitOwner(source);
        slot.open().migrate(tag + "n");
        assertThat(pipeline("WATCH #n", "MULTI", "INCR #n", "EXEC")).containsExactly(OK, OK, QUEUED, "*-1\r\n");
        slot.close();
        awaitOwner(target);
        assertThat(pipeline("WATCH #n", "MULTI", "INCR #n", "EXEC")).endsWith("*1\r\n:2\r\n");
    }

    @Test
    void pipelinedTransactionsFollowMoved() throws IOException {
        TransactionPipeline transactions = new TransactionPipeline(tag);
        transactions.run(client);
        List<String> connections = sharedConnections();
        long errorsBefore = errorCount("MOVED");

        // A periodic refresh can tell the router of a move before a redirect does.
        until(() -> {
            slot.move();
            transactions.run(client);
            awaitOwner(target);
            slot.back().move();
            transactions.run(client);
            awaitOwner(source);
            return errorCount("MOVED") > errorsBefore;
        });

        assertThat(sharedConnections()).isEqualTo(connections);
    }

    @Test
    void pipelinedTransactionsFollowAsk() throws IOException {
        TransactionPipeline transactions = new TransactionPipeline(tag);
        transactions.run(client);
        List<String> connections = sharedConnections();
        slot.open().migrate(tag + "a").migrate(tag + "b");

        transactions.run(client);
        transactions.run(client);
        slot.close();
        transactions.run(client);

        assertThat(sharedConnections()).isEqualTo(connections);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void pipelinedTransactionsOnSeparatedKeysRunInOrderOrNotAtAll(String migratedKey) throws IOException {
        TransactionPipeline transactions = new TransactionPipeline(tag);
        transactions.run(client);
        List<String> connections = sharedConnections();
        slot.open().migrate(tag + migratedKey);
        long errorsBefore = errorCount("ASK");

        transactions.send(client);
        until(() -> errorCount("ASK") > errorsBefore + 1);
        slot.close();

        assertThat(transactions.readErrors(client)).allMatch(error -> error.matches("(?s)-EXECABORT .* TRYAGAIN .*"));
        transactions.run(client);
        assertThat(sharedConnections()).isEqualTo(connections);
    }

    @Test
    void pipelinedTransactionsOnSeparatedKeysWaitIfNoLaterCommandHasRun() throws IOException {
        pipeline("MSET #a 0 #b 0");
        List<String> connections = sharedConnections();
        slot.open().migrate(tag + "a");
        long errorsBefore = errorCount("TRYAGAIN");

        send(client, "MULTI", "INCR #a", "INCR #b", "EXEC", "MULTI", "INCR #b", "INCR #a", "EXEC", "INCR #a");
        until(() -> errorCount("TRYAGAIN") > errorsBefore + 1);
        slot.close();

        for (String result : List.of(":1\r\n", ":2\r\n")) {
            assertThat(read(client) + read(client) + read(client) + read(client))
                    .isEqualTo(OK + QUEUED + QUEUED + "*2\r\n" + result + result);
        }
        assertThat(read(client)).isEqualTo(":3\r\n");
        assertThat(sharedConnections()).isEqualTo(connections);
    }

    private long errorCount(String prefix) throws IOException {
        String field = "errorstat_" + prefix + ":count=";
        return number(source, "INFO errorstats", field) + number(target, "INFO errorstats", field);
    }

    /** Returns the addresses of the connections that carry the client's plain commands to the source and the target. */
    private List<String> sharedConnections() throws IOException {
        return List.of(sharedConnection(source, "{b}probe"), sharedConnection(target, "{c}probe"));
    }

    private String sharedConnection(LocalRedis server, String key) throws IOException {
        try (TestClient monitor = new TestClient(server.port())) {
            monitor.call("MONITOR");
            client.call("DEL " + key);
            String line;
            do {
                line = read(monitor);
            } while (!line.contains(key));
            return line.substring(line.indexOf('['), line.indexOf(']') + 1);
        }
    }

    @Test
    void blockedClientsFollowTheirSlot() throws IOException {
        TestClient clientOnSource = router.openClient();
        TestClient clientOnTarget = router.openClient();
        send(clientOnSource, "BLPOP #a 0");
        until(() -> number(source, "INFO clients", "blocked_clients:") == 1);
        slot.open();
        send(clientOnTarget, "BLPOP #b 0");
        until(() -> number(target, "INFO clients", "blocked_clients:") == 1);
        pipeline("RPUSH #a 1", "RPUSH #b 2");
        assertThat(read(clientOnTarget)).endsWith(bulk("2"));
        slot.close();
        assertThat(read(clientOnSource)).endsWith(bulk("1"));
    }

    /**
     * A node that a move has just removed replies with CLUSTERDOWN until the router refreshes its view of the cluster.
     */
    @Test
    void commandIsRetriedWhenANodeReportsAnUnservedSlot() throws IOException {
        int slotNumber = KeyOwners.slot(tag.getBytes(StandardCharsets.UTF_8));
        long errorsBefore = number(source, "INFO errorstats", "errorstat_CLUSTERDOWN:count=");
        ask(source, "CLUSTER DELSLOTS " + slotNumber);
        send(client, "INCR #n");
        until(() -> number(source, "INFO errorstats", "errorstat_CLUSTERDOWN:count=") > errorsBefore);
        ask(source, "CLUSTER ADDSLOTS " + slotNumber);
        assertThat(read(client)).isEqualTo(":1\r\n");
        awaitOwner(source);
    }

    @Test
    void aBlockedConsumerFollowsItsStream() throws IOException {
        TestClient consumer = router.openClient();
        pipeline("XGROUP CREATE #s g $ MKSTREAM");
        send(consumer, "XREADGROUP GROUP g c BLOCK 0 STREAMS #s >");
        until(() -> number(source, "INFO clients", "blocked_clients:") == 1);
        slot.move();
        pipeline("XADD #s * f moved");
        assertThat(read(consumer)).endsWith(bulk("moved"));
    }

    @Test
    void eachMessageArrivesOnceBeforeAndAfterAMove() throws IOException {
        TestClient channelSubscriber = router.openClient();
        TestClient patternSubscriber = router.openClient();
        TestClient eventSubscriber = router.openClient();
        channelSubscriber.call("SUBSCRIBE " + tag + "news");
        patternSubscriber.call("PSUBSCRIBE " + tag + "*");
        eventSubscriber.call("SUBSCRIBE __keyevent@0__:set");
        for (int i = 0; i < 6; i++) {
            if (i == 3) {
                slot.move();
                awaitOwner(target);
            }
            pipeline("PUBLISH #news " + i, "SET #" + i + " v");
            assertThat(read(channelSubscriber)).endsWith(bulk("" + i));
            assertThat(read(patternSubscriber)).endsWith(bulk("" + i));
            assertThat(read(eventSubscriber)).endsWith(bulk(tag + i));
        }
    }

    @Test
    void subscribersOfAShardChannelAreClosedWhenItsSlotMovesAndFindItAgain() throws IOException {
        assumeTrue(RedisServer.version().isAtLeast(7, 0), "needs Redis 7.0");
        TestClient subscriberBeforeMove = router.openClient();
        TestClient subscriberAfterMove = router.openClient();
        subscriberBeforeMove.call("SSUBSCRIBE " + tag);
        slot.move();
        assertThat(subscriberBeforeMove.isClosed()).isTrue();
        assertThat(subscriberAfterMove.call("SSUBSCRIBE " + tag)).endsWith(":1\r\n");
        assertThat(pipeline("SPUBLISH # hello")).containsExactly(":1\r\n");
        assertThat(read(subscriberAfterMove)).endsWith(bulk("hello"));
        assertThat(subscriberAfterMove.call("SUNSUBSCRIBE " + tag)).endsWith(":0\r\n");
    }

    @Test
    void aScanFindsAllKeysAndAScriptIsLoadedEverywhere() throws IOException {
        String sha =
                client.call("SCRIPT LOAD return(redis.call('set',KEYS[1],1))").split("\r\n", -1)[1];
        for (int i = 0; i < 30; i++) {
            assertThat(client.call("EVALSHA " + sha + " 1 scanned" + i)).isEqualTo(OK);
        }
        List<String> scannedKeys = new ArrayList<>();
        String cursor = "0";
        do {
            List<String> page =
                    client.call("SCAN " + cursor + " MATCH scanned*").lines().toList();
            cursor = page.get(2);
            page.stream().filter(line -> line.startsWith("scanned")).forEach(scannedKeys::add);
        } while (!cursor.equals("0"));
        assertThat(scannedKeys).hasSize(30).doesNotHaveDuplicates();
    }

    @Test
    void theNearCacheServesKeysOfSeveralSlotsAndFollowsAMove() throws IOException {
        NearCache cache = requireNonNull(router.redisRouter().nearCache());
        pipeline("SET #hot old", "SET f other");
        cache.setKeys(List.of((tag + "hot").getBytes(StandardCharsets.UTF_8), new byte[] {'f'}));
        until(() -> pipeline("GET #hot", "GET f").equals(List.of(bulk("old"), bulk("other")))
                && cache.meter().hits() > 20);
        slot.move();
        ask(target, "SET " + tag + "hot new");
        until(() -> pipeline("GET #hot").equals(List.of(bulk("new"))));
        long hits = cache.meter().hits();
        until(() -> pipeline("GET #hot").equals(List.of(bulk("new")))
                && cache.meter().hits() > hits + 20);
        cache.setKeys(List.of());
        assertThat(client.call("DEL f")).isEqualTo(":1\r\n");
    }
}
