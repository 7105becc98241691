package dev.clockwise.bench;

import dev.clockwise.bench.BenchmarkResults.Result;
import dev.clockwise.bench.BenchmarkResults.RunSettings;
import dev.clockwise.bench.contender.Contenders;
import dev.clockwise.bench.structure.Structures;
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
 * Benchmarks Clockwise against other libraries and prints one table. Run it with {@code bench/run}. Add {@code --full}
 * for all sizes and data structures, or {@code --smoke} to check only that the benchmarks work.
 */
public final class Comparison {

    private static final List<Integer> ALL_NODES = List.of(10, 100, 1000, 10_000);
    private static final List<Integer> ALL_POINTS = List.of(1600, 16_000, 160_000, 1_600_000);

    private static final String TEXT = "TextLookupBenchmark.owner";
    private static final String BYTES = "BytesLookupBenchmark.owner";
    private static final String HASH = "HashLookupBenchmark.owner";
    private static final String HASH_LATENCY = "HashLookupBenchmark.ownerInTurn";
    private static final String ARRAY_BY_HASH = "ListBenchmark.intoOfHash";
    private static final String ARRAY_BY_TEXT = "ListBenchmark.intoOfText";
    private static final String LIST_BY_TEXT = "ListBenchmark.listOfText";
    private static final String BUILD = "MembershipBenchmark.build";
    private static final String JOIN = "MembershipBenchmark.join";
    private static final String LEAVE = "MembershipBenchmark.leave";
    private static final String STRUCTURE = "StructureBenchmark.owner";
    private static final String STRUCTURE_LATENCY = "StructureBenchmark.ownerInTurn";

    private static final int NANOS_PER_MICRO = 1000;
    private static final int NANOS_PER_MILLI = 1_000_000;

    private static final String NONE = "–";

    private final Profile profile;
    private final BenchmarkResults results;

    /** The sizes and iteration counts of a run. */
    @SuppressWarnings("ImmutableEnumChecker") // the fields are immutable records and lists
    private enum Profile {
        SMOKE(List.of(100), List.of(1600), new RunSettings(1, 1, 1, 20), new RunSettings(1, 1, 1, 20), 100_000),
        SHORT(List.of(1000), List.of(), new RunSettings(1, 8, 14, 50), new RunSettings(1, 25, 8, 100), 1_000_000),
        FULL(ALL_NODES, ALL_POINTS, new RunSettings(3, 20, 30, 100), new RunSettings(2, 15, 15, 100), 4_000_000);

        private final List<Integer> nodes;
        private final List<Integer> points;
        private final RunSettings lookups;
        private final RunSettings changes;
        private final int maxKeys;

        Profile(List<Integer> nodes, List<Integer> points, RunSettings lookups, RunSettings changes, int maxKeys) {
            this.nodes = nodes;
            this.points = points;
            this.lookups = lookups;
            this.changes = changes;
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
        Path file = Path.of(arguments[0]);
        try (PrintStream log = new PrintStream(Files.newOutputStream(file), true, StandardCharsets.UTF_8)) {
            new Comparison(profile, new BenchmarkResults(log)).run();
        }
    }

    private void run() throws RunnerException {
        run(
                profile.lookups,
                "nodes",
                profile.nodes,
                TEXT,
                BYTES,
                HASH,
                HASH_LATENCY,
                ARRAY_BY_HASH,
                ARRAY_BY_TEXT,
                LIST_BY_TEXT);
        run(profile.changes, "nodes", profile.nodes, BUILD, JOIN, LEAVE);
        profile.nodes.forEach(this::print);
        if (!profile.points.isEmpty()) {
            run(profile.lookups, "points", profile.points, STRUCTURE, STRUCTURE_LATENCY);
            printStructures();
        }
    }

    private void run(RunSettings effort, String parameter, List<Integer> values, String... benchmarks)
            throws RunnerException {
        for (String benchmark : benchmarks) {
            System.err.println(benchmark);
            results.run("\\." + benchmark.replace(".", "\\.") + "$", effort, parameter, values);
        }
    }

