package dev.clockwise.topology.document;

import dev.clockwise.CopyMovement;
import dev.clockwise.Method;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.placement.Arcs;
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

    private static final int MAX_EXACT_ARCS = 1 << 18;

    private KeyShares() {}

    /** Returns the share of the keys of which each node stores a copy, by node id. See {@link #storedMethod}. */
    public static Map<String, Share> storedByNode(Placement placement, int replicas) {
        Map<String, Share> stored = new HashMap<>();
        if (storedMethod(placement) == Method.EXACT) {
            CopyMovement unchanged = Movement.between(placement, placement).copies(replicas);
            unchanged.nodes().forEach(copies -> stored.put(copies.node().id(), copies.kept()));
        } else {
            byList(placement, replicas)
                    .forEach((ids, keys) -> ids.forEach(id -> stored.merge(id, Share.of(keys, SAMPLE), Share::plus)));
        }
        return stored;
    }

    /** Returns the method of {@link #storedByNode}: exact for up to 262,144 arcs or slots, and otherwise counted. */
    public static Method storedMethod(Placement placement) {
        boolean exact = placement.ownership() instanceof Arcs arcs && arcs.cells() <= MAX_EXACT_ARCS;
        return exact && Movement.isExact(placement, placement) ? Method.EXACT : Method.COUNTED;
    }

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
