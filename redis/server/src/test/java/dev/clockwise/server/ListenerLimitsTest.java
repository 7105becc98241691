package dev.clockwise.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.front.RejectionReason;
import dev.clockwise.testkit.TestClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a listener's client limits: allowed networks, connection count, request rate and size, and timeouts. */
class ListenerLimitsTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static String readReply(TestClient client) throws IOException {
        return new String(client.read(), StandardCharsets.ISO_8859_1);
    }

    @Test
    void onlyAllowedNetworksAreServed() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, ", allow: [10.0.0.0/8, 127.0.0.2]");
        try (TestClient client = router.openClient()) {
            assertThat(client.isClosed()).isTrue();
        }
        assertThat(router.count(RejectionReason.NETWORK)).isEqualTo(1);
        try (Socket socket = new Socket()) {
            socket.bind(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 2}), 0));
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), router.port()));
            assertThat(new TestClient(socket).call("PING")).isEqualTo("+PONG\r\n");
        }
    }

    @Test
    void oneClientTooManyIsRefusedUntilAnotherLeaves() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, ", limits: { clients: 2 }");
        TestClient firstClient = router.openClient();
        try (TestClient secondClient = router.openClient()) {
            assertThat(firstClient.call("PING") + secondClient.call("PING")).isEqualTo("+PONG\r\n+PONG\r\n");
            try (TestClient thirdClient = router.openClient()) {
                assertThat(readReply(thirdClient)).isEqualTo("-ERR max number of clients reached\r\n");
                assertThat(thirdClient.isClosed()).isTrue();
            }
            assertThat(router.count(RejectionReason.CLIENTS)).isEqualTo(1);
        }
        await().ignoreExceptions().until(() -> {
            try (TestClient thirdClient = router.openClient()) {
                return thirdClient.call("PING").equals("+PONG\r\n");
            }
        });
        assertThat(firstClient.call("PING")).isEqualTo("+PONG\r\n");
    }

    @Test
    void rateLimitedClientGetsAllRepliesInOrder() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, ", limits: { rate: 1000 }");
        TestClient client = router.openClient();
        ByteArrayOutputStream echoRequests = new ByteArrayOutputStream();
        for (int i = 0; i < 500; i++) {
            echoRequests.writeBytes(TestClient.request(TestClient.splitArguments("ECHO " + i)));
        }
        client.send(echoRequests.toByteArray());
        for (int i = 0; i < 500; i++) {
            assertThat(readReply(client)).endsWith("\r\n" + i + "\r\n");
        }
    }

    @Test
    @Tag("long")
    void anIdleClientIsClosed() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, ", limits: { idle: 1s }");
        TestClient idleClient = router.openClient();
        assertThat(idleClient.call("PING")).isEqualTo("+PONG\r\n");
        assertThat(idleClient.isClosed()).isTrue();
        assertThat(router.count(RejectionReason.IDLE)).isEqualTo(1);
    }

    @Test
    @Tag("long")
    void incompleteRequestTimesOut() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, ", limits: { frame: 300ms }");
        TestClient slowClient = router.openClient();
        TestClient healthyClient = router.openClient();
        slowClient.send(bytes("*2\r\n$3\r\nGET\r\n$10\r\n"));
        assertThat(healthyClient.call("PING")).isEqualTo("+PONG\r\n");
        assertThat(readReply(slowClient))
                .startsWith("-ERR Protocol error: a request must arrive completely within 300 ms");
        assertThat(slowClient.isClosed()).isTrue();
        assertThat(router.count(RejectionReason.REQUEST)).isEqualTo(1);
        assertThat(healthyClient.call("PING")).isEqualTo("+PONG\r\n");
    }

    @Test
    @Tag("long")
    void tricklingBytesDoesNotAvoidRequestTimeout() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, ", limits: { frame: 300ms }");
        Socket socket = fleet.add(new Socket(InetAddress.getLoopbackAddress(), router.port()));
        OutputStream out = socket.getOutputStream();
        out.write(bytes("*2\r\n$3\r\nGET\r\n$100000\r\n"));
        await().until(() -> {
            try {
                out.write('x');
            } catch (IOException closed) {
                return true;
            }
            return router.count(RejectionReason.REQUEST) == 1;
        });
    }

    @Test
    @Tag("long")
    void aClientThatLeavesRepliesUnreadIsClosed() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, ", limits: { output: 1MB, unread: 200ms }");
        TestClient client = router.openClient();
        TestClient nonReadingClient = router.openClient();
        client.send(TestClient.request(bytes("SET"), bytes("large"), new byte[4 << 20]));
        assertThat(readReply(client)).isEqualTo("+OK\r\n");
        ByteArrayOutputStream getRequests = new ByteArrayOutputStream();
        for (int i = 0; i < 20; i++) {
            getRequests.writeBytes(TestClient.request(TestClient.splitArguments("GET large")));
        }
        nonReadingClient.send(getRequests.toByteArray());
        await().until(() -> router.count(RejectionReason.OUTPUT) == 1);
        await().until(() -> router.listener().clients().all().size() == 1);
        assertThat(client.call("PING")).isEqualTo("+PONG\r\n");
    }

    @Test
    @Tag("long")
    void repliesThatAreUnreadAtTheEndOfTheDrainAreReportedAsLost() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, "");
        TestClient client = router.openClient();
        client.call("SETRANGE large 999999 x");
        client.send(("GETEX large\r\n".repeat(30) + "DEL large\r\n").getBytes(StandardCharsets.US_ASCII));
        TestClient other = router.openClient();
        await().until(() -> other.call("EXISTS large").equals(":0\r\n"));
        router.server().drain(Duration.ofMillis(100));
        assertThat(router.listener().clients().meter().lostReplyCount()).isBetween(20L, 31L);
    }

    @Test
    void aRequestOverTheLimitIsRefused() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, ", limits: { request: 100KB }");
        TestClient client = router.openClient();
        client.send(TestClient.request(bytes("SET"), bytes("k"), new byte[100 << 10]));
        assertThat(readReply(client)).isEqualTo("+OK\r\n");
        client.send(bytes("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$200000\r\n"));
        assertThat(readReply(client)).startsWith("-ERR Protocol error: ");
        assertThat(client.isClosed()).isTrue();
    }
}
