package dev.clockwise.server;

import dev.clockwise.router.fleet.EventLoops;
import dev.clockwise.router.node.Memory;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The threads of a server, which all its listeners share. Thread-safe.
 *
 * @param loops what serves clients and nodes
 * @param passwords checks passwords, a few at a time, and rejects what would wait too long
 * @param files reloads certificates
 */
record Threads(EventLoops loops, ExecutorService passwords, ScheduledExecutorService files) implements AutoCloseable {

    private static final long POLL_MILLIS = 10;
    private static final int MAX_QUEUED_PASSWORDS = 1024;

    /** So many event loops, and what they need. */
    static Threads start(int loops) {
        int checkers = Math.max(1, Math.min(4, Runtime.getRuntime().availableProcessors() / 2));
        ThreadPoolExecutor passwords = new ThreadPoolExecutor(
                checkers,
                checkers,
                10,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MAX_QUEUED_PASSWORDS),
                new DefaultThreadFactory("clockwise-password", true));
        passwords.allowCoreThreadTimeOut(true);
        return new Threads(
                EventLoops.start("clockwise", loops, OpenFiles.left(loops), Memory.PROCESS),
                passwords,
                Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("clockwise-files", true)));
    }

    /** Waits until something is so, or so long. */
    void await(Duration patience, BooleanSupplier done) {
        long end = System.nanoTime() + patience.toNanos();
        while (!done.getAsBoolean() && System.nanoTime() - end < 0) {
            Future<?> unused = loops.group()
                    .next()
                    .schedule(() -> {}, POLL_MILLIS, TimeUnit.MILLISECONDS)
                    .awaitUninterruptibly();
        }
    }

    @Override
    public void close() {
        passwords.shutdownNow();
        files.shutdownNow();
        loops.close();
    }
}
