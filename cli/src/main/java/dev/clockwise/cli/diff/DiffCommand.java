package dev.clockwise.cli.diff;

import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.cli.keys.KeyLines;
import dev.clockwise.cli.keys.KeySource;
import dev.clockwise.cli.keys.RawOption;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Phase;
import dev.clockwise.cli.terminal.ReportCommand;
import dev.clockwise.cli.terminal.StandardInput;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.difference.Diagnosis;
import dev.clockwise.difference.Difference;
import dev.clockwise.difference.KeyDifference;
import dev.clockwise.difference.NodeMatch;
import dev.clockwise.difference.TrialKeys;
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

/** {@code clockwise diff}: whether two placements are alike, or by how much they differ, and why. */
@Command(
        name = "diff",
        description = {
            "Proves two placements alike, or prints how many keys differ and why.",
            "Where they differ it prints the first position and key that do, and the cause: the one change of the nodes,"
                    + " of a parameter, or of the rule that makes the two alike, found by trying. Nothing is changed."
                    + " Nodes are the same if their ids, servers or addresses are, however they are spelled."
        },
        footer = {
            "  clockwise diff examples/sessions.yaml examples/sessions-client.yaml",
            "  clockwise diff before.yaml after.yaml --keys keys.txt",
            "  clockwise diff examples/sessions.yaml --owners client.tsv",
            "",
            "Exit code 1 where they differ."
        })
public final class DiffCommand extends ReportCommand {

    /** How many keys each change is tried with. */
    private static final int TRIED_KEYS = 2_000;

    /** How many bytes these keys may have together. */
    private static final int TRIED_BYTES = 16 << 20;

    @Parameters(paramLabel = "LEFT RIGHT", arity = "0..*", description = "Two topology documents; one with --owners.")
    private List<TopologyName> documents = List.of();

    @Option(
            names = "--owners",
            paramLabel = "FILE",
            description =
                    "Instead of RIGHT, the owners that a real program gave: KEY<TAB>OWNER, one a line; - for standard input."
                            + " If they differ, diff looks for the dialect that gave them.")
    private @Nullable Path owners;

    @Option(
            names = "--keys",
            paramLabel = "FILE",
            description = "Count these keys, one a line (default, where hashes differ: user:0 to user:19999, and if"
                    + " these agree, keys with other letters and with hash tags).")
    private @Nullable Path keys;

    @Mixin
    private RawOption raw = new RawOption();

    public DiffCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public Integer call() {
        int sides = documents.size() + (owners == null ? 0 : 1);
        if (sides != 2 || documents.isEmpty()) {
            throw new Fault("diff compares two sides (was " + sides + "): name "
                    + (owners == null
                            ? "LEFT and RIGHT, or LEFT and --owners FILE"
                            : "LEFT, for which --owners has RIGHT"));
        }
        if (owners != null && keys != null) {
            throw new Fault("--owners names its own keys, and --keys was given too: leave --keys out");
        }
        NamedTopology left = NamedTopology.read(documents.get(0));
        DiffReport diff = owners == null ? ofDocuments(left) : ofOwners(left, KeySource.of(owners, raw));
        print(new DiffText(diff, terminal)::print, out -> new DiffJson(diff, out).write());
        return diff.isAlike() ? Exit.FINE : Exit.FOUND;
    }

    private DiffReport ofDocuments(NamedTopology left) {
        NamedTopology right = NamedTopology.read(documents.get(1));
        Placement before = TopologyOptions.place(terminal, left.topology());
        Placement after = TopologyOptions.place(terminal, right.topology());
        Difference exact = Difference.isExact(before, after)
                ? Phase.of(terminal, "comparing", () -> Difference.between(before, after))
                : null;
        Sample sample = new Sample(before, after);
        if (keys != null) {
            KeyLines.ofFile(KeySource.of(keys, raw), terminal, sample);
            sample.end("");
        } else if (exact == null || !exact.share().isZero()) {
            sample.add(TrialKeys.plain());
            if (exact == null && sample.isAlike()) {
                TrialKeys.telling(before, after).forEach(sample::add);
            }
        }
        NodeMatch match = NodeMatch.with(left.topology());
        DiffReport.Nodes nodes = new DiffReport.Nodes(
                NodeMatch.with(right.topology()).unmatched(left.topology()),
                match.unmatched(right.topology()),
                match.pairs(right.topology()).stream()
                        .filter(NodeMatch.Pair::isByAddress)
                        .toList());
        boolean alike = exact == null ? sample.isAlike() : exact.share().isZero();
        Diagnosis diagnosis = alike ? null : cause(() -> Diagnosis.of(left.topology(), right.topology(), sample.kept));
        return new DiffReport(
                side(left), side(right), nodes, before.keyHash().space(), exact, sample.counted, diagnosis);
    }

    private static DiffReport.Side side(NamedTopology named) {
        Topology topology = named.topology();
        return new DiffReport.Side(
                named.name(), topology.rule().type(), topology.nodes().size(), Diagnosis.hashedById(topology));
    }

    private DiffReport ofOwners(NamedTopology left, KeySource source) {
        Placement placement = TopologyOptions.place(terminal, left.topology());
        RecordedOwners recorded = RecordedOwners.read(source, placement, terminal);
        KeyDifference counted = recorded.counted();
        Diagnosis diagnosis = counted.different() == 0
                ? null
                : cause(() -> Diagnosis.of(left.topology(), recorded.keys(), recorded.owners()));
        String name =
                source.isStandardInput() ? StandardInput.NAME : source.file().toString();
        return new DiffReport(
                side(left),
                new DiffReport.Side(name, null, recorded.nodes(), List.of()),
                recorded.matched(),
                placement.keyHash().space(),
                null,
                List.of(new DiffReport.KeyCount("", counted)),
                diagnosis);
    }

    private Diagnosis cause(Supplier<Diagnosis> search) {
        return Phase.of(terminal, "looking for the cause", search);
    }

    /** Counts keys, and keeps the first of each kind for trying changes. */
    private static final class Sample implements KeyLines.Sink {
        private final Placement left;
        private final Placement right;
        private final List<DiffReport.KeyCount> counted = new ArrayList<>();
        private final List<byte[]> kept = new ArrayList<>();
        private KeyDifference current;
        private long keptBytes;

        Sample(Placement left, Placement right) {
            this.left = left;
            this.right = right;
            this.current = new KeyDifference(left, right::owner);
        }

        void add(TrialKeys keys) {
            keys.keys().forEach(key -> key(key, 0, key.length));
            end(keys.first() + " to " + keys.last());
        }

        @Override
        public void key(byte[] bytes, int offset, int length) {
            if (current.keys() < TRIED_KEYS && keptBytes < TRIED_BYTES) {
                keptBytes += length;
                kept.add(Arrays.copyOfRange(bytes, offset, offset + length));
            }
            current.add(bytes, offset, length);
        }

        /** Ends the keys of one kind. */
        void end(String words) {
            counted.add(new DiffReport.KeyCount(words, current));
            current = new KeyDifference(left, right::owner);
        }

        boolean isAlike() {
            return counted.stream().allMatch(each -> each.counter().different() == 0);
        }
    }
}
