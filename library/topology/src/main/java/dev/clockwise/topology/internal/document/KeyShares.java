package dev.clockwise.topology.internal.document;

import dev.clockwise.Method;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.ShardPrefix;
import dev.clockwise.Sharding;
import dev.clockwise.Share;
import dev.clockwise.Topology;
import dev.clockwise.internal.placement.Arcs;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.internal.placement.KeyMeasure;
import dev.clockwise.internal.placement.Ownership;
import dev.clockwise.topology.internal.text.Formatting;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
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
            Arcs arcs = (Arcs) Ownership.of(placement);
            List<Share> shares = KeyMeasure.of(placement.advanced().keyHash()).storedShares(arcs, replicas);
            for (int node = 0; node < shares.size(); node++) {
                stored.put(arcs.nodes().get(node).id(), shares.get(node));
            }
        } else {
            Map<String, int[]> keysById = new HashMap<>();
            forEachSampledList(
                    placement,
                    replicas,
                    list -> list.forEach(node -> keysById.computeIfAbsent(node.id(), id -> new int[1])[0]++));
            keysById.forEach((id, keys) -> stored.put(id, Share.of(keys[0], SAMPLE)));
        }
        return stored;
    }

    /** Returns the method of {@link #storedByNode}: exact for up to 262,144 arcs or slots, and otherwise counted. */
    public static Method storedMethod(Placement placement) {
        boolean exact = Ownership.of(placement) instanceof Arcs arcs && arcs.cells() <= MAX_EXACT_ARCS;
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

    /**
     * Returns a generated key. With {@link Sharding}, the keys have shard prefixes, except for key 0. It represents the
     * unsharded keys, so that a share is never 0 while they are affected.
     */
    public static byte[] sampleKey(Placement placement, int index) {
        byte[] prefix = {};
        Sharding sharding = placement.topology().sharding().orElse(null);
        if (sharding != null) {
            List<ShardPrefix> prefixes = sharding.allPrefixes();
            List<String> tagPrefixes = placement.advanced().keyHash().tagPrefixes();
            if (index == 0 || (prefixes.isEmpty() && tagPrefixes.isEmpty())) {
                return Sharding.unshardedKey();
            }
            prefix = prefixes.isEmpty()
                    ? tagPrefixes.get(index % tagPrefixes.size()).getBytes(StandardCharsets.US_ASCII)
                    : prefixes.get(index % prefixes.size()).bytes();
        }
        return (new String(prefix, StandardCharsets.ISO_8859_1) + "key:" + index).getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Describes the keys whose preference list satisfies a condition, such as "12.5 % of the keys". */
    public static String describe(Placement placement, int replicas, Predicate<List<String>> condition) {
        List<String> unsharded = InternalPlacement.of(placement).unshardedOwners(replicas).stream()
                .map(Node::id)
                .toList();
        return describe(
                placement.topology(),
                count(placement, replicas, condition),
                !unsharded.isEmpty() && condition.test(unsharded));
    }

    /** Describes a share of the sharded keys, and the unsharded keys if they are affected too. */
    public static String describe(Topology topology, double share, boolean includesUnsharded) {
        return Formatting.percent(share)
                + (topology.sharding().isEmpty() ? " of the keys" : " of the sharded keys")
                + (includesUnsharded ? " and all unsharded keys" : "");
    }

    /** Returns the number of generated keys for each preference list. */
    public static Map<List<String>, Integer> byList(Placement placement, int replicas) {
        Map<List<String>, Integer> keysByList = new HashMap<>();
        forEachSampledList(
                placement,
                replicas,
                list -> keysByList.merge(list.stream().map(Node::id).toList(), 1, Integer::sum));
        return keysByList;
    }

    private static void forEachSampledList(Placement placement, int replicas, Consumer<List<Node>> action) {
        for (int i = 0; i < SAMPLE; i++) {
            action.accept(placement.owners(sampleKey(placement, i), replicas));
        }
    }
}
