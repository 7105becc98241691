package dev.clockwise.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.clockwise.local.LocalRedis;
import dev.clockwise.local.RedisBinary;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A real Redis server for a test: a {@link LocalRedis} that may also be a Redis Cluster node.
 *
 * <p>Redis need not be installed. {@code CLOCKWISE_REDIS} selects the binary; see {@link RedisBinary#selected()}.
 * Thread-safe.
 */
public final class RedisServer implements AutoCloseable {
    private final LocalRedis redis;

    private RedisServer(LocalRedis redis) {
        this.redis = redis;
    }

    /**
     * Starts a server on a free port and waits until it accepts connections.
     *
     * @param options {@code redis-server} command-line options, such as {@code --cluster-enabled yes}
     * @throws IOException if it fails to start; the message includes the end of its log
     * @throws InterruptedException if interrupted; no process is left running
     */
    public static RedisServer start(String... options) throws IOException, InterruptedException {
        return start(version(), options);
    }

    /** Starts the given binary, instead of the {@linkplain #version default}, on a free port. */
    public static RedisServer start(RedisBinary binary, String... options) throws IOException, InterruptedException {
        return new RedisServer(LocalRedis.start(binary, supportedOptions(binary, options)));
    }

    /**
     * Starts a server on the given port, for example to replace one that was closed.
     *
     * @param options command-line options; {@code --enable-debug-command} is dropped before 7.0, where DEBUG is always
     *     enabled
     * @throws IOException if it fails to start; the message includes the end of its log
     * @throws InterruptedException if interrupted; no process is left running
     */
    public static RedisServer start(int port, String... options) throws IOException, InterruptedException {
        return start(version(), port, options);
    }

    /** Starts the given binary, instead of the {@linkplain #version default}, on the given port. */
    public static RedisServer start(RedisBinary binary, int port, String... options)
            throws IOException, InterruptedException {
        return port == 0
                ? start(binary, options)
                : new RedisServer(LocalRedis.start(binary, port, supportedOptions(binary, options)));
    }

    private static String[] supportedOptions(RedisBinary binary, String... options) {
        List<String> supported = new ArrayList<>(List.of(options));
        int debug = supported.indexOf("--enable-debug-command");
        if (debug >= 0 && !binary.isAtLeast(7, 0)) {
            supported.subList(debug, debug + 2).clear();
        }
        return supported.toArray(String[]::new);
    }

    /**
     * Returns the default server binary for this JVM, for checks such as {@code RedisServer.version().isAtLeast(7, 0)}.
     */
    public static RedisBinary version() {
        try {
            return RedisBinary.selected();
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

    /** Returns the loopback port. */
    public int port() {
        return redis.port();
    }

    /**
     * Opens a connection, which the caller must close.
     *
     * @throws IOException if the server is not running
     */
    public TestClient connect() throws IOException {
        return new TestClient(port());
    }

    /** Sends a space-separated command, and returns the raw reply once the server has closed the connection used. */
    public String call(String line) {
        return exchange(List.of(line.split(" ", -1)));
    }

    /** Runs a Lua script with the given keys, and returns the raw reply as {@link #call} does. */
    public String eval(String script, String... keys) {
        return exchange(Stream.concat(Stream.of("EVAL", script, String.valueOf(keys.length)), Stream.of(keys))
                .toList());
    }

    private String exchange(List<String> arguments) {
        byte[][] encoded = arguments.stream()
                .map(argument -> argument.getBytes(ISO_8859_1))
                .toArray(byte[][]::new);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port());
                TestClient client = new TestClient(socket)) {
            String reply = new String(client.call(encoded), ISO_8859_1);
            socket.shutdownOutput();
            client.isClosed();
            return reply;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the server's process. */
    public ProcessHandle process() {
        return redis.process();
    }

    /** Sends a signal to the process: STOP freezes the server, and CONT resumes it. */
    public void signal(String name) throws IOException, InterruptedException {
        String command = "kill -" + name + " " + process().pid();
        int exit = new ProcessBuilder("sh", "-c", command).start().waitFor();
        if (exit != 0) {
            throw new IOException(command + " exited with " + exit);
        }
    }

    /** Kills the server, waits for it to exit and deletes its directory. Idempotent. */
    @Override
    public void close() {
        redis.close();
    }
}
