package dev.clockwise.local;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.net.BindException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A real Redis server on 127.0.0.1, with a temporary directory and no persistence. Runs {@link RedisBinary#selected()}
 * by default.
 *
 * <p>The process and its directory are removed on {@link #close} or when the JVM exits, even if it is killed.
 * Thread-safe.
 */
public final class LocalRedis implements AutoCloseable {
    /** The address that all local servers bind. */
    public static final String HOST = "127.0.0.1";

    private static final int MAX_BIND_ATTEMPTS = 5;
    private static final int START_TIMEOUT_SECONDS = 30;
    private static final int ERROR_LOG_LINES = 4;

    /**
     * Matches the log line that signals readiness, and captures the process id. Unlike a PING, this proves that the
     * new process is the one listening, and it works with a password or TLS.
     */
    private static final Pattern READY = Pattern.compile("^(\\d+):.* Ready to accept connections");

    /**
     * Disables commands that would let any local user run code as the server's user. Redis 7 prevents this by default.
     */
    static final List<String> REDIS_6_RESTRICTIONS =
            List.of("--user default on nopass ~* &* +@all -acl -module -debug -config +config|get".split(" ", -1));

    private final Watchdog watchdog;
    private final ProcessHandle process;
    private final int port;

    private LocalRedis(Watchdog watchdog, ProcessHandle process, int port) {
        this.watchdog = watchdog;
        this.process = process;
        this.port = port;
    }

    /**
     * Starts a server on a free port and waits until it accepts connections.
     *
     * @param options {@code redis-server} command-line options; logging options are ignored
     * @return the running server
     * @throws IOException if the server fails to start; the message includes the end of its log
     * @throws InterruptedException if the thread is interrupted; no server is left running
     */
    public static LocalRedis start(String... options) throws IOException, InterruptedException {
        return start(RedisBinary.selected(), options);
    }

    /**
     * Like {@link #start(String...)}, but with a specific executable.
     *
     * @param binary the server executable
     * @param options {@code redis-server} command-line options; logging options are ignored
     * @return the running server
     * @throws IOException if the server fails to start; the message includes the end of its log
     * @throws InterruptedException if the thread is interrupted; no server is left running
     */
    public static LocalRedis start(RedisBinary binary, String... options) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return start(binary, LocalPorts.reserve(), options);
            } catch (BindException portInUse) {
                if (attempt == MAX_BIND_ATTEMPTS) {
                    throw portInUse;
                }
            }
        }
    }

    /**
     * Starts a server on the given port and waits until it accepts connections.
     *
     * @param port the port, or 0 for a free one
     * @param options {@code redis-server} command-line options; logging options are ignored
     * @return the running server
     * @throws IOException if the server fails to start; a {@link BindException} if the port is in use
     * @throws InterruptedException if the thread is interrupted; no server is left running
     */
    public static LocalRedis start(int port, String... options) throws IOException, InterruptedException {
        return port == 0 ? start(options) : start(RedisBinary.selected(), port, options);
    }

    /**
     * Starts a specific executable on the given port and waits until it accepts connections.
     *
     * @param binary the server executable
     * @param port the port
     * @param options {@code redis-server} command-line options; logging options are ignored
     * @return the running server
     * @throws IOException if the server fails to start; a {@link BindException} if the port is in use
     * @throws InterruptedException if the thread is interrupted; no server is left running
     */
    public static LocalRedis start(RedisBinary binary, int port, String... options)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(binary.path().toString()));
        command.addAll(List.of("--port", "" + port, "--bind", HOST, "--save", "", "--appendonly", "no"));
        command.addAll(List.of(options));
        command.addAll(List.of("--daemonize", "no", "--logfile", "", "--loglevel", "notice"));
        Watchdog watchdog = new Watchdog("clockwise-redis-", command);
        try {
            return new LocalRedis(watchdog, awaitReady(watchdog), port);
        } catch (IOException | InterruptedException | RuntimeException failure) {
            watchdog.close();
            throw failure;
        }
    }

    /**
     * Like {@link #start(String...)}, but unauthenticated clients cannot load modules or change where files are
     * written.
     *
     * @param options {@code redis-server} command-line options
     * @return the running server
     * @throws IOException if the server fails to start
     * @throws InterruptedException if the thread is interrupted
     */
    public static LocalRedis startRestricted(String... options) throws IOException, InterruptedException {
        return startRestricted(0, options);
    }

    /**
     * Like {@link #startRestricted(String...)}, but on the given port.
     *
     * @param port the port, or 0 for a free one
     * @param options {@code redis-server} command-line options
     * @return the running server
     * @throws IOException if the server fails to start; a {@link BindException} if the port is in use
     * @throws InterruptedException if the thread is interrupted
     */
    public static LocalRedis startRestricted(int port, String... options) throws IOException, InterruptedException {
        List<String> allOptions = new ArrayList<>(List.of(options));
        if (!RedisBinary.selected().isAtLeast(7, 0)) {
            allOptions.addAll(REDIS_6_RESTRICTIONS);
        }
        return start(port, allOptions.toArray(String[]::new));
    }

    private static ProcessHandle awaitReady(Watchdog watchdog) throws IOException, InterruptedException {
        CompletableFuture<Long> pid = new CompletableFuture<>();
        Thread reader = new Thread(() -> readLog(watchdog, pid), "local-redis-log");
        reader.setDaemon(true);
        reader.start();
        try {
            return ProcessHandle.of(pid.get(START_TIMEOUT_SECONDS, TimeUnit.SECONDS))
                    .orElseThrow(() -> new IOException("redis-server exited immediately after starting"));
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof IOException cause ? cause : new IOException(failed);
        } catch (TimeoutException timeout) {
            throw new IOException("redis-server was not ready within " + START_TIMEOUT_SECONDS + " s", timeout);
        }
    }

    private static void readLog(Watchdog watchdog, CompletableFuture<Long> pid) {
        List<String> lines = new ArrayList<>();
        try (BufferedReader log =
                new BufferedReader(new InputStreamReader(watchdog.output(), StandardCharsets.UTF_8))) {
            for (String line = log.readLine(); line != null; line = log.readLine()) {
                Matcher ready = READY.matcher(line);
                if (ready.find()) {
                    pid.complete(Long.valueOf(ready.group(1)));
                    log.transferTo(Writer.nullWriter());
                    return;
                }
                lines.add(line);
            }
            String message = "redis-server exited with code " + watchdog.exitCode() + ": "
                    + String.join(" ", lines.subList(Math.max(0, lines.size() - ERROR_LOG_LINES), lines.size()));
            boolean portInUse = message.contains("bind: Address");
            pid.completeExceptionally(portInUse ? new BindException(message) : new IOException(message));
        } catch (IOException failure) {
            pid.completeExceptionally(failure);
        }
    }

    /**
     * Returns the port that the server listens on.
     *
     * @return the port on {@link #HOST}
     */
    public int port() {
        return port;
    }

    /**
     * Returns the server process.
     *
     * @return the process handle
     */
    public ProcessHandle process() {
        return process;
    }

    /**
     * Returns a future for the server's exit, whatever the cause.
     *
     * @return a future that completes once the process has exited and its directory is deleted
     */
    public CompletableFuture<?> onExit() {
        return watchdog.onExit();
    }

    /**
     * Returns the server's working directory, which is deleted when the server exits.
     *
     * @return the directory
     */
    public Path directory() {
        return watchdog.directory();
    }

    /** Kills the server and waits until it has exited and its directory is deleted. Idempotent. */
    @Override
    public void close() {
        watchdog.close();
    }
}
