package dev.clockwise.mover.copy;

import static dev.clockwise.wire.reply.RespConversions.bytesOf;

import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.wire.reply.ScanCursor;
import dev.clockwise.wire.resp.Value;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** One SCAN pass over a server, with adaptive page sizes. It skips reserved keys and may return duplicates. */
final class KeyScanner {

    private final CopyConnection server;
    private final BatchSizer batchSizer;
    private final ScanCursor cursor = ScanCursor.ofKeys();
    private long scannedKeys;

    KeyScanner(NodeClientFactory clientFactory, CopyConnection server, Throttle throttle) {
        this.server = server;
        this.batchSizer = new BatchSizer(clientFactory, server, throttle);
    }

    boolean hasMore() {
        return cursor.hasNext();
    }

    long scannedKeys() {
        return scannedKeys;
    }

    /** Reads one page. A key takes about a microsecond to scan, so the time budget serves as the COUNT. */
    CompletableFuture<Void> next(Consumer<byte[]> keys) {
        return batchSizer
                .runBatch(micros -> server.execute(cursor.nextCommand(micros)))
                .thenAccept(page -> {
                    for (Value key : cursor.advance(page)) {
                        scannedKeys++;
                        if (!ReservedKeys.contains(bytesOf(key))) {
                            keys.accept(bytesOf(key));
                        }
                    }
                });
    }
}
