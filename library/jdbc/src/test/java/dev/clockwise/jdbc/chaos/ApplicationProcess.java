package dev.clockwise.jdbc.chaos;

import dev.clockwise.jdbc.Shards;
import dev.clockwise.testkit.Waits;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;

/** A child that runs transactions and queries on every shard. When its input ends, it completes them and exits. */
final class ApplicationProcess {
    private static final int WORKERS = 3;

    private ApplicationProcess() {}

    public static void main(String[] arguments) throws IOException, SQLException, InterruptedException {
        ChildContext context = ChildContext.parse(arguments);
        AtomicBoolean stopped = new AtomicBoolean();
        ChildContext.startDaemon(() -> {
            ChildContext.readCommands(command -> {});
            stopped.set(true);
            ChildContext.sleep(Waits.TIMEOUT_MILLIS);
            Runtime.getRuntime().halt(1); // the parent has died, and a database does not respond
        });
        Shards shards = context.open(context.pools().byShard()).withTimeout(Duration.ofSeconds(5));
        Random seeds = new Random(context.seed());
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < WORKERS; i++) {
            OrderWorker worker = new OrderWorker(
                    context.number() * WORKERS + i,
                    new ShardClient(shards),
                    context.journal(),
                    new Random(seeds.nextLong()));
            threads.add(repeat(worker::runTransaction, 15, stopped));
        }
        threads.add(repeat(() -> queryEveryShard(shards, context.journal()), 200, stopped));
        for (Thread thread : threads) {
            thread.join();
        }
    }

    /** Waits longer after a slow call, so that on a busy machine the traffic leaves processor time for the movers. */
    private static Thread repeat(Runnable task, long intervalMillis, AtomicBoolean stopped) {
        return ChildContext.startDaemon(() -> {
            while (!stopped.get()) {
                long startNanos = System.nanoTime();
                task.run();
                long elapsedMillis = (System.nanoTime() - startNanos) / 1_000_000;
                ChildContext.sleep(intervalMillis + Math.min(4 * elapsedMillis, 10 * intervalMillis));
            }
        });
    }

    private static void queryEveryShard(Shards shards, Journal journal) {
        try {
            List<List<Long>> usersByShard = shards.onEveryShard(Tables::selectUserIds);
            if (!usersByShard.stream().flatMap(List::stream).sorted().toList().equals(Tables.USER_IDS)) {
                throw new AssertionError("onEveryShard did not see each user once: " + usersByShard);
            }
            journal.write(Event.Type.QUERIED_EVERY_SHARD, usersByShard.size());
        } catch (SQLException e) {
            journal.writeFailure(e);
        }
    }
}
