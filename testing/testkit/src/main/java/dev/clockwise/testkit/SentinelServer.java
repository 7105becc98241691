package dev.clockwise.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** A real Sentinel that monitors one primary, with a quorum of two. */
public final class SentinelServer implements AutoCloseable {
    /** The name under which the primary is monitored. */
    public static final String PRIMARY_NAME = "shop";

    private final RunningPeer process = new RunningPeer(RedisServer.version().path());
    private final int port;

    /**
     * Starts a Sentinel, and waits until it accepts connections.
     *
     * @param settings further lines of the configuration file
     */
    public SentinelServer(int port, RedisServer primary, String... settings) throws IOException, InterruptedException {
        this.port = port;
        Path file = Files.writeString(
                process.directory().resolve("sentinel.conf"),
                String.format(
                        Locale.ROOT,
                        """
                port %d
                bind 127.0.0.1
                sentinel myid %s
                sentinel monitor %s 127.0.0.1 %d 2
                sentinel down-after-milliseconds %3$s %d
                %s
                """,
                        port,
                        idOf(port),
                        PRIMARY_NAME,
                        primary.port(),
                        Waits.TIMEOUT_MILLIS,
                        String.join("\n", settings)));
        process.start(
                () -> {
                    new TestClient(port).close();
                    return true;
                },
                List.of(file.toString(), "--sentinel"));
    }

    /** Returns the setting that introduces the Sentinel at a port. Automatic discovery takes seconds. */
    public static String knownSentinel(int port) {
        return "sentinel known-sentinel " + PRIMARY_NAME + " 127.0.0.1 " + port + " " + idOf(port);
    }

    private static String idOf(int port) {
        return String.format(Locale.ROOT, "%040d", port);
    }

    /** Returns the address of a node behind the Sentinels at these ports. */
    public static String address(List<Integer> ports) {
        return ports.stream()
                .map(port -> "127.0.0.1:" + port)
                .collect(Collectors.joining(",", "redis-sentinel://", "/" + PRIMARY_NAME));
    }

    /** Returns the port on the loopback address. */
    public int port() {
        return port;
    }

    @Override
    public void close() throws IOException {
        process.close();
    }
}
