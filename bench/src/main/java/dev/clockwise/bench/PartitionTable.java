package dev.clockwise.bench;

import dev.clockwise.Assignment;
import dev.clockwise.Partitions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Measures the time of {@link Partitions#assign}, and the partitions that move when a worker joins. */
public final class PartitionTable {
    private static final int ROUNDS = 200;
    private static final int[][] SIZES = {{12, 6}, {32, 20}, {64, 10}, {271, 50}, {1024, 20}, {10_000, 1000}};

    private PartitionTable() {}

    /** Runs the benchmark. Given a maximum weight, it times the first {@link Assignment} of this JVM instead. */
    public static void main(String[] arguments) {
        if (arguments.length > 0) {
            timeNamedItems(Integer.parseInt(arguments[0]));
            return;
        }
        List<String> ids = workers(0, 1000);
        long start = System.nanoTime();
        int count = Partitions.assign(10_000, ids).count();
        System.out.println("First call, " + count + " partitions on " + ids.size() + " workers: "
                + (System.nanoTime() - start) / 1_000_000 + " ms");

        MarkdownTable table = new MarkdownTable(
                List.of("Partitions", "Workers", "Moved by `rebalance`", "Moved by `assign`", "ms per `assign`"));
        for (int[] size : SIZES) {
            table.addRow(measure(size[0], size[1]));
        }
        System.out.print(table);
    }

    private static void timeNamedItems(int maxWeight) {
        List<String> items = List.of(Keys.randomStrings(100_000));
        Map<String, Integer> weights = new HashMap<>();
        workers(0, 100).forEach(id -> weights.put(id, 1 + weights.size() % maxWeight));
        long start = System.nanoTime();
        int count = Assignment.assign(items, weights).count();
        System.out.println("First call, " + count + " items on 100 workers with weights up to " + maxWeight + ": "
                + (System.nanoTime() - start) / 1_000_000 + " ms");
    }

    private static List<String> measure(int count, int workerCount) {
        double movedByRebalance = 0;
        double movedByAssign = 0;
        long nanos = 0;
        for (int round = 0; round < ROUNDS; round++) {
            List<String> afterJoin = workers(round, workerCount + 1);
            long start = System.nanoTime();
            Partitions before = Partitions.assign(count, afterJoin.subList(0, workerCount));
            nanos += System.nanoTime() - start;
            movedByRebalance += moved(before, before.rebalance(afterJoin));
            movedByAssign += moved(before, Partitions.assign(count, afterJoin));
        }
        return List.of(
                Integer.toString(count),
                Integer.toString(workerCount),
                BenchmarkResults.format(movedByRebalance / ROUNDS),
                BenchmarkResults.format(movedByAssign / ROUNDS),
                BenchmarkResults.format(nanos / 1e6 / ROUNDS));
    }

    private static int moved(Partitions before, Partitions after) {
        return before.owners().stream()
                .distinct()
                .mapToInt(id -> after.lostBy(id, before).size())
                .sum();
    }

    private static List<String> workers(int round, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "worker-" + round + "-" + i)
                .toList();
    }
}
