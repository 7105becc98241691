package dev.clockwise.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.testing.TestFleet;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that TCP keepalive probes idle clients within minutes rather than hours, so that dead hosts are detected. */
class ClientKeepaliveTest {

    private static final long MAX_KEEPALIVE_SECONDS = 300;

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @Test
    @EnabledOnOs(OS.LINUX)
    void idleClientsGetTcpKeepaliveWithinFiveMinutes() throws Exception {
        Assumptions.assumeTrue(Epoll.isAvailable(), "needs epoll");
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, "");
        Socket client = fleet.add(new Socket(InetAddress.getLoopbackAddress(), router.port()));
        client.getOutputStream().write("PING\r\n".getBytes(StandardCharsets.US_ASCII));
        assertThat(client.getInputStream().read()).isEqualTo('+');
        // /proc/net/tcp shows 127.0.0.1 as 0100007F, and ports in hexadecimal.
        String endpoints =
                String.format(Locale.ROOT, "0100007F:%04X 0100007F:%04X", router.port(), client.getLocalPort());
        // The kernel's socket table is not read atomically, so a line may be missing or repeated. It also shows a
        // different timer until the PONG is acknowledged.
        await().untilAsserted(() -> assertThat(sockets())
                .filteredOn(line -> line.contains(endpoints))
                .isNotEmpty()
                .allSatisfy(ClientKeepaliveTest::assertKeepaliveTimer));
    }

    private static void assertKeepaliveTimer(String line) {
        String timer = line.strip().split(" +", -1)[5]; // type (02 is keepalive):time left in centiseconds
        assertThat(timer).startsWith("02:");
        assertThat(Long.parseLong(timer.substring(3), 16)).isLessThanOrEqualTo(100 * MAX_KEEPALIVE_SECONDS);
    }

    private static List<String> sockets() throws IOException {
        return Files.readAllLines(Path.of("/proc/net/tcp"), StandardCharsets.US_ASCII);
    }
}
