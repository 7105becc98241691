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
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The moves that the documents show, by real processes on a machine without Redis. */
@Timeout(240)
@Tag("long")
class MoveUnderTrafficTest {

    private static final String QUIETLY = " --port 0 --admin-port off --threads 1";

    /** A slow machine must not look like a router that hangs. */
    private static final String PATIENTLY = " --patience 10";

    private static final String FAULTLESS = ", 0 misses, 0 stale values, 0 errors";

    @TempDir
    private Path folder = Path.of("");

    private final List<Process> started = new ArrayList<>();

    /** Runs a line of a document by the shell. A person seems to type its input. */
    private Process start(String line) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                "/bin/sh",
                "-c",
                line.replaceFirst("^(\\./clockwise )?", "exec \"\\$@\" "),
                "sh",
                Peer.named("env").require().toString(),
                "--default-signal=INT"); // a build in the background ignores it, and children inherit that
        builder.command().addAll(ClockwiseJvm.command("-Djava.io.tmpdir=" + folder));
        builder.environment().putAll(Map.of("PATH", folder.toString(), "CLOCKWISE_TTY", "0"));
        builder.environment().remove("CLOCKWISE_REDIS");
        Process process =
                builder.directory(folder.toFile()).redirectErrorStream(true).start();
        started.add(process);
        return process;
    }

    @AfterEach
    void end() throws InterruptedException {
        for (Process process : started) {
            List<ProcessHandle> children = process.descendants().toList();
            process.destroyForcibly().waitFor();
            // They delete their own folders. An orphan that has ended has no command.
            while (children.stream().anyMatch(child -> child.info().command().isPresent())) {
                TimeUnit.MILLISECONDS.sleep(10);
            }
        }
    }

    /** The next line that contains this. */
    private static String await(Process process, String part) throws IOException {
        BufferedReader out = process.inputReader(StandardCharsets.UTF_8);
        List<String> others = new ArrayList<>();
        for (String line = out.readLine(); line != null; line = out.readLine()) {
            if (line.contains(part)) {
                return line;
            }
            others.add(line);
        }
        throw new AssertionError("it ended: " + others);
    }

    private static String rest(Process process, int code) throws InterruptedException {
        String text = process.inputReader(StandardCharsets.UTF_8).lines().collect(Collectors.joining("\n"));
        assertThat(process.waitFor()).as(text).isEqualTo(code);
        return text;
    }

    private String agree(String line) throws Exception {
        Process move = start(line + PATIENTLY);
        try (OutputStream in = move.getOutputStream()) {
            in.write("yes\n".getBytes(StandardCharsets.UTF_8));
        }
        return rest(move, 0);
    }

    private static List<String> block(String page, String part) throws IOException {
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
        List<String> lines = block("README.md", "./clockwise up --traffic");
        assertThat(lines).hasSize(5);
        Process up = start(lines.get(0) + QUIETLY);
        assertThat(await(up, "serving")).endsWith("version 1");
        String file = await(up, "topology in").replaceAll("topology in |: to change it.*", "");
        await(up, "traffic on 4 nodes");

        for (int i = 1; i < lines.size(); i += 2) {
            assertThat(agree(lines.get(i))).containsPattern("Moved [1-9][0-9]+ keys");
            assertThat(lines.get(i + 1)).endsWith(FAULTLESS);
            assertThat(await(up, lines.get(i + 1).replaceAll("^# *|:.*", ""))).endsWith(FAULTLESS);
        }

        Topology before = TopologyDocument.read(Path.of(file));
        Process slow = start("move --remove node-1 --yes --throttle 1keys/s");
        await(slow, "copying");
        assertThat(new ProcessBuilder("sh", "-c", "kill -INT " + slow.pid())
                        .start()
                        .waitFor())
                .isZero();
        assertThat(rest(slow, 130)).contains("The move was cancelled.").doesNotContain("warning");
        assertThat(TopologyDocument.readRevision(Path.of(file)))
                .returns(before, Revision::topology)
                .returns(Revision.State.PLAIN, Revision::state);

        for (String change : List.of("--remove=node-1", "--reverse")) {
            CommandRun move = CommandRun.of("move", "-t", file, change, "--yes", "--patience=10");
            assertThat(move.code()).as(move.text() + move.err()).isZero();
            assertThat(await(up, change.equals("--reverse") ? "traffic on 4" : "traffic on 3"))
                    .endsWith(FAULTLESS);
        }
    }

    @Test
    void aFleetGoesFromTheRingOfTwemproxyToSlots() throws Exception {
        List<String> keys =
                IntStream.range(0, 1000).mapToObj(i -> "session:" + i * 7919).toList();
        try (RedisServer a = RedisServer.start("--maxmemory", "100mb");
                RedisServer b = RedisServer.start("--maxmemory", "100mb");
                RedisServer c = RedisServer.start("--maxmemory", "100mb")) {
            Path pool = writeByTwemproxy(keys, List.of(a, b, c));
            CommandRun.of(
                    "import",
                    pool.toString(),
                    "--pool",
                    "sessions",
                    "--out",
                    folder.resolve("sessions.yaml").toString());
            Process up = start("up -t sessions.yaml --traffic" + QUIETLY);
            int port = Integer.parseInt(await(up, "serving").replaceFirst(".*\\.1:(\\d+).*", "$1"));
            await(up, "traffic on");
            List<String> shown = block("docs/guides/migrating-from-twemproxy.md", "$ ./clockwise move");

            String printed = agree(shown.get(0).substring(2));

            assertThat(printed.lines().map(MoveUnderTrafficTest::withoutFigures))
                    .containsSubsequence(shown.stream()
                            .skip(1)
                            .filter(line -> !line.matches("yes|Sampling.*"))
                            .map(MoveUnderTrafficTest::withoutFigures)
                            .toList());
            assertThat(await(up, "traffic on 3 nodes, epoch 2")).endsWith(FAULTLESS);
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

    private static String withoutFigures(String line) {
        return line.replaceAll(
                "[0-9.,]*[0-9] (ms|s|min|KiB|values|leftover)\\b|version [0-9]+|(Moved|To copy:) .* keys( \\(\\w+\\))?",
                "N");
    }

    /** Returns the example's first pool, with these servers. */
    private Path writeByTwemproxy(List<String> keys, List<RedisServer> servers) throws Exception {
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
