package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.cli.terminal.Version;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.Waits;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code up -c} in a process of its own, from its start to its end by SIGTERM. */
@Tag("long")
class UpDocumentTest {

    @TempDir
    private Path folder;

    private @Nullable Process startedProcess;

    private Process start(String document) throws IOException {
        Path file = folder.resolve("server.yaml");
        Files.writeString(file, document);
        List<String> command = ClockwiseJvm.command("-Xmx128m");
        command.addAll(List.of("up", "-c", file.toString()));
        Process process = new ProcessBuilder(command)
                .redirectError(folder.resolve("errors.txt").toFile())
                .start();
        startedProcess = process;
        return process;
    }

    private void writeTopology(int port) throws IOException {
        Files.writeString(
                folder.resolve("topology.yaml"),
                "clockwise: 1\nnodes:\n  - { id: a, address: \"redis://127.0.0.1:" + port + "\" }\n");
    }

    private static String document(int port, String drain) {
        return "clockwise: 1\nadmin: off\nthreads: 1\ndrain: " + drain
                + "\nclusters:\n  - { name: cache, listen: 127.0.0.1:" + port + ", topology: topology.yaml }\n";
    }

    @AfterEach
    void tearDown() {
        if (startedProcess != null) {
            Process unused = startedProcess.destroyForcibly();
        }
    }

    private static Socket connect(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(Waits.TIMEOUT_MILLIS);
        return socket;
    }

