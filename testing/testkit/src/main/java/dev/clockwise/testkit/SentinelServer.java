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

    private final RunningPeer process = new RunningPeer("redis-server");
    private final int port;

    /** Starts a Sentinel, and waits until it accepts connections. {@code epoch} is the primary's configuration epoch. */
    public SentinelServer(int port, RedisServer primary, int epoch) throws IOException, InterruptedException {
        this.port = port;
        Path file = Files.writeString(
                process.directory().resolve("sentinel.conf"),
                String.format(Locale.ROOT, """
                port %d
                bind 127.0.0.1
                sentinel monitor %s 127.0.0.1 %d 2
                sentinel config-epoch %2$s %d
                """, port, PRIMARY_NAME, primary.port(), epoch));
        process.start(
                () -> {
                    new TestClient(port).close();
                    return true;
                },
                List.of(file.toString(), "--sentinel"));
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
