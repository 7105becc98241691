package dev.clockwise.router.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that pipelines behave as on Redis when the client disconnects early, sends RESET, or a node fails. */
@Tag("long")
class PipelineOrderTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private static byte[] lines(String commands) {
        return commands.replace(";", "\r\n").getBytes(StandardCharsets.US_ASCII);
    }

    /** Sends the commands, half-closes the socket like {@code nc -N}, and returns all replies. */
    private static String sendAndHalfClose(int port, String commands) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(Waits.TIMEOUT_MILLIS);
            socket.getOutputStream().write(lines(commands));
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    @Test
    void halfClosedClientGetsTheSameRepliesAsFromRedis() throws Exception {
        RedisServer referenceServer = fleet.startServer();
        TestRouter router = fleet.startRouter(fleet.startNodes(2));
        for (String commands : List.of(
                "INCR n;".repeat(1000),
                "",
                "MULTI;INCR n;EXEC;MGET n a b c;",
                "MULTI;INCR n;",
                "GET n;INCR n",
                "RPUSH q a;BLPOP q 0;INCR n;",
                "INCR n;BLPOP q 0;INCR n;",
                "RPUSH q b;LLEN q;GET n;",
                "SUBSCRIBE news;")) {
            assertThat(sendAndHalfClose(router.port(), commands))
                    .as("%.40s", commands)
                    .isEqualTo(sendAndHalfClose(referenceServer.port(), commands));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"RESET", "HELLO 2"})
    void writesStayInOrderAcrossAProtocolSwitch(String protocolSwitch) throws Exception {
        TestRouter router = fleet.startRouter(fleet.startNodes(1));
        TestClient client = router.openClient();
        for (int round = 0; round < 50; round++) {
            client.send(lines("HELLO 3;SET k " + "first".repeat(8000) + ";" + protocolSwitch + ";SET k second;"));
            for (int i = 0; i < 4; i++) {
                assertThat(client.read()[0]).isNotEqualTo((byte) '-');
            }
            // 6 is the length of "second".
            assertThat(client.call("STRLEN k")).isEqualTo(":6\r\n");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"LRANGE q 0 -1", "KEYS q", "SCAN 0", "DBSIZE"})
    void aReadIsNotSentAgainAfterALaterWriteOfItsClient(String readCommand) throws Exception {
        RedisServer server = fleet.startServer();
        FaultProxy proxy = fleet.add(FaultProxy.start(server.port()));
        // With one node, the lost connection would close the client's instead of failing its commands.
        TestRouter router =
                fleet.startRouter(List.of(TestFleet.node("a", proxy.port()).withWeight(50), fleet.startNode("b")));
        assertThat(router.owner("q")).isEqualTo("a");
        TestClient direct = fleet.add(server.connect());
        TestClient client = router.openClient();
        assertThat(client.call("RPUSH q a")).isEqualTo(":1\r\n");
        proxy.setFault(NetworkFault.DROP_REPLIES);
        client.send(lines(readCommand + ";DEL q;LLEN q;"));
        await().untilAsserted(() -> assertThat(direct.call("INFO commandstats")).contains("cmdstat_llen"));
        server.signal("STOP");
        proxy.setFault(NetworkFault.NONE);
        proxy.resetAll();
        server.signal("CONT");

        assertThat(client.read()).asString(StandardCharsets.US_ASCII).startsWith("-OUTCOMEUNKNOWN");
        assertThat(client.read()).asString(StandardCharsets.US_ASCII).startsWith("-OUTCOMEUNKNOWN");
        assertThat(client.readNumber())
                .as("nothing came after this read, so it is sent again")
                .isZero();
    }

    @Test
    void aClientThatLeftBeforeItsCommandBlockedDoesNotWaitForElements() throws Exception {
        RedisServer server = fleet.startServer();
        TestRouter router = fleet.startRouter(server.port());
        TestClient direct = fleet.add(server.connect());
        try (TestClient worker = router.openClient()) {
            worker.send("BLPOP", "q", "0");
        }
        await().untilAsserted(
                        () -> assertThat(direct.call("INFO all")).contains("cmdstat_blpop:", "\nblocked_clients:0"));
        assertThat(direct.call("RPUSH q job")).isEqualTo(":1\r\n");
        assertThat(direct.call("LLEN q")).isEqualTo(":1\r\n");
    }

    @Test
    void disconnectOfABlockedClientIsDetectedBehindALongPipeline() throws Exception {
        RedisServer server = fleet.startServer();
        TestRouter router = fleet.startRouter(server.port());
        TestClient direct = fleet.add(server.connect());
        try (TestClient worker = router.openClient()) {
            worker.send("BLPOP", "q", "0");
            await().until(() -> direct.call("INFO clients").contains("\nblocked_clients:1"));
            worker.send(lines("PING;".repeat(100_000)));
        }
        await().until(() -> direct.call("INFO clients").contains("\nblocked_clients:0"));
        assertThat(direct.call("RPUSH q job")).isEqualTo(":1\r\n");
        assertThat(direct.call("LLEN q")).isEqualTo(":1\r\n");
    }
}
