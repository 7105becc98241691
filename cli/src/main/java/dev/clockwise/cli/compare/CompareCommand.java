package dev.clockwise.cli.compare;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.compare.Recommendation.Thresholds;
import dev.clockwise.cli.keys.KeyReader;
import dev.clockwise.cli.keys.KeySource;
import dev.clockwise.cli.keys.RawOption;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.NodeLists;
import dev.clockwise.cli.options.NumericOptions;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.BusyIndicator;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.ReportCommand;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.internal.document.ShardingFormat;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code clockwise compare}: compares the placement algorithms that support a topology. */
@Command(
        name = "compare",
        description = {
            "Compare placement algorithms and recommend one.",
            "For each placement, shows the balance, the keys moved when a node joins or leaves, the"
                    + " memory use and the main drawback. Nothing is modified."
        },
        footer = {
            "  clockwise compare -t examples/four-caches.yaml",
            "  clockwise compare --nodes cache-1,cache-2,cache-3=2 --add cache-4=2 --within 1.02",
            "  clockwise compare -t examples/three-zones.yaml --keys keys.txt --json"
        })
public final class CompareCommand extends ReportCommand {

    @Mixin
    private TopologyOptions topology = new TopologyOptions();

    @Option(
            names = "--add",
            paramLabel = "ID[=W]",
            description = "The node to add, in the zone with the fewest nodes (default: a node of average weight).")
    private @Nullable String added;

    @Option(
            names = "--remove",
            paramLabel = "ID",
            description = "The node to remove (default: each node in turn, showing the mean and the maximum movement).")
    private @Nullable String removed;

    @Option(
            names = "--keys",
            paramLabel = "FILE",
            description = "Also count the keys in this file, one per line (- for standard input).")
    private @Nullable Path keyFile;

    @Option(
            names = "--within",
            paramLabel = "RATIO",
            description = "Highest acceptable max/mean for the recommended placement (default 1.1).")
    private @Nullable String within;

    @Mixin
    private RawOption raw = new RawOption();

    public CompareCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public Integer call() {
        NamedTopology named = topology.read(terminal);
        Thresholds thresholds =
                within == null ? Thresholds.DEFAULT : Thresholds.DEFAULT.withMaxRatio(parseRatio(within));
        Scenario scenario = buildScenario(named.topology().withSharding(null));
        ShardingFormat.note(named.topology()).ifPresent(terminal::printErr);
        TopologyOptions.buildPlacement(terminal, named.topology()); // fail early if the current placement is invalid
        long start = terminal.clock().getAsLong();
        PlacementComparison comparison =
                new PlacementComparison(scenario, (label, step) -> BusyIndicator.runStep(terminal, start, label, step));
        if (keyFile != null) {
            KeyReader.readNonEmpty(
                    KeySource.of(keyFile, raw).withWarning(topology.hashTagWarning()), terminal, comparison::count);
        }
        long epoch = named.topology().epoch();
        comparison.measure(keyFile != null);
        CompareReport report =
                BusyIndicator.run(terminal, "choosing", () -> comparison.report(named.name(), epoch, thresholds));
        print(new CompareText(report, terminal)::print, () -> CompareJson.of(report));
        return ExitCodes.OK;
    }

    private static double parseRatio(String within) {
        return NumericOptions.parseDecimal("--within", within, 1, 1000, "1.1").doubleValue();
    }

    private Scenario buildScenario(Topology before) {
        TopologyOptions.requireActiveNode(before);
        Optional<String> removedNodeId = Optional.ofNullable(removed)
                .map(list -> requireRemovable(
                        before, requireSingle("--remove", NodeLists.parseNames("--remove", List.of(list), before))));
        Scenario defaults = Scenario.of(before);
        if (added == null) {
            return new Scenario(defaults.topology(), defaults.addedNode(), removedNodeId);
        }
        Node addedNode = requireSingle("--add", NodeLists.parseNewNodes("--add", List.of(added), before, terminal));
        if (before.node(addedNode.id()).isPresent()) {
            throw new CliException("--add: node \"" + addedNode.id() + "\" is already in the topology");
        }
        return Scenario.of(before, addedNode, removedNodeId);
    }

    private static <T> T requireSingle(String option, List<T> nodes) {
        if (nodes.size() != 1) {
            throw new CliException(option + " takes exactly one node (was " + nodes.size()
                    + "): use clockwise plan to change several");
        }
        return nodes.get(0);
    }

    private static String requireRemovable(Topology before, String id) {
        Node node = before.node(id).orElseThrow(() -> TopologyOptions.unknownNode("--remove", id));
        if (!node.isActive()) {
            throw new CliException(
                    "--remove: node \"" + id + "\" is drained and owns no keys; choose a node with a positive weight");
        }
        if (before.nodes().stream().filter(Node::isActive).count() == 1) {
            throw new CliException(
                    "--remove: node \"" + id + "\" is the only node with a positive weight; add another node first");
        }
        return id;
    }
}
