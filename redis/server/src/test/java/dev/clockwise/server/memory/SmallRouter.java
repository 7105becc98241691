package dev.clockwise.server.memory;

import dev.clockwise.Topology;
import dev.clockwise.router.fleet.FailurePolicy;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.RedisListener;
import dev.clockwise.server.RedisListenerOptions;
import dev.clockwise.testkit.ProcessMemory;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.TopologyDocument;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Objects;

/** A router in a process of its own, with {@code -Xmx256m}. */
final class SmallRouter implements AutoCloseable {
    private final Path file;
    private final Process process;
    private final int port;

    SmallRouter(Path folder, Topology topology, int threads) throws IOException {
        this(folder, topology, threads, FailurePolicy.FAIL_FAST, Waits.TIMEOUT);
    }

    SmallRouter(Path folder, Topology topology, int threads, FailurePolicy policy, Duration replyTimeout)
            throws IOException {
        file = folder.resolve("topology.yaml");
        change(topology);
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        // Use the same JVM options as the launcher.
                        "-XX:+UseSerialGC",
                        "-Xms32m",
                        "-Xmn16m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        Objects.requireNonNull(System.getProperty("java.class.path")),
                        SmallRouter.class.getName(),
                        file.toString(),
                        "" + threads,
                        policy.name(),
                        replyTimeout.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        port = number();
    }

    /** Prints its port. Then it prints the memory in use for each byte of its input, until the input ends. */
    public static void main(String[] arguments) throws IOException {
        RedisListenerOptions options = new RedisListenerOptions(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                Integer.parseInt(arguments[1]),
                FleetOptions.of(TestFleet.withLongTimeouts(NodeOptions.of("small"))
                                .withReplyTimeout(Duration.parse(arguments[3])))
                        .withPolicy(FailurePolicy.valueOf(arguments[2])));
        try (TopologySource source = TopologySource.open(Path.of(arguments[0]));
                RedisListener listener = RedisListener.start(source, options)) {
            System.out.println(listener.address().getPort());
            while (System.in.read() >= 0) {
                ManagementFactory.getMemoryMXBean().gc();
                long heap =
                        ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
                long buffers = ((ByteBufAllocatorMetricProvider) ByteBufAllocator.DEFAULT)
                        .metric()
                        .usedDirectMemory();
                System.out.println(heap >> 20);
                System.out.println(buffers >> 20);
            }
        }
    }

    private int number() throws IOException {
        return Integer.parseInt(Objects.requireNonNull(
                process.inputReader(StandardCharsets.UTF_8).readLine(), "the router has ended"));
    }

    void change(Topology next) throws IOException {
        Path fresh =
                Files.writeString(file.resolveSibling("next.yaml"), TopologyDocument.write(next, DocumentFormat.YAML));
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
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

    long peakResidentMebibytes() throws IOException {
        return ProcessMemory.of(process.toHandle()).peakBytes() >> 20;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
