package dev.clockwise.cli.check;

import dev.clockwise.Balance;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.cli.keys.KeyReader;
import dev.clockwise.cli.keys.KeySource;
import dev.clockwise.cli.keys.RawOption;
import dev.clockwise.cli.load.LoadOptions;
import dev.clockwise.cli.load.MeasuredLoad;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.options.NodeLists;
import dev.clockwise.cli.options.NumericOptions;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.BusyIndicator;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.ExitCodes;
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

/** {@code clockwise check}: checks a topology for production risks. */
@Command(
        name = "check",
        description = {
            "Check a topology for production risks.",
            "Each finding shows the measured value, its limit and a remedy. See docs/reference/findings.md for"
                    + " all findings.",
            "With --keys, the check determines whether skew comes from the placement or from the keys."
                    + " With --load or --admin, it proposes new weights. Nothing is modified."
        },
        footer = {
            "  clockwise check -t examples/three-zones.yaml --accept no-load-check,no-hot-key-strategy",
            "  clockwise check -t examples/three-zones.yaml --accept no-load-check --keys keys.txt",
            "",
            "Exits with 1 if there is a finding that is not listed in --accept."
        })
public final class CheckCommand extends ReportCommand {

    @Mixin
    private TopologyOptions topology = new TopologyOptions();

    @Mixin
    private NodeCredentialOptions credentials = new NodeCredentialOptions();

    @Option(
            names = "--balance",
            paramLabel = "RATIO",
            description = "Highest acceptable ratio of a node's share to its target share, or max/mean (default"
                    + " ${DEFAULT-VALUE}).",
            defaultValue = "1.25")
    private String balance = "";

    @Option(
            names = "--utilization",
            paramLabel = "PERCENT",
            description = "Current utilization of the nodes (default ${DEFAULT-VALUE}).",
            defaultValue = "70")
    private String utilization = "";

    @Option(
            names = "--size",
            paramLabel = "ID=VALUE,…",
            description = "Relative capacity of each node; nodes that are not listed count as 1.")
    private List<String> sizes = List.of();

    @Option(
            names = "--load",
            paramLabel = "ID=VALUE,…",
            description = "Measured load of every active node, as numbers or sizes. Used to propose weights.")
    private List<String> load = List.of();

    @Option(
            names = "--keys",
            paramLabel = "FILE",
            description = "Access log with one key per line and one line per access, or the output of redis-cli"
                    + " monitor (- for standard input).")
    private @Nullable Path accessLog;

    @Option(
            names = "--accept",
            paramLabel = "NAME,…",
            description = "Findings to accept. They are still shown but do not affect the exit code.")
    private List<String> accepted = List.of();

    @Mixin
    private LoadOptions loadOptions = new LoadOptions();

    @Mixin
    private RawOption raw = new RawOption();

    public CheckCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public Integer call() {
        Set<FindingName> acceptedFindings = parseAccepted();
        BigDecimal maxBalance = NumericOptions.parseDecimal("--balance", balance, 1, 1000, "1.25");
        BigDecimal utilizationPercent = NumericOptions.parseDecimal("--utilization", utilization, 0, 100, "70");
        topology.setCredentials(credentials);
        NamedTopology named = topology.read(terminal);
        Map<String, BigDecimal> sizeById = NodeValues.parse("--size", sizes, named.topology());
        Map<String, BigDecimal> loadById = loadOptions.isGiven()
                ? measureLoad(named.topology())
                : NodeValues.parse("--load", load, named.topology());
        if (!load.isEmpty()) {
            NodeValues.requireAll("--load", loadById, named.topology());
        }
        Placement placement = TopologyOptions.buildPlacement(terminal, named.topology());
        Balance shares = BusyIndicator.run(terminal, "computing shares", () -> Balance.of(placement));
        AccessLogReport accesses = accessLog == null
                ? null
                : analyzeAccessLog(
                        KeySource.of(accessLog, raw).withWarning(topology.hashTagWarning()), placement, shares);
        CheckInput input = new CheckInput(
                topology.toArguments(), placement, shares, maxBalance, utilizationPercent, sizeById, accesses, null);
        TopologyLocation location = topology.location();
        List<CheckFinding> routerFindings =
                RouterSettingsCheck.findings(placement, location, loadOptions.admin(), terminal);
        CheckReport report = BusyIndicator.run(
                terminal,
                "checking",
                () -> location != null && location.isCluster()
                        ? CheckReport.ofCluster(location, credentials, input.withLoad(loadById), acceptedFindings)
                        : CheckReport.of(named, input.withLoad(loadById), routerFindings, acceptedFindings));
        print(new CheckText(report, terminal)::print, () -> CheckJson.of(report));
        return report.unacceptedCount() == 0 ? ExitCodes.OK : ExitCodes.PROBLEM_FOUND;
    }

    /**
     * Measures each node's command rate through the routers. An idle node gets a rate of 0.01 to avoid division by
     * zero.
     */
    private Map<String, BigDecimal> measureLoad(Topology servedTopology) {
        if (!load.isEmpty()) {
            throw new CliException("--load and --admin are mutually exclusive");
        }
        Map<String, BigDecimal> rates = new LinkedHashMap<>();
        MeasuredLoad measured = loadOptions.measure(servedTopology, terminal);
        measured.hotKeyWarning().ifPresent(terminal::warn);
        measured.ratesByNode()
                .forEach((id, rate) -> rates.put(id, BigDecimal.valueOf(Math.max(1, Math.round(100 * rate)), 2)));
        return rates;
    }

    private Set<FindingName> parseAccepted() {
        Set<FindingName> names = EnumSet.noneOf(FindingName.class);
        for (String list : accepted) {
            for (String name : NodeLists.split("--accept", list)) {
                names.add(FindingName.parse(name)
                        .orElseThrow(() -> new CliException("unknown finding \"" + name + "\" in --accept: use one of "
                                + String.join(", ", FindingName.names()))));
            }
        }
        return names;
    }

    private AccessLogReport analyzeAccessLog(KeySource source, Placement placement, Balance shares) {
        AccessLogAnalyzer analyzer = new AccessLogAnalyzer(placement);
        KeyReader.read(source, terminal, analyzer::add);
        if (analyzer.accesses() == 0) {
            throw new CliException(
                    source.name("key file") + " contains no keys: specify an access log with one key per line");
        }
        return analyzer.report(shares);
    }
}
