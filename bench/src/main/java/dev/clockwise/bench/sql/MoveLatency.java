package dev.clockwise.bench.sql;

import static dev.clockwise.bench.sql.SqlBench.format;

import dev.clockwise.bench.MarkdownTable;
import dev.clockwise.jdbc.Resharding;
import dev.clockwise.testkit.SqlServer;
import java.time.Duration;
import java.util.List;

/** Measures the latency of light traffic while a fourth shard is added to three, and for equally long afterward. */
final class MoveLatency {

    private MoveLatency() {}

    static MarkdownTable measure(SqlServer server, int rows, Duration warmUp) throws Exception {
        try (Fleet fleet = new Fleet(server, 3, rows)) {
            long[] duringWarmUp = runTraffic(fleet, warmUp);
            Resharding resharding = fleet.addingSpare();
            Duration expectedPause = resharding.preview().expectedPause();

            long startNanos = System.nanoTime();
            Duration longestPause;
            long[] duringMove;
            try (Traffic traffic = new Traffic(fleet)) {
                longestPause = resharding.run().longestPause();
                duringMove = traffic.finish();
            }
            long[] withoutMove = runTraffic(fleet, Duration.ofNanos(System.nanoTime() - startNanos));
            // Every second transaction inserts a row.
            fleet.checkRowCount(duringWarmUp.length / 2 + duringMove.length / 2 + withoutMove.length / 2);

            MarkdownTable table = new MarkdownTable(List.of(
                    "Traffic", "Transactions", "p99.9, ms", "Longest, ms", "longestPause, ms", "expectedPause, ms"));
            table.addRow(row(
                    "During the move", duringMove, millis(longestPause.toNanos()), millis(expectedPause.toNanos())));
            table.addRow(row("Without a move", withoutMove, "-", "-"));
            return table;
        }
    }

    private static long[] runTraffic(Fleet fleet, Duration duration) throws Exception {
        try (Traffic traffic = new Traffic(fleet)) {
            Thread.sleep(duration.toMillis());
            return traffic.finish();
        }
    }

    private static List<String> row(String label, long[] sortedNanos, String longestPause, String expectedPause) {
        int count = sortedNanos.length;
        return List.of(
                label,
                format("%,.0f", count),
                millis(sortedNanos[count - 1 - count / 1000]),
                millis(sortedNanos[count - 1]),
                longestPause,
                expectedPause);
    }

    private static String millis(long nanos) {
        return format("%,.1f", nanos / 1e6);
    }
}
