package dev.clockwise.mover.copy;

import static dev.clockwise.wire.reply.RespConversions.bytesOf;

import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.wire.reply.ScanCursor;
import dev.clockwise.wire.resp.Value;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One SCAN pass over a server, with adaptive page sizes. It skips reserved keys and may return duplicates. */
final class KeyScanner {

    private final Executor eventLoop;
    private final CopyConnection server;
    private final BatchSizer batchSizer;
    private final ScanCursor cursor = ScanCursor.ofKeys();
    private long scannedKeys;
    private boolean prefetching;

    /** The next page, if it was requested ahead. */
    private @Nullable CompletableFuture<Value> nextPage;

    KeyScanner(NodeClientFactory clientFactory, CopyConnection server, Throttle throttle) {
        this.eventLoop = clientFactory.loop();
        this.server = server;
        this.batchSizer = new BatchSizer(clientFactory, server, throttle);
    }

    /** Lets the server scan the next page while the current one is consumed. Use it only if the mover sends no other batches to that server. */
    void enablePrefetch() {
        prefetching = true;
    }

    boolean hasMore() {
        return cursor.hasNext();
    }

    long scannedKeys() {
        return scannedKeys;
    }

    /** Reads one page. */
    CompletableFuture<Void> next(Consumer<byte[]> keys) {
        return (nextPage == null ? requestPage() : nextPage)
                .thenApply(reply -> {
                    List<Value> page = cursor.advance(reply);
                    nextPage = prefetching && cursor.hasNext() ? requestPage() : null;
                    return page;
                })
                .thenAcceptAsync(page -> consume(page, keys), eventLoop); // runs after the request has been flushed
    }

    /** A key takes at most a microsecond to scan, so the time budget serves as the COUNT. */
    private CompletableFuture<Value> requestPage() {
        return batchSizer.runBatch(micros -> server.execute(cursor.nextCommand(micros)));
    }

    private void consume(List<Value> page, Consumer<byte[]> keys) {
        scannedKeys += page.size();
        for (int i = 0; i < page.size(); i++) {
            byte[] key = bytesOf(page.get(i));
            if (!ReservedKeys.contains(key)) {
                keys.accept(key);
            }
        }
    }
}
