package dev.clockwise.server.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Topology;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.testing.SpoolFiles;
import dev.clockwise.server.RedisListener;
import dev.clockwise.server.RouterServer;
import dev.clockwise.server.document.ServerDocument;
import dev.clockwise.testkit.ProcessMemory;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.TopologyDocument;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** A router in a process of its own, with {@code -Xmx256m}. */
final class SmallRouter implements AutoCloseable {
    /** The documented bound: twice the heap, plus 100 MB. */
    static final int MAX_RESIDENT_MEBIBYTES = 2 * 256 + 95;

    private final Path folder;
    private final Process process;
    private final int port;

    SmallRouter(Path folder, Topology topology, int threads) throws IOException {
        this(folder, topology, threads, FailurePolicy.FAIL_FAST, Waits.TIMEOUT);
    }

    SmallRouter(Path folder, Topology topology, int threads, FailurePolicy policy, Duration replyTimeout)
            throws IOException {
        this(
                folder,
                write(folder, topology).toString(),
                "threads: " + threads,
                "policy: %s, timeouts: { connect: %dms, reply: %dms }"
                        .formatted(
                                policy == FailurePolicy.REROUTE ? "reroute" : "fail-fast",
                                Waits.TIMEOUT_MILLIS,
                                replyTimeout.toMillis()),
                List.of());
    }

    /**
     * Starts a router whose state directory is {@code folder/state}.
     *
     * @param settings top-level lines of the server document
     * @param listenerFields further fields of the listener, in flow style
     * @param launcher a command that runs its arguments in the same process, or none
     */
    SmallRouter(Path folder, String topology, String settings, String listenerFields, List<String> launcher)
            throws IOException {
        this.folder = folder;
        Path document = Files.writeString(
                folder.resolve("small.yaml"),
                "clockwise: 1\nadmin: off\n%s\nclusters: [{ name: small, listen: '127.0.0.1:0', topology: '%s', %s }]\n"
                        .formatted(settings, topology, listenerFields));
        List<String> command = new ArrayList<>(launcher);
        command.addAll(javaCommand(SmallRouter.class, folder, document.toString()));
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().put("CLOCKWISE_STATE", folder.resolve("state").toString());
        process = builder.start();
        port = number();
    }

    /** Returns the command for a JVM with the launcher's options and a small heap. */
    static List<String> javaCommand(Class<?> main, Path temporaryDirectory, String argument) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-Xms96m",
                "-Xmn64m",
                "-XX:SurvivorRatio=38",
                "-XX:+ExitOnOutOfMemoryError",
                "-Djava.io.tmpdir=" + temporaryDirectory,
                "-cp",
                Objects.requireNonNull(System.getProperty("java.class.path")),
                main.getName(),
                argument);
    }

    /** Prints its port. Then it answers each byte of its input with statistics, until the input ends. */
    public static void main(String[] arguments) throws IOException {
        try (RouterServer server = RouterServer.start(ServerDocument.read(Path.of(arguments[0])))) {
            RedisListener listener = server.clusters().get(0).listener();
            System.out.println(listener.address().getPort());
            for (int query = System.in.read(); query >= 0; query = System.in.read()) {
                if (query == 's') {
                    System.out.println(listener.spool().usedBytes() >> 10);
                    System.out.println(listener.spool().writtenBytes() >> 10);
                    System.out.println(listener.spool().failedWriteCount());
                    System.out.println(listener.clients().meter().lostReplyCount());
                } else {
                    printMemory();
                }
            }
        }
    }

    private static void printMemory() {
        ManagementFactory.getMemoryMXBean().gc();
        long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
        long buffers = ((ByteBufAllocatorMetricProvider) ByteBufAllocator.DEFAULT)
                .metric()
                .usedDirectMemory();
        System.out.println(heap >> 20);
        System.out.println(buffers >> 20);
    }

    private int number() throws IOException {
        return Integer.parseInt(Objects.requireNonNull(
                process.inputReader(StandardCharsets.UTF_8).readLine(), "the router has ended"));
    }

    void change(Topology next) throws IOException {
        write(folder, next.withCache(true));
    }

    private static Path write(Path folder, Topology next) throws IOException {
        Path file = folder.resolve("topology.yaml");
        Path fresh =
                Files.writeString(file.resolveSibling("next.yaml"), TopologyDocument.write(next, DocumentFormat.YAML));
        return Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
    }

    int port() {
        return port;
    }

    TestClient openClient() throws IOException {
        return new TestClient(port);
    }

    /** Memory use in MiB: the heap after garbage collection, and all buffers. */
    record Used(int heap, int buffers) {}

    int usedMebibytes() throws IOException {
        Used used = used();
        return used.heap() + used.buffers();
    }

    Used used() throws IOException {
        process.getOutputStream().write('?');
        process.getOutputStream().flush();
        return new Used(number(), number());
    }

    record SpoolStats(int usedKibibytes, int writtenKibibytes, int failedWrites, int lostReplies) {}

    SpoolStats spool() throws IOException {
        process.getOutputStream().write('s');
        process.getOutputStream().flush();
        return new SpoolStats(number(), number(), number(), number());
    }

    /** Waits until the spool is empty and its file is closed, and checks the peak memory. */
    void assertReleasesSpoolAndStayedWithinMemory() throws IOException {
        await().until(() -> spool().usedKibibytes() == 0
                && SpoolFiles.openBy(process.toHandle(), folder).isEmpty());
        assertThat(peakResidentMebibytes()).isLessThan(MAX_RESIDENT_MEBIBYTES);
    }

    long peakResidentMebibytes() throws IOException {
        return ProcessMemory.of(process.toHandle()).peakBytes() >> 20;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
