package dev.clockwise.cli.rebalance;

import dev.clockwise.Movement;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.cli.load.LoadOptions;
import dev.clockwise.cli.load.MeasuredLoad;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.BusyIndicator;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.ReportCommand;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.server.json.MeasuredShareJson;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code clockwise rebalance}: proposes weights that balance the load measured by the routers. */
@Command(
        name = "rebalance",
        description = {
            "Propose node weights that balance the measured load.",
            "Measures each node's load through the running routers (by default, those on this machine)."
                    + " Shows how many keys would move and the expected load, or reports that a single hot key is"
                    + " the cause. Nothing is modified unless you pass --move."
        },
        footer = {
            "  clockwise rebalance -t topology.yaml",
            "  clockwise rebalance -t zk://zk-1/cache --admin https://router-1:7070,https://router-2:7070 --move",
            "",
            "Exits with 0 if the load is balanced and 1 if it is not. If --move starts a move, its exit"
                    + " code is used. See docs/guides/hot-keys.md."
        })
public final class RebalanceCommand extends ReportCommand {

    private final ToIntFunction<String[]> subcommandRunner;

    @Option(
            names = {"-t", "--topology"},
            paramLabel = "STORE",
            description = "The topology store that the routers follow: a file, zk://HOSTS/PATH,"
                    + " etcd://HOSTS/KEY or cluster://HOSTS (default: the topology of a local clockwise up).")
    private TopologyLocation store = TopologyLocation.UNSET;

    @Mixin
    private LoadOptions loadOptions = new LoadOptions();

    @Mixin
    private NodeCredentialOptions credentials = new NodeCredentialOptions();

    @Option(
            names = "--move",
            description = "Run clockwise move with the proposed weights, including its checks and confirmation prompt.")
    private boolean move;

    @Option(names = "--yes", description = "With --move, skip the confirmation prompt.")
    private boolean yes;

    /** Creates the command. {@code subcommandRunner} runs another subcommand and returns its exit code. */
    public RebalanceCommand(Terminal terminal, ToIntFunction<String[]> subcommandRunner) {
        super(terminal);
        this.subcommandRunner = subcommandRunner;
    }

    @Override
    public Integer call() {
        store = store.orLocalDefault(terminal);
        if ((yes && !move) || (move && json)) {
            throw new CliException("--yes requires --move, and --move cannot be combined with --json: omit one, or run"
                    + " the command given in the JSON output");
        }
        Topology topology = BusyIndicator.run(
                        terminal,
                        "reading the topology",
                        () -> NamedTopology.read(store, credentials).withClusterResolved(credentials))
                .topology();
        TopologyOptions.requireActiveNode(topology);
        MeasuredLoad load = loadOptions.measure(topology, terminal);
        Placement current = TopologyOptions.buildPlacement(terminal, topology);
        RebalanceProposal proposal =
                BusyIndicator.run(terminal, "looking for weights", () -> RebalanceProposal.of(current, load));
        print(() -> printText(proposal), () -> toJson(proposal));
        if (!move || proposal.verdict() != RebalanceProposal.Verdict.WEIGHTS) {
            return proposal.verdict() == RebalanceProposal.Verdict.BALANCED ? ExitCodes.OK : ExitCodes.PROBLEM_FOUND;
        }
        terminal.println("");
        return subcommandRunner.applyAsInt(
                Stream.concat(moveArguments(store.withSecrets(), proposal), yes ? Stream.of("--yes") : Stream.empty())
                        .toArray(String[]::new));
    }

    private Stream<String> moveArguments(String topology, RebalanceProposal proposal) {
        return Stream.concat(
                Stream.concat(Stream.of("move", "-t", topology), credentials.arguments()),
                proposal.weightOptions().stream());
    }

    private @Nullable String moveCommandLine(RebalanceProposal proposal) {
        return proposal.verdict() != RebalanceProposal.Verdict.WEIGHTS
                ? null
                : moveArguments(store.toString(), proposal)
                        .map(Formatting::shellQuote)
                        .collect(Collectors.joining(" ", "clockwise ", ""));
    }

    private void printText(RebalanceProposal proposal) {
        proposal.forecast().print(terminal);
        terminal.println(proposal.reason());
        String command = moveCommandLine(proposal);
        if (command != null && !move) {
            terminal.println("To apply these weights, add --move, or run: " + command);
        }
    }

    private record Document(
            String verdict,
            @Nullable String reason,
            Record load,
            MeasuredShareJson moved,
            @Nullable String command) {}

    private Document toJson(RebalanceProposal proposal) {
        Movement movement = proposal.movement();
        return new Document(
                proposal.verdict().jsonName(),
                proposal.reason(),
                proposal.forecast().toJson(),
                MeasuredShareJson.of(movement.moved(), movement.method()),
                moveCommandLine(proposal));
    }
}
