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
 * A real Redis server on 127.0.0.1, with a private folder and without persistence. It runs {@link RedisBinary#chosen()}.
 *
 * <p>The process and its folder go at {@link #close}, or when this JVM ends in any way. Thread-safe.
 */
public final class LocalRedis implements AutoCloseable {
    /** The address at which every local server listens. */
    public static final String HOST = "127.0.0.1";

    private static final int ATTEMPTS = 5;
    private static final int START_SECONDS = 30;
    private static final int LOG_LINES = 4;

    /* The log reports that this very process listens, also with a password or TLS. Each line begins with the process id. */
    private static final Pattern READY = Pattern.compile("^(\\d+):.* Ready to accept connections");

    /** With these commands, any user of this machine could run code as our user. Redis 7 forbids that by itself. */
    static final List<String> BEFORE_7 =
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
     * Starts a server at a free port, and waits until it accepts connections.
     *
     * @param options as on the command line of {@code redis-server}; options of the log have no effect
     * @return the running server
     * @throws IOException when it does not start; the message has the end of its log
     * @throws InterruptedException when the calling thread is interrupted; nothing is left running
     */
    public static LocalRedis start(String... options) throws IOException, InterruptedException {
        return start(RedisBinary.chosen(), options);
    }

    /**
     * Like {@link #start(String...)}, with a chosen program.
     *
     * @param binary the program
     * @param options as on the command line of {@code redis-server}; options of the log have no effect
     * @return the running server
     * @throws IOException when it does not start; the message has the end of its log
     * @throws InterruptedException when the calling thread is interrupted; nothing is left running
     */
    public static LocalRedis start(RedisBinary binary, String... options) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return start(binary, LocalPorts.reserve(), options);
            } catch (BindException takenByAnotherProgram) {
                if (attempt == ATTEMPTS) {
                    throw takenByAnotherProgram;
                }
            }
        }
    }

    /**
     * Starts a server at a chosen port, and waits until it accepts connections.
     *
     * @param port the port, or 0 for a free one
     * @param options as on the command line of {@code redis-server}; options of the log have no effect
     * @return the running server
     * @throws IOException when it does not start; a {@link BindException} when the port is taken
     * @throws InterruptedException when the calling thread is interrupted; nothing is left running
     */
    public static LocalRedis start(int port, String... options) throws IOException, InterruptedException {
        return port == 0 ? start(options) : start(RedisBinary.chosen(), port, options);
    }

    /**
     * Starts a chosen program at a chosen port, and waits until it accepts connections.
     *
     * @param binary the program
     * @param port the port
     * @param options as on the command line of {@code redis-server}; options of the log have no effect
     * @return the running server
     * @throws IOException when it does not start; a {@link BindException} when the port is taken
     * @throws InterruptedException when the calling thread is interrupted; nothing is left running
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
     * Like {@link #start(String...)}, but clients without a password cannot load modules or choose where files are written.
     *
     * @param options as on the command line of {@code redis-server}
     * @return the running server
     * @throws IOException when it does not start
     * @throws InterruptedException when the calling thread is interrupted
     */
    public static LocalRedis startRestricted(String... options) throws IOException, InterruptedException {
        return startRestricted(0, options);
    }

    /**
     * Like {@link #startRestricted(String...)}, at a chosen port.
     *
     * @param port the port, or 0 for a free one
     * @param options as on the command line of {@code redis-server}
     * @return the running server
     * @throws IOException when it does not start; a {@link BindException} when the port is taken
     * @throws InterruptedException when the calling thread is interrupted
     */
    public static LocalRedis startRestricted(int port, String... options) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of(options));
        if (!RedisBinary.chosen().isAtLeast(7, 0)) {
            all.addAll(BEFORE_7);
        }
        return start(port, all.toArray(String[]::new));
    }

    private static ProcessHandle awaitReady(Watchdog watchdog) throws IOException, InterruptedException {
        CompletableFuture<Long> pid = new CompletableFuture<>();
        Thread reader = new Thread(() -> readLog(watchdog, pid), "local-redis-log");
        reader.setDaemon(true);
        reader.start();
        try {
            return ProcessHandle.of(pid.get(START_SECONDS, TimeUnit.SECONDS))
                    .orElseThrow(() -> new IOException("redis-server ended just after its start"));
        } catch (ExecutionException ended) {
            throw ended.getCause() instanceof IOException cause ? cause : new IOException(ended);
        } catch (TimeoutException slow) {
            throw new IOException("redis-server was not ready within " + START_SECONDS + " s", slow);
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
            String message = "redis-server ended with " + watchdog.exitCode() + ": "
                    + String.join(" ", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
            boolean taken = message.contains("bind: Address");
            pid.completeExceptionally(taken ? new BindException(message) : new IOException(message));
        } catch (IOException failure) {
            pid.completeExceptionally(failure);
        }
    }

    /**
     * The port at {@link #HOST}.
     *
     * @return the port
     */
    public int port() {
        return port;
    }

    /**
     * The server's process.
     *
     * @return its handle
     */
    public ProcessHandle process() {
        return process;
    }

    /**
     * The server's end, by any cause.
     *
     * @return completes when the process and its folder are gone
     */
    public CompletableFuture<?> onExit() {
        return watchdog.onExit();
    }

    /**
     * The server's working folder, which goes when the server ends.
     *
     * @return its path
     */
    public Path directory() {
        return watchdog.folder();
    }

    /** Kills the server, and waits until it and its folder are gone. Does nothing the second time. */
    @Override
    public void close() {
        watchdog.close();
    }
}
