package dev.clockwise.server.admin;

import dev.clockwise.Explanation;
import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.internal.membership.Holder;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.route.ReplicaSet;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.server.admin.http.AdminEndpoint;
import dev.clockwise.server.admin.http.AdminResponse;
import dev.clockwise.server.admin.http.BadQueryException;
import dev.clockwise.server.admin.http.QueryParameters;
import dev.clockwise.server.admin.status.NodeSnapshot;
import dev.clockwise.server.admin.status.NodeStateJson;
import dev.clockwise.server.admin.status.ServedCluster;
import dev.clockwise.server.json.ExplanationJson;
import dev.clockwise.server.json.Inline;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@code /explain} endpoint. Returns the lookup steps for a key, as in {@code clockwise explain --json}, and the
 * live state of the key's nodes.
 */
final class ExplainEndpoint implements AdminEndpoint {

    private static final String USAGE =
            "use /explain?key=user:42 (percent-encode binary bytes, as in %ff) or keyBase64=dXNlcjo0Mg==";
    private static final int MAX_KEY_BYTES = 64 << 10;

    private record Reply(@Inline ExplanationJson explanation, Routing router) {}

    private record Routing(
            @Nullable Copies replication,
            String version,
            String cluster,
            long epoch,
            String policy,
            @Nullable String servedBy,
            List<Owner> owners) {}

    private record Copies(Node primary, int replicas, int inSync, int minInSync) {}

    private record Owner(Node node, @Inline NodeStateJson state) {}

    private final AdminContext context;
    private final boolean includeConnections;

    /** Creates the endpoint. The event loops are queried only if {@code includeConnections} is set. */
    ExplainEndpoint(AdminContext context, boolean includeConnections) {
        this.context = context;
        this.includeConnections = includeConnections;
    }

    @Override
    public AdminResponse handle(QueryParameters query) throws InterruptedException {
        query.rejectUnknownParameters("cluster", "key", "keyBase64", "copies");
        byte[] key = parseKey(query);
        ServedCluster cluster = context.select(query);
        RoutingTable table = cluster.fleet().table();
        int copies = query.positiveInt("copies", table.topology().replicas(), Topology.MAX_REPLICAS);
        Explanation explanation = table.placement().advanced().explain(key, copies);
        Map<String, NodeSnapshot> statesById = new HashMap<>();
        for (NodeSnapshot nodeState :
                includeConnections ? NodeSnapshot.of(cluster, table) : NodeSnapshot.fromHealthChecks(cluster, table)) {
            statesById.put(nodeState.node().id(), nodeState);
        }
        Routing routing = new Routing(
                replication(cluster, table, key),
                context.version(),
                cluster.name(),
                table.topology().epoch(),
                cluster.fleet().options().policy().word(),
                servedBy(cluster.router().selectReadNode(table, key), statesById),
                explanation.owners().stream()
                        .flatMap(owner -> Stream.ofNullable(statesById.get(owner.id())))
                        .map(state -> new Owner(state.node(), NodeStateJson.of(state)))
                        .toList());
        return AdminResponse.json(200, new Reply(ExplanationJson.of(explanation), routing));
    }

    private static @Nullable Copies replication(ServedCluster cluster, RoutingTable table, byte[] key) {
        Membership membership = table.membership();
        if (membership == null) {
            return null;
        }
        ReplicaSet replicaSet = new ReplicaSet().load(membership, key);
        Holder primary = replicaSet.primary();
        return new Copies(
                primary == null ? Node.NONE : primary.node(),
                replicaSet.copyCount(),
                replicaSet.inSyncCount(),
                cluster.fleet().options().replication().quorum(replicaSet.copyCount()));
    }

    /**
     * Returns the id of {@code server}, the node selected for reads of the key, or null if there is no such node or it
     * is unreachable.
     */
    private static @Nullable String servedBy(Node server, Map<String, NodeSnapshot> statesById) {
        NodeSnapshot state = server.isNone() ? null : statesById.get(server.id());
        return state == null || !state.isUp() ? null : server.id();
    }

    /** Extracts the key from the {@code key} or {@code keyBase64} parameter. */
    static byte[] parseKey(QueryParameters query) {
        byte[] rawKey = query.bytesOf("key");
        String base64Key = query.text("keyBase64");
        if ((rawKey == null) == (base64Key == null)) {
            throw new BadQueryException("the query must have exactly one of key and keyBase64 (had "
                    + (rawKey == null ? "none" : "both") + "): " + USAGE);
        }
        byte[] key = rawKey != null ? rawKey : decodeBase64(String.valueOf(base64Key));
        if (key.length > MAX_KEY_BYTES) {
            throw new BadQueryException(
                    "the key must have at most " + MAX_KEY_BYTES + " bytes (had " + key.length + ")");
        }
        return key;
    }

    private static byte[] decodeBase64(String text) {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new BadQueryException("keyBase64 must be valid Base64 (" + e.getMessage() + "): " + USAGE, e);
        }
    }
}
