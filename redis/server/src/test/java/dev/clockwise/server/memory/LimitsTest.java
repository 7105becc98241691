package dev.clockwise.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.Router;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.RedisListener;
import dev.clockwise.server.RedisListenerOptions;
import dev.clockwise.testkit.IdleClients;
import dev.clockwise.testkit.ProcessMemory;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.SlowReaders;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import dev.clockwise.topology.TopologySource;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a router process uses bounded memory, under a tenth of the load of {@code bench/limits}. */
@Tag("long")
class LimitsTest {

    private static final int MEBIBYTE = 1 << 20;

    /** Allows for the heap, the same amount of off-heap memory, and the JVM's overhead. */
    private static final long MAX_MEMORY_BYTES = 400L * MEBIBYTE;

    @TempDir
    private Path folder = Path.of("");

    private final List<Process> processes = new ArrayList<>();
    private RedisServer server;
    private Process router;
    private int port;

    /** Serves at a free port, which is printed, until standard input ends. */
    static final class RouterProgram {

        private RouterProgram() {}

        public static void main(String[] arguments) throws IOException {
            try (TopologySource source = TopologySource.open(Path.of(arguments[0]));
                    RedisListener listener = RedisListener.start(
                            source,
                            new RedisListenerOptions(
                                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                                    2,
                                    TestFleet.routerOptions("limits")))) {
                System.out.println(listener.address().getPort());
                byte[] unused = System.in.readAllBytes();
            }
        }
    }

    /** Reads more than a quarter of its heap in one call, and prints what this call and the next one answer. */
    static final class ReadingProgram {

        private ReadingProgram() {}

        public static void main(String[] arguments) throws IOException {
            try (TopologySource source = TopologySource.open(Path.of(arguments[0]));
                    Router router = Router.connect(source, TestFleet.routerOptions("test"))) {
                // 136 values of 256 KiB are 34 MiB, and the heap has 128 MiB.
                List<byte[]> keys =
                        IntStream.range(0, 136).mapToObj(i -> bytes("k" + i)).toList();
                keys.forEach(key -> router.set(key, new byte[MEBIBYTE / 4]).join());
                System.out.println(router.getAll(keys).join().size());
                System.out.println(router.send("STRLEN", "k0").join());
            }
        }
    }

    @BeforeEach
    void start() throws Exception {
        server = RedisServer.start();
        Path topology = Files.writeString(
                folder.resolve("topology.yaml"),
                "clockwise: 1\nepoch: 1\nplacement: { type: ring }\nnodes:\n"
                        + "  - { id: a, address: \"redis://127.0.0.1:" + server.port() + "\" }\n");
        router = startJvm(RouterProgram.class, "-Xmx128m", topology.toString());
        port = Integer.parseInt(readOutputLine(router));
    }

    @AfterEach
    void close() throws Exception {
        for (Process process : processes) {
            process.getOutputStream().close();
            if (!process.waitFor(Waits.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
                process.destroyForcibly().waitFor();
            }
        }
        if (server != null) {
            server.close();
        }
    }

    /** Runs a main class in a separate JVM, with the default compilers and collector, whose memory counts toward the limit. */
    private Process startJvm(Class<?> program, String option, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(option, "-cp", Objects.requireNonNull(System.getProperty("java.class.path"))));
        command.add(program.getName());
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        processes.add(process);
        return process;
    }

    private static String readOutputLine(Process process) throws IOException {
        BufferedReader out = process.inputReader(StandardCharsets.UTF_8);
        return Objects.requireNonNull(out.readLine(), "the program ended before it printed anything");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private void assertMemoryIsBounded() throws IOException {
        assertThat(ProcessMemory.of(router.toHandle()).peakBytes()).isLessThan(MAX_MEMORY_BYTES);
    }

    @Test
    @Tag("exhaustive")
    void servesLargeValues() throws Exception {
        byte[] value = new byte[10 * MEBIBYTE];
        new SplittableRandom(3).nextBytes(value);
        try (TestClient client = new TestClient(port)) {
            for (int i = 0; i < 5; i++) {
                value[i] = 0;
                byte[] key = {(byte) i};
                assertThat(new String(client.call(bytes("SET"), key, value), StandardCharsets.US_ASCII))
                        .isEqualTo("+OK\r\n");
                byte[] reply = client.call(bytes("GET"), key);
                int headerLength = ("$" + value.length + "\r\n").length();
                assertThat(reply).hasSize(headerLength + value.length + 2);
                assertThat(Arrays.equals(reply, headerLength, headerLength + value.length, value, 0, value.length))
                        .isTrue();
            }
        }
        assertMemoryIsBounded();
    }

    @Test
    void embeddedRouterClientIsNeverClosedForMemoryUse() throws Exception {
        try (RedisServer secondServer = RedisServer.start()) {
            Path twoNodeTopology = Files.writeString(
                    folder.resolve("two.yaml"),
                    Files.readString(folder.resolve("topology.yaml")) + "  - { id: b, address: \"redis://127.0.0.1:"
                            + secondServer.port() + "\" }\n");
            Process program = startJvm(ReadingProgram.class, "-Xmx128m", twoNodeTopology.toString());
            assertThat(readOutputLine(program)).isEqualTo("136");
            assertThat(readOutputLine(program)).isEqualTo("" + MEBIBYTE / 4);
        }
    }

    @Test
    @Tag("exhaustive")
    void handlesManyIdleClients() throws Exception {
        Process idleClientsProcess = startJvm(IdleClients.class, "-Xmx64m", "" + port, "1000");
        assertThat(readOutputLine(idleClientsProcess)).isEqualTo("open");
        try (TestClient client = new TestClient(port)) {
            for (int i = 0; i < 100; i++) {
                assertThat(client.call("INCR n")).isEqualTo(":" + (i + 1) + "\r\n");
            }
            // The 1,000 idle clients and this one.
            assertThat(client.call("CLIENT LIST").lines().filter(line -> line.startsWith("id=")))
                    .hasSize(1001);
        }
        assertMemoryIsBounded();
    }

    @Test
    @Tag("exhaustive")
    void handlesSlowReaders() throws Exception {
        assertServedDespiteSlowReaders(50);
    }

    @Test
    @Tag("exhaustive")
    void handlesSlowReadersWhoseRepliesExceedMemory() throws Exception {
        assertServedDespiteSlowReaders(500);
    }

    private void assertServedDespiteSlowReaders(int times) throws IOException {
        try (TestClient client = new TestClient(port)) {
            byte[] value = new byte[16 << 10];
            assertThat(new String(client.call(bytes("SET"), bytes("big"), value), StandardCharsets.US_ASCII))
                    .isEqualTo("+OK\r\n");
            try (SlowReaders readers = SlowReaders.open(port, 20, "GET big", times)) {
                for (int i = 0; i < 100; i++) {
                    assertThat(client.call("INCR n")).isEqualTo(":" + (i + 1) + "\r\n");
                }
                assertMemoryIsBounded();
                assertThat(readers.closedByServer()).isZero();
            }
            assertThat(client.call("INCR n")).isEqualTo(":101\r\n");
        }
    }
}
