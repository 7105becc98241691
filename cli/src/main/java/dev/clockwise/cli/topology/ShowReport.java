package dev.clockwise.cli.topology;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.ReplicationStatus;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.cli.terminal.TextTable;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.server.json.Inline;
import dev.clockwise.server.json.OmitIfNull;
import dev.clockwise.server.json.ShardingJson;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.HistoryEntry;
import dev.clockwise.topology.internal.document.PlacementFormats;
import dev.clockwise.topology.internal.document.Replication;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.RedactedAddress;
import java.math.BigDecimal;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The current version in a topology store. */
record ShowReport(String name, HistoryEntry entry) implements Report {

    @Override
    public void print(Terminal terminal) {
        Revision revision = entry.revision();
        terminal.println(Styled.bold(name));
        HistoryReport.printHeader(entry, terminal);
        terminal.println();
        printTopology(revision.topology(), terminal);
        revision.replication().ifPresent(replication -> printReplication(revision, replication, terminal));
        revision.next().ifPresent(next -> {
            terminal.println();
            terminal.println(Styled.bold("After the move:"));
            printTopology(next, terminal);
            terminal.println("If clockwise move is no longer running, rerun it, or cancel the move with clockwise"
                    + " move --cancel.");
        });
    }

    private static void printReplication(Revision revision, Replication replication, Terminal terminal) {
        terminal.println();
        terminal.println(ReplicationStatus.summary(revision));
        replication
                .notInSync()
                .forEach(member -> terminal.println(
                        "  ", Styled.warning(member.id() + " is " + ReplicationStatus.describe(member))));
        if (!revision.replicationFits()) {
            terminal.println(
                    Styled.warning("warning: " + Replication.MISMATCH_MESSAGE + ": " + Replication.MISMATCH_REMEDY));
        }
        ReplicationStatus.unavailable(revision)
                .ifPresent(keys ->
                        terminal.println(Styled.warning("warning: " + keys.problem() + ": " + keys.remedy(""))));
    }

    static void printTopology(Topology topology, Terminal terminal) {
        if (ClusterReference.isCluster(topology)) {
            terminal.println("epoch " + topology.epoch() + ", " + NamedTopology.describeNodes(topology));
            terminal.println("The cluster assigns its own slots. To list its primaries, use clockwise balance.");
            return;
        }
        List<String> options = PlacementFormats.options(topology.rule());
        terminal.println("epoch " + topology.epoch() + ", "
                + Formatting.plural(topology.nodes().size(), "node") + ", placement "
                + topology.rule().type()
                + (options.isEmpty() ? "" : " (" + String.join(", ", options) + ")")
                + (topology.replicas() > 1 ? ", " + Formatting.copies(topology.replicas()) : "")
                + (topology.databases() > 1 ? ", " + topology.databases() + " databases" : "")
                + (topology.isCache() ? ", cache" : ""));
        topology.sharding().ifPresent(sharding -> terminal.println(sharding.toString()));
        TextTable table = new TextTable("NODE", ">WEIGHT", "ZONE", "ADDRESS");
        for (Node node : topology.nodes()) {
            table.addRow(
                    node.id(),
                    node.weight().toPlainString(),
                    Objects.requireNonNullElse(node.zone(), "-"),
                    Objects.requireNonNullElse(RedactedAddress.of(node), "-"));
        }
        table.print(terminal);
    }

    private record Document(
            @Inline HistoryReport.EntryJson entry,
            @Inline TopologyJson topology,
            @Nullable TopologyJson next) {}

    @Override
    public Record toJson() {
        return new Document(
                HistoryReport.EntryJson.of(entry),
                TopologyJson.of(entry.revision().topology()),
                entry.revision().next().map(TopologyJson::of).orElse(null));
    }

    private record NodeJson(
            Node id,
            BigDecimal weight,
            @Nullable String zone,
            @Nullable String address) {}

    private record TopologyJson(
            long epoch,
            @Nullable String cluster,
            String rule,
            List<String> options,
            int replicas,
            int databases,
            boolean cache,
            @OmitIfNull @Nullable ShardingJson sharding,
            String placementFingerprint,
            List<NodeJson> nodes) {
        static TopologyJson of(Topology topology) {
            return new TopologyJson(
                    topology.epoch(),
                    NamedTopology.clusterUri(topology),
                    topology.rule().type(),
                    PlacementFormats.options(topology.rule()),
                    topology.replicas(),
                    topology.databases(),
                    topology.isCache(),
                    ShardingJson.of(topology),
                    topology.placementFingerprint().toString(),
                    topology.nodes().stream()
                            .map(node -> new NodeJson(node, node.weight(), node.zone(), RedactedAddress.of(node)))
                            .toList());
        }
    }
}
