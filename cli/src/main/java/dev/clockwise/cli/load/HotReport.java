package dev.clockwise.cli.load;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The figures of several routers, added up.
 *
 * @param routers how many were asked
 * @param keys the ten busiest and all that are hot, the busiest first
 */
public record HotReport(int routers, List<NodeLoad> nodes, List<BusyKey> keys) {

    private static final int BUSIEST = 10;

    /**
     * The load of a node, in commands a second.
     *
     * @param commands what clients ask of its keys, from samples
     * @param sent what went to it between two answers, counted
     */
    public record NodeLoad(String id, double commands, double sent) {}

    /** Both lists have an answer of each router, in the same order. */
    public static HotReport of(List<RouterLoad> before, List<RouterLoad> now) {
        Map<String, NodeLoad> nodes = new LinkedHashMap<>();
        for (int i = 0; i < now.size(); i++) {
            RouterLoad first = before.get(i);
            RouterLoad last = now.get(i);
            last.rates()
                    .forEach((id, rate) -> nodes.merge(
                            id,
                            new NodeLoad(id, rate, sent(id, first, last)),
                            (a, b) -> new NodeLoad(id, a.commands() + b.commands(), a.sent() + b.sent())));
        }
        List<BusyKey> keys = now.stream()
                .flatMap(router -> router.keys().stream())
                .map(BusyKey::digest)
                .distinct()
                .map(digest -> sum(digest, now))
                .sorted(Comparator.comparingDouble(BusyKey::commands).reversed())
                .toList();
        return new HotReport(
                now.size(),
                List.copyOf(nodes.values()),
                IntStream.range(0, keys.size())
                        .filter(i -> i < BUSIEST || keys.get(i).hotSince() != null)
                        .mapToObj(keys::get)
                        .toList());
    }

    private static double sent(String node, RouterLoad first, RouterLoad last) {
        double calls = last.sent().getOrDefault(node, 0.0) - first.sent().getOrDefault(node, 0.0);
        long millis = Duration.between(first.time(), last.time()).toMillis();
        return calls <= 0 || millis <= 0 ? 0 : 1000 * calls / millis;
    }

    private static Stream<BusyKey> find(String digest, RouterLoad router) {
        return router.keys().stream().filter(key -> key.digest().equals(digest));
    }

    /** The key is hot if a router finds it so. If one sees many writes, no cache helps. */
    private static BusyKey sum(String digest, List<RouterLoad> routers) {
        List<BusyKey> seen =
                routers.stream().flatMap(router -> find(digest, router)).toList();
        BusyKey named =
                seen.stream().filter(key -> key.name() != null).findFirst().orElse(seen.get(0));
        double reads = seen.stream().mapToDouble(BusyKey::reads).sum();
        double writes = seen.stream().mapToDouble(BusyKey::writes).sum();
        double atNode =
                routers.stream().mapToDouble(router -> atNode(named, router)).sum();
        List<String> remedies = seen.stream().map(BusyKey::remedy).toList();
        Instant since = seen.stream()
                .flatMap(key -> Stream.ofNullable(key.hotSince()))
                .min(Comparator.naturalOrder())
                .orElse(null);
        return new BusyKey(
                named.name(),
                named.length(),
                digest,
                named.node(),
                reads,
                writes,
                atNode == 0 ? 0 : Math.min(1, (reads + writes) / atNode),
                since,
                Stream.of(BusyKey.SUB_KEYS, BusyKey.NEAR_CACHE)
                        .filter(remedies::contains)
                        .findFirst()
                        .orElse(named.remedy()),
                seen.stream().anyMatch(BusyKey::cached));
    }

    /** The load of a key's node in one router, over the time in which that router has measured the key. */
    private static double atNode(BusyKey key, RouterLoad router) {
        return find(key.digest(), router)
                .filter(own -> own.partOfNode() > 0)
                .mapToDouble(own -> own.commands() / own.partOfNode())
                .findFirst()
                .orElse(router.rates().getOrDefault(key.node(), 0.0));
    }

    public List<BusyKey> hot() {
        return keys.stream().filter(key -> key.hotSince() != null).toList();
    }
}