    private void print(int nodes) {
        System.err.println("keys, movement and memory of " + nodes + " nodes");
        String[] keys = Keys.texts((int) Math.min(profile.maxKeys, 4000L * nodes));
        MarkdownTable table = new MarkdownTable(List.of(
                String.format(Locale.ROOT, "%,d nodes", nodes),
                "String, ns",
                "byte[], ns",
                "long, ns",
                "long in turn, ns",
                "B a String",
                "3 of long, ns",
                "3 of String, ns",
                "list of 3, ns",
                "build, ms",
                "join, µs",
                "leave, µs",
                "B a point",
                "KiB",
                "max/mean",
                "exact",
                "moved/least",
                "needless"));
        for (Contenders contender : Contenders.values()) {
            List<String> cells = new ArrayList<>();
            cells.add(contender.title());
            for (String benchmark : List.of(TEXT, BYTES, HASH, HASH_LATENCY)) {
                cells.add(cell(benchmark, 1, contender, nodes));
            }
            cells.add(results.find(TEXT, contender, nodes)
                    .map(result -> String.format(Locale.ROOT, "%.0f", result.bytes()))
                    .orElse(NONE));
            addLists(cells, contender, false, nodes);
            cells.add(cell(BUILD, NANOS_PER_MILLI, contender, nodes));
            cells.add(cell(JOIN, NANOS_PER_MICRO, contender, nodes));
            cells.add(cell(LEAVE, NANOS_PER_MICRO, contender, nodes));
            addQuality(cells, Quality.of(contender, nodes, keys));
            table.add(cells);
            if (results.find(LIST_BY_TEXT, contender, true, nodes).isPresent()) {
                table.add(precomputedListsRow(contender, nodes));
            }
        }
        System.out.println();
        System.out.print(table);
        System.out.printf(
                Locale.ROOT,
                "%nIn parentheses: time relative to Clockwise's ring and to Clockwise's slots. max/mean"
                        + " is counted%nover %,d keys: perfectly even nodes would show %.2f.%n",
                keys.length,
                Quality.maxOverMeanByChance(nodes, keys.length));
    }

    /** Returns a row with only the preference list timings, for a placement with precomputed lists. */
    private List<String> precomputedListsRow(Contenders contender, int nodes) {
        List<String> cells = new ArrayList<>();
        cells.add(contender.title() + ", lists kept");
        cells.addAll(List.of("", "", "", "", ""));
        addLists(cells, contender, true, nodes);
        cells.addAll(List.of("", "", "", "", "", "", "", "", ""));
        return cells;
    }

    private void addLists(List<String> cells, Contenders contender, boolean precomputed, int nodes) {
        for (String benchmark : List.of(ARRAY_BY_HASH, ARRAY_BY_TEXT, LIST_BY_TEXT)) {
            cells.add(results.find(benchmark, contender, precomputed, nodes)
                    .map(result ->
                            BenchmarkResults.format(result.nanos()) + (result.bytes() < 1 ? "" : allocated(result)))
                    .orElse(NONE));
        }
    }

    private static String allocated(Result result) {
        return String.format(Locale.ROOT, ", %.0f B", result.bytes());
    }

    private String cell(String benchmark, int unit, Contenders contender, int nodes) {
        return results.find(benchmark, contender, nodes)
                .map(result -> BenchmarkResults.format(result.nanos() / unit) + " ("
                        + ratio(result, results.find(benchmark, Contenders.RING, nodes)) + "; "
                        + ratio(result, results.find(benchmark, Contenders.SLOTS, nodes)) + ")")
                .orElse(NONE);
    }

    private static String ratio(Result result, Optional<Result> other) {
        return other.map(baseline -> BenchmarkResults.format(result.nanos() / baseline.nanos()))
                .orElse(NONE);
    }

    private static void addQuality(List<String> cells, Quality quality) {
        cells.add(quality.points() == 0 ? NONE : BenchmarkResults.format((double) quality.bytes() / quality.points()));
        cells.add(BenchmarkResults.format(quality.bytes() / 1024.0));
        cells.add(String.format(Locale.ROOT, "%.3f", quality.maxOverMean()));
        cells.add(
                quality.exactMaxOverMean().isPresent()
                        ? String.format(
                                Locale.ROOT, "%.3f", quality.exactMaxOverMean().getAsDouble())
                        : NONE);
        cells.add(String.format(Locale.ROOT, "%.2f", quality.movedOverIdeal()));
        cells.add(String.format(Locale.ROOT, "%.3f %%", 100 * quality.needless()));
    }

    private void printStructures() {
        List<String> headings = new ArrayList<>();
        headings.add("points");
        profile.points.forEach(points -> headings.add(String.format(Locale.ROOT, "%,d, ns", points)));
        MarkdownTable table = new MarkdownTable(headings);
        for (Structures structure : Structures.values()) {
            List<String> cells = new ArrayList<>();
            cells.add(structure.title());
            for (int points : profile.points) {
                cells.add(structureCell(STRUCTURE, points, structure) + " / "
                        + structureCell(STRUCTURE_LATENCY, points, structure));
            }
            table.add(cells);
        }
        System.out.println();
        System.out.print(table);
        System.out.println();
        System.out.println("Independent lookups (throughput) / dependent lookups (latency).");
    }

    private String structureCell(String benchmark, int points, Structures structure) {
        return results.find(benchmark, points, structure)
                .map(result -> BenchmarkResults.format(result.nanos()) + " ("
                        + ratio(result, results.find(benchmark, points, Structures.CLOCKWISE)) + ")")
                .orElse(NONE);
    }
}
