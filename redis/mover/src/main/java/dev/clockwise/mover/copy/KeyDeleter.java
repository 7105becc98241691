package dev.clockwise.mover.copy;

import static dev.clockwise.wire.reply.RespConversions.numberOf;

import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.router.batch.BatchScheduler;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.wire.reply.RespConversions;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Deletes keys on one server in throttled batches. Reserved keys are never deleted. */
public final class KeyDeleter {
    private static final int MICROS_PER_KEY = 2;

    private final CopyConnection server;
    private final BatchScheduler scheduler;
    private final BatchSizer batchSizer;
    private final CopyRateLimiter rateLimiter;
    private final Predicate<byte[]> shouldDelete;
    private final LongConsumer progress;
    private final Queue<Key> queue = new ArrayDeque<>();
    private long removed;

    private KeyDeleter(
            NodeClientFactory clientFactory,
            AsyncNodeClient client,
            Predicate<byte[]> shouldDelete,
            Throttle throttle,
            LongConsumer progress) {
        this.server = new CopyConnection(client, new AbortSignal());
        this.scheduler = BatchSizer.newScheduler(clientFactory, throttle);
        this.batchSizer = new BatchSizer(server, throttle);
        this.rateLimiter = new CopyRateLimiter(clientFactory, throttle);
        this.shouldDelete = shouldDelete;
        this.progress = progress;
    }

    /**
     * Scans the server, deletes the matching keys, and returns their number.
     *
     * @param progress called with 0 before each batch and with the number of deleted keys after it; may throw to abort
     */
    public static CompletableFuture<Long> remove(
            NodeClientFactory clientFactory,
            AsyncNodeClient client,
            Predicate<byte[]> shouldDelete,
            Throttle throttle,
            LongConsumer progress) {
        KeyDeleter deleter = new KeyDeleter(clientFactory, client, shouldDelete, throttle, progress);
        KeyScanner scan = new KeyScanner(deleter.server, deleter.scheduler, throttle);
        return clientFactory.runOnEventLoop(() -> deleter.run(() ->
                deleter.hasFullBatch() || !scan.hasMore() ? deleter.startBatch() : scan.startPage(deleter::offer)));
    }

    /** Deletes the matching keys among the given ones, without a scan. */
    public static CompletableFuture<Long> remove(
            NodeClientFactory clientFactory,
            AsyncNodeClient client,
            List<byte[]> keys,
            Predicate<byte[]> shouldDelete,
            Throttle throttle,
            LongConsumer progress) {
        KeyDeleter deleter = new KeyDeleter(clientFactory, client, shouldDelete, throttle, progress);
        Iterator<byte[]> remaining = keys.iterator();
        return clientFactory.runOnEventLoop(() -> deleter.run(() -> {
            while (remaining.hasNext() && !deleter.hasFullBatch()) {
                deleter.offer(remaining.next());
            }
            return deleter.startBatch();
        }));
    }

    private CompletableFuture<Long> run(BatchScheduler.Batches batches) {
        return scheduler.run(batches).thenApply(ignored -> removed);
    }

    private void offer(byte[] key) {
        if (!ReservedKeys.contains(key) && shouldDelete.test(key)) {
            queue.add(new Key(key));
        }
    }

    private int batchKeys() {
        return rateLimiter.limitBatch(1 + batchSizer.sizeMicros() / MICROS_PER_KEY);
    }

    private boolean hasFullBatch() {
        return queue.size() >= batchKeys();
    }

    private @Nullable CompletableFuture<?> startBatch() {
        if (queue.isEmpty()) {
            return null;
        }
        progress.accept(0);
        List<Key> batch = KeySnapshot.take(queue, batchKeys());
        scheduler.pauseUntil(rateLimiter.acquire(batch.size(), 0));
        return scheduler.track(batchSizer.runBatch(micros -> AsyncLoops.concurrently(
                server.splitForCluster(RespConversions.command("UNLINK", batch)),
                unlink -> server.execute(unlink).thenAccept(count -> {
                    removed += numberOf(count);
                    progress.accept(numberOf(count));
                }))));
    }
}
