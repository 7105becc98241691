package dev.clockwise.router.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.Property;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.command.CommandTable;
import dev.clockwise.wire.command.KeyPositions;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.RequestReader;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The conformance suite of all backends: a client gets the same replies, byte for byte, through the router as from one
 * real Redis. To add a backend, extend this class and implement {@link #startFleet}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
@Tag("every-redis")
abstract class CommandConformance {

    private static final int COMMANDS = 100;

    /** A key, as the forms of commands are given them. */
    private static final Pattern KEY = Pattern.compile("(?<= )k[0-9]+(?= |$)");

    private static final boolean BEFORE_7 = !RedisServer.version().isAtLeast(7, 0);

    /** Commands that Redis 6.2 does not have. */
    private static final Set<String> SINCE_7 = Set.of("lmpop", "zmpop", "sintercard", "zintercard");

    /** Two errors of Redis 6.2 that the router gives itself, in the words of 7.0. */
    private static final Pattern REWORDED_IN_7 =
            Pattern.compile("-ERR (wrong number of arguments for MSET|at least 1 input key is needed for z[a-z]+)\r\n");

    /** Parts of a pipeline, with semicolons between commands. {@code #} stands for a hash tag. */
    private static final List<String> PIPELINE_PARTS = List.of(
            "INCR #k0",
            "GET #k0",
            "MGET {t}k0 {u}k0 {v}k0",
            "RPUSH #k1 a b;BLPOP #k1 0",
            "EVAL return(redis.call('INCR',KEYS[1])) 1 #k0",
            "MULTI;INCR #k0;RPUSH #k1 c;GET #k0;EXEC",
            "GET #k0;MULTI;INCR #k0;EXEC;MULTI;INCR #k0;EXEC;GET #k0",
            "MULTI;GET #k0;LRANGE #k1 0 -1;GET #absent;EXEC",
            "MULTI;MSET #k0 7 #k3 x;DEL #k1 #k3;EXEC",
            "MULTI;INCR #k0;GET;INCR #k0;EXEC",
            "MULTI;INCR #k0;LPOP #k0;INCR #k0;EXEC",
            "MULTI;INCR #k0;DISCARD",
            "EXEC;DISCARD",
            "MULTI;EXEC",
            "MULTI;PING;ECHO text;EXEC",
            "MULTI;BLPOP #k1 0;BLPOP #absent 0;INCR #k0;EXEC",
            "MULTI;HINCRBY #k2 f 1;HSCAN #k2 0;HGETALL #k2;EXEC",
            "MULTI;INCR #k0;EVAL return(redis.call('INCR',KEYS[1])) 1 #k0;EXEC",
            "MULTI;EVAL return(redis.pcall('INCRBY',KEYS[1],'x')) 1 #k0;INCR #k0;EXEC",
            "WATCH #k0;GET #k0;MULTI;INCR #k0;EXEC",
            "WATCH #k0;INCR #k0;MULTI;INCR #k0;EXEC",
            "WATCH #k0;INCR #k0;UNWATCH;MULTI;INCR #k0;EXEC");

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    private RedisServer redis;
    private TestFleet fleet;
    private TestClient direct;
    private TestClient routed;

    /** Starts the backend's servers and a router, and registers them with {@link #closeAfterAll}. */
    abstract TestFleet startFleet(Path folder) throws Exception;

    /** Returns the prefix of the error for keys that may not be used together. */
    String refusal() {
        return "-CROSSNODE";
    }

    /** Checks the backend's own invariants. It is called after each sequence of commands. */
    void verifyServers() throws IOException {}

    /** Waits until all servers have the published messages, if the backend propagates them asynchronously. */
    void awaitPropagation() {}

    /** Returns the number of random sequences per command family. {@code -Dclockwise.cases=N} multiplies it. */
    int cases() {
        return 1;
    }

    /** Returns the number of random sequences of pub/sub commands. */
    int subscriberCases() {
        return 5;
    }

    final <T extends AutoCloseable> T closeAfterAll(T resource) {
        resources.push(resource);
        return resource;
    }

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        redis = closeAfterAll(RedisServer.start());
        fleet = startFleet(folder);
    }

    @BeforeEach
    void connect() throws IOException {
        direct = redis.connect();
        routed = fleet.talk();
    }

    @AfterEach
    void disconnect() throws IOException {
        direct.close();
        routed.close();
    }

    @AfterAll
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    /** Runs with keys on several nodes, where multi-key commands may be refused, and with keys that share a hash tag. */
    @ParameterizedTest
    @EnumSource
    void repliesAreThoseOfOneRedis(CommandFamily family) {
        for (int version = 2; version <= 3; version++) {
            for (boolean together : new boolean[] {false, true}) {
                int resp = version;
                Property.checkSequence(
                        family + " in RESP" + version + (together ? ", keys together" : ""),
                        cases(),
                        random -> lines(family, together, random),
                        lines -> compare(lines, resp, together));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void splitCommandsJoinTheRepliesOfAllNodes(int version) throws IOException {
        reset(version);
        String keys = repeat(" k#", 200);
        assertSameReplies(
                "MSET" + repeat(" k# v#", 150), "MGET" + keys, "EXISTS" + keys + " k0", "TOUCH" + keys, "DBSIZE");
        assertSameReplies("DEL" + repeat(" k#", 50), "UNLINK" + repeat(" k#", 100), "MGET" + keys, "DBSIZE");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void transactionsCommitDiscardAndAbortAsOnOneRedis(int version) throws IOException {
        reset(version);
        assertSameReplies("EXEC", "DISCARD", "MULTI", "EXEC");
        assertSameReplies("GET {t}k0", "MULTI", "INCR {t}k0", "RPUSH {t}k1 a b", "GET {t}k0", "EXEC", "GET {t}k0");
        assertSameReplies("MULTI", "INCR {t}k0", "DISCARD", "GET {t}k0");
        // An error while queueing aborts the transaction, but one during EXEC does not.
        assertSameReplies("MULTI", "INCR {t}k0", "GET", "EXEC", "GET {t}k0");
        assertSameReplies("MULTI", "INCR {t}k1", "INCR {t}k0", "EXEC", "GET {t}k0");
        assertSameReplies("MULTI", "MSET {t}k2 a {t}k3 b", "DEL {t}k0 {t}k2", "EXEC", "MGET {t}k0 {t}k2 {t}k3");
        assertSameReplies("MULTI", "BLPOP {t}k1 0", "BLPOP {t}absent 0", "EXEC");
        assertSameReplies("MULTI", "EVAL return(redis.call('INCR',KEYS[1])) 1 {t}k0", "EXEC", "GET {t}k0");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aTransactionFailsOnlyIfAWatchedKeyHasChanged(int version) throws IOException {
        reset(version);
        assertSameReplies("WATCH k0", "GET k0", "MULTI", "INCR k0", "EXEC", "WATCH k0");
        sendFromOtherClient("INCR k0");
        assertSameReplies("MULTI", "INCR k0", "EXEC", "WATCH k0");
        sendFromOtherClient("INCR k0");
        assertSameReplies("UNWATCH", "MULTI", "INCR k0", "EXEC", "GET k0");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void pipelinedTransactionsAndPlainCommandsRunInOrder(int version) {
        Property.checkSequence(
                "pipelined transactions in RESP" + version,
                3,
                CommandConformance::shuffledPipelineParts,
                parts -> comparePipeline(parts, version));
    }

    @Test
    void keysOfDifferentNodesAreRefusedByCommandsThatCannotBeSplit() throws IOException {
        reset(2);
        List<String> apart = fleet.apart();
        String keys = String.join(" ", apart);
        for (String line : List.of("RENAME " + keys, "BRPOPLPUSH " + keys + " 1", "EVAL return(1) 2 " + keys)) {
            assertThat(routed.call(line)).as(line).startsWith(refusal());
        }
        routed.call("MULTI");
        assertThat(routed.call("INCR " + apart.get(0))).isEqualTo("+QUEUED\r\n");
        assertThat(routed.call("INCR " + apart.get(1))).startsWith(refusal().split(" ", 2)[0]);
        assertThat(routed.call("EXEC")).startsWith("-EXECABORT");
        assertSameReplies("EXISTS " + keys);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void blockingCommandsReturnAvailableElementsOrTimeOut(int version) throws IOException {
        reset(version);
        assertSameReplies("RPUSH {t}k0 a b c d e", "BLPOP {t}k1 {t}k0 0", "BRPOP {t}k0 0");
        assertSameReplies("BLMOVE {t}k0 {t}k1 LEFT RIGHT 0", "BRPOPLPUSH {t}k0 {t}k1 0", "LRANGE {t}k1 0 -1");
        assertSameReplies("ZADD k2 1 a 2 b 3 c", "BZPOPMIN k2 0", "BZPOPMAX k2 0");
        assertSameReplies("BLPOP k2 0", "BLPOP absent -1", "BLPOP absent 0.01");
    }

    @ParameterizedTest
    @CsvSource({
        "BLPOP {t}k0 0, RPUSH {t}k0 a b",
        "BLMOVE {t}k0 {t}k1 LEFT RIGHT 0, RPUSH {t}k0 a b",
        "BZPOPMIN {t}k0 0, ZADD {t}k0 1 a 2 b",
        "XREAD BLOCK 0 STREAMS {t}k0 $, XADD {t}k0 1-1 f v"
    })
    void aBlockedCommandIsWokenByAnotherClient(String blocking, String write) throws IOException {
        int ownerPort = NodeAddress.of(fleet.topology().node(fleet.owner("{t}")).orElseThrow())
                .port();
        for (int version = 2; version <= 3; version++) {
            reset(version);
            block(direct, blocking, redis.port());
            block(routed, blocking, ownerPort);
            sendFromOtherClient(write);
            assertThat(routed.read()).isEqualTo(direct.read());
            verifyServers();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void keyListingsReturnEachKeyOnce(int version) throws IOException {
        reset(version);
        assertSameReplies("RANDOMKEY", "RPUSH list a", "KEYS *", "MSET" + repeat(" k# v", 100));
        for (String line : List.of("SCAN #", "SCAN # MATCH k1* COUNT 7", "SCAN # TYPE list")) {
            assertSameScan(line);
        }
        assertThat(Replies.strings(routed, "KEYS *"))
                .containsExactlyInAnyOrderElementsOf(Replies.strings(direct, "KEYS *"));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void elementScansReturnEachElementOnce(int version) throws IOException {
        reset(version);
        // Collections of this size are hash tables, which take several pages.
        assertSameReplies(
                "HSET k0" + repeat(" f# v#", 600), "SADD k1" + repeat(" m#", 600), "ZADD k2" + repeat(" # m#", 600));
        for (String line : List.of("HSCAN k0 # COUNT 100", "SSCAN k1 # MATCH m1* COUNT 100", "ZSCAN k2 # COUNT 100")) {
            assertSameScan(line);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aLoadedScriptRunsOnEveryNodeUntilItIsFlushed(int version) throws IOException {
        reset(version);
        String load = "SCRIPT LOAD return(redis.call('INCR',KEYS[1]))";
        String sha = direct.call(load).lines().toList().get(1);
        assertSameReplies(load, "SCRIPT EXISTS " + sha);
        for (int i = 0; i < 20; i++) {
            assertSameReplies("GET k" + i, "EVALSHA " + sha + " 1 k" + i, "GET k" + i);
        }
        assertSameReplies("SCRIPT FLUSH", "SCRIPT EXISTS " + sha);
        assertThat(routed.call("EVALSHA " + sha + " 1 k0")).startsWith("-NOSCRIPT");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aSubscriberSeesWhatOneRedisSends(int version) {
        PubSubComparison comparison = new PubSubComparison(redis, fleet, this::awaitPropagation);
        Property.checkSequence(
                "channels in RESP" + version,
                subscriberCases(),
                PubSubComparison::lines,
                lines -> comparison.compare(lines, version));
    }

    /** Selects the protocol version and deletes all keys. */
    private void reset(int version) throws IOException {
        for (TestClient client : List.of(direct, routed)) {
            client.call("HELLO " + version);
            assertThat(client.call("FLUSHALL")).isEqualTo("+OK\r\n");
        }
    }

    private void assertSameReplies(String... lines) throws IOException {
        for (String line : lines) {
            assertThat(routed.call(line)).as(line).isEqualTo(direct.call(line));
        }
        verifyServers();
    }

    private void assertSameScan(String line) throws IOException {
        assertThat(Replies.scanSorted(routed, line)).as(line).isNotEmpty().isEqualTo(Replies.scanSorted(direct, line));
    }

    private void sendFromOtherClient(String line) throws IOException {
        try (TestClient otherDirect = redis.connect();
                TestClient otherRouted = fleet.talk()) {
            assertThat(otherRouted.call(line)).as(line).isEqualTo(otherDirect.call(line));
        }
    }

    /** Sends a command, and waits until it is blocked at the server. */
    private static void block(TestClient client, String line, int serverPort) throws IOException {
        client.send(TestClient.request(TestClient.splitArguments(line)));
        try (TestClient server = new TestClient(serverPort)) {
            await().until(() -> server.call("INFO clients").contains("blocked_clients:1"));
        }
    }

    /** Repeats a text, with the index in place of each {@code #}. */
    private static String repeat(String text, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> text.replace("#", "" + i))
                .collect(Collectors.joining());
    }

    private static List<String> lines(CommandFamily family, boolean together, SplittableRandom random) {
        List<String> lines = new ArrayList<>();
        while (lines.size() < COMMANDS) {
            String line = family.line(random);
            if (!BEFORE_7 || !SINCE_7.contains(line.split(" ", 2)[0].toLowerCase(Locale.ROOT))) {
                lines.add(together ? KEY.matcher(line).replaceAll("{t}$0") : line);
            }
        }
        return lines;
    }

    /** Returns each part several times. Most use the same keys, so that their order matters. */
    private static List<String> shuffledPipelineParts(SplittableRandom random) {
        List<String> parts = new ArrayList<>();
        for (String tag : List.of("{t}", "{t}", "{t}", "{u}", "{v}")) {
            PIPELINE_PARTS.forEach(part -> parts.add(random.nextInt(parts.size() + 1), part.replace("#", tag)));
        }
        return parts;
    }

    /** Sends all commands in one write, and compares the replies. */
    private void comparePipeline(List<String> parts, int version) {
        List<String> lines =
                parts.stream().flatMap(part -> Stream.of(part.split(";", -1))).toList();
        ByteArrayOutputStream pipeline = new ByteArrayOutputStream();
        lines.forEach(line -> pipeline.writeBytes(TestClient.request(TestClient.splitArguments(line))));
        try (TestClient reference = redis.connect();
                TestClient client = fleet.talk()) {
            reset(version);
            for (TestClient each : List.of(reference, client)) {
                each.call("HELLO " + version);
                each.send(pipeline.toByteArray());
            }
            // Read everything first, so that no command is still running when a failed pipeline is shrunk.
            List<String> expected = new ArrayList<>();
            List<String> actual = new ArrayList<>();
            for (String line : lines) {
                expected.add(line + " => " + new String(reference.read(), StandardCharsets.ISO_8859_1));
                actual.add(line + " => " + new String(client.read(), StandardCharsets.ISO_8859_1));
            }
            assertThat(actual).isEqualTo(expected);
            verifyServers();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void compare(List<String> lines, int version, boolean together) {
        try {
            reset(version);
            for (String line : lines) {
                String expected = direct.call(line);
                if (BEFORE_7 && REWORDED_IN_7.matcher(expected).matches()) {
                    continue;
                }
                String actual = routed.call(line);
                if (actual.startsWith(refusal()) && !(together && hasOneTag(line))) {
                    undo(line);
                } else {
                    assertThat(actual).as(line).isEqualTo(expected);
                }
            }
            verifyServers();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether all that the command takes for keys, which chance may have put there, have the tag. */
    private static boolean hasOneTag(String line) {
        Request request =
                RequestReader.encodeRequest(UnpooledByteBufAllocator.DEFAULT, TestClient.splitArguments(line));
        try {
            CommandSpec spec = Objects.requireNonNull(CommandTable.redis7().find(request), line);
            KeyPositions keys = new KeyPositions();
            int count = spec.findKeys(request, keys);
            return IntStream.range(0, count)
                    .allMatch(i -> request.argument(keys.argumentIndex(i))
                            .toString(StandardCharsets.ISO_8859_1)
                            .startsWith("{t}"));
        } finally {
            request.release();
        }
    }

    /** The router refused what one Redis does: both begin anew. */
    private void undo(String line) throws IOException {
        assertThat(line.split(" ").length).as(line).isGreaterThan(2);
        verifyServers();
        direct.call("FLUSHALL");
        routed.call("FLUSHALL");
    }
}
