package dev.clockwise.bench;

import dev.clockwise.bench.contender.Contender;
import dev.clockwise.bench.contender.ContenderType;
import java.util.IdentityHashMap;
import java.util.OptionalDouble;
import java.util.SplittableRandom;

/**
 * The balance, key movement and memory use of a benchmarked implementation.
 *
 * @param maxOverMean the highest key count of a node divided by the mean
 * @param exactMaxOverMean the same ratio from exact shares, if available
 * @param movedOverIdeal the keys moved by adding a node, relative to the ideal of 1/(n+1)
 * @param needlessMovement the fraction of keys that move between existing nodes
 * @param memoryBytes the memory use
 * @param points the number of points or slots
 */
record Quality(
        double maxOverMean,
        OptionalDouble exactMaxOverMean,
        double movedOverIdeal,
        double needlessMovement,
        long memoryBytes,
        long points) {

    /** Measures an implementation with the given node count and keys. */
    static Quality measure(ContenderType type, int nodes, String[] keys) {
        Contender before = type.create(nodes);
        IdentityHashMap<Object, int[]> counts = new IdentityHashMap<>();
        Object[] owners = new Object[keys.length];
        for (int i = 0; i < keys.length; i++) {
            owners[i] = before.owner(keys[i]);
            counts.computeIfAbsent(owners[i], owner -> new int[1])[0]++;
        }
        long memoryBytes = before.memoryBytes();
        long points = before.pointCount();
        OptionalDouble exact = before.exactMaxOverMean();
        Contender after = before.addNode();
        int moved = 0;
        int movedBetweenExistingNodes = 0;
        for (int i = 0; i < keys.length; i++) {
            Object owner = after.owner(keys[i]);
            if (owner != owners[i]) {
                moved++;
                movedBetweenExistingNodes += counts.containsKey(owner) ? 1 : 0;
            }
        }
        int maxCount =
                counts.values().stream().mapToInt(count -> count[0]).max().orElse(0);
        return new Quality(
                (double) maxCount * nodes / keys.length,
                exact,
                (double) moved * (nodes + 1) / keys.length,
                (double) movedBetweenExistingNodes / keys.length,
                memoryBytes,
                points);
    }

    /** Returns the max/mean that sampling noise alone gives for a perfectly even placement. */
    static double maxOverMeanFromNoise(int nodes, int keys) {
        SplittableRandom random = new SplittableRandom(1);
        int[] counts = new int[nodes];
        int maxCount = 0;
        for (int i = 0; i < keys; i++) {
            maxCount = Math.max(maxCount, ++counts[random.nextInt(nodes)]);
        }
        return (double) maxCount * nodes / keys;
    }
}