    private static void send(Socket socket, String command) throws IOException {
        socket.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.UTF_8));
    }

    private static String read(Socket socket, int bytes) throws IOException {
        return new String(socket.getInputStream().readNBytes(bytes), StandardCharsets.UTF_8);
    }

    private static void awaitRefused(int port) throws IOException {
        long end = System.nanoTime() + Waits.TIMEOUT.toNanos();
        while (System.nanoTime() < end) {
            try {
                connect(port).close();
            } catch (ConnectException refused) {
                return;
            } catch (SocketException reset) {
                Thread.onSpinWait(); // The connection attempt raced with the closing of the port.
            }
        }
        throw new IOException("new clients are still accepted");
    }

    private static int port(BufferedReader out) throws IOException {
        String line = out.readLine();
        assertThat(line).matches("serving cluster cache on 127\\.0\\.0\\.1:[0-9]+: 1 node, ring, version 1");
        return Integer.parseInt(line.replaceFirst(".*127\\.0\\.0\\.1:([0-9]+):.*", "$1"));
    }

    @Test
    void sigtermCompletesPendingRequestsAndRejectsNewClients() throws Exception {
        try (RedisServer redis = RedisServer.start()) {
            writeTopology(redis.port());
            Process process = start(document(0, "2s"));
            int port = port(process.inputReader(StandardCharsets.UTF_8));
            try (Socket servedClient = connect(port);
                    Socket waitingClient = connect(port)) {
                send(waitingClient, "BLPOP none 0");
                await().until(() -> redis.call("INFO clients").contains("blocked_clients:1"));
                redis.call("CLIENT PAUSE 60000 WRITE");
                send(servedClient, "PING\r\nRPUSH list v");
                assertThat(read(servedClient, 7)).isEqualTo("+PONG\r\n");
                process.destroy();
                awaitRefused(port);
                redis.call("CLIENT UNPAUSE");
                assertThat(read(servedClient, 4)).isEqualTo(":1\r\n");
                assertThat(waitingClient.getInputStream().read()).isEqualTo(-1);
                assertThat(process.waitFor(Waits.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS))
                        .isTrue();
                // 143 is 128 + SIGTERM.
                assertThat(process.exitValue()).isEqualTo(143);

                assertThat(Files.readAllLines(folder.resolve("errors.txt")))
                        .satisfiesExactly(
                                line -> assertThat(line)
                                        .endsWith(
                                                " INFO cluster cache is draining: accepting no new clients and finishing pending replies"));
            }
        }
    }

    @Test
    void spoolingClientAppearsInTheLogAndTheMetrics() throws Exception {
        try (RedisServer redis = RedisServer.start()) {
            writeTopology(redis.port());
            redis.call("SETRANGE large 999999 x");
            int adminPort = FreePorts.take();
            String settings = "admin: { address: 127.0.0.1:" + adminPort + " }\nspool: { directory: spool, size: 1GB }";
            int port = FreePorts.take();
            Process process = start(document(port, "0s").replace("admin: off", settings));
            assertThat(process.inputReader(StandardCharsets.UTF_8).readLine()).isNotNull(); // the router is serving
            try (Socket stalled = connect(port)) {
                send(stalled, "GETEX large\r\n".repeat(30) + "PING");
                String line = "spooling the replies to client 1 at 127.0.0.1:" + stalled.getLocalPort();
                await().until(() ->
                        Files.readString(folder.resolve("errors.txt")).contains(line));
                HttpRequest scrape = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + adminPort + "/metrics"))
                        .build();
                assertThat(HttpClient.newHttpClient()
                                .send(scrape, HttpResponse.BodyHandlers.ofString())
                                .body())
                        .containsPattern("\nclockwise_spool_used_bytes [1-9]")
                        .containsPattern("\nclockwise_spool_written_bytes_total [1-9]")
                        .contains(
                                "\nclockwise_spool_limit_bytes 1.073741824E9\n",
                                "\nclockwise_spool_write_failures_total 0.0\n");
            }
        }
    }

    @Test
    void secondInstanceFailsAndNamesThePortInUse() throws Exception {
        writeTopology(1);
        Process process = start(document(0, "1s"));
        int port = port(process.inputReader(StandardCharsets.UTF_8));
        Path secondDocument = folder.resolve("second.yaml");
        Files.writeString(secondDocument, document(port, "1s"));
        CommandRun run = CommandRun.of("up", "-c", secondDocument.toString());
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err())
                .endsWith("clockwise up: cannot listen on 127.0.0.1:" + port
                        + " (Address already in use): stop the process that is using the port, or choose"
                        + " another port, or 0 for any free one; nothing was started\n");
    }

    private static final String TWO_CLUSTER_DOCUMENT = """
            clockwise: 1
            admin: { address: 127.0.0.1:%d, token: 0123456789abcdef }
            threads: 1
            clusters:
              - { name: sessions, listen: 127.0.0.1:%d, topology: topology.yaml }
              - { name: cache, listen: 127.0.0.1:0, topology: topology.yaml }
            """;

    @Test
    void adminReportsEveryFleet() throws Exception {
        try (RedisServer redis = RedisServer.start()) {
            writeTopology(redis.port());
            BufferedReader out = start(TWO_CLUSTER_DOCUMENT.formatted(0, 0)).inputReader(StandardCharsets.UTF_8);
            assertThat(out.readLine()).startsWith("see your fleet: http://127.0.0.1:");
            assertThat(out.readLine()).startsWith("serving cluster sessions on 127.0.0.1:");
            assertThat(out.readLine()).startsWith("serving cluster cache on 127.0.0.1:");
            String line = out.readLine();
            assertThat(line)
                    .matches("admin on http://127\\.0\\.0\\.1:[0-9]+: /health /ready /metrics"
                            + " /explain\\?key=user:42&cluster=sessions /topology\\?cluster=sessions");
            String url = line.substring("admin on ".length(), line.indexOf(": /"));
            assertThat(get(url + "/topology?cluster=cache", "").statusCode()).isEqualTo(401);
            String token = "Bearer 0123456789abcdef";
            assertThat(get(url + "/topology?cluster=cache", token).body()).contains("\"cluster\":\"cache\"");
            assertThat(get(url + "/topology", token).body()).contains("one of sessions, cache");
            assertThat(get(url + "/metrics", token).body())
                    .contains("clockwise_topology_epoch{cluster=\"sessions\"} 1.0")
                    .contains("clockwise_topology_epoch{cluster=\"cache\"} 1.0")
                    .contains("version=\"" + Version.NUMBER + "\"");
        }
    }

    private static HttpResponse<String> get(String url, String authorization) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url));
        return HttpClient.newHttpClient()
                .send(
                        (authorization.isEmpty() ? request : request.header("Authorization", authorization)).build(),
                        HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void adminPortInUseFailsStartup() throws Exception {
        writeTopology(1);
        int clientPort = FreePorts.take();
        try (ServerSocket occupiedSocket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Path file = folder.resolve("server.yaml");
            Files.writeString(file, TWO_CLUSTER_DOCUMENT.formatted(occupiedSocket.getLocalPort(), clientPort));
            CommandRun run = CommandRun.of("up", "-c", file.toString());
            assertThat(run.code()).isEqualTo(2);
            assertThat(run.text()).isEmpty();
            assertThat(run.err())
                    .endsWith("clockwise up: the admin server cannot listen on 127.0.0.1:"
                            + occupiedSocket.getLocalPort()
                            + " (Address already in use): stop the process that is using the port, or choose"
                            + " another port, or 0 for any free one (under \"admin\" in " + file
                            + "), or set \"admin: off\"; nothing was started\n");
            awaitRefused(clientPort);
        }
    }

    @Test
    void anInsecureStartWarns() throws Exception {
        writeTopology(1);
        Process process =
                start(document(0, "1s").replace("127.0.0.1:0", "0.0.0.0:0, insecure: true, allow: [127.0.0.0/8]"));
        assertThat(process.inputReader(StandardCharsets.UTF_8).readLine())
                .startsWith("serving cluster cache on 0.0.0.0:");
        assertThat(Files.readString(folder.resolve("errors.txt")))
                .contains("warning: cluster cache is configured as insecure: anyone who can connect has full"
                        + " access, and traffic is unencrypted (no users, no tls)\n");
    }

    @Test
    void invalidDocumentIsReportedWithItsLine() throws IOException {
        Path file = folder.resolve("server.yaml");
        Files.writeString(file, "clockwise: 1\nclusters:\n  - { name: a, topology: t, listen: 0.0.0.0:1 }\n");
        CommandRun run = CommandRun.of("up", "-c", file.toString());
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err())
                .startsWith("clockwise up: " + file
                        + ":3:37: the non-loopback listen address 0.0.0.0:1 is not secured (missing: tls and users)")
                .hasLineCount(1);
    }

    @ParameterizedTest
    @CsvSource({"-t, t.yaml", "--nodes, a", "--embedded, 3", "--port, 0", "--threads, 2"})
    void otherOptionsCannotBeCombinedWithConfig(String option, String value) {
        CommandRun run = CommandRun.of("up", "-c", "server.yaml", option, value);
        assertThat(run.code()).isEqualTo(2);
        assertThat(List.of(run.err())).allSatisfy(line -> assertThat(line).contains("-c cannot be combined with"));
    }

    @Test
    void warnsIfReplicasAreSetWithoutReplication() throws IOException {
        writeTopology(1);
        Path file = folder.resolve("topology.yaml");
        Files.writeString(file, Files.readString(file) + "replicas: 2\n");
        assertThat(port(start(document(0, "1s")).inputReader(StandardCharsets.UTF_8)))
                .isPositive();
        assertThat(Files.readString(folder.resolve("errors.txt")))
                .contains("cluster cache has \"replicas: 2\"", "each key is written to its owner only");
    }

    @Test
    void aConfigurationOfAnotherSystemMustBeImportedFirst() throws IOException {
        Path twemproxyFile = Files.copy(Path.of(ExampleFiles.path("twemproxy.yml")), folder.resolve("topology.yaml"));
        Path file = Files.writeString(folder.resolve("server.yaml"), document(0, "1s"));
        CommandRun run = CommandRun.of("up", "-c", file.toString());
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err()).contains("clockwise import " + twemproxyFile).hasLineCount(1);
    }
}
