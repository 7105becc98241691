package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.testkit.EtcdEnsemble;
import dev.clockwise.testkit.Peer;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.internal.Stores;
import dev.clockwise.topology.internal.store.Store;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * {@code up} starts real servers, with and without an installed Redis, and leaves nothing behind. The expected exit
 * codes are 128 plus the signal number: 130 for SIGINT, 137 for SIGKILL and 143 for SIGTERM.
 */
class UpEmbeddedTest {

    @TempDir
    private Path folder = Path.of("");

    @TempDir
    private Path processTempFolder = Path.of("");

    private final List<Process> processes = new ArrayList<>();

    /** Starts {@code up} as a process group leader, as a shell would, with only {@code folder} on its PATH. */
    private Process up(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Peer.named("setsid").require().toString(),
                Peer.named("env").require().toString(),
                "--default-signal=INT")); // background builds ignore SIGINT, and children inherit that
        command.addAll(ClockwiseJvm.command("-Djava.io.tmpdir=" + processTempFolder));
        command.add("up");
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("PATH", folder.toString());
        builder.environment().put("CLOCKWISE_STATE", folder.resolve("state").toString());
        builder.environment().remove("CLOCKWISE_REDIS");
        Process process = builder.start();
        processes.add(process);
        return process;
    }

    @AfterEach
    void tearDown() {
        processes.forEach(Process::destroyForcibly);
    }

    /** Connects to the port in the next output line that has the given prefix. */
    private static TestClient connect(Process up, String linePrefix) throws IOException {
        return new TestClient(port(up, linePrefix));
    }

    private static int port(Process up, String linePrefix) throws IOException {
        return Integer.parseInt(nextLine(up, linePrefix).replaceFirst(".*127\\.0\\.0\\.1:(\\d+).*", "$1"));
    }

    private static String nextLine(Process up, String linePrefix) throws IOException {
        BufferedReader out = up.inputReader(StandardCharsets.UTF_8);
        List<String> skippedLines = new ArrayList<>();
        for (String line = out.readLine(); line != null; line = out.readLine()) {
            if (line.startsWith(linePrefix)) {
                return line;
            }
            skippedLines.add(line);
        }
        throw new AssertionError("it ended: " + skippedLines);
    }

    /** A minus before the process id sends the signal to the whole group. */
    private static void signal(Process up, String killCommand) throws Exception {
        assertThat(new ProcessBuilder("sh", "-c", killCommand + up.pid())
                        .start()
                        .waitFor())
                .isZero();
    }

    @ParameterizedTest
    @CsvSource({"true, kill -INT -, 130", "false, 'kill -KILL ', 137"})
    void demoServesAndCleansUpOnExit(boolean redisInstalled, String killCommand, int code) throws Exception {
        if (redisInstalled) {
            Files.createSymbolicLink(
                    folder.resolve("redis-server"), RedisServer.version().path());
        }
        Process up = up("--port", "0", "--admin-port", "off", "--threads", "1", "--allow-slowlog=" + redisInstalled);
        try (TestClient client = connect(up, "serving");
                TestClient node = connect(up, "  node-1")) {
            assertThat(client.call("MSET a 1 b 2 c 3 d 4")).isEqualTo("+OK\r\n");
            assertThat(client.call("SELECT 15") + client.call("EXISTS a b c d")).isEqualTo("+OK\r\n:0\r\n");
            assertThat(client.call("SLOWLOG LEN")).startsWith(redisInstalled ? ":" : "-NOPERM");
            assertThat(node.call("INFO server"))
                    .contains("executable:" + (redisInstalled ? folder : processTempFolder));
            assertThat(node.call("CONFIG SET dir /")).startsWith("-");
            assertThat(node.call("CONFIG GET maxmemory")).startsWith("*2");
        }
        Files.deleteIfExists(folder.resolve("redis-server")); // JUnit warns of links
        List<ProcessHandle> children = up.descendants().toList();
        assertThat(children).hasSizeGreaterThan(4);
        assertThat(processTempFolder).isNotEmptyDirectory();

        signal(up, killCommand);
        assertThat(up.waitFor()).isEqualTo(code);
        // A zombie process counts as alive until it is reaped, but it has no command.
        while (children.stream().anyMatch(child -> child.info().command().isPresent())) {
            TimeUnit.MILLISECONDS.sleep(10);
        }
        assertThat(processTempFolder).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({
        "true, 'kill -TERM ', 143",
        "true, kill -KILL -, 137",
        "false, kill -INT -, 130",
        "false, 'kill -TERM ', 143"
    })
    @Tag("exhaustive")
    void demoCleansUpAfterOtherSignals(boolean redisInstalled, String killCommand, int code) throws Exception {
        demoServesAndCleansUpOnExit(redisInstalled, killCommand, code);
    }

    @Test
    @Tag("long")
    void aServerDocumentGetsServersThatAnswerUntilTheRouterHasDrained() throws Exception {
        Path topology =
                Files.writeString(folder.resolve("t.yaml"), "clockwise: 1\nnodes: [{ id: a, address: embedded }]");
        Path document = Files.writeString(
                folder.resolve("server.yaml"),
                "clockwise: 1\nadmin: { address: '127.0.0.1:0' }\ndrain: 60s\nclusters: [{ name: cache, listen: '127.0.0.1:0', topology: t.yaml }]");
        Process up = up("-c", document.toString());
        try (TestClient client = connect(up, "serving");
                TestClient node = new TestClient(
                        Integer.parseInt(Files.readString(topology).replaceFirst("(?s).*\\.1:(\\d+).*", "$1")))) {
            try (Socket admin = new Socket(InetAddress.getLoopbackAddress(), port(up, "admin"))) {
                admin.getOutputStream()
                        .write("POST /page/run?scene=miss HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
                assertThat(admin.getInputStream())
                        .asString(StandardCharsets.UTF_8)
                        .startsWith("HTTP/1.1 200");
            }
            client.send("BLPOP", "list", "0");
            while (!node.call("INFO clients").contains("blocked_clients:1")) {
                TimeUnit.MILLISECONDS.sleep(10);
            }
            signal(up, "kill -INT -");
            assertThat(up.inputReader(StandardCharsets.UTF_8).lines().anyMatch(line -> line.contains("is draining")))
                    .isTrue();
            node.send("RPUSH", "list", "last");
            assertThat(client.read()).asString(StandardCharsets.UTF_8).endsWith("last\r\n");
        }
        assertThat(up.waitFor()).isEqualTo(130);
        assertThat(topology).content().contains("embedded").doesNotContain("127.0.0.1");
    }

    /** Runs the commands that the demo prints. A second crash must not bring back a value from the first. */
    @Test
    @Tag("long")
    void rerouteServesTheKeysOfACrashedServerUntilItIsReplaced() throws Exception {
        Process up = up("--reroute", "--traffic", "--port", "0", "--admin-port", "0", "--threads", "1");
        try (TestClient client = connect(up, "serving")) {
            Path file = Path.of(nextLine(up, "topology in").replaceAll("topology in |: .*", ""));
            String status = "status --admin 127.0.0.1:" + port(up, "admin on");
            long pid = Long.parseLong(nextLine(up, "  kill -9 ").replace("  kill -9 ", ""));
            String replace = nextLine(up, "  clockwise plan").replace("  clockwise ", "");
            Placement placement = Placement.of(TopologyDocument.read(file));
            String key = IntStream.range(0, 100)
                    .mapToObj(i -> "k" + i)
                    .filter(candidate -> placement.owner(candidate).id().equals("node-1"))
                    .findFirst()
                    .orElseThrow();
            nextLine(up, "traffic on 4 nodes, ");
            assertThat(client.call("SET " + key + " 1")).isEqualTo("+OK\r\n");

            ProcessHandle.of(pid).orElseThrow().destroyForcibly();
            assertThat(nextLine(up, "traffic on 4 nodes (1 down), ")).contains(" 0 stale values");
            assertThat(CommandRun.expecting(1, status).text())
                    .contains(
                            "node-1 is down. 24.7 % of keys are rerouted.",
                            "next: clockwise " + replace.replace("plan", "plan -t " + file))
                    .doesNotContain("Start the server");
            assertThat(client.call("GET " + key)).isEqualTo("$-1\r\n");
            assertThat(client.call("SET " + key + " 2")).isEqualTo("+OK\r\n");
            try (TestClient next =
                    connectToNode(file, placement.owners(key, 2).get(1).id())) {
                assertThat(next.call("GET " + key)).isEqualTo("$1\r\n2\r\n");
            }

            CommandRun.expecting(0, replace + " -t " + file);
            nextLine(up, "traffic on 4 nodes, ");
            assertThat(client.call("SET " + key + " 3")).isEqualTo("+OK\r\n");
            try (TestClient replacement = connectToNode(file, "node-1")) {
                assertThat(replacement.call("GET " + key)).isEqualTo("$1\r\n3\r\n");
                replacement.send("SHUTDOWN", "NOSAVE");
                assertThat(nextLine(up, "traffic on 4 nodes (1 down), ")).contains(" 0 stale values");
            }
            assertThat(client.call("GET " + key)).isEqualTo("$-1\r\n");
        }
        signal(up, "kill -TERM ");
        assertThat(up.waitFor()).isEqualTo(143);
    }

    private static TestClient connectToNode(Path topology, String id) throws IOException {
        return new TestClient(
                NodeAddress.of(TopologyDocument.read(topology).node(id).orElseThrow())
                        .port());
    }

    @Test
    @Tag("long")
    void planAddsAnEmbeddedNode() throws Exception {
        Path file =
                Files.writeString(folder.resolve("t.yaml"), "clockwise: 1\nnodes: [{ id: a, address: '127.0.0.1:1' }]");
        Process up = up("-t", file.toString(), "--port", "0", "--admin-port", "off");
        try (TestClient client = connect(up, "serving")) {
            CommandRun plan = CommandRun.of(
                    "plan", "-t", file.toString(), "--remove", "a", "--add", "b", "--address", "b=embedded", "--apply");
            assertThat(plan.code()).as(plan.err()).isZero();
            while (!client.call("SET k v").equals("+OK\r\n")) {
                TimeUnit.MILLISECONDS.sleep(10);
            }
        }
        assertThat(file).content().contains("redis://127.0.0.1:").doesNotContain("embedded");
        signal(up, "kill -TERM ");
        assertThat(up.waitFor()).isEqualTo(143);
    }

    @Test
    @Tag("long")
    void storeRejectsEmbeddedNodesAndLocalCopySurvivesRestart() throws Exception {
        try (EtcdEnsemble etcd = EtcdEnsemble.start(1);
                RedisServer redis = RedisServer.start();
                Store store = Stores.open("etcd://127.0.0.1:" + etcd.ports().get(0) + "/cache")) {
            Revision firstRevision = Revision.of(Topology.of(Node.of("a").withAddress("127.0.0.1:" + redis.port())));
            StoreSource.create(store, firstRevision, "test", false);
            Process up = up("-t", store.name(), "--port", "0", "--admin-port", "off", "--threads", "1");
            try (TestClient client = connect(up, "serving");
                    TopologySource source = TopologySource.open(store.name())) {
                // The first connection needs the store, to give the server its fence.
                assertThat(client.call("SET k 0")).isEqualTo("+OK\r\n");
                source.propose(1, firstRevision.then(Topology.of(Node.of("a").withAddress("embedded"))), "test")
                        .toCompletableFuture()
                        .get();
                assertThat(up.inputReader(StandardCharsets.UTF_8)
                                .lines()
                                .anyMatch(line -> line.contains("\"embedded\" is supported only in a topology file")))
                        .isTrue();
                etcd.kill(0);
                assertThat(client.call("INCR k")).isEqualTo(":1\r\n");
            }
            up.destroyForcibly().waitFor();
            Path document = Files.writeString(
                    folder.resolve("server.yaml"),
                    "clockwise: 1\nadmin: off\nclusters: [{ name: cache, listen: '127.0.0.1:0', topology: '"
                            + store.name() + "' }]");
            try (TestClient client = connect(up("-c", document.toString()), "serving")) {
                assertThat(client.call("INCR k")).isEqualTo(":2\r\n");
            }
        }
    }
}
