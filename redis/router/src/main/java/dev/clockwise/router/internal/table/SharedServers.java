package dev.clockwise.router.internal.table;

import dev.clockwise.Node;
import dev.clockwise.router.internal.resharding.MovingKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Groups the nodes that have the same {@linkplain MovingKeys#server server address}. The first node of each group
 * represents the server. Immutable and thread-safe.
 */
public final class SharedServers {

    private final Map<Node, Node> representatives = new HashMap<>();

    SharedServers(List<Node> nodes) {
        Map<String, Node> byServer = new HashMap<>();
        for (Node node : nodes) {
            Node first = byServer.putIfAbsent(MovingKeys.server(node), node);
            if (first != null && !first.equals(node)) {
                representatives.put(node, first);
            }
        }
    }

    /** Returns the node that represents a node's server, which is usually the node itself. */
    public Node representativeOf(Node node) {
        return representatives.getOrDefault(node, node);
    }

    /** Returns those of the nodes that represent their servers. */
    public List<Node> representativesIn(List<Node> nodes) {
        return representatives.isEmpty()
                ? nodes
                : nodes.stream()
                        .filter(node -> !representatives.containsKey(node))
                        .toList();
    }
}
