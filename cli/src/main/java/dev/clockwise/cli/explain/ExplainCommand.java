package dev.clockwise.cli.explain;

import dev.clockwise.Explanation;
import dev.clockwise.Placement;
import dev.clockwise.cli.keys.Arguments;
import dev.clockwise.cli.options.CopiesOption;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.SyncState;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.ReportCommand;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.json.ExplanationJson;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code clockwise explain}: the whole way from a key to its copies. */
@Command(
        name = "explain",
        description =
                "Explains each step from a key to its replicas: hash, position, point, walk, replicas, node state, epoch.",
        footer = {
            "  clockwise explain --nodes cache-1,cache-2,cache-3 user:42",
            "  clockwise explain -t examples/three-zones.yaml -n 3 user:42",
            "  clockwise explain -t examples/home-grown-ring.yaml --at 0x1000",
            "",
            "Exit code 1 where the key has no owner, because no node has a weight above 0."
        })
public final class ExplainCommand extends ReportCommand {

    @Mixin
    private TopologyOptions topology = new TopologyOptions();

    @Mixin
    private CopiesOption copies = new CopiesOption();

    @Option(names = "--at", description = "The argument is a position (decimal or 0x hexadecimal) instead of a key.")
    private boolean position;

    @Parameters(paramLabel = "KEY", description = "The key.")
    private String key = "";

    public ExplainCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public Integer call() {
        NamedTopology named = topology.read(terminal);
        Placement placement = TopologyOptions.place(terminal, named.topology());
        int listed = copies.orReplicasOf(named.topology());
        Explanation explanation = explain(placement, listed);
        Holders holders = Holders.of(
                named.revision(), stored -> explain(placement, stored).owners());
        print(() -> new ExplainText(terminal).print(named.name(), explanation, holders), out -> {
            ExplanationJson.write(out, explanation);
            out.objectOrNull("replication", holders, present -> present.write(out));
        });
        if (!named.revision().replicationFits()) {
            terminal.warn("warning: " + SyncState.MISFIT);
        }
        return explanation.owners().isEmpty() ? Exit.FOUND : Exit.FINE;
    }

    private Explanation explain(Placement placement, int listed) {
        return position
                ? placement.explainAt(Arguments.position(placement, key), listed)
                : placement.explain(Arguments.bytes(key), listed);
    }
}
