package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Topology;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.Peer;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.RunningPeer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.internal.HistoryEntry;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's resharding examples as real processes, with no Redis on the PATH. */
@Tag("long")
class MoveUnderTrafficTest {

    private static final String ROUTER_OPTIONS = " --port 0 --admin-port off --threads 1";

    /** Keeps the mover from treating a router on a slow machine as hung. */
    private static final String LONG_TIMEOUT_OPTION = " --patience 10";

    private static final String NO_FAILURES = ", 0 misses, 0 stale values, 0 errors";

    @TempDir
    private Path folder = Path.of("");

    private final List<Process> processes = new ArrayList<>();

    /** Starts a documented command line in a shell. The command treats its standard input as a terminal. */
    private Process start(String line) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                "/bin/sh",
                "-c",
                line.replaceFirst("^(\\./clockwise )?", "exec \"\\$@\" "),
                "sh",
                Peer.named("env").require().toString(),
                "--default-signal=INT"); // background builds ignore SIGINT, and children inherit that
        builder.command().addAll(ClockwiseJvm.command("-Djava.io.tmpdir=" + folder));
        builder.environment().putAll(Map.of("PATH", folder.toString(), "CLOCKWISE_TTY", "0"));
        builder.environment().remove("CLOCKWISE_REDIS");
        Process process =
                builder.directory(folder.toFile()).redirectErrorStream(true).start();
        processes.add(process);
        return process;
    }

    @AfterEach
    void tearDown() throws InterruptedException {
        for (Process process : processes) {
            List<ProcessHandle> children = process.descendants().toList();
            process.destroyForcibly().waitFor();
            // Wait for the children to delete their directories and exit. A zombie process has no command.
            while (children.stream().anyMatch(child -> child.info().command().isPresent())) {
                TimeUnit.MILLISECONDS.sleep(10);
            }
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

    private static String awaitExitAndReadOutput(Process process, int code) throws InterruptedException {
        String text = process.inputReader(StandardCharsets.UTF_8).lines().collect(Collectors.joining("\n"));
        assertThat(process.waitFor()).as(text).isEqualTo(code);
        return text;
    }

    private String runAndConfirm(String line) throws Exception {
        Process move = start(line + LONG_TIMEOUT_OPTION);
        try (OutputStream in = move.getOutputStream()) {
            in.write("yes\n".getBytes(StandardCharsets.UTF_8));
        }
        return awaitExitAndReadOutput(move, 0);
    }

    private static List<String> codeBlockContaining(String page, String part) throws IOException {
        return Stream.of(Files.readString(ExampleFiles.root().resolve(page)).split("```\\w*\n", -1))
                .filter(block -> block.contains(part))
                .findFirst()
                .orElseThrow()
                .lines()
                .map(line -> line.replaceFirst(" +#.*", ""))
                .toList();
    }

    @Test
    void readmeDemoHasNoMissesEvenAfterCtrlC() throws Exception {
        List<String> lines = codeBlockContaining("README.md", "./clockwise up --traffic");
        // The up command, then two move commands, each followed by its expected traffic report.
        assertThat(lines).hasSize(5);
        Process up = start(lines.get(0) + ROUTER_OPTIONS);
        assertThat(awaitLine(up, "serving")).endsWith("version 1");
        String file = awaitLine(up, "topology in").replaceAll("topology in |: .*", "");
        awaitLine(up, "traffic on 4 nodes");

        for (int i = 1; i < lines.size(); i += 2) {
            assertThat(runAndConfirm(lines.get(i)))
                    .containsPattern("Moved [1-9][0-9]+ keys")
                    .doesNotContain("warning");
            assertThat(lines.get(i + 1)).endsWith(NO_FAILURES);
            assertThat(awaitLine(up, lines.get(i + 1).replaceAll("^# *|:.*", "")))
                    .endsWith(NO_FAILURES);
        }

        Topology before = TopologyDocument.read(Path.of(file));
        Process throttledMove = start("move --remove node-1 --yes --throttle 1keys/s");
        awaitLine(throttledMove, "copying");
        assertThat(new ProcessBuilder("sh", "-c", "kill -INT " + throttledMove.pid())
                        .start()
                        .waitFor())
                .isZero();
        // 130 is 128 + SIGINT.
        assertThat(awaitExitAndReadOutput(throttledMove, 130))
                .contains("The move was cancelled.")
                .doesNotContain("warning");
        assertThat(TopologyDocument.readRevision(Path.of(file)))
                .returns(before, Revision::topology)
                .returns(Revision.State.PLAIN, Revision::state);
        assertThat(CommandRun.of("topology", "show", "-t", file, "--json")
                        .json()
                        .get("command")
                        .asString())
                .endsWith(HistoryEntry.INTERRUPTED_SUFFIX);

        for (String change : List.of("--remove=node-1", "--reverse")) {
            CommandRun move = CommandRun.of("move", "-t", file, change, "--yes", "--patience=10");
            assertThat(move.code()).as(move.text() + move.err()).isZero();
            assertThat(awaitLine(up, change.equals("--reverse") ? "traffic on 4" : "traffic on 3"))
                    .endsWith(NO_FAILURES);
        }
    }

    @Test
    @Tag("exhaustive")
    void aFleetGoesFromTheRingOfTwemproxyToSlots() throws Exception {
        List<String> keys =
                IntStream.range(0, 1000).mapToObj(i -> "session:" + i * 7919).toList();
        try (RedisServer a = RedisServer.start("--maxmemory", "100mb");
                RedisServer b = RedisServer.start("--maxmemory", "100mb");
                RedisServer c = RedisServer.start("--maxmemory", "100mb")) {
            Path pool = writeThroughTwemproxy(keys, List.of(a, b, c));
            CommandRun.of(
                    "import",
                    pool.toString(),
                    "--pool",
                    "sessions",
                    "--out",
                    folder.resolve("sessions.yaml").toString());
            Process up = start("up -t sessions.yaml --traffic" + ROUTER_OPTIONS);
            int port = Integer.parseInt(awaitLine(up, "serving").replaceFirst(".*\\.1:(\\d+).*", "$1"));
            awaitLine(up, "traffic on");
            List<String> documentedLines =
                    codeBlockContaining("docs/guides/migrating-from-twemproxy.md", "$ ./clockwise move");

            String moveOutput = runAndConfirm(documentedLines.get(0).substring(2));

            assertThat(moveOutput.lines().map(MoveUnderTrafficTest::withoutNumbers))
                    .containsSubsequence(documentedLines.stream()
                            .skip(1)
                            .filter(line -> !line.matches("yes|Sampling.*"))
                            .map(MoveUnderTrafficTest::withoutNumbers)
                            .toList());
            assertThat(awaitLine(up, "traffic on 3 nodes, epoch 2")).endsWith(NO_FAILURES);
            try (TestClient client = new TestClient(port)) {
                for (String key : keys) {
                    assertThat(client.call("GET " + key)).endsWith("\n" + key + "\r\n");
                }
            }
            assertThat(CommandRun.of(
                                    "audit",
                                    "-t",
                                    folder.resolve("sessions.yaml").toString())
                            .code())
                    .isZero();
        }
    }

    private static String withoutNumbers(String line) {
        return line.replaceAll(
                "[0-9.,]*[0-9] (ms|s|min|KiB|values|leftover)\\b|version [0-9]+|(Moved|To copy:) .* keys( \\(\\w+\\))?",
                "N");
    }

    /** Returns the example's first pool, with these servers. */
    private Path writeThroughTwemproxy(List<String> keys, List<RedisServer> servers) throws Exception {
        int port = FreePorts.take();
        String text = Files.readString(Path.of(ExampleFiles.path("twemproxy.yml")))
                .replaceFirst("(?s)pages:.*", "")
                .replace("timeout: 400", "timeout: 60000")
                .replace("22121", "" + port);
        for (int i = 0; i < servers.size(); i++) {
            text = text.replace(
                    "10.0.0." + (i + 1) + ":6379", "127.0.0.1:" + servers.get(i).port());
        }
        Path pool = Files.writeString(folder.resolve("nutcracker.yml"), text);
        try (RunningPeer twemproxy = new RunningPeer("nutcracker")) {
            twemproxy.start(
                    () -> {
                        new TestClient(port).close();
                        return true;
                    },
                    List.of("-c", pool.toString(), "-a", "127.0.0.1", "-s", "" + FreePorts.take()));
            try (TestClient client = new TestClient(port)) {
                for (String key : keys) {
                    assertThat(client.call("SET " + key + " " + key)).startsWith("+OK");
                }
            }
        }
        return pool;
    }
}
