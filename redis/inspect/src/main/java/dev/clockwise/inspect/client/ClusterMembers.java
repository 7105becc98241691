package dev.clockwise.inspect.client;

import dev.clockwise.Node;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.router.node.NodeOptions;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The servers that a {@link NodeClientFactory} treats as members of a Redis Cluster.
 *
 * @param servers their {@linkplain MovingKeys#server addresses}
 * @param tls applies the TLS settings of the cluster's URI
 */
public record ClusterMembers(Set<String> servers, UnaryOperator<NodeOptions> tls) {
    public static final ClusterMembers NONE = new ClusterMembers(Set.of(), UnaryOperator.identity());

    public static ClusterMembers of(List<Node> nodes, UnaryOperator<NodeOptions> tls) {
        return new ClusterMembers(nodes.stream().map(MovingKeys::server).collect(Collectors.toSet()), tls);
    }

    boolean contains(Node node) {
        return !servers.isEmpty() && servers.contains(MovingKeys.server(node));
    }
}
