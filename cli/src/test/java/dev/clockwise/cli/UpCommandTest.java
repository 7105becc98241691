package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.Version;
import dev.clockwise.local.LocalRedis;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the output, logging, request handling and shutdown of {@code clockwise up} in a separate process. */
@Tag("long")
class UpCommandTest {

    private static final JsonMapper MAPPER = JsonMapper.builder().build();
    private static final Pattern ADMIN = Pattern.compile(
            "admin on (http://127\\.0\\.0\\.1:[0-9]+): " + "/health /ready /metrics /explain\\?key=user:42 /topology");
    private static final Pattern SERVING = Pattern.compile("serving Redis clients on 127\\.0\\.0\\.1:([0-9]+): .*");

    private static final Pattern TOPOLOGY = Pattern.compile(
            "topology in (.*): change it with clockwise move, because an edit that changes owners is refused");

    @TempDir
    private Path folder = Path.of("");

    /** A running {@code up} process and its startup output. */
    private record Up(Process process, List<String> printed, Path log) implements AutoCloseable {

        String first(Pattern pattern) {
            for (String line : printed) {
                Matcher matcher = pattern.matcher(line);
                if (matcher.matches()) {
                    return matcher.group(1);
                }
            }
            throw new AssertionError("no line like " + pattern + " in " + printed);
        }

        HttpResponse<String> get(String target) throws IOException, InterruptedException {
            HttpRequest request =
                    HttpRequest.newBuilder(URI.create(first(ADMIN) + target)).build();
            return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        }

        @Override
        public void close() {
            process.destroyForcibly();
        }
    }

    private Up up(String... arguments) throws IOException {
        List<String> command = ClockwiseJvm.command();
        command.addAll(List.of("up", "--port", "0", "--threads", "2"));
        command.addAll(List.of(arguments));
        Path log = folder.resolve("log");
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(log.toFile());
        builder.environment().put("BROWSER", folder.resolve("browser").toString());
        Process process = builder.start();
        BufferedReader reader = process.inputReader(StandardCharsets.UTF_8);
        List<String> printed = new ArrayList<>();
        for (String line = reader.readLine(); line != null; line = reader.readLine()) {
            printed.add(line);
            if (line.contains("redis-benchmark")) {
                return new Up(process, printed, log);
            }
        }
        throw new AssertionError("it ended: " + printed + Files.readString(log));
    }

    @Test
    void servesClientsAndAdminUntilTerminated() throws Exception {
        try (Up up = up("--embedded", "2", "--admin-port", "0")) {
            while (up.get("/ready").statusCode() != 200) {
                Thread.onSpinWait();
            }
            assertThat(up.get("/health").statusCode()).isEqualTo(200);
            int port = Integer.parseInt(up.first(SERVING));
            try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
                OutputStream out = client.getOutputStream();
                out.write("SET user:42 hello\r\n".getBytes(StandardCharsets.US_ASCII));
                InputStream in = client.getInputStream();
                assertThat(in.readNBytes(5)).asString(StandardCharsets.US_ASCII).isEqualTo("+OK\r\n");
            }
            JsonNode explanation =
                    MAPPER.readTree(up.get("/explain?key=user:42").body());
            String owner = explanation.get("owner").asString();
            assertThat(up.get("/metrics").body())
                    .contains("clockwise_commands_total{cluster=\"redis\",kind=\"overwrite\",node=\"" + owner
                            + "\",outcome=\"answered\"} 1.0")
                    .contains("version=\"" + Version.NUMBER + "\"");
            up.process().destroy(); // SIGTERM
            assertThat(up.process().waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(Files.readString(up.log()).lines())
                    .as("a slow machine may lose a node for a while, but nothing fails")
                    .allMatch(line -> line.matches(
                            "\\S+Z ((WARN|INFO) node \"node-[12]\" at .*|INFO cluster redis is" + " draining: .*)"))
                    .anyMatch(line -> line.contains("is draining"));
        }
    }

    @Test
    void pageUrlIsPrintedFirstAndOpened() throws Exception {
        Path browser = Files.writeString(
                folder.resolve("browser"), "#!/bin/sh\necho \"$1\" >\"$0.new\" && mv \"$0.new\" \"$0.url\"\n");
        assertThat(browser.toFile().setExecutable(true)).isTrue();
        try (Up up = up("--embedded", "1", "--admin-port", "0", "--open")) {
            assertThat(up.printed().get(0)).isEqualTo("see why keys barely move: " + up.first(ADMIN) + "/");
            assertThat(up.get("/").body()).as("real commands in the lesson").contains("data-redis=\"true\"");
            do {
                assertThat(up.get("/").body()).contains("page/lesson.js");
            } while (!Files.exists(folder.resolve("browser.url")));
            assertThat(folder.resolve("browser.url")).hasContent(up.first(ADMIN) + "/");
        }
    }

