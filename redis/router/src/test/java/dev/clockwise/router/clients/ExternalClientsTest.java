package dev.clockwise.router.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.Peer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs unmodified external clients against the router: redis-cli, redis-benchmark and an ioredis script. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class ExternalClientsTest {

    private static final int TIMEOUT_SECONDS = 120;

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private TestRouter router;

    @BeforeAll
    void start() throws Exception {

        router = fleet.startRouter(fleet.startNodes(4));
    }

    @BeforeEach
    void deleteAllKeys() throws Exception {
        assertThat(cli("", "flushall")).isEqualTo("OK\n");
    }

    /** Runs a program, asserts that it exits with status 0, and returns its output. */
    private String run(byte[] input, List<String> command, String... environment)
            throws IOException, InterruptedException {
        Path in = Files.write(fleet.folder().resolve("in"), input);
        Path out = fleet.folder().resolve("out");
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectInput(in.toFile())
                .redirectErrorStream(true)
                .redirectOutput(out.toFile());
        for (int i = 0; i < environment.length; i += 2) {
            builder.environment().put(environment[i], environment[i + 1]);
        }
        Process process = builder.start();
        try {
            boolean exitedInTime = process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            String output = Files.readString(out, StandardCharsets.ISO_8859_1);
            assertThat(exitedInTime).as(output).isTrue();
            assertThat(process.exitValue()).as(output).isZero();
            return output;
        } finally {
            process.destroyForcibly();
        }
    }

    private String cli(String input, String... arguments) throws IOException, InterruptedException {
        return cli(input.getBytes(StandardCharsets.ISO_8859_1), arguments);
    }

    private String cli(byte[] input, String... arguments) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(Peer.named("redis-cli").require().toString(), "-p", "" + router.port()));
        command.addAll(List.of(arguments));
        return run(input, command);
    }

    @Test
    void redisCliWorksThroughTheRouter() throws Exception {
        List<String> crossNodeKeys = router.keysWithDifferentOwners();
        String lines = String.join(
                "\n",
                "mset user:1 Ada user:2 Grace user:3 Edsger",
                "mget user:3 user:1 absent",
                "hset h a 1 b 2",
                "hget h b",
                "rpush l x y",
                "lrange l 0 -1",
                "zadd z 2 b 1 a",
                "zrange z 0 -1",
                "expire h 100",
                "multi",
                "set {t}a 1",
                "incr {t}a",
                "exec",
                "blpop l 1",
                "dbsize",
                "rename " + crossNodeKeys.get(0) + " " + crossNodeKeys.get(1),
                "config get save",
                "config rewrite");
        String[] replies = cli(lines).split("\n", -1);
        String output = String.join("|", replies).replace("|||", "||");
        assertThat(output)
                .startsWith("OK|Edsger|Ada||2|2|2|x|y|2|a|b|1|OK|QUEUED|QUEUED|OK|2|l|x|7|CROSSNODE keys of 'rename'"
                        + " are on different nodes (" + crossNodeKeys.get(0) + " at ")
                .contains("|save|", "|ERR ");
        assertThat(cli("", "--raw", "-3", "hgetall", "h")).isEqualTo("a 1\nb 2\n");
    }

    @Test
    void redisCliHandlesBinaryAndBulkInput() throws Exception {
        byte[] allByteValues = new byte[256];
        for (int i = 0; i < allByteValues.length; i++) {
            allByteValues[i] = (byte) i;
        }
        assertThat(cli(allByteValues, "-x", "set", "bytes")).isEqualTo("OK\n");
        assertThat(cli("", "--raw", "get", "bytes"))
                .isEqualTo(new String(allByteValues, StandardCharsets.ISO_8859_1) + "\n");
        StringBuilder setCommands = new StringBuilder();
        TreeSet<String> expected = new TreeSet<>();
        for (int i = 0; i < 10_000; i++) {
            setCommands.append("SET m").append(i).append(" v").append(i).append("\r\n");
            expected.add("m" + i);
        }
        assertThat(cli(setCommands.toString(), "--pipe")).contains("errors: 0, replies: 10000");
        assertThat(cli("", "get", "m9999")).isEqualTo("v9999\n");
        // The extra element is the empty string after the final newline.
        assertThat(new TreeSet<>(List.of(cli("", "--scan", "--pattern", "m*").split("\n", -1))))
                .containsAll(expected)
                .hasSize(expected.size() + 1);
    }

    @Test
    void redisBenchmarkRunsThroughTheRouter() throws Exception {
        String benchmark = Peer.named("redis-benchmark").require().toString();
        for (String pipelineDepth : List.of("1", "16")) {
            String output = run(
                    new byte[0],
                    List.of(
                            benchmark,
                            "-p",
                            "" + router.port(),
                            "-n",
                            "2000",
                            "-c",
                            "20",
                            "-r",
                            "1000",
                            "-P",
                            pipelineDepth,
                            "-q"));
            assertThat(output)
                    .contains("PING_INLINE: ", "SET: ", "GET: ", "INCR: ", "LPUSH: ", "SPOP: ", "HSET: ", "ZADD: ")
                    .contains("LRANGE_600 (first 600 elements): ", "MSET (10 keys): ")
                    .doesNotContain("Error from server");
        }
    }

    @Test
    void ioredisWorksThroughTheRouter() throws Exception {
        String node = Peer.named("node").require().toString();
        Path modules = Objects.requireNonNull(Peer.module("ioredis").require().getParent());
        Path program = fleet.folder().resolve("ioredis.js");
        try (InputStream source = Objects.requireNonNull(getClass().getResourceAsStream("ioredis.js"))) {
            Files.write(program, source.readAllBytes());
        }
        List<String> crossNodeKeys = router.keysWithDifferentOwners();
        String output = run(
                new byte[0],
                List.of(node, program.toString(), "" + router.port(), crossNodeKeys.get(0), crossNodeKeys.get(1)),
                "NODE_PATH",
                modules.toString());
        assertThat(output).isEqualTo("fine\n");
    }
}
