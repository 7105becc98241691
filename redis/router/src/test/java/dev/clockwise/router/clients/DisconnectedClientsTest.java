package dev.clockwise.router.clients;

import static dev.clockwise.testkit.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.testing.OnTwoServers;
import dev.clockwise.testkit.TestClient;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the router, like Redis, executes all commands of a client that disconnects without reading replies. */
class DisconnectedClientsTest extends OnTwoServers {

    @ParameterizedTest
    @CsvSource({"100, false", "100, true", "1000, false"})
    void allCommandsOfADisconnectedClientAreExecuted(int commands, boolean closesWithReset) throws Exception {
        router = fleet.startRouter(firstPort);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), router.port())) {
            // With a linger time of 0, closing the socket sends a TCP reset.
            socket.setSoLinger(closesWithReset, 0);
            String request =
                    new String(TestClient.request(TestClient.splitArguments("INCR n")), StandardCharsets.UTF_8);
            socket.getOutputStream().write(request.repeat(commands).getBytes(StandardCharsets.UTF_8));
        }
        eventually(() -> assertThat(value(first, "GET n")).hasToString(Integer.toString(commands)));
        eventually(() -> assertThat(router.redisRouter().clients().all()).isEmpty());
    }
}
