package dev.clockwise.server.admin;

import dev.clockwise.router.hot.NearCache;
import dev.clockwise.router.hot.NearCacheMeter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * What is known of a cluster's hot keys when its metrics are asked for. Keys go by rank, so no label holds a name and the
 * series are bounded.
 *
 * @param keys the busiest first
 * @param nodeRates commands a second, by the id of the node
 * @param meter all zero without a near cache
 */
record HotKeyScrape(List<KeyFacts> keys, Map<String, Double> nodeRates, NearCacheMeter meter) {

    private static final int RANKS = 10;

    static HotKeyScrape of(ServedCluster cluster) {
        NearCache cache = cluster.router().nearCache();
        return new HotKeyScrape(
                KeyFacts.of(cluster, Integer.MAX_VALUE),
                cluster.listener().hotKeys().nodeRates(),
                cache == null ? new NearCacheMeter() : cache.meter());
    }

    long hot() {
        return keys.stream().filter(key -> key.load().hotFor() != null).count();
    }

    /** Gives a value for each rank; 0 where no key has it. */
    void byRank(Family.Values out, ToDoubleFunction<KeyFacts> value) {
        for (int i = 0; i < RANKS; i++) {
            out.put(i < keys.size() ? value.applyAsDouble(keys.get(i)) : 0, "rank", Integer.toString(i + 1));
        }
    }

    /** Gives 1 with the node and the remedy of each rank; 0 where no key has it. */
    void labels(Family.Values out) {
        for (int i = 0; i < RANKS; i++) {
            String rank = Integer.toString(i + 1);
            if (i < keys.size()) {
                KeyFacts key = keys.get(i);
                out.put(1, "rank", rank, "node", key.load().node(), "remedy", key.remedy());
            } else {
                out.put(0, "rank", rank, "node", "", "remedy", "none");
            }
        }
    }

    static double hotSeconds(KeyFacts key) {
        Duration time = key.load().hotFor();
        return time == null ? 0 : time.toNanos() / 1e9;
    }
}
