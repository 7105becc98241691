package dev.clockwise.bench;

import dev.clockwise.bench.BenchmarkResults.Result;
import dev.clockwise.bench.BenchmarkResults.RunSettings;
import dev.clockwise.bench.contender.ContenderType;
import dev.clockwise.bench.structure.StructureType;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.openjdk.jmh.runner.RunnerException;

/**
 * Benchmarks Clockwise against other libraries and prints a Markdown table for each node count. {@code bench/run}
 * measures 1,000 nodes. Add {@code --full} for four node counts and an extra table of ring data structures, or
 * {@code --smoke} to check only that the benchmarks work.
 */
public final class Comparison {

    private static final List<Integer> ALL_NODE_COUNTS = List.of(10, 100, 1000, 10_000);
    private static final List<Integer> ALL_POINT_COUNTS = List.of(1600, 16_000, 160_000, 1_600_000);

    private static final String STRING_LOOKUP = "TextLookupBenchmark.owner";
    private static final String BYTES_LOOKUP = "BytesLookupBenchmark.owner";
    private static final String LONG_LOOKUP = "IdLookupBenchmark.longKey";
    private static final String DECIMAL_LOOKUP = "IdLookupBenchmark.decimalKey";
    private static final String UUID_LOOKUP = "IdLookupBenchmark.uuidKey";
    private static final String HASH_LOOKUP = "HashLookupBenchmark.owner";
    private static final String HASH_LATENCY = "HashLookupBenchmark.ownerLatency";
    private static final String ARRAY_BY_HASH = "ListBenchmark.fillArrayByHash";
    private static final String ARRAY_BY_STRING = "ListBenchmark.fillArrayByString";
    private static final String LIST_BY_STRING = "ListBenchmark.listByString";
    private static final String BUILD = "MembershipBenchmark.build";
    private static final String JOIN = "MembershipBenchmark.join";
    private static final String LEAVE = "MembershipBenchmark.leave";
    private static final String STRUCTURE_LOOKUP = "StructureBenchmark.owner";
    private static final String STRUCTURE_LATENCY = "StructureBenchmark.ownerLatency";

    private static final int NANOS_PER_MICRO = 1000;
    private static final int NANOS_PER_MILLI = 1_000_000;

    private static final String EMPTY_CELL = "–";

    private final Profile profile;
    private final BenchmarkResults results;

    /** The sizes and iteration counts of a run. */
    @SuppressWarnings("ImmutableEnumChecker") // the fields are immutable records and lists
    private enum Profile {
        SMOKE(List.of(100), List.of(1600), new RunSettings(1, 1, 1, 20), new RunSettings(1, 1, 1, 20), 100_000),
        SHORT(List.of(1000), List.of(), new RunSettings(1, 8, 14, 50), new RunSettings(1, 25, 8, 100), 1_000_000),
        FULL(
                ALL_NODE_COUNTS,
                ALL_POINT_COUNTS,
                new RunSettings(3, 20, 30, 100),
                new RunSettings(2, 15, 15, 100),
                4_000_000);

        private final List<Integer> nodeCounts;
        private final List<Integer> pointCounts;
        private final RunSettings lookupSettings;
        private final RunSettings membershipSettings;
        private final int maxKeys;

        Profile(
                List<Integer> nodeCounts,
                List<Integer> pointCounts,
                RunSettings lookupSettings,
                RunSettings membershipSettings,
                int maxKeys) {
            this.nodeCounts = nodeCounts;
            this.pointCounts = pointCounts;
            this.lookupSettings = lookupSettings;
            this.membershipSettings = membershipSettings;
            this.maxKeys = maxKeys;
        }
    }

    private Comparison(Profile profile, BenchmarkResults results) {
        this.profile = profile;
        this.results = results;
    }

