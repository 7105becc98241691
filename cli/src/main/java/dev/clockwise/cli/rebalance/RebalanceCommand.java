package dev.clockwise.cli.rebalance;

import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.cli.load.LoadOptions;
import dev.clockwise.cli.load.MeasuredLoad;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Phase;
import dev.clockwise.cli.terminal.ReportCommand;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.json.Json;
import dev.clockwise.topology.text.Wording;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code clockwise rebalance}: proposes weights that even out the load which routers measure. */
@Command(
        name = "rebalance",
        description = {
            "Measures each node's load at running routers, and proposes weights that even it out.",
            "Without --admin it asks the router of this machine. It shows what would move, and the load that it expects afterwards. If one key is the cause, it says so. Nothing is changed without --move."
        },
        footer = {
            "  clockwise rebalance -t topology.yaml",
            "  clockwise rebalance -t zk://zk-1/cache --admin https://router-1:7070,https://router-2:7070 --move",
            "",
            "Exit code 0 means that the load is even; 1 that it is not. With --move, the code is that of move. See docs/hot-keys.md."
        })
public final class RebalanceCommand extends ReportCommand {

    private final ToIntFunction<String[]> clockwise;

    @Option(
            names = {"-t", "--topology"},
            paramLabel = "STORE",
            description =
                    "What the routers follow: a file, zk://HOSTS/PATH, etcd://HOSTS/KEY or cluster://HOSTS. Default: that of a local clockwise up.")
    private TopologyName store = TopologyName.UNSET;

    @Mixin
    private LoadOptions routers = new LoadOptions();

    @Option(
            names = "--move",
            description = "Run clockwise move with the proposed weights. That checks the servers, and asks.")
    private boolean move;

    @Option(names = "--yes", description = "With --move: do not ask.")
    private boolean yes;

    /** {@code clockwise} runs another verb, and returns its exit code. */
    public RebalanceCommand(Terminal terminal, ToIntFunction<String[]> clockwise) {
        super(terminal);
        this.clockwise = clockwise;
    }

    @Override
    public Integer call() {
        store = store.orLocal(terminal);
        if ((yes && !move) || (move && json)) {
            throw new Fault(
                    "--yes goes with --move, and --json without it: leave one out, or run the command that the JSON names");
        }
        Topology topology = Phase.of(terminal, "reading the topology", () -> NamedTopology.read(store))
                .topology();
        TopologyOptions.requireActive(topology);
        MeasuredLoad load = routers.measure(topology, terminal);
        Placement present = TopologyOptions.place(terminal, topology);
        Proposal proposal = Phase.of(terminal, "looking for weights", () -> Proposal.of(present, load));
        print(() -> printText(proposal), out -> write(proposal, out));
        if (!move || proposal.verdict() != Proposal.Verdict.WEIGHTS) {
            return proposal.verdict() == Proposal.Verdict.BALANCED ? Exit.FINE : Exit.FOUND;
        }
        terminal.line("");
        return clockwise.applyAsInt(
                Stream.concat(moveArguments(store.withSecrets(), proposal), yes ? Stream.of("--yes") : Stream.empty())
                        .toArray(String[]::new));
    }

    private static Stream<String> moveArguments(String topology, Proposal proposal) {
        return Stream.concat(Stream.of("move", "-t", topology), proposal.weightOptions().stream());
    }

    private @Nullable String command(Proposal proposal) {
        return proposal.verdict() != Proposal.Verdict.WEIGHTS
                ? null
                : moveArguments(store.toString(), proposal)
                        .map(Wording::shell)
                        .collect(Collectors.joining(" ", "clockwise ", ""));
    }

    private void printText(Proposal proposal) {
        proposal.forecast().print(terminal);
        terminal.line(proposal.reason());
        String command = command(proposal);
        if (command != null && !move) {
            terminal.line("To move them, add --move, or run: " + command);
        }
    }

    private void write(Proposal proposal, Json out) {
        out.text("verdict", proposal.verdict().word()).text("reason", proposal.reason());
        proposal.forecast().write(out);
        out.object(
                "moved",
                () -> out.share(proposal.movement().moved())
                        .text("method", proposal.movement().method().toString()));
        out.text("command", command(proposal));
    }
}
