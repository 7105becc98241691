package dev.clockwise.cli.check;

import dev.clockwise.Balance;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.cli.keys.KeyLines;
import dev.clockwise.cli.keys.KeySource;
import dev.clockwise.cli.keys.RawOption;
import dev.clockwise.cli.load.LoadOptions;
import dev.clockwise.cli.load.MeasuredLoad;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.NodeLists;
import dev.clockwise.cli.options.Numbers;
import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Phase;
import dev.clockwise.cli.terminal.ReportCommand;
import dev.clockwise.cli.terminal.Terminal;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code clockwise check}: what about a topology is likely to hurt in production. */
@Command(
        name = "check",
        description = {
            "Prints what is likely to hurt in production.",
            "Each finding has a figure, a limit and a remedy. docs/checklist.md lists them.",
            "With --keys it separates skew of the ring from skew of the keys, with --load or --admin it proposes weights. Nothing is"
                    + " changed."
        },
        footer = {
            "  clockwise check -t examples/three-zones.yaml --accept no-load-check,no-hot-key-strategy",
            "  clockwise check -t examples/three-zones.yaml --accept no-load-check --keys keys.txt",
            "",
            "Exit code 1 where something was found that is not accepted."
        })
public final class CheckCommand extends ReportCommand {

    @Mixin
    private TopologyOptions topology = new TopologyOptions();

    @Option(
            names = "--balance",
            paramLabel = "RATIO",
            description = "The greatest max/mean that is wanted (default ${DEFAULT-VALUE}).",
            defaultValue = "1.25")
    private String balance = "";

    @Option(
            names = "--utilization",
            paramLabel = "PERCENT",
            description = "How full the nodes are now (default ${DEFAULT-VALUE}).",
            defaultValue = "70")
    private String utilization = "";

    @Option(
            names = "--size",
            paramLabel = "ID=VALUE,…",
            description = "What nodes can really take relative to each other; 1 where left out.")
    private List<String> sizes = List.of();

    @Option(
            names = "--load",
            paramLabel = "ID=VALUE,…",
            description = "The measured load of every active node, in any unit: proposes weights.")
    private List<String> load = List.of();

    @Option(
            names = "--keys",
            paramLabel = "FILE",
            description = "A log of accesses: a key a line, once for each access; - for standard input.")
    private @Nullable Path keys;

    @Option(
            names = "--accept",
            paramLabel = "NAME,…",
            description = "Findings that are known and fine: shown, not counted.")
    private List<String> accepted = List.of();

    @Mixin
    private LoadOptions routers = new LoadOptions();

    @Mixin
    private RawOption raw = new RawOption();

    public CheckCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public Integer call() {
        Set<FindingName> accept = accepted();
        BigDecimal wanted = Numbers.decimal("--balance", balance, 1, 1000, "1.25");
        BigDecimal used = Numbers.decimal("--utilization", utilization, 0, 100, "70");
        NamedTopology named = topology.read(terminal);
        Map<String, BigDecimal> sizeOf = NodeValues.parse("--size", sizes, named.topology());
        Map<String, BigDecimal> loadOf =
                routers.isGiven() ? measured(named.topology()) : NodeValues.parse("--load", load, named.topology());
        if (!load.isEmpty()) {
            NodeValues.requireAll("--load", loadOf, named.topology());
        }
        Placement placement = TopologyOptions.place(terminal, named.topology());
        Balance shares = Phase.of(terminal, "adding up shares", () -> Balance.of(placement));
        KeyReport accesses = keys == null ? null : count(KeySource.of(keys, raw), placement, shares);
        CheckInput input = new CheckInput(topology.words(), placement, shares, wanted, used, sizeOf, accesses, null);
        TopologyName name = topology.name();
        CheckReport report = Phase.of(
                terminal,
                "checking",
                () -> name != null && name.isCluster()
                        ? CheckReport.ofCluster(name, input.withLoad(loadOf), accept)
                        : CheckReport.of(named, input.withLoad(loadOf), accept));
        print(new CheckText(report, terminal)::print, out -> new CheckJson(report, out).write());
        return report.count() == 0 ? Exit.FINE : Exit.FOUND;
    }

    /** A node without commands gets a small figure, because the check divides by it. */
    private Map<String, BigDecimal> measured(Topology measuredAt) {
        if (!load.isEmpty()) {
            throw new Fault("--load and --admin both give the load: leave one out");
        }
        Map<String, BigDecimal> rates = new LinkedHashMap<>();
        MeasuredLoad measured = routers.measure(measuredAt, terminal);
        measured.blame().ifPresent(terminal::warn);
        measured.nodes()
                .forEach((id, rate) -> rates.put(id, BigDecimal.valueOf(Math.max(1, Math.round(100 * rate)), 2)));
        return rates;
    }

    private Set<FindingName> accepted() {
        Set<FindingName> names = EnumSet.noneOf(FindingName.class);
        for (String list : accepted) {
            for (String name : NodeLists.items("--accept", list)) {
                names.add(FindingName.parse(name)
                        .orElseThrow(() -> new Fault("--accept knows no finding \"" + name + "\": name one of "
                                + String.join(", ", FindingName.names()))));
            }
        }
        return names;
    }

    private KeyReport count(KeySource source, Placement placement, Balance shares) {
        KeyCounter counter = new KeyCounter(placement);
        KeyLines.read(source, terminal, counter::add);
        if (counter.accesses() == 0) {
            throw new Fault(source.name("key file") + " holds no keys: name a log of accesses, one key a line");
        }
        return counter.report(shares);
    }
}
