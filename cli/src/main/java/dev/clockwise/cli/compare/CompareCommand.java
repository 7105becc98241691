package dev.clockwise.cli.compare;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.compare.Advice.Thresholds;
import dev.clockwise.cli.keys.KeyLines;
import dev.clockwise.cli.keys.KeySource;
import dev.clockwise.cli.keys.RawOption;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.NodeLists;
import dev.clockwise.cli.options.Numbers;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Phase;
import dev.clockwise.cli.terminal.ReportCommand;
import dev.clockwise.cli.terminal.Terminal;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code clockwise compare}: every placement that can serve a topology, side by side. */
@Command(
        name = "compare",
        description = {
            "Prints every placement that can serve a topology side by side, with advice and its reason.",
            "How even each is, what a join and a leave move, what it costs and what it cannot do. Nothing is changed."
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
            description = "The node that joins (default: one of the mean weight), in the zone of the fewest nodes.")
    private @Nullable String added;

    @Option(
            names = "--remove",
            paramLabel = "ID",
            description = "The node that leaves (default: each in turn; the mean and the largest are shown).")
    private @Nullable String removed;

    @Option(
            names = "--keys",
            paramLabel = "FILE",
            description = "Count these keys too, one a line; - for standard input.")
    private @Nullable Path keys;

    @Option(
            names = "--within",
            paramLabel = "RATIO",
            description = "The greatest max/mean that will do, which advice keeps to (default 1.1).")
    private @Nullable String within;

    @Mixin
    private RawOption raw = new RawOption();

    public CompareCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public Integer call() {
        NamedTopology named = topology.read(terminal);
        Thresholds limits = within == null ? Thresholds.DEFAULT : Thresholds.DEFAULT.withWithin(ratio(within));
        Scenario scenario = scenario(named.topology());
        TopologyOptions.place(terminal, named.topology()); // fails if the topology itself cannot be placed
        long start = terminal.clock().getAsLong();
        Comparison comparison = new Comparison(scenario, (what, step) -> Phase.step(terminal, start, what, step));
        if (keys != null) {
            KeyLines.ofFile(KeySource.of(keys, raw), terminal, comparison::count);
        }
        long epoch = named.topology().epoch();
        comparison.measure(keys != null);
        CompareReport report = Phase.of(terminal, "choosing", () -> comparison.report(named.name(), epoch, limits));
        print(new CompareText(report, terminal)::print, out -> new CompareJson(report, out).write());
        return Exit.FINE;
    }

    private static double ratio(String within) {
        return Numbers.decimal("--within", within, 1, 1000, "1.1").doubleValue();
    }

    private Scenario scenario(Topology before) {
        TopologyOptions.requireActive(before);
        Optional<String> leaver = Optional.ofNullable(removed)
                .map(list -> leaver(before, one("--remove", NodeLists.names("--remove", List.of(list), before))));
        Scenario usual = Scenario.of(before);
        if (added == null) {
            return new Scenario(usual.topology(), usual.joiner(), leaver);
        }
        Node joiner = one("--add", NodeLists.joiners("--add", List.of(added), before));
        if (before.node(joiner.id()).isPresent()) {
            throw new Fault(
                    "--add names node \"" + joiner.id() + "\", which is in the topology already: name a new one");
        }
        return Scenario.of(before, joiner, leaver);
    }

    private static <T> T one(String option, List<T> nodes) {
        if (nodes.size() != 1) {
            throw new Fault(option + " must name one node (was " + nodes.size()
                    + "): name one here, or several in clockwise plan");
        }
        return nodes.get(0);
    }

    private static String leaver(Topology before, String id) {
        Node node = before.node(id).orElseThrow(() -> TopologyOptions.unknownNode("--remove", id));
        if (!node.isActive()) {
            throw new Fault("--remove names node \"" + id
                    + "\", which is drained and owns nothing: name one of positive weight");
        }
        if (before.nodes().stream().filter(Node::isActive).count() == 1) {
            throw new Fault("--remove names node \"" + id
                    + "\", the only one of positive weight, without which no placement owns a key: add another first");
        }
        return id;
    }
}
