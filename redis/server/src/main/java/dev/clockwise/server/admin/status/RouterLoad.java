package dev.clockwise.server.admin.status;

import dev.clockwise.Node;
import dev.clockwise.server.hot.HotKeyOptions;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The response of {@code /hot}: the load of each node, and the busiest keys.
 *
 * @param time the time of the response, on the router's clock
 * @param names whether key names are {@code shown} or {@code hidden}
 */
public record RouterLoad(
        String cluster,
        Instant time,
        boolean detect,
        String names,
        boolean nearCache,
        List<NodeLoad> nodes,
        List<BusyKey> keys) {

    /**
     * The load of a node.
     *
     * @param commandsPerSecond the sampled rate of client commands for the node's keys
     * @param sent the cumulative number of requests sent to the node
     */
    public record NodeLoad(String id, double commandsPerSecond, long sent) {}

    public RouterLoad {
        nodes = List.copyOf(nodes);
    }

    public static RouterLoad of(ServedCluster cluster, int maxKeys) {
        HotKeyOptions options = cluster.listener().hotKeyOptions();
        Map<String, Double> rates = cluster.listener().hotKeys().nodeRates();
        Map<String, Long> sent = NodeCounts.of(cluster.fleet()).stream()
                .collect(Collectors.toMap(NodeCounts::node, NodeCounts::keyedRequests));
        List<NodeLoad> nodes = cluster.fleet().table().topology().nodes().stream()
                .map(Node::id)
                .map(id -> new NodeLoad(id, BusyKey.roundRate(rates.getOrDefault(id, 0.0)), sent.getOrDefault(id, 0L)))
                .toList();
        return new RouterLoad(
                cluster.name(),
                Instant.now().truncatedTo(ChronoUnit.MILLIS),
                options.detect(),
                cluster.showsKeyNames() ? "shown" : "hidden",
                options.nearCache() != null,
                nodes,
                BusyKey.of(cluster, maxKeys));
    }

    public Optional<NodeLoad> node(String id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
    }
}
