package dev.clockwise.mover.copy;

import static dev.clockwise.mover.copy.Steps.done;

import dev.clockwise.inspect.client.Nodes;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/**
 * Sizes one kind of batch at one server. A PING behind a batch waits as a client would. If it takes too much longer than a
 * PING alone, the batches shrink. Else they grow.
 *
 * <p>The size is the work in microseconds of a usual server. It has a lower limit, so a move also ends on a busy machine.
 */
final class BatchSizer {
    private static final int MEASURE_EACH = 8;
    private static final int ALONE_EACH = 64;
    private static final double SHRINK = 0.9;
    private static final double GROW = 1.1;
    private static final int RANGE = 3;
    private static final int MOST_MICROS = 3_000;

    private final Nodes nodes;
    private final Server server;
    private final long delayNanos;
    private final int usual;
    private final int least;

    private double size;
    private double aloneNanos = Double.MAX_VALUE;
    private long batches;

    BatchSizer(Nodes nodes, Server server, Throttle throttle) {
        this.nodes = nodes;
        this.server = server;
        this.delayNanos = throttle.delay().toNanos();
        this.usual = micros(throttle);
        this.least = usual / 2;

        this.size = usual;
    }

    static int micros(Throttle throttle) {
        return (int) Math.max(RANGE, Math.min(MOST_MICROS, throttle.delay().toNanos() / 1000));
    }

    /** Sends a batch of the present size. The result is that of the batch. */
    <T> CompletableFuture<T> spend(IntFunction<CompletableFuture<T>> batch) {
        batches++;
        if (batches % MEASURE_EACH != 0) {
            return batch.apply(size());
        }
        CompletableFuture<Void> ready =
                batches % ALONE_EACH == MEASURE_EACH ? ping().thenAccept(this::tookAlone) : done();
        return ready.thenCompose(now -> batch.apply(size()).thenCombine(ping(), (result, nanos) -> {
            tookBehindBatch(nanos);
            return result;
        }));
    }

    private CompletableFuture<Long> ping() {
        long begun = nodes.nanoTime();
        return server.ask("PING").thenApply(pong -> nodes.nanoTime() - begun);
    }

    /** One slow PING must not excuse long batches. So this measure rises slowly. */
    void tookAlone(long nanos) {
        aloneNanos = Math.min((double) nanos, 2 * aloneNanos + 1);
    }

    void tookBehindBatch(long nanos) {
        size *= nanos - aloneNanos > delayNanos ? SHRINK : GROW;
        size = Math.max(least, Math.min(size, Math.min(MOST_MICROS, usual * RANGE)));
    }

    int size() {
        return (int) size;
    }
}
