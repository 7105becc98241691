package dev.clockwise.mover.copy;

import static dev.clockwise.mover.copy.Words.bytesOf;
import static dev.clockwise.mover.copy.Words.listOf;

import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.wire.resp.Value;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** One pass over the keys of a server, within the budget. It hides the reserved keys. A key may come twice. */
final class Scan {

    private final Server server;
    private final BatchSizer budget;
    private String cursor = "0";
    private boolean more = true;
    private long seen;

    Scan(Nodes nodes, Server server, Throttle throttle) {
        this.server = server;
        this.budget = new BatchSizer(nodes, server, throttle);
    }

    boolean hasMore() {
        return more;
    }

    long seen() {
        return seen;
    }

    /** Reads one page. A key costs about a microsecond. */
    CompletableFuture<Void> next(Consumer<byte[]> keys) {
        return budget.spend(micros -> server.ask("SCAN", cursor, "COUNT", micros))
                .thenAccept(page -> {
                    cursor = listOf(page).get(0).toString();
                    more = !cursor.equals("0");
                    for (Value key : listOf(listOf(page).get(1))) {
                        seen++;
                        if (!ReservedKeys.has(bytesOf(key))) {
                            keys.accept(bytesOf(key));
                        }
                    }
                });
    }
}
