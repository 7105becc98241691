package dev.clockwise.mover.copy;

import static dev.clockwise.mover.copy.Steps.repeatWhile;
import static dev.clockwise.wire.reply.Words.numberOf;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.router.fence.ReservedKeys;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/** Deletes keys at one server, within the budget. It never deletes a reserved key. */
public final class Sweep {
    private static final int MICROS_PER_KEY = 2;

    private final Server server;
    private final BatchSizer budget;
    private final RateLimiter pace;
    private final Predicate<byte[]> doomed;
    private final LongConsumer progress;
    private long removed;

    private Sweep(
            Nodes nodes, AsyncNodeClient line, Predicate<byte[]> doomed, Throttle throttle, LongConsumer progress) {
        this.server = new Server(line, new Halt());
        this.budget = new BatchSizer(nodes, server, throttle);
        this.pace = new RateLimiter(nodes, throttle);
        this.doomed = doomed;
        this.progress = progress;
    }

    /**
     * Scans the server and deletes the doomed keys. The result is their number.
     *
     * @param progress hears 0 just before each batch, and then how many keys that has deleted. It may throw to end the sweep.
     */
    public static CompletableFuture<Long> remove(
            Nodes nodes, AsyncNodeClient line, Predicate<byte[]> doomed, Throttle throttle, LongConsumer progress) {
        Sweep sweep = new Sweep(nodes, line, doomed, throttle, progress);
        Scan scan = new Scan(nodes, sweep.server, throttle);
        return nodes.inLoop(() -> repeatWhile(scan::hasMore, () -> {
                    List<byte[]> page = new ArrayList<>();
                    return scan.next(page::add)
                            .thenCompose(read -> sweep.unlink(
                                    page.stream().filter(doomed).toList().iterator()));
                })
                .thenApply(over -> sweep.removed));
    }

    /** The same without a scan: deletes the doomed ones among known keys. */
    public static CompletableFuture<Long> remove(
            Nodes nodes,
            AsyncNodeClient line,
            List<byte[]> keys,
            Predicate<byte[]> doomed,
            Throttle throttle,
            LongConsumer progress) {
        Sweep sweep = new Sweep(nodes, line, doomed, throttle, progress);
        return nodes.inLoop(() -> sweep.unlink(keys.iterator()).thenApply(over -> sweep.removed));
    }

    private CompletableFuture<Void> unlink(Iterator<byte[]> keys) {
        return repeatWhile(
                keys::hasNext,
                () -> budget.spend(micros -> unlink(keys, micros)).thenCompose(sent -> pace.after(sent, 0)));
    }

    /** Sends one batch, and returns its number of keys. */
    private CompletableFuture<Integer> unlink(Iterator<byte[]> keys, int micros) {
        progress.accept(0);
        int most = pace.allow(1 + micros / MICROS_PER_KEY);
        List<byte[]> batch = new ArrayList<>();
        while (keys.hasNext() && batch.size() < most) {
            byte[] key = keys.next();
            if (!ReservedKeys.has(key) && doomed.test(key)) {
                batch.add(key);
            }
        }
        return batch.isEmpty()
                ? completedFuture(0)
                : server.ask("UNLINK", batch).thenApply(count -> {
                    removed += numberOf(count);
                    progress.accept(numberOf(count));
                    return batch.size();
                });
    }
}
