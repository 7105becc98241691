package dev.clockwise.bench.sql;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Starts reads and writes for random users in turn, at a fixed rate. A transaction does not wait for earlier ones, and
 * its latency runs from the time at which it was due.
 */
final class Traffic implements AutoCloseable {

    private static final long INTERVAL_NANOS = Duration.ofMillis(5).toNanos();

    private final Fleet fleet;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService clients = Executors.newCachedThreadPool();
    private final List<Future<Long>> latencies = new ArrayList<>();
    private final long startNanos = System.nanoTime();
    private final Future<?> schedule;

    Traffic(Fleet fleet) {
        this.fleet = fleet;
        schedule = timer.scheduleAtFixedRate(this::startTransaction, 0, INTERVAL_NANOS, TimeUnit.NANOSECONDS);
    }

    private synchronized void startTransaction() {
        long dueNanos = startNanos + latencies.size() * INTERVAL_NANOS;
        Workload workload = latencies.size() % 2 == 0 ? Workload.READ : Workload.WRITE;
        long userId = 1 + ThreadLocalRandom.current().nextLong(fleet.users());
        latencies.add(clients.submit(() -> {
            fleet.shards().inTransaction(userId, connection -> workload.run(connection, userId));
            return System.nanoTime() - dueNanos;
        }));
    }

    /** Waits for the running transactions, and returns all latencies in ascending order. Fails if any one failed. */
    long[] finish() throws InterruptedException, ExecutionException {
        schedule.cancel(false);
        timer.shutdown();
        if (!timer.awaitTermination(1, TimeUnit.MINUTES)) {
            throw new IllegalStateException("the timer did not stop");
        }
        long[] nanos = new long[latencies.size()];
        for (int i = 0; i < nanos.length; i++) {
            nanos[i] = latencies.get(i).get();
        }
        Arrays.sort(nanos);
        return nanos;
    }

    @Override
    public void close() {
        timer.shutdownNow();
        clients.shutdownNow();
    }
}
