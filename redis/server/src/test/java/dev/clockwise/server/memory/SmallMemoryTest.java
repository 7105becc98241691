package dev.clockwise.server.memory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.hash.HashTag;
import dev.clockwise.placement.RingRule;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.testing.OnTwoServers;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import dev.clockwise.topology.document.Revision;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a router with 256 MiB rejects clients that would exhaust its memory, and keeps serving the others. A
 * request, or a reply without a spool, is limited to an eighth of that memory, about 32 MiB.
 */
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SmallMemoryTest {
    private static final int MIB = 1 << 20;
    private static final String OK = "+OK\r\n";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final List<TestClient> clients = new ArrayList<>();
    private RedisServer serverA;
    private RedisServer serverB;
    private Topology topology;
    private SmallRouter router;

    @BeforeEach
    void start() throws Exception {
        serverA = fleet.startServer();
        serverB = fleet.startServer();
        topology = Topology.of(
                RingRule.NATIVE.withTag(HashTag.BRACES), TestFleet.nodes(List.of(serverA.port(), serverB.port())));
        // The router has eight event loops.
        router = new SmallRouter(fleet.folder(), topology, 8);
    }

    @AfterEach
    void close(TestInfo test) throws IOException {
        try {
            System.out.println(test.getDisplayName() + ": " + router.usedMebibytes() + " MiB in use, at most "
                    + router.peakResidentMebibytes() + " MiB resident");
        } finally {
            router.close();
            serverA.close();
            serverB.close();
            for (TestClient client : clients) {
                client.close();
            }
        }
    }

    private void restartWithoutSpool() throws IOException {
        router.close();
        fleet.writeTopology(Revision.of(topology));
        String timeouts = "timeouts: { connect: 60s, reply: 60s }";
        router = new SmallRouter(fleet.folder(), fleet.topologyFile().toString(), "spool: off", timeouts, List.of());
    }

    private TestClient client() throws IOException {
        TestClient client = router.openClient();
        clients.add(client);
        return client;
    }

    private String keyOf(String node) {
        return IntStream.range(0, 100)
                .mapToObj(i -> "k" + i)
                .filter(key -> Placement.of(topology).owner(key).id().equals(node))
                .findFirst()
                .orElseThrow();
    }

    private static byte[] setRequest(String key, int bytes) {
        return TestClient.request(TestClient.splitArguments("SET " + key + " " + "v".repeat(bytes)));
    }

    /** The beginning of the next reply. */
    private static String readReplyPrefix(TestClient client) throws IOException {
        byte[] reply = client.read();
        return new String(reply, 0, Math.min(400, reply.length), ISO_8859_1);
    }

    private static void writeAndRead(TestClient client, String key, int bytes) throws IOException {
        client.send(setRequest(key, bytes));
        assertThat(readReplyPrefix(client)).isEqualTo(OK);
        client.send("GET", key);
        assertThat(Arrays.mismatch(client.readBytes(), "v".repeat(bytes).getBytes(ISO_8859_1)))
                .isEqualTo(-1);
    }

    private void assertOtherClientsAreServed() throws IOException {
        String key = "other{" + keyOf("a") + "}";
        for (int i = 0; i < 250; i++) {
            writeAndRead(client(), key, 100_000);
        }
        writeAndRead(client(), key, 2 * MIB);
    }

    @Test
    void survivesLargeHalfSentRequests() throws IOException {
        survivesHalfSentRequests(20);
    }

    @ParameterizedTest(name = "half-sent requests of {0} MiB")
    @ValueSource(ints = 1)
    @Tag("exhaustive")
    void survivesHalfSentRequests(int mebibytes) throws IOException {
        byte[] completeRequest = setRequest("half", mebibytes * MIB);
        byte[] partialRequest = Arrays.copyOf(completeRequest, completeRequest.length - 2);
        for (int i = 0; i < 400 / mebibytes; i++) {
            client().send(partialRequest);
        }
        List<TestClient> greedyClients = List.copyOf(clients);
        assertOtherClientsAreServed();
        for (TestClient client : greedyClients) {
            client.send(new byte[] {'\r', '\n'});
            assertThat(readReplyPrefix(client)).containsAnyOf(OK, "-OVERLOADED this client");
        }
    }

    /** Each partial request is smaller than a normal one, and more keep arriving while other clients are served. */
    @ParameterizedTest(name = "half-sent requests of {0} KB")
    @ValueSource(ints = {20, 60, 100})
    @Tag("exhaustive")
    void survivesThousandsOfSmallHalfSentRequests(int kilobytes) throws IOException {
        byte[] completeRequest = setRequest("half", kilobytes * 1000);
        byte[] partialRequest = Arrays.copyOf(completeRequest, completeRequest.length - 2);
        for (int i = 0; i < 110_000 / kilobytes; i++) {
            client().send(partialRequest);
        }
        byte[] ordinaryRequest = setRequest("other", 150_000);
        for (int round = 0; round < 25; round++) {
            List<TestClient> otherClients = new ArrayList<>();
            while (otherClients.size() < 10) {
                TestClient otherClient = client();
                otherClients.add(otherClient);
                otherClient.send(Arrays.copyOf(ordinaryRequest, ordinaryRequest.length - 2));
                client().send(partialRequest);
            }
            for (TestClient otherClient : otherClients) {
                otherClient.send("\r\nGET other\r\n".getBytes(ISO_8859_1));
            }
            for (TestClient otherClient : otherClients) {
                assertThat(readReplyPrefix(otherClient)).isEqualTo(OK);
                assertThat(readReplyPrefix(otherClient)).startsWith("$150000\r\n");
            }
        }
    }

    /** The router tracks the keys that it writes to fallback nodes. Here their names total 300 MB. */
    @Test
    @Tag("exhaustive")
    void survivesRequestsForManyDownNodes() throws Exception {
        List<Integer> ports = new ArrayList<>(List.of(serverA.port()));
        ports.addAll(FreePorts.take(5));
        topology = Topology.of(topology.rule(), TestFleet.nodes(ports));
        router.close();
        try (TestClient direct = serverA.connect()) {
            direct.call("FLUSHALL"); // the new topology would otherwise count as an edit of the first one
        }
        router = new SmallRouter(
                Files.createDirectory(fleet.folder().resolve("reroute")),
                topology,
                2,
                FailurePolicy.REROUTE,
                Waits.TIMEOUT);
        TestClient client = client();
        List<String> keys = Stream.of("b", "c", "d", "e", "f").map(this::keyOf).toList();
        for (String key : keys) {
            await().until(() -> client.call("GET " + key).equals("$-1\r\n"));
        }
        for (String key : keys) {
            String name = "{" + key + "}" + "k".repeat(200_000);
            for (int i = 0; i < 300; i++) {
                client.send("DEL", name + i);
                assertThat(readReplyPrefix(client)).isEqualTo(":0\r\n");
            }
        }
        assertThat(router.usedMebibytes()).isLessThan(128);
        assertOtherClientsAreServed();
    }

    @Test
    void survivesQueuedTransactions() throws IOException {
        byte[] echo = TestClient.request(TestClient.splitArguments("ECHO " + "v".repeat(1_000_000)));
        for (int i = 0; i < 400; i++) {
            TestClient client = client();
            assertThat(client.call("MULTI")).isEqualTo(OK);
            client.send(echo);
            assertThat(readReplyPrefix(client)).isEqualTo("+QUEUED\r\n");
        }
        List<TestClient> greedyClients = List.copyOf(clients);
        assertOtherClientsAreServed();
        for (TestClient client : greedyClients) {
            assertThat(client.call("DISCARD")).containsAnyOf(OK, "-OVERLOADED this client");
        }
    }

    @Test
    void aReplyThatIsTooLargeFailsAlone() throws IOException {
        restartWithoutSpool();
        TestClient client = client();
        writeAndRead(client, keyOf("a"), MIB);
        writeAndRead(client, keyOf("b"), MIB);
        String keyOnA = " " + keyOf("a");
        String keysOnBothNodes = keyOnA + " " + keyOf("b");
        int count = 0;
        for (String keys : List.of(keyOnA.repeat(150), keysOnBothNodes.repeat(75), keysOnBothNodes.repeat(25))) {
            // The write follows the large reply on the shared connection, so it would fail if that were closed.
            client.send(("MGET" + keys + "\r\nINCR n{" + keyOf("a") + "}\r\n").getBytes(ISO_8859_1));
            assertThat(readReplyPrefix(client)).startsWith("-TOOLARGE ");
            assertThat(client.readNumber()).isEqualTo(++count);
        }
        assertThat(client.call(TestClient.splitArguments("MGET" + keysOnBothNodes.repeat(15))).length)
                .isGreaterThan(30 * MIB);
        client.send("EVAL", "return {ok=string.rep('x',40000000)}", "1", keyOf("a"));
        assertThat(readReplyPrefix(client)).startsWith("-TOOLARGE ");
        assertOtherClientsAreServed();
    }

    @Test
    @Tag("exhaustive")
    void largestWritableValueCanBeRead() throws IOException {
        long limit = 0;
        for (int mebibytes : new int[] {34, 60}) {
            TestClient client = client();
            client.send(setRequest("k", mebibytes * MIB));
            String refusal = readReplyPrefix(client);
            assertThat(refusal).startsWith("-ERR Protocol error: the request or reply exceeds the limit of ");
            limit = Long.parseLong(refusal.replaceAll("\\D", ""));
        }
        assertThat(limit).isGreaterThan(30 * MIB);
        for (int i = 0; i < 3; i++) {
            // Subtract the request's framing. Each pair of dots stands for a CRLF.
            writeAndRead(client(), "k", (int) limit - "*3..$3..SET..$1..k..$12345678....".length());
        }
    }

    @Test
    void aPipelineOfLargeRepliesKeepsItsConnection() throws IOException {
        writeAndRead(client(), "k", 30 * MIB);
        TestClient client = client();

        client.send(("GET k\r\n".repeat(6) + "RPUSH done{k} 1\r\n").getBytes(ISO_8859_1));
        for (int i = 0; i < 6; i++) {
            assertThat(readReplyPrefix(client)).startsWith("$" + 30 * MIB);
        }
        assertThat(client.readNumber()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void largeReadsBeforeAWriteAreDelivered(boolean newClient) throws IOException {
        String key = keyOf("a");
        TestClient writer = client();
        writer.send("GET none\r\nGET none\r\n".getBytes(ISO_8859_1));
        assertThat(readReplyPrefix(writer) + readReplyPrefix(writer)).isEqualTo("$-1\r\n$-1\r\n");
        writeAndRead(writer, key, 20 * MIB);
        TestClient client = newClient ? client() : writer;
        for (int i = 0; i < 200; i++) {
            client.call("PING");
        }
        client.send((("GET " + key + "\r\n").repeat(6) + "DEL " + key + "\r\n").getBytes(ISO_8859_1));
        for (int i = 0; i < 6; i++) {
            assertThat(readReplyPrefix(client)).startsWith("$" + 20 * MIB);
        }
        assertThat(client.readNumber()).isOne();
    }

    @Test
    @Tag("exhaustive")
    void aValueThatGrewTooLargeIsReadInParts() throws IOException {
        restartWithoutSpool();
        TestClient client = client();
        String key = keyOf("a");
        int partBytes = 20 * MIB;
        byte[] expected = new byte[partBytes];
        expected[partBytes - 1] = 1;
        // Each command adds an identical part: zero bytes followed by a 1. SETBIT sets the second part's last bit.
        client.call("SETRANGE " + key + " " + (partBytes - 1) + " \1");
        client.call("SETBIT " + key + " " + (16L * partBytes - 1) + " 1");
        client.call("APPEND " + key + " " + new String(expected, ISO_8859_1));
        client.send("GET", key);
        assertOtherClientsAreServed();
        assertThat(readReplyPrefix(client)).startsWith("-TOOLARGE ").contains("GETRANGE");
        for (int from = 0; from < 3 * partBytes; from += partBytes) {
            client.send("GETRANGE", key, "" + from, "" + (from + partBytes - 1));
            assertThat(Arrays.mismatch(client.readBytes(), expected)).isEqualTo(-1);
        }
    }

    @Test
    @Tag("exhaustive")
    void survivesBlockingCommands() throws IOException {
        byte[] request = TestClient.request(TestClient.splitArguments("BLPOP {k}" + "k".repeat(6 * MIB) + " 0"));
        for (int i = 0; i < 50; i++) {
            client().send(request);
        }
        assertOtherClientsAreServed();
    }

    @Test
    void survivesUnreadReplies() throws IOException {
        writeAndRead(client(), keyOf("a"), 10 * MIB);
        for (int i = 0; i < 40; i++) {
            client().send("GET", keyOf("a"));
        }
        assertOtherClientsAreServed();
    }

    @Test
    void survivesRequestsForAHungNode() throws Exception {
        byte[] request = setRequest(keyOf("b"), MIB);
        serverB.signal("STOP");
        for (int i = 0; i < 400; i++) {
            client().send(request);
        }
        List<TestClient> greedyClients = List.copyOf(clients);
        assertOtherClientsAreServed();
        serverB.signal("CONT");
        for (TestClient client : greedyClients) {
            assertThat(readReplyPrefix(client)).containsAnyOf(OK, "-OVERLOADED ", "-NODEDOWN ", "-OUTCOMEUNKNOWN ");
        }
    }

    private TestClient sendGets(int thousands) throws IOException {
        TestClient client = client();
        writeAndRead(client, "user:1234567", 100);
        byte[] thousandGets =
                "*2\r\n$3\r\nGET\r\n$12\r\nuser:1234567\r\n".repeat(1000).getBytes(ISO_8859_1);
        for (int i = 0; i < thousands; i++) {
            client.send(thousandGets);
        }
        return client;
    }

    @Test
    @Tag("exhaustive")
    void servesAMillionPipelinedRequests() throws IOException {
        TestClient client = sendGets(1000);
        long bytes = 0;
        for (int i = 0; i < 1_000_000; i++) {
            bytes += client.readBytes().length;
        }
        assertThat(bytes).isEqualTo(100_000_000);
    }

    @Test
    void fiveMillionPipelinedRequestsGetAnError() throws IOException {
        TestClient client = sendGets(5000);
        String reply = readReplyPrefix(client);
        while (reply.startsWith("$100\r\n")) {
            reply = readReplyPrefix(client);
        }
        assertThat(reply).startsWith("-OVERLOADED this client");
        assertThat(client.isClosed()).isTrue();
    }

    @Test
    void aFenceThatIsTooLargeToReadIsCorrected() throws IOException {
        TestClient client = client();
        String key = keyOf("a");
        assertThat(serverA.call("SETRANGE clockwise:fence " + 33 * MIB + " x")).startsWith(":");
        client.call("HELLO 3"); // this needs a new connection, which reads the fence
        await().untilAsserted(() -> assertThat(client.call("SET " + key + " v")).isEqualTo(OK));
    }

    private List<TestClient> openSubscribers(int count, String command) throws IOException {
        List<TestClient> subscribers = new ArrayList<>();
        while (subscribers.size() < count) {
            TestClient client = client();
            assertThat(client.call(command)).endsWith(":1\r\n");
            subscribers.add(client);
        }
        return subscribers;
    }

    private static void publish(TestClient client, String channel, int bytes) throws IOException {
        assertThat(client.call("PUBLISH " + channel + " " + "v".repeat(bytes))).startsWith(":");
    }

    @Test
    void aMessageThatIsTooLargeClosesOnlyItsSubscribers() throws IOException {
        String channel = "{" + keyOf("a") + "}";
        List<TestClient> otherClients = openSubscribers(8, "SUBSCRIBE " + channel + "other");
        List<TestClient> affectedSubscribers = openSubscribers(1, "SUBSCRIBE " + channel);
        affectedSubscribers.addAll(openSubscribers(1, "PSUBSCRIBE {*}"));
        try (TestClient direct = serverA.connect()) {
            direct.send("CONFIG", "SET", "client-output-buffer-limit", "pubsub 0 0 0");
            assertThat(readReplyPrefix(direct)).isEqualTo(OK);
            publish(direct, channel, 33 * MIB);
            publish(direct, channel + "other", 3);
        }
        for (TestClient client : otherClients) {
            assertThat(readReplyPrefix(client)).endsWith("\nvvv\r\n");
        }
        for (TestClient client : affectedSubscribers) {
            assertThat(client.isClosed()).isTrue();
        }
    }

    @Test
    void largeMessageReachesAllSubscribersThroughTheSpool() throws IOException {
        List<TestClient> subscribers = openSubscribers(20, "SUBSCRIBE news");
        publish(client(), "news", 8 * MIB);
        byte[] message = TestClient.request(TestClient.splitArguments("message news " + "v".repeat(8 * MIB)));
        for (TestClient client : subscribers) {
            assertThat(Arrays.mismatch(client.read(), message)).isEqualTo(-1);
        }
    }

    @Test
    void survivesUnreadPubSubMessages() throws IOException {
        openSubscribers(16, "SUBSCRIBE news");
        TestClient reader = openSubscribers(1, "SUBSCRIBE news").get(0);
        TestClient publisher = client();
        for (int i = 0; i < 160; i++) {
            publish(publisher, "news", MIB / 4);
            assertThat(reader.read().length).isGreaterThan(MIB / 4);
        }
    }

    @Test
    @Tag("exhaustive")
    void aPipelineOfLargeReadsWaitsForItsClient() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), router.port());
        try (TestClient client = new TestClient(socket);
                TestClient direct = serverA.connect()) {
            writeAndRead(client, keyOf("a"), MIB);
            writeAndRead(client, keyOf("b"), MIB + 1);
            for (int i = 0; i < 200; i++) {
                client.call("PING"); // after small replies, the router sends many commands at once
            }
            String reads = "GET <a>\r\nGET <b>\r\nMGET <a> <b>\r\n"
                    .replace("<a>", keyOf("a"))
                    .replace("<b>", keyOf("b"));
            client.send((reads.repeat(40) + "RESET\r\n").getBytes(ISO_8859_1));
            socket.shutdownOutput();
            // The node has sent all that it was asked for, and the client has read nothing.
            await().until(() -> OnTwoServers.count(direct, "cmdstat_mget") > 0
                    && !direct.call("CLIENT LIST").matches("(?s).* omem=[1-9].*"));
            for (int i = 0; i < 40; i++) {
                assertThat(readReplyPrefix(client)).startsWith("$" + MIB);
                assertThat(readReplyPrefix(client)).startsWith("$" + (MIB + 1));
                assertThat(client.read().length).isGreaterThan(2 * MIB);
            }
            assertThat(readReplyPrefix(client)).isEqualTo("+RESET\r\n");
            assertThat(client.isClosed()).isTrue();
        }
    }

    @Test
    void valuesWrittenByOtherCommandsCanBeRead() throws IOException {
        TestClient client = client();
        int parts = 30; // some collectors keep a part of -Xmx for themselves
        String value = "v".repeat(MIB + 30_000);
        List<String> keys = IntStream.range(0, parts)
                .mapToObj(i -> i + "{" + keyOf(i < 12 ? "a" : "b") + "}")
                .toList();
        for (List<String> pair : List.of(
                List.of("MSET " + String.join(" " + value + " ", keys) + " " + value, "MGET " + String.join(" ", keys)),
                List.of("RPUSH list" + (" " + value).repeat(parts), "LRANGE list 0 -1"),
                List.of("RPUSH queue " + value.repeat(parts), "BLPOP queue 0"))) {
            assertThat(client.call(pair.get(0))).doesNotStartWith("-");
            byte[] reply = client.call(TestClient.splitArguments(pair.get(1)));
            assertThat(reply.length).as(pair.get(1)).isGreaterThan(parts * value.length());
        }
    }

    @Test
    @Tag("exhaustive")
    void theLargestReplyIsJoinedHoweverItIsSpread() throws IOException {
        TestClient client = client();
        writeAndRead(client, keyOf("a"), 32_000);
        writeAndRead(client, keyOf("b"), 32_000);
        for (int keysOnA = 50; keysOnA <= 500; keysOnA += 50) {
            String keys = (" " + keyOf("a")).repeat(keysOnA) + (" " + keyOf("b")).repeat(1000 - keysOnA);
            assertThat(client.call(TestClient.splitArguments("MGET" + keys)).length)
                    .isGreaterThan(32_000_000);
        }
    }
}
