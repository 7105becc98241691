package dev.clockwise;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Generates workers, and finds their best assignment by exhaustive search. */
final class TestWorkers {

    private TestWorkers() {}

    static List<String> ids(int count) {
        return IntStream.range(0, count).mapToObj(i -> "w" + i).toList();
    }

    static Map<String, Integer> randomWeights(SplittableRandom random, int maxWorkers) {
        int maxWeight = List.of(1, 5, 1_000_000_000).get(random.nextInt(3));
        Map<String, Integer> weights = new LinkedHashMap<>();
        random.ints(random.nextInt(2 * maxWorkers), 0, maxWorkers)
                .forEach(i -> weights.put("w" + i, random.nextInt(maxWeight + 1)));
        weights.put("w" + random.nextInt(maxWorkers), 1);
        return weights;
    }

    static long totalWeight(Map<String, Integer> weights) {
        return weights.values().stream().mapToLong(Integer::longValue).sum();
    }

    /** Tries every way to round the shares, and returns the most partitions that can stay with their workers. */
    static long maxKept(List<String> previousOwners, int count, Map<String, Integer> weights) {
        long total = totalWeight(weights);
        long max = 0;
        for (int roundUps = 0; roundUps < 1 << weights.size(); roundUps++) {
            long assigned = 0;
            long kept = 0;
            int bit = 0;
            for (Map.Entry<String, Integer> worker : weights.entrySet()) {
                long quota = ((long) count * worker.getValue() + ((roundUps >> bit++) & 1) * (total - 1)) / total;
                assigned += quota;
                kept += Math.min(quota, Collections.frequency(previousOwners, worker.getKey()));
            }
            max = assigned == count ? Math.max(max, kept) : max;
        }
        return max;
    }
}
