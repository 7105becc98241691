package dev.clockwise.server.admin;

import dev.clockwise.Topology;
import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Replication;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.json.Json;
import dev.clockwise.topology.json.PublicAddress;
import java.util.List;
import java.util.Locale;

/** The topology that holds: its document without the secrets in addresses, and how its nodes stand. */
final class TopologyPage implements Page {

    private final Served served;

    TopologyPage(Served served) {
        this.served = served;
    }

    @Override
    public Answer answer(Query query) throws InterruptedException {
        query.allow("cluster");
        ServedCluster cluster = served.asked(query);
        Fleet fleet = cluster.fleet();
        RoutingTable table = fleet.table();
        Revision revision = table.revision();
        Topology topology = revision.topology();
        List<NodeFacts> states = NodeFacts.of(cluster, table);
        return Answer.json(
                200,
                document -> replication(document.text("cluster", cluster.name()), cluster, table)
                        .number("version", revision.version())
                        .number("epoch", topology.epoch())
                        .text("state", revision.state().word())
                        .number("longestWaitMillis", fleet.waits().longest().toMillis())
                        .text("storeAway", fleet.storeAway())
                        .text("refused", fleet.refusal())
                        .fingerprints(topology)
                        .objects("nodes", states, state -> {
                            document.text("id", state.node().id());
                            state.write(document);
                        })
                        .object(
                                "oldValues",
                                () -> cluster.listener().oldValues().write(document))
                        .raw("document", TopologyDocument.write(shown(revision), DocumentFormat.JSON)));
    }

    private static Json replication(Json document, ServedCluster cluster, RoutingTable table) {
        Replication section = table.revision().replication().orElse(null);
        if (section == null) {
            return document.nothing("replication");
        }
        ReplicationOptions options = cluster.fleet().options().replication();
        return document.object(
                "replication",
                () -> document.number("replicas", section.replicas())
                        .text("acknowledge", options.acknowledge().name().toLowerCase(Locale.ROOT))
                        .number("minInSync", options.quorum(section.tolerated() + 1))
                        .text("reads", options.reads().name().toLowerCase(Locale.ROOT))
                        .number("largestKey", options.largestKey())
                        .text("lostKeys", options.lostKeys().name().toLowerCase(Locale.ROOT))
                        .number("unavailableShare", cluster.monitor().health().withoutCopy())
                        .text("problem", cluster.router().replication().problem()));
    }

    private static Revision shown(Revision revision) {
        return new Revision(
                revision.version(),
                shown(revision.topology()),
                revision.state(),
                revision.next().map(TopologyPage::shown),
                revision.deadline(),
                revision.held(),
                revision.replication());
    }

    private static Topology shown(Topology topology) {
        return Topology.of(
                        topology.rule(),
                        topology.nodes().stream()
                                .map(node -> node.withAddress(PublicAddress.of(node)))
                                .toList())
                .withReplicas(topology.replicas())
                .withEpoch(topology.epoch());
    }
}
