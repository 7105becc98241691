package dev.clockwise.bench.sql;

import static dev.clockwise.bench.sql.SqlBench.format;

import dev.clockwise.bench.MarkdownTable;
import dev.clockwise.bench.Series;
import dev.clockwise.testkit.SqlServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;

/** Compares the rate of transactions through Clockwise with that of the same transactions on the shard's own pool. */
final class TransactionRates {

    private static final int ROWS = 50_000;
    private static final int THREADS = 4;
    private static final int WARM_UP_ROUNDS = 2;
    private static final int ROUNDS = 5;

    private interface Transaction {
        void run(long userId) throws SQLException;
    }

    private TransactionRates() {}

    static MarkdownTable measure(SqlServer server, Duration round) throws Exception {
        MarkdownTable table = new MarkdownTable(
                List.of("Transaction", "Plain, per second", "Clockwise, per second", "Median ratio", "Range"));
        try (Fleet fleet = new Fleet(server, 1, ROWS)) {
            for (Workload workload : Workload.values()) {
                Transaction plain = userId -> {
                    try (Connection connection = fleet.first().pool().getConnection()) {
                        workload.run(connection, userId);
                        connection.commit();
                    }
                };
                Transaction sharded =
                        userId -> fleet.shards().inTransaction(userId, connection -> workload.run(connection, userId));
                Series plainRates = new Series();
                Series shardedRates = new Series();
                for (int i = -WARM_UP_ROUNDS; i < ROUNDS; i++) {
                    double plainRate = measureRate(plain, fleet.users(), round);
                    double shardedRate = measureRate(sharded, fleet.users(), round);
                    if (i >= 0) {
                        plainRates.add(plainRate);
                        shardedRates.add(shardedRate);
                    }
                }
                Series ratios = shardedRates.dividedBy(plainRates);
                table.addRow(List.of(
                        workload.label,
                        format("%,.0f", plainRates.median()),
                        format("%,.0f", shardedRates.median()),
                        format("%.2f", ratios.median()),
                        format("%.2f", ratios.min()) + " to " + format("%.2f", ratios.max())));
            }
        }
        return table;
    }

    private static double measureRate(Transaction transaction, int users, Duration duration) throws Exception {
        long startNanos = System.nanoTime();
        Callable<Long> client = () -> {
            long count = 0;
            do {
                transaction.run(1 + ThreadLocalRandom.current().nextLong(users));
                count++;
            } while (System.nanoTime() - startNanos < duration.toNanos());
            return count;
        };
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            long total = 0;
            for (Future<Long> count : threads.invokeAll(Collections.nCopies(THREADS, client))) {
                total += count.get();
            }
            return total * 1e9 / (System.nanoTime() - startNanos);
        } finally {
            threads.shutdownNow();
        }
    }
}