    /**
     * Runs the benchmarks. The first argument is the file for JMH's log, and the optional second one is the profile.
     */
    public static void main(String[] arguments) throws IOException, RunnerException {
        Profile profile = arguments.length < 2
                ? Profile.SHORT
                : Profile.valueOf(arguments[1].replace("--", "").toUpperCase(Locale.ROOT));
        Path logFile = Path.of(arguments[0]);
        try (PrintStream log = new PrintStream(Files.newOutputStream(logFile), true, StandardCharsets.UTF_8)) {
            new Comparison(profile, new BenchmarkResults(log)).run();
        }
    }

    private void run() throws RunnerException {
        runBenchmarks(
                profile.lookupSettings,
                "nodes",
                profile.nodeCounts,
                STRING_LOOKUP,
                BYTES_LOOKUP,
                LONG_LOOKUP,
                DECIMAL_LOOKUP,
                UUID_LOOKUP,
                HASH_LOOKUP,
                HASH_LATENCY,
                ARRAY_BY_HASH,
                ARRAY_BY_STRING,
                LIST_BY_STRING);
        runBenchmarks(profile.membershipSettings, "nodes", profile.nodeCounts, BUILD, JOIN, LEAVE);
        profile.nodeCounts.forEach(this::printComparisonTable);
        if (!profile.pointCounts.isEmpty()) {
            runBenchmarks(profile.lookupSettings, "points", profile.pointCounts, STRUCTURE_LOOKUP, STRUCTURE_LATENCY);
            printStructures();
        }
    }

    private void runBenchmarks(RunSettings settings, String parameter, List<Integer> values, String... benchmarks)
            throws RunnerException {
        for (String benchmark : benchmarks) {
            System.err.println(benchmark);
            results.run("\\." + benchmark.replace(".", "\\.") + "$", settings, parameter, values);
        }
    }

    private void printComparisonTable(int nodes) {
        System.err.println("measuring balance, key movement and memory with " + nodes + " nodes");
        String[] keys = Keys.randomStrings((int) Math.min(profile.maxKeys, 4000L * nodes));
        MarkdownTable table = new MarkdownTable(List.of(
                String.format(Locale.ROOT, "%,d nodes", nodes),
                "String key (ns)",
                "byte[] key (ns)",
                "long key (ns)",
                "long as String (ns)",
                "UUID key (ns)",
                "hash (ns)",
                "hash latency (ns)",
                "bytes allocated per String lookup",
                "3 owners by hash (ns)",
                "3 owners by String (ns)",
                "3 owners as List (ns)",
                "build (ms)",
                "add node (µs)",
                "remove node (µs)",
                "bytes per point",
                "memory (KiB)",
                "max/mean",
                "exact max/mean",
                "moved/ideal",
                "moved between existing nodes"));
        for (ContenderType contender : ContenderType.values()) {
            List<String> cells = new ArrayList<>();
            cells.add(contender.title());
            for (String benchmark : List.of(
                    STRING_LOOKUP, BYTES_LOOKUP, LONG_LOOKUP, DECIMAL_LOOKUP, UUID_LOOKUP, HASH_LOOKUP, HASH_LATENCY)) {
                cells.add(timingCell(benchmark, 1, contender, nodes));
            }
            cells.add(results.find(STRING_LOOKUP, contender, nodes)
                    .map(result -> String.format(Locale.ROOT, "%.0f", result.bytes()))
                    .orElse(EMPTY_CELL));
            addPreferenceListCells(cells, contender, false, nodes);
            cells.add(timingCell(BUILD, NANOS_PER_MILLI, contender, nodes));
            cells.add(timingCell(JOIN, NANOS_PER_MICRO, contender, nodes));
            cells.add(timingCell(LEAVE, NANOS_PER_MICRO, contender, nodes));
            addQualityCells(cells, Quality.measure(contender, nodes, keys));
            table.addRow(cells);
            if (results.find(LIST_BY_STRING, contender, true, nodes).isPresent()) {
                table.addRow(precomputedListsRow(contender, nodes));
            }
        }
        System.out.println();
        System.out.print(table);
        System.out.printf(
                Locale.ROOT,
                "%nValues in parentheses are times relative to Clockwise's ring and to Clockwise's"
                        + " slots.%nmax/mean is measured with %,d keys; sampling noise alone would give %.2f.%n",
                keys.length,
                Quality.maxOverMeanFromNoise(nodes, keys.length));
    }

