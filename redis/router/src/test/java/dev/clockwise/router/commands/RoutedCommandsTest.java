package dev.clockwise.router.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Topology;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests client-visible command behavior through a router with three nodes. */
@Tag("every-redis")
class RoutedCommandsTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final List<RedisServer> nodes = new ArrayList<>();

    private TestRouter router;
    private TestClient client;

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
    }

    private String owner(String key) {
        return router.fleet().table().placement().owner(key).id();
    }

    /** Returns a key that the node owns. */
    private String keyOf(String node) {
        for (int i = 0; ; i++) {
            if (owner("k" + i).equals(node)) {
                return "k" + i;
            }
        }
    }

    @Test
    void keysOfSeveralNodesAreGatheredInTheirOrder() throws IOException {
        assertThat(client.call("MSET k1 1 k2 2 k3 3 k4 4 k5 5 k6 6")).isEqualTo("+OK\r\n");
        assertThat(client.call("MGET k6 k1 none k3 k3"))
                .isEqualTo("*5\r\n$1\r\n6\r\n$1\r\n1\r\n$-1\r\n$1\r\n3\r\n$1\r\n3\r\n");
        assertThat(client.call("EXISTS k1 k2 k3 k3 none")).isEqualTo(":4\r\n");
        assertThat(client.call("DBSIZE")).isEqualTo(":6\r\n");
        assertThat(client.call("DEL k1 k2 k3 k3 none")).isEqualTo(":3\r\n");
        assertThat(client.call("FLUSHALL")).isEqualTo("+OK\r\n");
        assertThat(client.call("DBSIZE")).isEqualTo(":0\r\n");
    }

    @Test
    void eachKeyIsAtItsOwnerAndNowhereElse() throws IOException {
        for (int i = 0; i < 100; i++) {
            client.call("SET k" + i + " v");
        }
        for (int n = 0; n < 3; n++) {
            try (TestClient node = nodes.get(n).connect()) {
                for (int i = 0; i < 100; i++) {
                    boolean owns = owner("k" + i).equals(String.valueOf((char) ('a' + n)));
                    assertThat(node.call("EXISTS k" + i)).isEqualTo(owns ? ":1\r\n" : ":0\r\n");
                }
            }
        }
    }

    @Test
    void crossNodeErrorNamesTheNodeOfEachKey() throws IOException {
        String keyOnA = keyOf("a");
        String keyOnB = keyOf("b");
        assertThat(client.call("RENAME " + keyOnA + " " + keyOnB))
                .startsWith("-CROSSNODE keys of 'rename' are on different nodes (" + keyOnA + " at a, " + keyOnB
                        + " at b)");
        client.call("SET {t}1 v");
        assertThat(client.call("RENAME {t}1 {t}2")).isEqualTo("+OK\r\n");
    }

    @Test
    void keysThatShareANodeOnlyByChanceAreRejected() throws IOException {
        String key = keyOf("a");
        String otherKey = null;
        for (int i = 0; otherKey == null; i++) {
            otherKey = owner("x" + i).equals("a") ? "x" + i : null;
        }
        assertThat(client.call("SINTER " + key + " " + otherKey))
                .startsWith("-CROSSNODE keys of 'sinter' are on one node only by chance (" + key + " at a, " + otherKey
                        + " at a), and a topology change may separate them: give them the same {tag}");
        assertThat(client.call("SINTER " + key + " " + key)).isEqualTo("*0\r\n");
        assertThat(client.call("SINTER {" + key + "}1 " + key + " {" + key + "}2"))
                .isEqualTo("*0\r\n");
        assertThat(client.call("MGET " + key + " " + otherKey)).isEqualTo("*2\r\n$-1\r\n$-1\r\n");
    }

    @Test
    void longPipelineGetsRepliesInRequestOrder() throws IOException {
        int count = 10_000;
        ByteArrayOutputStream requests = new ByteArrayOutputStream();
        for (int i = 0; i < count; i++) {
            requests.writeBytes(
                    TestClient.request(TestClient.splitArguments(i % 3 == 0 ? "ECHO " + i : "SET key" + i + " " + i)));
            requests.writeBytes(
                    TestClient.request(TestClient.splitArguments(i % 3 == 0 ? "PING " + i : "GET key" + i)));
        }
        Thread sender = new Thread(() -> {
            try {
                client.send(requests.toByteArray());
            } catch (IOException e) {
                throw new java.io.UncheckedIOException(e);
            }
        });
        sender.start();
        for (int i = 0; i < count; i++) {
            String number = Integer.toString(i);
            String bulkReply = "$" + number.length() + "\r\n" + number + "\r\n";
            assertThat(text(client.read())).isEqualTo(i % 3 == 0 ? bulkReply : "+OK\r\n");
            assertThat(text(client.read())).isEqualTo(bulkReply);
        }
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    @Test
    void transactionIsPinnedToTheNodeOfItsFirstKey() throws IOException {
        assertThat(client.call("MULTI")).isEqualTo("+OK\r\n");
        assertThat(client.call("PING")).isEqualTo("+QUEUED\r\n");
        assertThat(client.call("SET {t}a 1")).isEqualTo("+QUEUED\r\n");
        assertThat(client.call("INCR {t}a")).isEqualTo("+QUEUED\r\n");
        assertThat(client.call("EXEC")).isEqualTo("*3\r\n+PONG\r\n+OK\r\n:2\r\n");
        assertThat(client.call("GET {t}a")).isEqualTo("$1\r\n2\r\n");
        assertThat(client.call("MULTI")).isEqualTo("+OK\r\n");
        assertThat(client.call("SET " + keyOf("a") + " 1")).isEqualTo("+QUEUED\r\n");
        assertThat(client.call("SET " + keyOf("b") + " 1")).startsWith("-CROSSNODE this transaction runs on a,");
        assertThat(client.call("EXEC")).isEqualTo("-EXECABORT Transaction discarded because of previous errors.\r\n");
        assertThat(client.call("EXISTS " + keyOf("a"))).isEqualTo(":0\r\n");
    }

    /** The commands are pipelined, so EXEC arrives before the node's first reply. */
    @Test
    void queuedCommandsGetRepliesEvenIfExecIsRejected() throws IOException {
        String key = keyOf("a");
        client.send(("MULTI\r\nSET " + key + " 1\r\nSET " + keyOf("b") + " 1\r\nEXEC\r\nGET " + key
                        + "\r\nMULTI\r\nSET " + key + " 2\r\nEXEC\r\n")
                .getBytes(StandardCharsets.US_ASCII));
        assertThat(text(client.read())).isEqualTo("+OK\r\n");
        assertThat(text(client.read())).isEqualTo("+QUEUED\r\n");
        assertThat(text(client.read())).startsWith("-CROSSNODE ");
        assertThat(text(client.read())).startsWith("-EXECABORT ");
        assertThat(text(client.read())).isEqualTo("$-1\r\n");
        assertThat(text(client.read())).isEqualTo("+OK\r\n");
        assertThat(text(client.read())).isEqualTo("+QUEUED\r\n");
        assertThat(text(client.read())).isEqualTo("*1\r\n+OK\r\n");
    }

    @Test
    void resetEndsTheTransactionAndItsWatch() throws IOException {
        assertThat(client.call("MULTI")).isEqualTo("+OK\r\n");
        assertThat(client.call("SET {t}a 1")).isEqualTo("+QUEUED\r\n");
        assertThat(client.call("RESET")).isEqualTo("+RESET\r\n");
        assertThat(client.call("EXEC")).isEqualTo("-ERR EXEC without MULTI\r\n");
        assertThat(client.call("GET {t}a")).isEqualTo("$-1\r\n");
        assertThat(client.call("MULTI")).isEqualTo("+OK\r\n");
        assertThat(client.call("RESET")).isEqualTo("+RESET\r\n");
        assertThat(client.call("WATCH {t}a")).isEqualTo("+OK\r\n");
        assertThat(client.call("RESET")).isEqualTo("+RESET\r\n");
        assertThat(client.call("SET {t}a 2")).isEqualTo("+OK\r\n");
        assertThat(client.call("MULTI")).isEqualTo("+OK\r\n");
        assertThat(client.call("SET {t}a 3")).isEqualTo("+QUEUED\r\n");
        assertThat(client.call("EXEC")).isEqualTo("*1\r\n+OK\r\n");
    }

    @Test
    void watchSurvivesAProtocolSwitch() throws IOException {
        client.call("HSET {t}h f v");
        assertThat(client.call("WATCH {t}h")).isEqualTo("+OK\r\n");
        assertThat(client.call("HELLO 3")).startsWith("%7\r\n");
        assertThat(client.call("MULTI")).isEqualTo("+OK\r\n");
        assertThat(client.call("HGETALL {t}h")).isEqualTo("+QUEUED\r\n");
        assertThat(client.call("EXEC")).isEqualTo("*1\r\n%1\r\n$1\r\nf\r\n$1\r\nv\r\n");
        assertThat(client.call("WATCH {t}h")).isEqualTo("+OK\r\n");
        client.call("HSET {t}h f w");
        assertThat(client.call("HELLO 2")).startsWith("*14\r\n");
        assertThat(client.call("MULTI")).isEqualTo("+OK\r\n");
        assertThat(client.call("HGETALL {t}h")).isEqualTo("+QUEUED\r\n");
        assertThat(client.call("EXEC")).isEqualTo("*-1\r\n");
    }

    /** Guards against cross-protocol attacks, in which a web page sends an HTTP request to a local port. */
    @Test
    void httpRequestClosesTheConnection() throws IOException {
        for (String line : List.of("POST / HTTP/1.1\r\n", "GET / HTTP/1.1\r\nHost: x\r\n")) {
            try (TestClient browser = router.openClient()) {
                browser.send((line + "SET k 1\r\n").getBytes(StandardCharsets.US_ASCII));
                String lastReply = "";
                while (!lastReply.contains("not an HTTP port")) {
                    lastReply = new String(browser.read(), StandardCharsets.UTF_8);
                }
                assertThat(browser.isClosed()).isTrue();
            }
        }
        assertThat(client.call("EXISTS k")).isEqualTo(":0\r\n");
    }

    @Test
    void quitEndsATransaction() throws IOException {
        assertThat(client.call("MULTI")).isEqualTo("+OK\r\n");
        assertThat(client.call("SET {t}a 1")).isEqualTo("+QUEUED\r\n");
        assertThat(client.call("QUIT")).isEqualTo("+OK\r\n");
        assertThat(client.isClosed()).isTrue();
    }

    /** Spaces or newlines in a name would let a client forge CLIENT LIST entries. */
    @Test
    void invalidClientNamesAreRejectedBySetnameAndHello() throws IOException {
        String expectedError = "-ERR Client names cannot contain spaces, newlines or special characters.\r\n";
        for (String name : List.of("a b", "a\nid=1 addr=x", "ü")) {
            byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
            byte[][] hello = TestClient.splitArguments("HELLO 2 SETNAME x");
            hello[3] = bytes;
            assertThat(text(client.call(hello))).isEqualTo(expectedError);
            byte[][] setNameCommand = TestClient.splitArguments("CLIENT SETNAME x");
            setNameCommand[2] = bytes;
            assertThat(text(client.call(setNameCommand))).isEqualTo(expectedError);
        }
        assertThat(client.call("CLIENT GETNAME")).isEqualTo("$-1\r\n");
    }

    @Test
    void watchedKeysThatChangeEndATransaction() throws IOException {
        client.call("SET {t}a 1");
        assertThat(client.call("WATCH {t}a")).isEqualTo("+OK\r\n");
        try (TestClient otherClient = router.openClient()) {
            otherClient.call("SET {t}a 2");
        }
        assertThat(client.call("MULTI")).isEqualTo("+OK\r\n");
        assertThat(client.call("SET {t}a 3")).isEqualTo("+QUEUED\r\n");
        assertThat(client.call("EXEC")).isEqualTo("*-1\r\n");
        assertThat(client.call("GET {t}a")).isEqualTo("$1\r\n2\r\n");
    }

    @Test
    void scanReturnsTheKeysOfEveryNode() throws IOException {
        TreeSet<String> expected = new TreeSet<>();
        for (int i = 0; i < 500; i++) {
            client.call("SET key:" + i + " v");
            expected.add("key:" + i);
        }
        TreeSet<String> scannedKeys = new TreeSet<>();
        String cursor = "0";
        do {
            String[] lines = client.call("SCAN " + cursor + " COUNT 50").split("\r\n", -1);
            cursor = lines[2];
            // The keys start at line 5, after the cursor and the headers. Each follows its length line.
            for (int i = 5; i + 1 < lines.length; i += 2) {
                scannedKeys.add(lines[i]);
            }
        } while (!cursor.equals("0"));
        assertThat(scannedKeys).isEqualTo(expected);
        assertThat(client.call("SCAN x")).isEqualTo("-ERR invalid cursor\r\n");
    }

    @Test
    void nodeOutageFailsOnlyItsKeysUntilItRestarts() throws Exception {
        String keyOnA = keyOf("a");
        String keyOnB = keyOf("b");
        client.call("MSET " + keyOnA + " 1 " + keyOnB + " 2");
        int port = nodes.get(0).port();
        nodes.get(0).close();
        String getReply = client.call("GET " + keyOnA);
        assertThat(getReply).startsWith("-").contains("node \"a\" at 127.0.0.1:" + port);
        String mgetReply = client.call("MGET " + keyOnB + " " + keyOnA);
        assertThat(mgetReply).startsWith("-").contains("node \"a\"");
        assertThat(client.call("GET " + keyOnB)).isEqualTo("$1\r\n2\r\n");
        nodes.set(0, RedisServer.start(port));
        String reply;
        long deadline = System.nanoTime() + Waits.TIMEOUT.toNanos();
        do {
            reply = client.call("SET " + keyOnA + " again");
        } while (reply.startsWith("-") && System.nanoTime() < deadline);
        assertThat(reply).isEqualTo("+OK\r\n");
        assertThat(client.call("GET " + keyOnA)).isEqualTo("$5\r\nagain\r\n");
    }

    @Test
    void nodesJoinAndLeaveWhenTheFileIsReplaced() throws Exception {
        RedisServer joiner = fleet.startServer();
        nodes.add(joiner);
        Topology originalTopology = router.topology();
        router.serve(originalTopology.plus(TestFleet.node("d", joiner.port())));
        String keyOnD = keyOf("d");
        assertThat(client.call("SET " + keyOnD + " here")).isEqualTo("+OK\r\n");
        try (TestClient node = joiner.connect()) {
            assertThat(node.call("GET " + keyOnD)).isEqualTo("$4\r\nhere\r\n");
        }
        router.serve(router.topology().minus("d"));
        assertThat(client.call("GET " + keyOnD)).isEqualTo("$-1\r\n");
    }

    @Test
    void protocolErrorIsReportedWithoutAffectingOtherClients() throws IOException {
        try (TestClient malformedClient = router.openClient()) {
            malformedClient.send("*1\r\n$3\r\nGET\r\n*1\r\n:3\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(text(malformedClient.read())).isEqualTo("-ERR wrong number of arguments for 'get' command\r\n");
            assertThat(text(malformedClient.read())).isEqualTo("-ERR Protocol error: expected '$', got ':'\r\n");
            assertThat(malformedClient.isClosed()).isTrue();
        }
        assertThat(client.call("PING")).isEqualTo("+PONG\r\n");
    }

    @Test
    void clientsChooseTheirVersionOfTheProtocol() throws IOException {
        client.call("HSET h f v");
        assertThat(client.call("HGETALL h")).isEqualTo("*2\r\n$1\r\nf\r\n$1\r\nv\r\n");
        assertThat(client.call("HELLO 3")).startsWith("%7\r\n$6\r\nserver");
        assertThat(client.call("HGETALL h")).isEqualTo("%1\r\n$1\r\nf\r\n$1\r\nv\r\n");
        assertThat(client.call("MGET h2 h3 h4")).isEqualTo("*3\r\n_\r\n_\r\n_\r\n");
        assertThat(client.call("HELLO 4")).isEqualTo("-NOPROTO unsupported protocol version\r\n");
    }

    @Test
    void inlineCommandsRunAndUnknownOnesAreRejected() throws IOException {
        client.send("SET inline 1\r\nnothing x\r\n".getBytes(StandardCharsets.US_ASCII));
        assertThat(text(client.read())).isEqualTo("+OK\r\n");
        assertThat(text(client.read())).isEqualTo("-ERR unknown command 'nothing', with args beginning with: 'x' \r\n");
    }
}
