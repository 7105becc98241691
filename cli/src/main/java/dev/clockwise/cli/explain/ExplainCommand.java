package dev.clockwise.cli.explain;

import dev.clockwise.Explanation;
import dev.clockwise.Placement;
import dev.clockwise.cli.keys.KeyArguments;
import dev.clockwise.cli.keys.KeyTypeWarning;
import dev.clockwise.cli.options.CopiesOption;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.ReportCommand;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.server.json.ExplanationJson;
import dev.clockwise.server.json.Inline;
import dev.clockwise.topology.internal.document.Replication;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code clockwise explain}: shows each step of a key lookup. */
@Command(
        name = "explain",
        description = "Show step by step how a key is mapped to its nodes.",
        footer = {
            "  clockwise explain --nodes cache-1,cache-2,cache-3 user:42",
            "  clockwise explain -t examples/three-zones.yaml -n 3 user:42",
            "  clockwise explain -t examples/home-grown-ring.yaml --at 0x1000",
            "",
            "Exits with 1 if the key has no owner because no node has a weight above 0."
        })
public final class ExplainCommand extends ReportCommand {

    @Mixin
    private TopologyOptions topology = new TopologyOptions();

    @Mixin
    private CopiesOption copies = new CopiesOption();

    @Option(
            names = "--at",
            description = "Treat the argument as a hash position (decimal, or hexadecimal with 0x) instead of a key.")
    private boolean isPosition;

    @Parameters(paramLabel = "KEY", description = "The key to look up.")
    private String key = "";

    private record Document(
            @Inline ExplanationJson explanation, @Nullable Record replication) {}

    public ExplainCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public Integer call() {
        NamedTopology named = topology.read(terminal);
        Placement placement = TopologyOptions.buildPlacement(terminal, named.topology());
        int nodeCount = copies.orReplicasOf(named.topology());
        Explanation explanation = explain(placement, nodeCount);
        KeyReplicaSet replicaSet = KeyReplicaSet.of(
                named.revision(),
                replicationFactor -> explain(placement, replicationFactor).owners());
        print(
                () -> new ExplainText(terminal).print(named.name(), explanation, replicaSet),
                () -> new Document(ExplanationJson.of(explanation), replicaSet == null ? null : replicaSet.toJson()));
        topology.hashTagWarning().checkArguments(List.of(key), terminal);
        if (!isPosition) {
            KeyArguments.forEach(List.of(key), new KeyTypeWarning(placement, terminal));
        }
        if (!named.revision().replicationFits()) {
            terminal.warn("warning: " + Replication.MISMATCH_MESSAGE);
        }
        return explanation.owners().isEmpty() ? ExitCodes.PROBLEM_FOUND : ExitCodes.OK;
    }

    private Explanation explain(Placement placement, int nodeCount) {
        return isPosition
                ? placement.advanced().explainAt(KeyArguments.parsePosition(placement, key), nodeCount)
                : placement.advanced().explain(KeyArguments.bytes(key), nodeCount);
    }
}