    /** Returns a row with only the preference list timings, for a placement with precomputed lists. */
    private List<String> precomputedListsRow(ContenderType contender, int nodes) {
        List<String> cells = new ArrayList<>();
        cells.add(contender.title() + ", precomputed lists");
        cells.addAll(List.of("", "", "", "", "", "", "", ""));
        addPreferenceListCells(cells, contender, true, nodes);
        cells.addAll(List.of("", "", "", "", "", "", "", "", ""));
        return cells;
    }

    private void addPreferenceListCells(List<String> cells, ContenderType contender, boolean precomputed, int nodes) {
        for (String benchmark : List.of(ARRAY_BY_HASH, ARRAY_BY_STRING, LIST_BY_STRING)) {
            cells.add(results.find(benchmark, contender, precomputed, nodes)
                    .map(result -> BenchmarkResults.format(result.nanos())
                            + (result.bytes() < 1 ? "" : formatAllocation(result)))
                    .orElse(EMPTY_CELL));
        }
    }

    private static String formatAllocation(Result result) {
        return String.format(Locale.ROOT, ", %.0f B", result.bytes());
    }

    private String timingCell(String benchmark, int nanosPerUnit, ContenderType contender, int nodes) {
        return results.find(benchmark, contender, nodes)
                .map(result -> BenchmarkResults.format(result.nanos() / nanosPerUnit) + " ("
                        + formatRatio(result, results.find(benchmark, ContenderType.RING, nodes)) + "; "
                        + formatRatio(result, results.find(benchmark, ContenderType.SLOTS, nodes)) + ")")
                .orElse(EMPTY_CELL);
    }

    private static String formatRatio(Result result, Optional<Result> baselineResult) {
        return baselineResult
                .map(baseline -> BenchmarkResults.format(result.nanos() / baseline.nanos()))
                .orElse(EMPTY_CELL);
    }

    private static void addQualityCells(List<String> cells, Quality quality) {
        cells.add(
                quality.points() == 0
                        ? EMPTY_CELL
                        : BenchmarkResults.format((double) quality.memoryBytes() / quality.points()));
        cells.add(BenchmarkResults.format(quality.memoryBytes() / 1024.0));
        cells.add(String.format(Locale.ROOT, "%.3f", quality.maxOverMean()));
        cells.add(
                quality.exactMaxOverMean().isPresent()
                        ? String.format(
                                Locale.ROOT, "%.3f", quality.exactMaxOverMean().getAsDouble())
                        : EMPTY_CELL);
        cells.add(String.format(Locale.ROOT, "%.2f", quality.movedOverIdeal()));
        cells.add(String.format(Locale.ROOT, "%.3f %%", 100 * quality.needlessMovement()));
    }

    private void printStructures() {
        List<String> headings = new ArrayList<>();
        headings.add("points");
        profile.pointCounts.forEach(points -> headings.add(String.format(Locale.ROOT, "%,d points (ns)", points)));
        MarkdownTable table = new MarkdownTable(headings);
        for (StructureType structure : StructureType.values()) {
            List<String> cells = new ArrayList<>();
            cells.add(structure.title());
            for (int points : profile.pointCounts) {
                cells.add(structureCell(STRUCTURE_LOOKUP, points, structure) + " / "
                        + structureCell(STRUCTURE_LATENCY, points, structure));
            }
            table.addRow(cells);
        }
        System.out.println();
        System.out.print(table);
        System.out.println();
        System.out.println(
                "Each cell shows the time of an independent lookup (throughput) / of a dependent lookup (latency).");
    }

    private String structureCell(String benchmark, int points, StructureType structure) {
        return results.find(benchmark, points, structure)
                .map(result -> BenchmarkResults.format(result.nanos()) + " ("
                        + formatRatio(result, results.find(benchmark, points, StructureType.CLOCKWISE)) + ")")
                .orElse(EMPTY_CELL);
    }
}
