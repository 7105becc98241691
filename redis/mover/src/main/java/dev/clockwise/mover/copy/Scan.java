package dev.clockwise.mover.copy;

import static dev.clockwise.wire.reply.Words.bytesOf;

import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.wire.reply.ScanCursor;
import dev.clockwise.wire.resp.Value;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** One pass over the keys of a server, within the budget. It hides the reserved keys. A key may come twice. */
final class Scan {

    private final Server server;
    private final BatchSizer budget;
    private final ScanCursor cursor = ScanCursor.ofKeys();
    private long seen;

    Scan(Nodes nodes, Server server, Throttle throttle) {
        this.server = server;
        this.budget = new BatchSizer(nodes, server, throttle);
    }

    boolean hasMore() {
        return cursor.hasNext();
    }

    long seen() {
        return seen;
    }

    /** Reads one page. A key costs about a microsecond. */
    CompletableFuture<Void> next(Consumer<byte[]> keys) {
        return budget.spend(micros -> server.ask(cursor.nextCommand(micros))).thenAccept(page -> {
            for (Value key : cursor.advance(page)) {
                seen++;
                if (!ReservedKeys.has(bytesOf(key))) {
                    keys.accept(bytesOf(key));
                }
            }
        });
    }
}
