package dev.clockwise.testkit;

import dev.clockwise.local.LocalRedis;
import dev.clockwise.local.RedisBinary;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A real Redis server of a test: a {@link LocalRedis} that may also be a node of a Redis Cluster.
 *
 * <p>No Redis needs to be installed. {@code CLOCKWISE_REDIS} picks the program, as {@link RedisBinary#chosen()} reports. Thread-safe.
 */
public final class RedisServer implements AutoCloseable {
    private final LocalRedis redis;

    private RedisServer(LocalRedis redis) {
        this.redis = redis;
    }

    /**
     * Starts a server at a free port, and waits until it accepts connections.
     *
     * @param options options as on the command line of {@code redis-server}, such as {@code --cluster-enabled yes}
     * @return the running server
     * @throws IOException when it does not start; the message has the end of its log
     * @throws InterruptedException when the calling thread is interrupted; nothing is left running
     */
    public static RedisServer start(String... options) throws IOException, InterruptedException {
        return start(version(), options);
    }

    /** The same with another program than the {@linkplain #version usual one}. */
    public static RedisServer start(RedisBinary binary, String... options) throws IOException, InterruptedException {
        return new RedisServer(LocalRedis.start(binary, supportedOptions(binary, options)));
    }

    /**
     * Starts a server at a chosen port, such as the port of one that was closed.
     *
     * @param port the port
     * @param options as on the command line; {@code --enable-debug-command} is dropped before 7.0, where DEBUG always works
     * @return the running server
     * @throws IOException when it does not start; the message has the end of its log
     * @throws InterruptedException when the calling thread is interrupted; nothing is left running
     */
    public static RedisServer start(int port, String... options) throws IOException, InterruptedException {
        return start(version(), port, options);
    }

    /** The same with another program than the {@linkplain #version usual one}. */
    public static RedisServer start(RedisBinary binary, int port, String... options)
            throws IOException, InterruptedException {
        return port == 0
                ? start(binary, options)
                : new RedisServer(LocalRedis.start(binary, port, supportedOptions(binary, options)));
    }

    private static String[] supportedOptions(RedisBinary binary, String... options) {
        List<String> known = new ArrayList<>(List.of(options));
        int debug = known.indexOf("--enable-debug-command");
        if (debug >= 0 && !binary.isAtLeast(7, 0)) {
            known.subList(debug, debug + 2).clear();
        }
        return known.toArray(String[]::new);
    }

    /**
     * What all servers of this JVM run. A test asks, for example, {@code RedisServer.version().isAtLeast(7, 0)}.
     *
     * @return the product, its version and its file
     */
    public static RedisBinary version() {
        try {
            return RedisBinary.chosen();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }

    Path directory() {
        return redis.directory();
    }

    /**
     * The port on the loopback address.
     *
     * @return the port
     */
    public int port() {
        return redis.port();
    }

    /**
     * A new connection.
     *
     * @return the connection, which the caller closes
     * @throws IOException when the server has ended
     */
    public TestClient connect() throws IOException {
        return new TestClient(port());
    }

    /**
     * The server's process.
     *
     * @return its handle
     */
    public ProcessHandle process() {
        return redis.process();
    }

    /** Sends a signal to the process: STOP freezes the server, and CONT lets it go on. */
    public void signal(String name) throws IOException, InterruptedException {
        String command = "kill -" + name + " " + process().pid();
        int exit = new ProcessBuilder("sh", "-c", command).start().waitFor();
        if (exit != 0) {
            throw new IOException(command + " ended with " + exit);
        }
    }

    /** Kills the server, waits for its end and removes its directory; does nothing the second time. */
    @Override
    public void close() {
        redis.close();
    }
}
