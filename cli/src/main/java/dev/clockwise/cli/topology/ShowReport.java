package dev.clockwise.cli.topology;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.SyncState;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Table;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.document.Replication;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.json.Json;
import dev.clockwise.topology.json.PublicAddress;
import dev.clockwise.topology.text.Wording;
import java.util.List;
import java.util.Objects;

/** The present version of a store. */
record ShowReport(String name, HistoryEntry entry) implements Report {

    @Override
    public void print(Terminal terminal) {
        Revision revision = entry.revision();
        terminal.line(Styled.bold(name));
        HistoryReport.printHead(entry, terminal);
        terminal.line();
        printTopology(revision.topology(), terminal);
        revision.replication().ifPresent(section -> printReplication(revision, section, terminal));
        revision.next().ifPresent(next -> {
            terminal.line();
            terminal.line(Styled.bold("After the move:"));
            printTopology(next, terminal);
            terminal.line(
                    "If no clockwise move runs any more, start it again, or end the move with clockwise move --cancel.");
        });
    }

    private static void printReplication(Revision revision, Replication section, Terminal terminal) {
        terminal.line();
        terminal.line(SyncState.summary(revision));
        section.notInSync()
                .forEach(member -> terminal.line("  ", Styled.warning(member.id() + " is " + SyncState.of(member))));
        if (!revision.replicationFits()) {
            terminal.line(Styled.warning("warning: " + SyncState.MISFIT + ": " + SyncState.MISFIT_REMEDY));
        }
        SyncState.unavailable(revision)
                .ifPresent(
                        keys -> terminal.line(Styled.warning("warning: " + keys.problem() + ": " + keys.remedy(""))));
    }

    static void printTopology(Topology topology, Terminal terminal) {
        List<String> options = TopologyDocument.options(topology.rule());
        terminal.line("epoch " + topology.epoch() + ", "
                + Wording.plural(topology.nodes().size(), "node") + ", placement "
                + topology.rule().type()
                + (options.isEmpty() ? "" : " (" + String.join(", ", options) + ")")
                + (topology.replicas() > 1 ? ", " + Wording.copies(topology.replicas()) : ""));
        Table table = new Table("NODE", ">WEIGHT", "ZONE", "ADDRESS");
        for (Node node : topology.nodes()) {
            table.row(
                    node.id(),
                    node.weight().toPlainString(),
                    Objects.requireNonNullElse(node.zone(), "-"),
                    Objects.requireNonNullElse(PublicAddress.of(node), "-"));
        }
        table.print(terminal);
    }

    @Override
    public void write(Json json) {
        HistoryReport.writeHead(entry, json);
        writeTopology(entry.revision().topology(), json);
        json.objectOrNull("next", entry.revision().next().orElse(null), next -> writeTopology(next, json));
    }

    private static void writeTopology(Topology topology, Json json) {
        json.number("epoch", topology.epoch())
                .text("rule", topology.rule().type())
                .array("options", TopologyDocument.options(topology.rule()), json::text)
                .number("replicas", topology.replicas())
                .text("placementFingerprint", topology.placementFingerprint().toString())
                .objects(
                        "nodes",
                        topology.nodes(),
                        node -> json.node("id", node)
                                .weight("weight", node.weight())
                                .text("zone", node.zone())
                                .text("address", PublicAddress.of(node)));
    }
}
