package dev.clockwise.topology.document;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Estimates the share of keys whose preference list (the nodes that store the key) matches a condition, by sampling
 * 100,000 generated keys. Stateless.
 */
public final class KeyShares {
    /** The number of generated keys. */
    public static final int SAMPLE = 100_000;

    private KeyShares() {}

    /** Returns the share of the keys whose preference list, given as node ids, satisfies a condition. */
    public static double count(Placement placement, int replicas, Predicate<List<String>> condition) {
        return count(byList(placement, replicas), condition);
    }

    /** Returns the share of matching keys, given counts from {@link #byList}. */
    public static double count(Map<List<String>, Integer> keysByList, Predicate<List<String>> condition) {
        return keysByList.entrySet().stream()
                        .filter(entry -> condition.test(entry.getKey()))
                        .mapToDouble(Map.Entry::getValue)
                        .sum()
                / SAMPLE;
    }

    /** Returns the number of generated keys for each preference list. */
    public static Map<List<String>, Integer> byList(Placement placement, int replicas) {
        Map<List<String>, Integer> keysByList = new HashMap<>();
        Node[] owners = new Node[replicas];
        for (int i = 0; i < SAMPLE; i++) {
            byte[] key = ("key:" + i).getBytes(StandardCharsets.US_ASCII);
            int copies = placement.owners(key, 0, key.length, owners);
            keysByList.merge(Arrays.stream(owners, 0, copies).map(Node::id).toList(), 1, Integer::sum);
        }
        return keysByList;
    }
}
