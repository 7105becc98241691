package dev.clockwise.cli.diff;

import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.cli.keys.KeyReader;
import dev.clockwise.cli.keys.KeySource;
import dev.clockwise.cli.keys.RawOption;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.BusyIndicator;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.ReportCommand;
import dev.clockwise.cli.terminal.StandardInput;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.difference.Difference;
import dev.clockwise.difference.internal.Diagnosis;
import dev.clockwise.difference.internal.KeyDifference;
import dev.clockwise.difference.internal.NodeMatch;
import dev.clockwise.difference.internal.TrialKeys;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code clockwise diff}: checks whether two topologies assign keys identically, and diagnoses any difference. */
@Command(
        name = "diff",
        description = {
            "Check whether two topologies assign every key to the same node.",
            "If they differ, shows the share of affected keys, the first differing position and key, and"
                    + " the cause. The cause is found by trying changes to the nodes, parameters and placement"
                    + " until both sides match. Nodes are matched by id, server or address. Nothing is modified."
        },
        footer = {
            "  clockwise diff examples/sessions.yaml examples/sessions-client.yaml",
            "  clockwise diff before.yaml after.yaml --keys keys.txt",
            "  clockwise diff examples/sessions.yaml --owners client.tsv",
            "",
            "Exits with 1 if the two sides differ."
        })
public final class DiffCommand extends ReportCommand {

    /** Maximum number of keys per key set that are retained for diagnosing the cause. */
    private static final int MAX_DIAGNOSIS_KEYS = 2_000;

    /** Maximum total size of the retained keys. */
    private static final int MAX_DIAGNOSIS_BYTES = 16 << 20;

    @Parameters(
            paramLabel = "LEFT RIGHT",
            arity = "0..*",
            description = "The two topology documents to compare. With --owners, specify only LEFT.")
    private List<TopologyLocation> documents = List.of();

    @Option(
            names = "--owners",
            paramLabel = "FILE",
            description =
                    "Compare LEFT with the owners recorded from another program, one KEY<TAB>OWNER or"
                            + " KEY,OWNER per line (- for standard input). If they differ, search for a dialect that matches them.")
    private @Nullable Path ownersFile;

    @Option(
            names = "--keys",
            paramLabel = "FILE",
            description = "Compare the keys in this file, one per line. By default, if no exact comparison is"
                    + " possible, user:0 to user:19999 are used, followed by keys with other characters and hash tags.")
    private @Nullable Path keyFile;

    @Mixin
    private RawOption raw = new RawOption();

    public DiffCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public Integer call() {
        int sides = documents.size() + (ownersFile == null ? 0 : 1);
        if (sides != 2 || documents.isEmpty()) {
            throw new CliException("diff requires exactly two inputs (was " + sides + "): specify "
                    + (ownersFile == null
                            ? "LEFT and RIGHT, or LEFT and --owners FILE"
                            : "only LEFT, because --owners replaces RIGHT"));
        }
        if (ownersFile != null && keyFile != null) {
            throw new CliException("--keys cannot be combined with --owners, which supplies its own keys");
        }
        NamedTopology left = NamedTopology.read(documents.get(0)).withClusterResolved(new NodeCredentialOptions());
        DiffReport diff = ownersFile == null
                ? compareDocuments(left)
                : compareWithRecordedOwners(left, KeySource.of(ownersFile, raw));
        print(new DiffText(diff, terminal)::print, () -> DiffJson.of(diff));
        return diff.isIdentical() ? ExitCodes.OK : ExitCodes.PROBLEM_FOUND;
    }

