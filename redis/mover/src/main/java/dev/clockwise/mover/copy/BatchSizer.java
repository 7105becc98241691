package dev.clockwise.mover.copy;

import static dev.clockwise.mover.copy.AsyncLoops.done;

import dev.clockwise.inspect.client.NodeClientFactory;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/**
 * Adapts the batch size so that copying adds little latency for a server's clients. A PING pipelined after a batch
 * waits as long as a client would. Batches shrink if that PING exceeds the idle latency by more than the allowed delay,
 * and grow otherwise.
 *
 * <p>The size is the estimated server time in microseconds. It has a lower bound, so that a move also finishes on a
 * busy server.
 */
final class BatchSizer {
    private static final int MEASURE_EVERY_BATCHES = 8;
    private static final int BASELINE_EVERY_BATCHES = 64;
    private static final double SHRINK_FACTOR = 0.9;
    private static final double GROW_FACTOR = 1.1;
    private static final int MAX_GROWTH_FACTOR = 3;
    private static final int MAX_MICROS = 3_000;

    private final NodeClientFactory clientFactory;
    private final CopyConnection server;
    private final long allowedDelayNanos;
    private final int initialMicros;
    private final int minMicros;

    private double sizeMicros;
    private double baselineNanos = Double.MAX_VALUE;
    private long batches;

    BatchSizer(NodeClientFactory clientFactory, CopyConnection server, Throttle throttle) {
        this.clientFactory = clientFactory;
        this.server = server;
        this.allowedDelayNanos = throttle.delay().toNanos();
        this.initialMicros = initialBatchMicros(throttle);
        this.minMicros = initialMicros / 2;

        this.sizeMicros = initialMicros;
    }

    static int initialBatchMicros(Throttle throttle) {
        return (int) Math.max(
                MAX_GROWTH_FACTOR, Math.min(MAX_MICROS, throttle.delay().toNanos() / 1000));
    }

    /** Runs a batch of the current size and returns its result. */
    <T> CompletableFuture<T> runBatch(IntFunction<CompletableFuture<T>> batch) {
        batches++;
        if (batches % MEASURE_EVERY_BATCHES != 0) {
            return batch.apply(sizeMicros());
        }
        CompletableFuture<Void> ready = batches % BASELINE_EVERY_BATCHES == MEASURE_EVERY_BATCHES
                ? ping().thenAccept(this::recordBaseline)
                : done();
        return ready.thenCompose(ignored -> batch.apply(sizeMicros()).thenCombine(ping(), (result, nanos) -> {
            recordBatchLatency(nanos);
            return result;
        }));
    }

    private CompletableFuture<Long> ping() {
        long startNanos = clientFactory.nanoTime();
        return server.execute("PING").thenApply(pong -> clientFactory.nanoTime() - startNanos);
    }

    /**
     * Records the idle latency. The recorded value can at most double per sample, so that one slow PING does not permit
     * long batches.
     */
    void recordBaseline(long nanos) {
        baselineNanos = Math.min((double) nanos, 2 * baselineNanos + 1);
    }

    void recordBatchLatency(long nanos) {
        sizeMicros *= nanos - baselineNanos > allowedDelayNanos ? SHRINK_FACTOR : GROW_FACTOR;
        sizeMicros = Math.max(minMicros, Math.min(sizeMicros, Math.min(MAX_MICROS, initialMicros * MAX_GROWTH_FACTOR)));
    }

    int sizeMicros() {
        return (int) sizeMicros;
    }
}
