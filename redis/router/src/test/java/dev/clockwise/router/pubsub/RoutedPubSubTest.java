package dev.clockwise.router.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests pub/sub through a router with three nodes. */
@Tag("every-redis")
class RoutedPubSubTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final List<RedisServer> nodes = new ArrayList<>();

    private TestRouter router;
    private TestClient client;
    private TestClient publisher;

    @BeforeEach
    void start() throws Exception {
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            RedisServer node = fleet.startServer();
            nodes.add(node);
            ports.add(node.port());
        }
        router = fleet.startRouter(TestFleet.nodes(ports));
        client = router.openClient();
        publisher = router.openClient();
    }

    /** Returns a channel that the node owns. */
    private String channelOf(String node) {
        for (int i = 0; ; i++) {
            if (router.fleet().table().placement().owner("c" + i).id().equals(node)) {
                return "c" + i;
            }
        }
    }

    private static String readFrame(TestClient subscriber) throws IOException {
        return new String(subscriber.read(), StandardCharsets.ISO_8859_1);
    }

    private static String array(String... words) {
        StringBuilder out = new StringBuilder("*" + words.length + "\r\n");
        for (String word : words) {
            boolean isInteger = word.startsWith(":");
            out.append(isInteger ? word : "$" + word.length() + "\r\n" + word).append("\r\n");
        }
        return out.toString();
    }

    @Test
    void channelsOfSeveralNodesAreConfirmedInTheirOrder() throws IOException {
        String channelOnA = channelOf("a");
        String channelOnB = channelOf("b");
        String channelOnC = channelOf("c");
        assertThat(client.call("SUBSCRIBE " + channelOnC + " " + channelOnA + " " + channelOnB + " " + channelOnA))
                .isEqualTo(array("subscribe", channelOnC, ":1"));
        assertThat(readFrame(client)).isEqualTo(array("subscribe", channelOnA, ":2"));
        assertThat(readFrame(client)).isEqualTo(array("subscribe", channelOnB, ":3"));
        assertThat(readFrame(client)).isEqualTo(array("subscribe", channelOnA, ":3"));
        for (String channel : List.of(channelOnA, channelOnB, channelOnC)) {
            assertThat(publisher.call("PUBLISH " + channel + " hello")).isEqualTo(":1\r\n");
            assertThat(readFrame(client)).isEqualTo(array("message", channel, "hello"));
        }
        for (int i = 0; i < 3; i++) {
            try (TestClient node = nodes.get(i).connect()) {
                assertThat(node.call("PUBSUB CHANNELS"))
                        .isEqualTo(array(
                                List.of(channelOnA, channelOnB, channelOnC).get(i)));
            }
        }
        assertThat(client.call("GET k"))
                .isEqualTo("-ERR Can't execute 'get': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are"
                        + " allowed in this context\r\n");
        assertThat(client.call("PING")).isEqualTo(array("pong", ""));
        assertThat(client.call("UNSUBSCRIBE " + channelOnB + " none"))
                .isEqualTo(array("unsubscribe", channelOnB, ":2"));
        assertThat(readFrame(client)).isEqualTo(array("unsubscribe", "none", ":2"));
        assertThat(publisher.call("PUBLISH " + channelOnB + " hello")).isEqualTo(":0\r\n");
        assertThat(client.call("RESET")).isEqualTo("+RESET\r\n");
        assertThat(client.call("GET k")).isEqualTo("$-1\r\n");
        assertThat(publisher.call("PUBSUB CHANNELS")).isEqualTo("*0\r\n");
    }

    @Test
    void patternReceivesEachNodesMessagesOnce() throws IOException {
        assertThat(client.call("HELLO 3")).startsWith("%");
        assertThat(client.call("PSUBSCRIBE c*")).isEqualTo(">3\r\n$10\r\npsubscribe\r\n$2\r\nc*\r\n:1\r\n");
        for (String node : List.of("a", "b", "c", "a")) {
            String channel = channelOf(node);
            assertThat(publisher.call("PUBLISH " + channel + " " + node)).isEqualTo(":1\r\n");
            assertThat(readFrame(client))
                    .isEqualTo(">" + array("pmessage", "c*", channel, node).substring(1));
        }
        assertThat(client.call("GET k")).isEqualTo("_\r\n");
        assertThat(publisher.call("PUBSUB NUMPAT")).isEqualTo(":1\r\n");
        assertThat(client.call("PUNSUBSCRIBE")).isEqualTo(">3\r\n$12\r\npunsubscribe\r\n$2\r\nc*\r\n:0\r\n");
        assertThat(client.call("PUNSUBSCRIBE")).isEqualTo(">3\r\n$12\r\npunsubscribe\r\n_\r\n:0\r\n");
        assertThat(publisher.call("PUBSUB NUMPAT")).isEqualTo(":0\r\n");
    }

    @Test
    void interleavedRepliesAndMessagesAreNotCorrupted() throws Exception {
        client.call("HELLO 3");
        client.call("SUBSCRIBE c1");
        String value = "v".repeat(5000);
        client.call("SET k " + value);
        int count = 300;
        Thread publisherThread = new Thread(() -> {
            try {
                for (int i = 0; i < count; i++) {
                    publisher.call("PUBLISH c1 " + "m".repeat(i * 20));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        publisherThread.start();
        int replies = 0;
        int messages = 0;
        for (int i = 0; i < count; i++) {
            client.send(TestClient.request(TestClient.splitArguments("GET k")));
        }
        while (replies < count || messages < count) {
            String frame = readFrame(client);
            if (frame.startsWith(">")) {
                assertThat(frame).endsWith("\r\n" + "m".repeat(20 * messages++) + "\r\n");
            } else {
                assertThat(frame).isEqualTo("$5000\r\n" + value + "\r\n");
                replies++;
            }
        }
        publisherThread.join();
    }

    @Test
    void transactionsMayPublishButNotSubscribe() throws IOException {
        String channelOnA = channelOf("a");
        client.call("SUBSCRIBE " + channelOnA);
        assertThat(publisher.call("MULTI")).isEqualTo("+OK\r\n");
        assertThat(publisher.call("PUBLISH " + channelOnA + " hello")).isEqualTo("+QUEUED\r\n");
        assertThat(publisher.call("EXEC")).isEqualTo("*1\r\n:1\r\n");
        assertThat(readFrame(client)).isEqualTo(array("message", channelOnA, "hello"));
        publisher.call("MULTI");
        assertThat(publisher.call("SUBSCRIBE " + channelOnA))
                .isEqualTo("-ERR command 'subscribe' is not allowed in a transaction, which runs on a single node"
                        + " (routing of this command: to the nodes of its channels)\r\n");
        assertThat(publisher.call("EXEC")).startsWith("-EXECABORT");
    }

    @Test
    void subscribersOfANodeThatIsLostAreClosedAndOthersAreNot() throws Exception {
        String channelOnA = channelOf("a");
        String channelOnB = channelOf("b");
        int port = nodes.get(1).port();
        try (TestClient subscriberOfB = router.openClient();
                TestClient patternSubscriber = router.openClient();
                TestClient lateSubscriber = router.openClient()) {
            client.call("SUBSCRIBE " + channelOnA);
            subscriberOfB.call("SUBSCRIBE " + channelOnB);
            patternSubscriber.call("PSUBSCRIBE *");
            nodes.get(1).close();
            assertThat(subscriberOfB.isClosed()).isTrue();
            lateSubscriber.send("SUBSCRIBE", channelOnA, channelOnB);
            assertThat(lateSubscriber.isClosed()).isTrue();
            assertThat(publisher.call("PUBLISH " + channelOnA + " hello")).isEqualTo(":2\r\n");
            assertThat(readFrame(client)).isEqualTo(array("message", channelOnA, "hello"));
            assertThat(readFrame(patternSubscriber)).isEqualTo(array("pmessage", "*", channelOnA, "hello"));
        }
        nodes.set(1, RedisServer.start(port));
        TestClient newSubscriber = router.openClient();
        assertThat(newSubscriber.call("SUBSCRIBE " + channelOnB)).isEqualTo(array("subscribe", channelOnB, ":1"));
        awaitReply(":1\r\n", "PUBLISH " + channelOnB + " hello");
        assertThat(readFrame(newSubscriber)).isEqualTo(array("message", channelOnB, "hello"));
    }

    /** Repeats a command on the publisher until it returns the expected reply, for up to 20 seconds. */
    private void awaitReply(String reply, String line) throws IOException {
        long deadline = System.nanoTime() + Waits.TIMEOUT.toNanos();
        String lastReply = "";
        while (System.nanoTime() < deadline && !lastReply.equals(reply)) {
            lastReply = publisher.call(line);
        }
        assertThat(lastReply).as(line).isEqualTo(reply);
    }

    @Test
    void aChannelThatMovesKeepsItsListenersAndEachMessageComesOnce() throws Exception {
        RedisServer joiningServer = fleet.startServer();
        nodes.add(joiningServer);
        Topology oldTopology = router.topology();
        Topology newTopology = oldTopology.plus(TestFleet.node("d", joiningServer.port()));
        int channels = 40;
        StringBuilder subscribeCommand = new StringBuilder("SUBSCRIBE");
        for (int i = 0; i < channels; i++) {
            subscribeCommand.append(" c").append(i);
        }
        client.call(subscribeCommand.toString());
        for (int i = 1; i < channels; i++) {
            readFrame(client);
        }
        AtomicBoolean topologyChanged = new AtomicBoolean();
        List<String> sentMessages = new ArrayList<>();
        Thread publisherThread = new Thread(() -> {
            try {
                for (int i = 0; !topologyChanged.get() || i % channels != 0; i++) {
                    String channel = "c" + i % channels;
                    if (!publisher.call("PUBLISH " + channel + " m" + i).equals(":0\r\n")) {
                        sentMessages.add(array("message", channel, "m" + i));
                    } else {
                        sentMessages.add("nobody was there for " + channel);
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        publisherThread.start();
        router.serve(newTopology);
        topologyChanged.set(true);
        publisherThread.join();
        List<String> receivedMessages = new ArrayList<>();
        while (receivedMessages.size() < sentMessages.size()) {
            receivedMessages.add(readFrame(client));
        }
        assertThat(receivedMessages).containsExactlyInAnyOrderElementsOf(sentMessages);
        List<String> movedChannels = new ArrayList<>();
        for (int i = 0; i < channels; i++) {
            if (router.fleet().table().placement().owner("c" + i).id().equals("d")) {
                movedChannels.add("c" + i);
            }
        }
        assertThat(movedChannels).isNotEmpty();
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < channels; i++) {
                assertThat(publisher.call("PUBLISH c" + i + " " + round)).isEqualTo(":1\r\n");
                assertThat(readFrame(client)).isEqualTo(array("message", "c" + i, "" + round));
            }
        }
        try (TestClient node = joiningServer.connect()) {
            assertThat(node.call("PUBSUB NUMSUB " + movedChannels.get(0))).isEqualTo(array(movedChannels.get(0), ":1"));
        }
    }

    /** Each character is the new node ID of the server at that index. A fourth node shares the first server. */
    @ParameterizedTest
    @ValueSource(strings = {"axc", "bac", "abcd"})
    void messagesComeOnceWhenServersChangeTheirIds(String ids) throws Exception {
        List<String> channels = List.of(channelOf("a"), channelOf("b"), channelOf("c"));
        try (TestClient patternSubscriber = router.openClient()) {
            patternSubscriber.call("PSUBSCRIBE c*");
            for (String channel : channels) {
                client.call("SUBSCRIBE " + channel);
            }
            List<Node> renamedNodes = new ArrayList<>();
            for (int i = 0; i < ids.length(); i++) {
                renamedNodes.add(
                        TestFleet.node(ids.substring(i, i + 1), nodes.get(i % 3).port()));
            }
            Topology oldTopology = router.topology();
            router.serve(Topology.of(oldTopology.rule(), renamedNodes).withEpoch(oldTopology.nextEpoch()));
            for (int round = 0; round < 5; round++) {
                for (String channel : channels) {
                    publisher.call("PUBLISH " + channel + " " + round);
                    assertThat(readFrame(client)).isEqualTo(array("message", channel, "" + round));
                    assertThat(readFrame(patternSubscriber)).isEqualTo(array("pmessage", "c*", channel, "" + round));
                }
            }
        }
    }

    @Test
    void stoppingARemovedNodeDoesNotAffectSubscribers() throws Exception {
        String channelOnA = channelOf("a");
        client.call("SUBSCRIBE " + channelOnA);
        Topology topology = router.topology();
        router.serve(topology.minus("a"));
        awaitReply(":1\r\n", "PUBLISH " + channelOnA + " hello");
        assertThat(readFrame(client)).isEqualTo(array("message", channelOnA, "hello"));
        nodes.get(0).close();
        assertThat(client.call("PING")).isEqualTo(array("pong", ""));
        assertThat(publisher.call("PUBLISH " + channelOnA + " more")).isEqualTo(":1\r\n");
        assertThat(readFrame(client)).isEqualTo(array("message", channelOnA, "more"));
    }

    @ParameterizedTest
    @CsvSource({
        "SUBSCRIBE, news, PUBLISH news hello, :1",
        "PSUBSCRIBE, n*, PUBLISH news hello, :1",
        "SUBSCRIBE, news, GET news, $-1"
    })
    void commandDoesNotOvertakeASubscriptionThatIsStillConnecting(
            String subscribe, String name, String command, String reply) throws Exception {
        RedisServer server = fleet.startServer();
        FaultProxy network = fleet.add(FaultProxy.start(server.port()));
        TestRouter distant = fleet.startRouter(network.port());
        TestClient other = distant.openClient();
        other.call("NOSUCH"); // waits for the command discovery, which also opens a connection
        int connections = network.acceptedCount();
        network.setFault(NetworkFault.slow(Duration.ofMillis(20), 1 << 20));

        distant.openClient().send(subscribe, name);
        Waits.until(() -> network.acceptedCount() > connections);

        assertThat(other.call(command)).isEqualTo(reply + "\r\n");
        assertThat(server.call("INFO commandstats")).contains("subscribe:calls=");
    }

    @Test
    @Tag("long")
    void aThousandSubscribersCanShareTheConnectionsToANode() throws IOException {
        router = fleet.newRouter(router.topology()).sharedSubscribers().start();
        String channelOnA = channelOf("a");
        List<TestClient> subscribers = new ArrayList<>();
        try {
            for (int i = 0; i < 1000; i++) {
                TestClient subscriber = router.openClient();
                subscribers.add(subscriber);
                if (i % 2 == 0) {
                    subscriber.call("HELLO 3");
                }
                subscriber.call("SUBSCRIBE " + channelOnA + " own" + i);
                readFrame(subscriber);
            }
            // The node sees two subscribers: one shared connection from each event loop.
            assertThat(publisher.call("PUBLISH " + channelOnA + " hello")).isEqualTo(":2\r\n");
            for (TestClient subscriber : subscribers) {
                assertThat(readFrame(subscriber))
                        .endsWith(array("message", channelOnA, "hello").substring(1));
            }
            for (int i = 0; i < 1000; i += 100) {
                assertThat(publisher.call("PUBLISH own" + i + " you")).isEqualTo(":1\r\n");
                assertThat(readFrame(subscribers.get(i)))
                        .endsWith(array("message", "own" + i, "you").substring(1));
            }
        } finally {
            for (TestClient subscriber : subscribers) {
                subscriber.close();
            }
        }
        awaitReply(":0\r\n", "PUBLISH " + channelOnA + " nobody");
    }

    @Test
    @Tag("long")
    void subscriberThatStopsReadingIsDisconnected() throws IOException {
        String channelOnA = channelOf("a");
        client.call("SUBSCRIBE " + channelOnA);
        String message = "m".repeat(1 << 20);
        int sentCount = 0;
        while (publisher.call("PUBLISH " + channelOnA + " " + message).equals(":1\r\n")) {
            sentCount++;
            assertThat(sentCount).as("messages of 1 MiB that nobody read").isLessThan(100);
        }
        int readCount = 0;
        try {
            while (true) {
                assertThat(readFrame(client)).isEqualTo(array("message", channelOnA, message));
                readCount++;
            }
        } catch (EOFException | java.net.SocketException closed) {
            assertThat(readCount).isLessThan(sentCount);
        }
        assertThat(publisher.call("PING")).isEqualTo("+PONG\r\n");
    }

    @Test
    void quitOrDisconnectEndsSubscriptions() throws IOException {
        String channelOnA = channelOf("a");
        client.call("SUBSCRIBE " + channelOnA);
        assertThat(client.call("QUIT")).isEqualTo("+OK\r\n");
        assertThat(client.isClosed()).isTrue();
        awaitReply(":0\r\n", "PUBLISH " + channelOnA + " nobody");
        try (TestClient otherSubscriber = router.openClient()) {
            otherSubscriber.call("SUBSCRIBE " + channelOnA);
            assertThat(publisher.call("PUBLISH " + channelOnA + " one")).isEqualTo(":1\r\n");
        }
        awaitReply(":0\r\n", "PUBLISH " + channelOnA + " nobody");
    }

    @Test
    void rejectedSubscriptionReturnsAnErrorWithoutDisconnecting() throws IOException {
        try (TestClient node = nodes.get(0).connect()) {
            assertThat(node.call("ACL SETUSER default -subscribe")).isEqualTo("+OK\r\n");
            String subscribe = "SUBSCRIBE " + channelOf("a");
            assertThat(client.call(subscribe)).startsWith("-NOPERM ").isEqualTo(node.call(subscribe));
        }
        assertThat(client.call("GET k")).isEqualTo("$-1\r\n");
    }
}
