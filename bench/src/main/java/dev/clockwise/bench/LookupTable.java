package dev.clockwise.bench;

import dev.clockwise.bench.contender.ContenderType;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.util.ListStatistics;

/** Measures string lookups with error margins. The implementations take turns, so a slow period affects them all. */
public final class LookupTable {
    private static final String BENCHMARK = "TextLookupBenchmark.owner";
    private static final List<Integer> NODE_COUNTS = List.of(10, 100, 1000, 10_000);
    private static final int ROUNDS = 7;
    private static final BenchmarkResults.RunSettings ONE_FORK = new BenchmarkResults.RunSettings(1, 14, 12, 50);
    private static final ContenderType[] CONTENDERS = {
        ContenderType.RING,
        ContenderType.SLOTS,
        ContenderType.HASH_RING,
        ContenderType.HASH_RING_SLOTS,
        ContenderType.HASH_RING_JUMP_BACK,
        ContenderType.JUMP_BACK,
        ContenderType.JUMP_BACK_ON_BYTES,
        ContenderType.JUMP_BACK_ON_CHARS,
        ContenderType.JUMP_BACK_ANCHOR,
        ContenderType.JUMP_BACK_ANCHOR_ON_BYTES,
        ContenderType.GUAVA,
        ContenderType.JEDIS
    };

    private record Cell(ContenderType contender, int nodes) {}

    private LookupTable() {}

    /** Runs the benchmark. The argument is the file for JMH's log. */
    public static void main(String[] arguments) throws IOException, RunnerException {
        try (PrintStream log = new PrintStream(arguments[0], StandardCharsets.UTF_8)) {
            BenchmarkResults results = new BenchmarkResults(log);
            Map<Cell, ListStatistics> times = new HashMap<>();
            for (int round = 0; round < ROUNDS; round++) {
                for (int nodes : NODE_COUNTS) {
                    results.run(BENCHMARK + "$", ONE_FORK, "nodes", List.of(nodes), CONTENDERS);
                    for (ContenderType contender : CONTENDERS) {
                        times.computeIfAbsent(new Cell(contender, nodes), cell -> new ListStatistics())
                                .addValue(results.find(BENCHMARK, contender, nodes)
                                        .orElseThrow()
                                        .meanNanos());
                    }
                }
            }
            print(results, times);
        }
    }

    private static void print(BenchmarkResults results, Map<Cell, ListStatistics> times) {
        MarkdownTable table = new MarkdownTable(List.of(
                "ns per lookup", "10 nodes", "100", "1,000", "10,000", "Bytes allocated", "KiB at 1,000 nodes"));
        for (ContenderType contender : CONTENDERS) {
            List<String> row = new ArrayList<>(List.of(contender.title()));
            for (int nodes : NODE_COUNTS) {
                ListStatistics time = Objects.requireNonNull(times.get(new Cell(contender, nodes)));
                row.add(String.format(Locale.ROOT, "%.1f ± %.1f", time.getMean(), time.getMeanErrorAt(0.95)));
            }
            row.add(Long.toString(Math.round(
                    results.find(BENCHMARK, contender, 1000).orElseThrow().bytes())));
            row.add(BenchmarkResults.format(
                    Quality.measure(contender, 1000, Keys.randomStrings(10_000)).memoryBytes() / 1024.0));
            table.addRow(row);
        }
        System.out.print(table);
    }
}
