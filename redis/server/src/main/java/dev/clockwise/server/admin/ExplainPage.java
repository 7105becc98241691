package dev.clockwise.server.admin;

import dev.clockwise.Explanation;
import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.fleet.Holder;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.ReplicaSet;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.topology.json.ExplanationJson;
import dev.clockwise.topology.json.Json;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The whole way of a key, as {@code clockwise explain --json} reports it, and how the nodes of its list stand. */
final class ExplainPage implements Page {

    private static final String USAGE = "name a key: /explain?key=user:42, bytes as %ff, or keyBase64=dXNlcjo0Mg==";
    private static final int LONGEST_KEY = 64 << 10;

    private final Served served;
    private final boolean connections;

    /** Without {@code connections} it takes no time from an event loop. */
    ExplainPage(Served served, boolean connections) {
        this.served = served;
        this.connections = connections;
    }

    @Override
    public Answer answer(Query query) throws InterruptedException {
        query.allow("cluster", "key", "keyBase64", "copies");
        byte[] key = key(query);
        ServedCluster cluster = served.asked(query);
        RoutingTable table = cluster.fleet().table();
        int copies = query.whole("copies", table.topology().replicas(), Topology.MAX_REPLICAS);
        Explanation explanation = table.placement().explain(key, copies);
        Map<String, NodeFacts> facts = new HashMap<>();
        for (NodeFacts each : connections ? NodeFacts.of(cluster, table) : NodeFacts.byHealth(cluster, table)) {
            facts.put(each.node().id(), each);
        }
        List<NodeFacts> states = explanation.owners().stream()
                .flatMap(owner -> Stream.ofNullable(facts.get(owner.id())))
                .toList();
        return Answer.json(200, document -> {
            ExplanationJson.write(document, explanation);
            document.object(
                    "router",
                    () -> replication(document, cluster, table, key)
                            .text("version", served.version())
                            .text("cluster", cluster.name())
                            .number("epoch", table.topology().epoch())
                            .text("policy", cluster.fleet().options().policy().word())
                            .text("servedBy", servedBy(cluster.router().server(table, key), facts))
                            .objects("owners", states, state -> {
                                document.text("node", state.node().id());
                                state.write(document);
                            }));
        });
    }

    private static Json replication(Json document, ServedCluster cluster, RoutingTable table, byte[] key) {
        Membership membership = table.membership();
        if (membership == null) {
            return document.nothing("replication");
        }
        ReplicaSet set = new ReplicaSet().load(membership, key);
        Holder primary = set.primary();
        return document.object(
                "replication",
                () -> document.node("primary", primary == null ? Node.NONE : primary.node())
                        .number("replicas", set.copies())
                        .number("inSync", set.inSync())
                        .number(
                                "minInSync",
                                cluster.fleet().options().replication().quorum(set.copies())));
    }

    /** The id of the node that the key's reads go to now; null if it cannot be reached. */
    private static @Nullable String servedBy(Node server, Map<String, NodeFacts> facts) {
        NodeFacts of = server.isNone() ? null : facts.get(server.id());
        return of == null || !of.isUp() ? null : server.id();
    }

    /** The key that a query names. */
    static byte[] key(Query query) {
        byte[] plain = query.bytesOf("key");
        String coded = query.text("keyBase64");
        if ((plain == null) == (coded == null)) {
            throw new BadQueryException("the query must have one of key and keyBase64 (had "
                    + (plain == null ? "none" : "both") + "): " + USAGE);
        }
        byte[] key = plain != null ? plain : decoded(String.valueOf(coded));
        if (key.length > LONGEST_KEY) {
            throw new BadQueryException(
                    "a key must have at most " + LONGEST_KEY + " bytes (had " + key.length + "): ask for another");
        }
        return key;
    }

    private static byte[] decoded(String text) {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new BadQueryException("keyBase64 must be base 64 (" + e.getMessage() + "): " + USAGE, e);
        }
    }
}
