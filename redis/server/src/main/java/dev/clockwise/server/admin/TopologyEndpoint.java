package dev.clockwise.server.admin;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.server.admin.http.AdminEndpoint;
import dev.clockwise.server.admin.http.AdminResponse;
import dev.clockwise.server.admin.http.QueryParameters;
import dev.clockwise.server.admin.status.NodeSnapshot;
import dev.clockwise.server.admin.status.NodeStateJson;
import dev.clockwise.server.admin.status.ServedCluster;
import dev.clockwise.server.json.FingerprintsJson;
import dev.clockwise.server.json.Inline;
import dev.clockwise.server.json.Json;
import dev.clockwise.server.json.StaleValuesJson;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.internal.text.RedactedAddress;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The {@code /topology} endpoint. Returns the active topology document, without credentials, and the state of each
 * node.
 */
final class TopologyEndpoint implements AdminEndpoint {

    private record Reply(
            String cluster,
            @Nullable ReplicationJson replication,
            long version,
            long epoch,
            String state,
            long longestWaitMillis,
            @Nullable String storeAway,
            @Nullable String refused,
            @Inline FingerprintsJson fingerprints,
            List<NodeJson> nodes,
            StaleValuesJson oldValues,
            Json.Raw document) {}

    private record ReplicationJson(
            int replicas,
            String acknowledge,
            int minInSync,
            String reads,
            long largestKey,
            String lostKeys,
            String staleReads,
            double unavailableShare,
            @Nullable String problem) {}

    private record NodeJson(Node id, @Inline NodeStateJson state) {}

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
        return AdminResponse.json(
                200,
                new Reply(
                        cluster.name(),
                        replication(cluster, table),
                        revision.version(),
                        topology.epoch(),
                        revision.state().word(),
                        fleet.waits().longest().toMillis(),
                        fleet.storeAway(),
                        fleet.refusal(),
                        FingerprintsJson.of(topology),
                        NodeSnapshot.of(cluster, table).stream()
                                .map(state -> new NodeJson(state.node(), NodeStateJson.of(state)))
                                .toList(),
                        StaleValuesJson.of(cluster.listener().staleValues()),
                        new Json.Raw(
                                TopologyDocument.write(withoutCredentials(table.document()), DocumentFormat.JSON))));
    }

    private static @Nullable ReplicationJson replication(ServedCluster cluster, RoutingTable table) {
        ReplicationOptions options = cluster.fleet().options().replication();
        return table.revision()
                .replication()
                .map(replication -> new ReplicationJson(
                        replication.replicas(),
                        options.acknowledge().name().toLowerCase(Locale.ROOT),
                        options.quorum(replication.tolerated() + 1),
                        options.reads().name().toLowerCase(Locale.ROOT),
                        options.largestKey(),
                        options.lostKeys().name().toLowerCase(Locale.ROOT),
                        options.refusesStaleReads() ? "refuse" : "allow",
                        cluster.monitor().health().shareWithoutInSyncCopy(),
                        cluster.router().replicationMeter().problem()))
                .orElse(null);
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
