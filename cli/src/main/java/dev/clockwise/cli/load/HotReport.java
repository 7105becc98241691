package dev.clockwise.cli.load;

import dev.clockwise.server.admin.status.BusyKey;
import dev.clockwise.server.admin.status.RouterLoad;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Node and key load, aggregated over several routers. This is also the output of {@code hot --json}.
 *
 * @param routers the number of routers queried
 * @param keys the ten busiest keys plus all hot keys, busiest first
 */
public record HotReport(int routers, List<NodeLoad> nodes, List<BusyKey> keys) {

    private static final int TOP_KEYS = 10;

    /**
     * The load of a node, in commands per second.
     *
     * @param commandsPerSecond the sampled rate of client commands for the node's keys
     * @param sentPerSecond the exact rate of requests sent to the node
     */
    public record NodeLoad(String id, double commandsPerSecond, double sentPerSecond) {}

    /** Builds a report from two samples. Both lists must have one entry per router, in the same order. */
    public static HotReport of(List<RouterLoad> before, List<RouterLoad> after) {
        Map<String, NodeLoad> nodes = new LinkedHashMap<>();
        for (int i = 0; i < after.size(); i++) {
            RouterLoad first = before.get(i);
            RouterLoad last = after.get(i);
            last.nodes()
                    .forEach(node -> nodes.merge(
                            node.id(),
                            new NodeLoad(node.id(), node.commandsPerSecond(), sentRate(node, first, last.time())),
                            (a, b) -> new NodeLoad(
                                    a.id(),
                                    a.commandsPerSecond() + b.commandsPerSecond(),
                                    a.sentPerSecond() + b.sentPerSecond())));
        }
        List<BusyKey> keys = after.stream()
                .flatMap(router -> router.keys().stream())
                .map(BusyKey::digest)
                .distinct()
                .map(digest -> aggregate(digest, after))
                .sorted(Comparator.comparingDouble(BusyKey::commandsPerSecond).reversed())
                .toList();
        return new HotReport(
                after.size(),
                List.copyOf(nodes.values()),
                IntStream.range(0, keys.size())
                        .filter(i -> i < TOP_KEYS || keys.get(i).hotSince() != null)
                        .mapToObj(keys::get)
                        .toList());
    }

    private static double sentRate(RouterLoad.NodeLoad node, RouterLoad first, Instant now) {
        double requests = node.sent()
                - first.node(node.id()).map(RouterLoad.NodeLoad::sent).orElse(0L);
        long millis = Duration.between(first.time(), now).toMillis();
        return requests <= 0 || millis <= 0 ? 0 : 1000 * requests / millis;
    }

    private static Stream<BusyKey> find(String digest, RouterLoad router) {
        return router.keys().stream().filter(key -> key.digest().equals(digest));
    }

    /**
     * Aggregates one key over all routers. The key is hot if it is hot on any router. If any router recommends
     * splitting it, that takes precedence over caching.
     */
    private static BusyKey aggregate(String digest, List<RouterLoad> routerLoads) {
        List<BusyKey> reports =
                routerLoads.stream().flatMap(router -> find(digest, router)).toList();
        BusyKey named =
                reports.stream().filter(key -> key.name() != null).findFirst().orElse(reports.get(0));
        double reads = reports.stream().mapToDouble(BusyKey::readsPerSecond).sum();
        double writes = reports.stream().mapToDouble(BusyKey::writesPerSecond).sum();
        double nodeRate = routerLoads.stream()
                .mapToDouble(router -> nodeRate(named, router))
                .sum();
        List<String> remedies = reports.stream().map(BusyKey::remedy).toList();
        Instant since = reports.stream()
                .flatMap(key -> Stream.ofNullable(key.hotSince()))
                .min(Comparator.naturalOrder())
                .orElse(null);
        return new BusyKey(
                named.key(),
                named.keyBase64(),
                named.keyLength(),
                digest,
                named.node(),
                reads + writes,
                reads,
                writes,
                nodeRate == 0 ? 0 : Math.min(1, (reads + writes) / nodeRate),
                since,
                Stream.of(BusyKey.SUB_KEYS, BusyKey.NEAR_CACHE)
                        .filter(remedies::contains)
                        .findFirst()
                        .orElse(named.remedy()),
                reports.stream().anyMatch(BusyKey::cached));
    }

    /** Returns the load of the key's node on one router, over the same period in which that router measured the key. */
    private static double nodeRate(BusyKey key, RouterLoad router) {
        return find(key.digest(), router)
                .filter(reported -> reported.partOfNode() > 0)
                .mapToDouble(reported -> reported.commandsPerSecond() / reported.partOfNode())
                .findFirst()
                .orElseGet(() -> router.node(key.node())
                        .map(RouterLoad.NodeLoad::commandsPerSecond)
                        .orElse(0.0));
    }

    public List<BusyKey> hotKeys() {
        return keys.stream().filter(key -> key.hotSince() != null).toList();
    }
}
