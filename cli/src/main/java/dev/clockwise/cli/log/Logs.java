package dev.clockwise.cli.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import dev.clockwise.router.node.BackgroundTasks;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.LoggerFactory;

/**
 * The log of a process for as long as this is open: what Clockwise has to say, and warnings of libraries. Of events with
 * the same format at most 10 in 10 seconds are written, then one line with the number of the others. Thread-safe.
 */
public final class Logs implements AutoCloseable {

    private static final long STEP_MILLIS = 1000;
    private static final long PATIENCE_SECONDS = 2;

    private final Logger root;
    private final Logger ours;
    private final LineAppender appender;
    private final ScheduledExecutorService writing = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "clockwise-log");
        thread.setDaemon(true);
        return thread;
    });

    private Logs(PrintStream out, LogFormat format, LongSupplier clock) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        ours = context.getLogger("dev.clockwise");
        appender = new LineAppender(context, out, writing, format, clock);
        appender.start();
        root.addAppender(appender);
        root.setLevel(Level.WARN);
        ours.setLevel(Level.INFO);
        // They print a stack for each attempt to connect. The source reports once that its store is unreachable.
        context.getLogger("org.apache.zookeeper").setLevel(Level.OFF);
        context.getLogger("org.apache.curator").setLevel(Level.OFF);
        var unused = BackgroundTasks.repeat(writing, Duration.ofMillis(STEP_MILLIS), appender::step);
    }

    /**
     * Begins to log.
     *
     * @param out where the lines go
     * @param clock nanoseconds that pass, from any start
     */
    public static Logs start(PrintStream out, LogFormat format, LongSupplier clock) {
        return new Logs(out, format, clock);
    }

    /** Waits until all lines so far are written. */
    void flush() {
        CompletableFuture.runAsync(() -> {}, writing).join();
    }

    /** Writes the last lines, and logs no more. Gives up after two seconds if nobody reads them. */
    @Override
    public void close() {
        root.setLevel(Level.OFF);
        ours.setLevel(null);
        root.detachAppender(appender);
        appender.stop();
        writing.shutdown();
        try {
            var unused = writing.awaitTermination(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
