package dev.clockwise.mover.copy;

import static dev.clockwise.mover.copy.AsyncLoops.repeatWhile;
import static dev.clockwise.wire.reply.RespConversions.numberOf;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.wire.reply.RespConversions;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/** Deletes keys on one server in throttled batches. Reserved keys are never deleted. */
public final class KeyDeleter {
    private static final int MICROS_PER_KEY = 2;

    private final CopyConnection server;
    private final BatchSizer batchSizer;
    private final CopyRateLimiter rateLimiter;
    private final Predicate<byte[]> shouldDelete;
    private final LongConsumer progress;
    private long removed;

    private KeyDeleter(
            NodeClientFactory clientFactory,
            AsyncNodeClient client,
            Predicate<byte[]> shouldDelete,
            Throttle throttle,
            LongConsumer progress) {
        this.server = new CopyConnection(client, new AbortSignal());
        this.batchSizer = new BatchSizer(clientFactory, server, throttle);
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
        KeyScanner scan = new KeyScanner(clientFactory, deleter.server, throttle);
        return clientFactory.runOnEventLoop(() -> repeatWhile(scan::hasMore, () -> {
                    List<byte[]> page = new ArrayList<>();
                    return scan.next(page::add)
                            .thenCompose(unused -> deleter.unlink(
                                    page.stream().filter(shouldDelete).toList().iterator()));
                })
                .thenApply(ignored -> deleter.removed));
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
        return clientFactory.runOnEventLoop(
                () -> deleter.unlink(keys.iterator()).thenApply(ignored -> deleter.removed));
    }

    private CompletableFuture<Void> unlink(Iterator<byte[]> keys) {
        return repeatWhile(
                keys::hasNext,
                () -> batchSizer
                        .runBatch(micros -> unlink(keys, micros))
                        .thenCompose(sent -> rateLimiter.acquire(sent, 0)));
    }

    /** Sends one batch, and returns its number of keys. */
    private CompletableFuture<Integer> unlink(Iterator<byte[]> keys, int micros) {
        progress.accept(0);
        int limit = rateLimiter.limitBatch(1 + micros / MICROS_PER_KEY);
        List<byte[]> batch = new ArrayList<>();
        while (keys.hasNext() && batch.size() < limit) {
            byte[] key = keys.next();
            if (!ReservedKeys.contains(key) && shouldDelete.test(key)) {
                batch.add(key);
            }
        }
        return batch.isEmpty()
                ? completedFuture(0)
                : AsyncLoops.concurrently(
                                server.splitForCluster(RespConversions.command("UNLINK", batch)),
                                unlink -> server.execute(unlink).thenAccept(count -> {
                                    removed += numberOf(count);
                                    progress.accept(numberOf(count));
                                }))
                        .thenApply(deleted -> batch.size());
    }
}
