package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.mover.cluster.ClusterNodes;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** {@code clockwise hot} against {@code up} as a real process. */
class HotCommandTest {

    private static final String TOKEN = "a-token-of-this-test";

    @TempDir
    private Path folder = Path.of("");

    private final List<Process> processes = new ArrayList<>();

    private Process start(String line) throws IOException {
        List<String> command = ClockwiseJvm.command("-Djava.io.tmpdir=" + folder);
        command.addAll(List.of(line.split(" ", -1)));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("CLOCKWISE_ADMIN_TOKEN", TOKEN);
        Process process = builder.start();
        processes.add(process);
        return process;
    }

    @AfterEach
    void tearDown() throws InterruptedException {
        for (Process process : processes) {
            process.toHandle().destroy();
            process.waitFor();
        }
    }

    /** Returns the next output line that contains the text. */
    private static String awaitLine(Process process, String part) throws IOException {
        BufferedReader out = process.inputReader(StandardCharsets.UTF_8);
        List<String> skippedLines = new ArrayList<>();
        for (String line = out.readLine(); line != null; line = out.readLine()) {
            if (line.contains(part)) {
                return line;
            }
            skippedLines.add(line);
        }
        throw new AssertionError("it ended: " + skippedLines);
    }

    private static String awaitPort(Process up, String line) throws IOException {
        return awaitLine(up, line).replaceFirst(".*\\.1:(\\d+).*", "$1");
    }

    /** Returns whether the hottest key is cached and less than half of its node's commands are forwarded. */
    private static boolean cacheHalvesHotNodeLoad(JsonNode report) {
        return report.at("/keys/0/cached").asBoolean(false)
                && report.get("nodes")
                        .valueStream()
                        .anyMatch(node -> node.get("id").equals(report.at("/keys/0/node"))
                                && node.get("sentPerSecond").asDouble()
                                        < node.get("commandsPerSecond").asDouble() / 2);
    }

    @Test
    @Tag("long")
    void demoHotKeyIsReportedAndNearCacheRelievesItsNode() throws Exception {
        Process up = start("up --traffic --celebrity --near-cache --port=0 --admin-port=0 --threads=1");
        String hotCommand = "hot --admin 127.0.0.1:" + awaitPort(up, "admin on");
        CommandRun run;
        do {
            run = CommandRun.of((hotCommand + " --json").split(" ", -1));
            assertThat(run.err()).isEmpty();
        } while (!cacheHalvesHotNodeLoad(run.json()));
        assertThat(run.json().at("/keys/0/key").asString()).isEqualTo("clockwise-traffic:celebrity");
        // The near cache is suspended whenever a node responds slowly, so a single report may show it as off.
        ClusterNodes.until(
                "the text says so too",
                () -> CommandRun.expecting(1, hotCommand)
                        .lines()
                        .contains("clockwise-traffic:celebrity: mostly reads; served from the near cache"));
        assertThat(awaitLine(up, "traffic on")).endsWith(" 0 misses, 0 stale values, 0 errors");
    }

    @Test
    @Tag("long")
    void theTokenIsNeededAndNamesAreEscaped() throws Exception {
        try (RedisServer node = RedisServer.start()) {
            Files.writeString(
                    folder.resolve("t.yaml"),
                    "clockwise: 1\nnodes: [{ id: a, address: 'redis://127.0.0.1:" + node.port() + "' }]\n");
            Path document = Files.writeString(
                    folder.resolve("server.yaml"),
                    "clockwise: 1\nthreads: 1\nadmin: { address: 127.0.0.1:0, token: " + TOKEN + " }\nclusters:\n"
                            + "  - { name: c, listen: 127.0.0.1:0, topology: t.yaml, hotKeys: { names: shown } }\n");
            Process up = start("up -c " + document);
            try (TestClient client = new TestClient(Integer.parseInt(awaitPort(up, "serving")))) {
                String hotCommand = "hot --admin 127.0.0.1:" + awaitPort(up, "admin on");
                assertThat(CommandRun.expecting(2, hotCommand).err())
                        .contains("requires a valid admin token")
                        .hasLineCount(1);
                Process watch = start(hotCommand + " --watch");
                BufferedReader out = watch.inputReader(StandardCharsets.UTF_8);
                String line = "";
                while (!line.contains("split it into several keys")) {
                    assertThat(watch.isAlive() || out.ready()).as(line).isTrue();
                    assertThat(client.call("INCR a\u001b\u0085\u007fb")).startsWith(":");
                    line = out.ready() ? out.readLine() : line;
                }
                assertThat(line).startsWith("a\\x1b\\x85\\x7fb: frequent writes");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "hot --admin ftp://127.0.0.1, --admin must be a URL",
        "up --celebrity, --celebrity requires --traffic",
        "up --zone a, --zone requires --read-from zone",
        "up --read-from nearest, --read-from must be primary",
        "up --read-from zone, --read-from zone requires the router",
        "up -c server.yaml --near-cache, cannot be combined with -c"
    })
    void badInputGetsOneLine(String command, String message) {
        assertThat(CommandRun.expecting(2, command).err()).contains(message).hasLineCount(1);
    }

    @Test
    @Tag("long")
    void offersTheReadPolicyWhoseReadsAreCountedByRole() throws Exception {
        String admin = "127.0.0.1:"
                + awaitPort(
                        start(
                                "up --replicas 2 --read-from any --traffic --celebrity --port=0 --admin-port=0 --threads=1"),
                        "admin on");
        ClusterNodes.until(
                "the remedy is offered",
                () -> CommandRun.of("hot", "--admin", admin).lines().toString().contains("--read-from any"));
        try (InputStream metrics =
                URI.create("http://" + admin + "/metrics").toURL().openStream()) {
            assertThat(new String(metrics.readAllBytes(), StandardCharsets.UTF_8))
                    .containsPattern("clockwise_reads_total.*role=\"primary\".*} [1-9]")
                    .containsPattern("clockwise_reads_total.*role=\"replica\".*} [1-9]");
        }
    }
}
