package dev.clockwise.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code up} under {@code ulimit -n 256} while clients open as many connections as possible. */
@Tag("long")
class UpDescriptorsTest {

    private final List<AutoCloseable> resources = new ArrayList<>();

    @TempDir
    private Path folder = Path.of("");

    @Test
    void descriptorsAreReservedForNodesTopologyAndHealth() throws Exception {
        try (RedisServer firstServer = RedisServer.start();
                RedisServer secondServer = RedisServer.start();
                TestClient secondServerClient = secondServer.connect()) {
            Process up = up(writeTopology(1, firstServer));
            int port = port(up, "serving");
            int adminPort = port(up, "admin");
            TestClient ordinaryClient = closeLater(new TestClient(port));

            List<TestClient> saturatingClients = connectUntilRejected(port);
            assertThat(saturatingClients).hasSizeBetween(20, 200);
            List<String> replies = new ArrayList<>();
            for (TestClient client : saturatingClients) {
                replies.add(client.call("WATCH k"));
            }
            assertThat(replies).contains("+OK\r\n").last().asString().contains("raise ulimit -n");
            assertThat(ordinaryClient.call("BLPOP q 0")).contains("raise ulimit -n");
            assertThat(ordinaryClient.call("SCRIPT KILL")).contains("raise ulimit -n");
            for (int i = 0; i < 300; i++) {
                closeLater(new TestClient(port));
                closeLater(new TestClient(adminPort));
            }

            assertThat(health(adminPort)).startsWith("HTTP/1.1 200");
            assertThat(secondServerClient.call("SET where second")).isEqualTo("+OK\r\n");
            writeTopology(2, secondServer);
            await().until(() -> ordinaryClient.call("GET where").contains("second"));

            for (TestClient client : saturatingClients) {
                client.close();
            }
            List<TestClient> laterClients = new ArrayList<>();
            await().until(() ->
                    laterClients.addAll(connectUntilRejected(port)) && laterClients.size() >= saturatingClients.size());
            assertThat(ordinaryClient.call("WATCH k")).isEqualTo("+OK\r\n");
            assertThat(folder.resolve("log"))
                    .content(UTF_8)
                    .contains("ulimit -n")
                    .doesNotContain("Too many open files");
        } finally {
            for (AutoCloseable each : resources) {
                each.close();
            }
        }
    }

    private List<TestClient> connectUntilRejected(int port) throws IOException {
        List<TestClient> clients = new ArrayList<>();
        while (true) {
            TestClient client = closeLater(new TestClient(port));
            String reply = client.call("PING");
            if (!reply.equals("+PONG\r\n")) {
                assertThat(reply).isEqualTo("-ERR max number of clients reached\r\n");
                return clients;
            }
            clients.add(client);
        }
    }

    private <T extends AutoCloseable> T closeLater(T each) {
        resources.add(each);
        return each;
    }

    private Path writeTopology(int epoch, RedisServer node) throws IOException {
        return Files.writeString(
                folder.resolve("topology.yaml"),
                "clockwise: 1\nepoch: " + epoch + "\nnodes:\n  - { id: a, address: \"127.0.0.1:" + node.port()
                        + "\" }\n");
    }

    private Process up(Path topology) throws IOException {
        String line = "ulimit -n 256 && exec " + ClockwiseJvm.shellCommand(ClockwiseJvm.command())
                + " up --port 0 --admin-port 0 --threads 2 -t \"$0\"";
        Process up = new ProcessBuilder("sh", "-c", line, topology.toString())
                .redirectError(folder.resolve("log").toFile())
                .start();
        resources.add(() -> up.destroyForcibly().waitFor());
        return up;
    }

    private static int port(Process up, String beginning) {
        String line = up.inputReader(UTF_8)
                .lines()
                .filter(each -> each.startsWith(beginning))
                .findFirst()
                .orElseThrow();
        return Integer.parseInt(line.replaceFirst(".*127\\.0\\.0\\.1:(\\d+).*", "$1"));
    }

    private static String health(int adminPort) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), adminPort)) {
            socket.setSoTimeout(Waits.TIMEOUT_MILLIS);
            socket.getOutputStream().write("GET /health HTTP/1.0\r\n\r\n".getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
