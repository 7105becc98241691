package dev.clockwise.server.admin;

import dev.clockwise.Topology;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.server.admin.http.AdminEndpoint;
import dev.clockwise.server.admin.http.AdminResponse;
import dev.clockwise.server.admin.http.QueryParameters;
import dev.clockwise.server.admin.status.NodeSnapshot;
import dev.clockwise.server.admin.status.ServedCluster;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.internal.document.Replication;
import dev.clockwise.topology.internal.json.Json;
import dev.clockwise.topology.internal.json.RedactedAddress;
import java.util.List;
import java.util.Locale;

/**
 * The {@code /topology} endpoint. Returns the active topology document, without credentials, and the state of each
 * node.
 */
final class TopologyEndpoint implements AdminEndpoint {

    private final AdminContext context;

    TopologyEndpoint(AdminContext context) {
        this.context = context;
    }

    @Override
    public AdminResponse handle(QueryParameters query) throws InterruptedException {
        query.rejectUnknownParameters("cluster");
        ServedCluster cluster = context.select(query);
        Fleet fleet = cluster.fleet();
        RoutingTable table = fleet.table();
        Revision revision = table.revision();
        Topology topology = revision.topology();
        List<NodeSnapshot> states = NodeSnapshot.of(cluster, table);
        return AdminResponse.json(
                200,
                document -> writeReplication(document.text("cluster", cluster.name()), cluster, table)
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
                                () -> cluster.listener().staleValues().write(document))
                        .raw(
                                "document",
                                TopologyDocument.write(withoutCredentials(table.document()), DocumentFormat.JSON)));
    }

    private static Json writeReplication(Json document, ServedCluster cluster, RoutingTable table) {
        Replication replication = table.revision().replication().orElse(null);
        if (replication == null) {
            return document.nullField("replication");
        }
        ReplicationOptions options = cluster.fleet().options().replication();
        return document.object(
                "replication",
                () -> document.number("replicas", replication.replicas())
                        .text("acknowledge", options.acknowledge().name().toLowerCase(Locale.ROOT))
                        .number("minInSync", options.quorum(replication.tolerated() + 1))
                        .text("reads", options.reads().name().toLowerCase(Locale.ROOT))
                        .number("largestKey", options.largestKey())
                        .text("lostKeys", options.lostKeys().name().toLowerCase(Locale.ROOT))
                        .text("staleReads", options.refusesStaleReads() ? "refuse" : "allow")
                        .number("unavailableShare", cluster.monitor().health().shareWithoutInSyncCopy())
                        .text("problem", cluster.router().replicationMeter().problem()));
    }

    private static Revision withoutCredentials(Revision revision) {
        return new Revision(
                revision.version(),
                withoutCredentials(revision.topology()),
                revision.state(),
                revision.next().map(TopologyEndpoint::withoutCredentials),
                revision.deadline(),
                revision.held(),
                revision.replication());
    }

    private static Topology withoutCredentials(Topology topology) {
        return topology.withRuleAndNodes(
                topology.rule(),
                topology.nodes().stream()
                        .map(node -> node.withAddress(RedactedAddress.of(node)))
                        .toList());
    }
}