    @Test
    void withoutABrowserItWarnsAndServes() throws Exception {
        try (Up up = up("--embedded", "1", "--admin-port", "0", "--open")) {
            assertThat(up.log()).content().contains("could not open the page: open " + up.first(ADMIN) + "/ yourself");
            assertThat(up.get("/").statusCode()).isEqualTo(200);
        }
    }

    /** An embedded node is killed, and replaced by a server elsewhere in the file that was printed. */
    @Test
    void clientsAreServedWhileNodesFailAndJoin() throws Exception {
        Path file;
        try (LocalRedis newServer = LocalRedis.start();
                Up up = up("--embedded", "2", "--admin-port", "off")) {
            file = Path.of(up.first(TOPOLOGY));
            int port = Integer.parseInt(up.first(SERVING));
            String keyOfKilledNode = keyOf("node-1", file);
            String keyOfSurvivor = keyOf("node-2", file);
            assertThat(firstReplyLine(port, "SET " + keyOfKilledNode + " a")).isEqualTo("+OK");
            assertThat(firstReplyLine(port, "SET " + keyOfSurvivor + " b")).isEqualTo("+OK");

            int nodePort = Integer.parseInt(
                    up.first(Pattern.compile("  node-1 at redis://127\\.0\\.0\\.1:([0-9]+), embedded .*")));
            assertThat(firstReplyLine(nodePort, "SHUTDOWN NOSAVE")).isNull();
            assertThat(firstReplyLine(port, "GET " + keyOfKilledNode))
                    .startsWith("-")
                    .contains("\"node-1\"");
            assertThat(firstReplyLine(port, "STRLEN " + keyOfSurvivor)).isEqualTo(":1");

            CommandRun.expecting(
                    0, "plan --apply -t " + file + " --replace node-1=redis://127.0.0.1:" + newServer.port());
            await().untilAsserted(() -> assertThat(firstReplyLine(port, "STRLEN " + keyOfKilledNode))
                    .as("what node-1 had is gone")
                    .isEqualTo(":0"));
            assertThat(firstReplyLine(port, "SET " + keyOfKilledNode + " c")).isEqualTo("+OK");
            assertThat(firstReplyLine(newServer.port(), "EXISTS " + keyOfKilledNode))
                    .isEqualTo(":1");
            assertThat(firstReplyLine(port, "STRLEN " + keyOfSurvivor)).isEqualTo(":1");
            up.process().destroy(); // SIGTERM
            assertThat(up.process().waitFor(60, TimeUnit.SECONDS)).isTrue();
        }
        assertThat(file.getParent()).doesNotExist();
    }

    /** Returns a key that the node owns in the given topology file. */
    private static String keyOf(String node, Path file) {
        for (int i = 0; i < 1000; i++) {
            if (CommandRun.of("owner", "-t", file.toString(), "user:" + i)
                    .text()
                    .endsWith("\t" + node + "\n")) {
                return "user:" + i;
            }
        }
        throw new AssertionError("no key of " + node);
    }

