package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.TestClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code up --replicas}, as a real process on a machine without Redis. */
@Tag("long")
class UpReplicatedTest {

    private static final String NOTHING_LOST = " 0 misses, 0 stale values, ";
    private static final int KEYS = 100;

    @TempDir
    private Path folder = Path.of("");

    private final List<Process> processes = new ArrayList<>();

    private Process start(String... arguments) throws IOException {
        List<String> command = ClockwiseJvm.command("-Djava.io.tmpdir=" + folder);
        command.addAll(List.of(arguments));
        if (arguments[0].equals("up")) {
            command.addAll(List.of("--port=0", "--admin-port=off", "--threads=1"));
        }
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("PATH", folder.toString());
        builder.environment().remove("CLOCKWISE_REDIS");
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

    private static TestClient connect(Process up) throws IOException {
        String line = awaitLine(up, "serving");
        assertThat(line).contains(", 2 replicas, ");
        return new TestClient(Integer.parseInt(line.replaceFirst(".*\\.1:(\\d+).*", "$1")));
    }

    private static String pid(String line) {
        return line.replaceFirst(".* process ", "");
    }

    private static void assertAllKeysReadable(TestClient client) throws IOException {
        for (int i = 0; i < KEYS; i++) {
            assertThat(client.call("GET k" + i)).endsWith("\n" + i + "\r\n");
        }
    }

    private void move(String change) throws Exception {
        Process move = start("move", change, "--yes", "--patience=10");
        String output = new String(move.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(move.waitFor()).as(output).isZero();
    }

    @Test
    void demoCrashAndLaterMovesLoseNoKeys() throws Exception {
        List<String> documentedLines = Stream.of(
                        Files.readString(ExampleFiles.root().resolve("docs/guides/choosing-a-backend.md"))
                                .split("```\\w*\n", -1))
                .filter(block -> block.contains("kill -9"))
                .flatMap(String::lines)
                .map(line -> line.replaceFirst("^#\\s+| +#.*", ""))
                .toList();
        assertThat(documentedLines).hasSize(5);
        Process up = start(documentedLines.get(0).replace("./clockwise ", "").split(" ", -1));
        try (TestClient client = connect(up)) {
            String pid = pid(awaitLine(up, "  node-1 at"));
            for (int i = 0; i < KEYS; i++) {
                assertThat(client.call("SET k" + i + " " + i)).isEqualTo("+OK\r\n");
            }
            awaitLine(up, "traffic on 4 nodes (4 in sync)");

            String kill = documentedLines.get(1).replaceFirst("\\d+$", pid);
            assertThat(new ProcessBuilder("sh", "-c", kill).start().waitFor()).isZero();
            assertThat(awaitLine(up, "is out of sync")).contains("\"node-1\"");
            assertAllKeysReadable(client);
            assertThat(awaitLine(up, "is back without its data")).contains("\"node-1\"");
            assertThat(awaitLine(up, " got "))
                    .containsPattern(documentedLines.get(3).replaceAll("\\b\\d+ ", "[1-9]\\\\d+ "));
            assertThat(awaitLine(up, "is in sync")).contains("\"node-1\"");
            assertThat(awaitLine(up, documentedLines.get(4).replaceFirst(":.*", "")))
                    .contains(NOTHING_LOST);
            assertAllKeysReadable(client);

            move("--add=node-5");
            assertThat(awaitLine(up, "traffic on 5 nodes (5 in sync)")).contains(NOTHING_LOST);
            move("--replicas=3");
            awaitLine(up, "is active, 3 replicas");
            assertAllKeysReadable(client);
        }
    }

    @Test
    void restartResetsReplicationAndRevivesDeadServer() throws Exception {
        String file = Files.writeString(
                        folder.resolve("t.yaml"),
                        "clockwise: 1\nnodes: [{ id: a, address: embedded }, { id: b, address: embedded }]")
                .toString();
        Process firstRouter = start("up", "-t", file, "--replicas=2");
        try (TestClient client = connect(firstRouter)) {
            assertThat(client.call("INCR k")).isEqualTo(":1\r\n");
        }
        tearDown();

        Process secondRouter = start("up", "-t", file);
        assertThat(awaitLine(secondRouter, "is replicated")).contains("replication restarts with no keys");
        try (TestClient client = connect(secondRouter)) {
            ProcessHandle server = ProcessHandle.of(Long.parseLong(pid(awaitLine(secondRouter, "  a at"))))
                    .orElseThrow();
            assertThat(client.call("INCR k")).isEqualTo(":1\r\n");
            server.destroyForcibly();
            assertThat(ProcessHandle.of(Long.parseLong(pid(awaitLine(secondRouter, "restarted the embedded server")))))
                    .hasValueSatisfying(restartedServer ->
                            assertThat(restartedServer.isAlive()).isTrue());
            assertThat(client.call("GET k")).isEqualTo("$1\r\n1\r\n");
        }
    }
}
