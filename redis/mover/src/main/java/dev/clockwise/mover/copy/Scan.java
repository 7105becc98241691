package dev.clockwise.mover.copy;

import static dev.clockwise.mover.copy.Words.bytesOf;
import static dev.clockwise.mover.copy.Words.listOf;
import static dev.clockwise.mover.copy.Words.word;

import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.wire.resp.Value;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** One pass over the keys of a server, within the budget. It hides the fence. A key may come twice. */
final class Scan {
    private static final byte[] FENCE = word(Nodes.FENCE);

    private final Server server;
    private final BatchSizer budget;
    private String cursor = "0";
    private boolean more = true;
    private long seen;

    Scan(Nodes nodes, Server server, Throttle throttle) {
        this.server = server;
        this.budget = new BatchSizer(nodes, server, throttle);
    }

    static boolean isFence(byte[] key) {
        return Arrays.equals(key, FENCE);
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
                        if (!isFence(bytesOf(key))) {
                            keys.accept(bytesOf(key));
                        }
                    }
                });
    }
}