    /** Returns the first line of the reply, or null if the connection closes without one. */
    private static @Nullable String firstReplyLine(int port, String command) throws IOException {
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
            client.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.US_ASCII));
            return new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII))
                    .readLine();
        }
    }

    /** Covers both a node that requires a password and an unreachable node. */
    @Test
    void passwordsNeverAppearInOutputLogsOrReplies() throws Exception {
        String secret = "s3cretW0rd";
        try (ServerSocket echoServer = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Thread echoThread = new Thread(() -> runEchoServer(echoServer));
            echoThread.setDaemon(true);
            echoThread.start();
            Path topology = Files.writeString(
                    folder.resolve("topology.yaml"),
                    "clockwise: 1\nepoch: 3\nnodes:\n  - { id: a, address: \"redis://u:" + secret
                            + "@127.0.0.1:1\" }\n  - { id: b, address: \"redis://u:" + secret + "@127.0.0.1:"
                            + echoServer.getLocalPort() + "\" }\n");
            try (Up up = up("-t", topology.toString(), "--admin-port", "0", "--log", "json")) {
                List<JsonNode> events = events(up);
                while (events.stream()
                                .map(each -> each.get("message").asString())
                                .noneMatch(each -> each.contains("\"b\""))
                        || events.stream()
                                .map(each -> each.get("message").asString())
                                .noneMatch(each -> each.contains("\"a\""))) {
                    Thread.onSpinWait();
                    events = events(up);
                }
                assertThat(events)
                        .extracting(each -> each.get("event").asString())
                        .contains("node {} at {} is {}: {}");
                assertThat(events)
                        .extracting(each -> each.get("message").asString())
                        .anyMatch(each -> each.contains("unknown command 'AUTH', with args beginning with: 'u' '(the"));
                for (String target : List.of("/ready", "/topology", "/explain?key=k&copies=2", "/metrics")) {
                    assertThat(up.get(target).body()).as(target).doesNotContain(secret);
                }
                assertThat(up.get("/ready").statusCode()).isEqualTo(503);
                assertThat(up.printed()).isNotEmpty().noneMatch(line -> line.contains(secret));
                assertThat(Files.readString(up.log())).doesNotContain(secret);
            }
        }
    }

    private static List<JsonNode> events(Up up) throws IOException {
        String log = Files.readString(up.log());
        return log.substring(0, log.lastIndexOf('\n') + 1)
                .lines()
                .map(MAPPER::readTree)
                .toList();
    }

    /** Simulates a non-Redis server that echoes the requests that it does not understand. */
    private static void runEchoServer(ServerSocket server) {
        while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
                String requestStart = new String(socket.getInputStream().readNBytes(20), StandardCharsets.US_ASCII);
                String requestRemainder = new String(
                        socket.getInputStream()
                                .readNBytes(socket.getInputStream().available()),
                        StandardCharsets.US_ASCII);
                Matcher words = Pattern.compile("\\$[0-9]+\r\n([^\r]*)\r\n").matcher(requestStart + requestRemainder);
                List<String> arguments = new ArrayList<>();
                while (words.find() && arguments.size() < 3) {
                    arguments.add("'" + words.group(1) + "'");
                }
                socket.getOutputStream()
                        .write(("-ERR unknown command 'AUTH', with args beginning with: "
                                        + String.join(" ", arguments.subList(1, arguments.size())) + "\r\n")
                                .getBytes(StandardCharsets.US_ASCII));
                socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            } catch (IOException e) {
                // The peer has disconnected.
            }
        }
    }

    @Test
    void adminPortInUseIsReported() throws IOException {
        try (ServerSocket occupiedSocket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CommandRun run = CommandRun.of(
                    "up",
                    "--port",
                    "0",
                    "--embedded",
                    "1",
                    "--admin-port",
                    Integer.toString(occupiedSocket.getLocalPort()));
            assertThat(run.code()).isEqualTo(ExitCodes.ERROR);
            assertThat(run.text()).isEmpty();
            assertThat(run.err())
                    .startsWith("clockwise up: the admin server cannot listen on localhost:"
                            + occupiedSocket.getLocalPort() + " (")
                    .endsWith("or choose another port, or 0 for any free one (--admin-port 0), or use --admin-port"
                            + " off; nothing was started\n")
                    .hasLineCount(1);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--admin-port, seventy, --admin-port",
        "--admin-port, 65536, --admin-port",
        "--embedded, 65, 64",
        "--replicas, 1, --replicas must be a whole number from 2 to 64",
        "--replicas, 5, 5 exceeds the number of active nodes (4 nodes)",
        "--replicas=2, --nodes=127.0.0.1:1, run clockwise move --replicas 2",
        "--replicas=3, --config=server.yaml, run clockwise move --replicas 3",
        "--reroute, --replicas=2, --reroute cannot be combined with --replicas",
        "--reroute, --cluster, --reroute cannot be combined with a Redis Cluster",
        "--reroute, --empty-cluster, --reroute cannot be combined with a Redis Cluster",
        "--reroute, --topology=cluster://127.0.0.1:1, --reroute cannot be combined with a Redis Cluster",
        "--reroute, --read-from=any, --reroute cannot be combined with --read-from",
        "--reroute, --config=server.yaml, set \"policy: reroute\" in the server document",
        "--open, --admin-port=off, --open requires the admin",
        "--log, xml, '--log must be text or json (was \"xml\")'"
    })
    void invalidOptionsAreReported(String option, String value, String expectedMessage) {
        CommandRun run = CommandRun.of("up", option, value);
        assertThat(run.code()).isEqualTo(ExitCodes.ERROR);
        assertThat(run.err())
                .startsWith("clockwise up: ")
                .contains(expectedMessage)
                .hasLineCount(1);
    }

    /** Redis users expect hash tags to work by default. Untagged keys must still agree with {@code clockwise owner}. */
    @Test
    void inlineNodesColocateKeysWithSameTag() throws Exception {
        try (LocalRedis a = LocalRedis.start();
                LocalRedis b = LocalRedis.start();
                LocalRedis c = LocalRedis.start()) {
            String nodes =
                    Stream.of(a, b, c).map(each -> "127.0.0.1:" + each.port()).collect(Collectors.joining(","));
            try (Up up = up("--nodes", nodes, "--admin-port", "0")) {
                assertThat(up.get("/page/run").statusCode())
                        .as("no Redis for the lesson")
                        .isEqualTo(404);
                int port = Integer.parseInt(up.first(SERVING));
                while (!"+OK".equals(firstReplyLine(port, "SET {u}:0 x"))) {
                    Thread.onSpinWait();
                }
                for (int i = 0; i < 12; i++) {
                    assertThat(firstReplyLine(port, "RENAME {u}:" + i + " {u}:" + (i + 1)))
                            .as("%d", i)
                            .isEqualTo("+OK");
                    String owner = MAPPER.readTree(
                                    up.get("/explain?key=user:" + i).body())
                            .get("owner")
                            .asString();
                    assertThat(CommandRun.of("owner", "--nodes", nodes, "user:" + i)
                                    .text())
                            .isEqualTo("user:" + i + "\t" + owner + "\n");

                    // The router hashes only the tag, and so does the placement that the warning suggests.
                    String tagged = "{user:" + i + "}:name";
                    String suggested = CommandRun.of("owner", "--nodes", nodes, tagged)
                            .err()
                            .split("'", -1)[1];
                    String routed = MAPPER.readTree(up.get("/explain?key=%7Buser:" + i + "%7D:name")
                                    .body())
                            .get("owner")
                            .asString();
                    assertThat(CommandRun.of("owner", "--nodes", nodes, "--placement", suggested, tagged)
                                    .text())
                            .isEqualTo(tagged + "\t" + routed + "\n");
                }
                assertThat(firstReplyLine(port, "GET {u}:12")).isEqualTo("$1");
            }
        }
    }

    /** Node IDs are never redacted, so the password would leak. */
    @Test
    void aPasswordInAnIdIsRefused() {
        CommandRun run = CommandRun.of("up", "--port", "0", "--admin-port", "off", "--nodes", "redis://:s3cret@h:1");
        assertThat(run.code()).isEqualTo(ExitCodes.ERROR);
        assertThat(run.err()).contains("ids appear in logs and errors").doesNotContain("s3cret");
    }

    @Test
    void warnsIfReplicasAreSetWithoutReplication() throws IOException {
        Path file = Files.writeString(
                folder.resolve("t.yaml"), "clockwise: 1\nreplicas: 2\nnodes: [{ id: a, address: \"127.0.0.1:1\" }]\n");
        try (Up up = up("-t", file.toString(), "--admin-port", "off")) {
            assertThat(Files.readString(up.log())).contains("replicas: 2", "replication is not enabled");
        }
    }

    @Test
    void aConfigurationOfAnotherSystemMustBeImportedFirst() {
        String file = ExampleFiles.path("twemproxy.yml");
        for (String option : List.of("-t", "-c")) {
            CommandRun run = CommandRun.of("up", option, file);
            assertThat(run.code()).isEqualTo(2);
            assertThat(run.err()).contains("clockwise import " + file).hasLineCount(1);
        }
    }

    /** The port is taken, so that the test ends even if the pool is accepted. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            twemproxy | p: { servers: ["127.0.0.1:1:1"] }                           | is a memcached server
            twemproxy | p: { servers: ["127.0.0.1:1:1 a"], redis: false }           | is a memcached server
            mcrouter  | { "pools": { "p": { "servers": ["127.0.0.1:1"] } } }        | is a memcached server
            twemproxy | p: { servers: ["127.0.0.1:1:1"], redis: true, redis_db: 3 } | move the keys to database 0
            """)
    void anImportedPoolThatCannotBeServedIsRefused(String format, String text, String reason) throws IOException {
        CommandRun importRun =
                CommandRun.withInput(text.getBytes(StandardCharsets.UTF_8), "import", "-", "--format", format);
        Path file = Files.writeString(folder.resolve("t.yaml"), importRun.text());
        try (ServerSocket occupiedSocket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CommandRun run =
                    CommandRun.of("up", "-t", file.toString(), "--port", String.valueOf(occupiedSocket.getLocalPort()));
            assertThat(run.code()).isEqualTo(2);
            assertThat(run.err()).contains(reason).hasLineCount(1);
        }
        assertThat(importRun.err()).contains("clockwise up serves only");
    }
}