    private DiffReport compareDocuments(NamedTopology left) {
        NamedTopology right = NamedTopology.read(documents.get(1)).withClusterResolved(new NodeCredentialOptions());
        Placement leftPlacement = TopologyOptions.buildPlacement(terminal, left.topology());
        Placement rightPlacement = TopologyOptions.buildPlacement(terminal, right.topology());
        Difference exact = Difference.isExact(leftPlacement, rightPlacement)
                ? BusyIndicator.run(terminal, "comparing", () -> Difference.between(leftPlacement, rightPlacement))
                : null;
        Sample sample = new Sample(leftPlacement, rightPlacement);
        if (keyFile != null) {
            KeyReader.readNonEmpty(KeySource.of(keyFile, raw), terminal, sample);
            sample.finishKeySet("");
        } else if (exact == null || !exact.share().isZero()) {
            sample.add(TrialKeys.plain());
            if ((exact == null || left.topology().sharding().isPresent()) && sample.isIdentical()) {
                TrialKeys.telling(leftPlacement, rightPlacement).forEach(sample::add);
            }
        }
        NodeMatch match = NodeMatch.with(left.topology());
        DiffReport.NodeMapping nodes = new DiffReport.NodeMapping(
                NodeMatch.with(right.topology()).unmatched(left.topology()),
                match.unmatched(right.topology()),
                match.pairs(right.topology()).stream()
                        .filter(NodeMatch.Pair::isByAddress)
                        .toList());
        boolean identical = exact == null ? sample.isIdentical() : exact.share().isZero();
        Diagnosis diagnosis =
                identical ? null : diagnose(() -> Diagnosis.of(leftPlacement, rightPlacement, sample.retainedKeys));
        return new DiffReport(
                side(left),
                side(right),
                nodes,
                leftPlacement.advanced().keyHash().space(),
                exact,
                sample.keyCounts,
                diagnosis);
    }

    private static DiffReport.Side side(NamedTopology named) {
        Topology topology = named.topology();
        return new DiffReport.Side(
                named.name(), topology.rule().type(), topology.nodes().size(), Diagnosis.hashedById(topology));
    }

    private DiffReport compareWithRecordedOwners(NamedTopology left, KeySource source) {
        Placement placement = TopologyOptions.buildPlacement(terminal, left.topology());
        RecordedOwners recorded = RecordedOwners.read(source, placement, terminal);
        KeyDifference difference = recorded.difference();
        Diagnosis diagnosis = difference.different() == 0
                ? null
                : diagnose(() -> Diagnosis.of(left.topology(), recorded.keys(), recorded.owners()));
        String name =
                source.isStandardInput() ? StandardInput.NAME : source.file().toString();
        return new DiffReport(
                side(left),
                new DiffReport.Side(name, null, recorded.nodeCount(), List.of()),
                recorded.nodeMapping(),
                placement.advanced().keyHash().space(),
                null,
                List.of(new DiffReport.KeyCount("", difference)),
                diagnosis);
    }

    private Diagnosis diagnose(Supplier<Diagnosis> search) {
        return BusyIndicator.run(terminal, "looking for the cause", search);
    }

    /** Compares the owners of keys, and retains the first keys of each key set for diagnosis. */
    private static final class Sample implements KeyReader.Sink {
        private final Placement left;
        private final Placement right;
        private final List<DiffReport.KeyCount> keyCounts = new ArrayList<>();
        private final List<byte[]> retainedKeys = new ArrayList<>();
        private KeyDifference current;
        private long retainedBytes;

        Sample(Placement left, Placement right) {
            this.left = left;
            this.right = right;
            this.current = new KeyDifference(left, right.advanced()::owner);
        }

        void add(TrialKeys keys) {
            keys.keys().forEach(key -> accept(key, 0, key.length));
            finishKeySet(keys.first() + " to " + keys.last());
        }

        @Override
        public void accept(byte[] bytes, int offset, int length) {
            if (current.keys() < MAX_DIAGNOSIS_KEYS && retainedBytes < MAX_DIAGNOSIS_BYTES) {
                retainedBytes += length;
                retainedKeys.add(Arrays.copyOfRange(bytes, offset, offset + length));
            }
            current.add(bytes, offset, length);
        }

        /** Records the counts for the current key set and starts a new one. */
        void finishKeySet(String description) {
            keyCounts.add(new DiffReport.KeyCount(description, current));
            current = new KeyDifference(left, right.advanced()::owner);
        }

        boolean isIdentical() {
            return keyCounts.stream().allMatch(keySet -> keySet.counter().different() == 0);
        }
    }
}
