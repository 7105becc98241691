package dev.clockwise.internal.placement;

import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.Topology;
import dev.clockwise.placement.RingRule;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * The points of a ring, sorted by position. A point is identified by its rank in that order. Points at the same
 * position form a tie, in which the winner comes first.
 */
public final class RingPoints {

    private static final int DIGIT_BITS = 11;
    private static final int RADIX = 1 << DIGIT_BITS;

    /** The number of high bits to radix-sort, which is enough to separate nearly all points. */
    private static final int SORTED_BITS = 2 * DIGIT_BITS;

    private final ActiveNodes activeNodes;
    private final PointRule.Maker generator;

    /** The positions of the points in generation order, grouped by node. {@code owners} uses the same order. */
    private final Positions positions;

    private final int[] owners;

    /** The index of each node's first point in {@code positions}. */
    private final int[] nodeOffsets;

    /** Maps a rank to an index in {@code positions}. */
    private final int[] order;

    private int generatedCount;

    /** Generates and sorts the points, in linear time if they are uniformly distributed. */
    public RingPoints(RingRule rule, Topology topology, ActiveNodes activeNodes) {
        this.activeNodes = activeNodes;
        generator = rule.pointRule().maker(topology);
        int count = countPoints(rule, generator, activeNodes.active());
        positions = new Positions(rule.keyHash().space(), count);
        owners = new int[count];
        nodeOffsets = new int[activeNodes.count()];
        for (int nodeIndex : activeNodes.indexesOf(inTieBreakOrder(rule.tie(), topology))) {
            Node node = activeNodes.node(nodeIndex);
            nodeOffsets[nodeIndex] = generatedCount;
            generator.make(node, (int) generator.count(node), position -> positions.set(generatedCount++, position));
            Arrays.fill(owners, nodeOffsets[nodeIndex], generatedCount, nodeIndex);
        }
        order = new int[count];
        sort(rule.tie());
    }

    private List<Node> inTieBreakOrder(Tie tie, Topology topology) {
        List<Node> nodes = new ArrayList<>(tie.usesListOrder() ? Listing.active(topology) : activeNodes.active());
        if (tie == Tie.BY_POSITION) {
            nodes.sort(Comparator.comparing(node -> generator.name(node, 0)));
        }
        return nodes;
    }

    int count() {
        return order.length;
    }

    Position position(int rank) {
        return positions.get(order[rank]);
    }

    /** Returns the index of the node that a point belongs to. */
    int owner(int rank) {
        return owners[order[rank]];
    }

    /** Returns the display name of a point. */
    String name(int rank) {
        return generator.name(activeNodes.node(owner(rank)), index(rank));
    }

    /** Returns the index of a point among its node's points. */
    int index(int rank) {
        return order[rank] - nodeOffsets[owner(rank)];
    }

    /** Returns the rank just past the last point with the same position. */
    int endOfTie(int rank) {
        int end = rank + 1;
        while (end < order.length && positions.areEqual(order[end], order[rank])) {
            end++;
        }
        return end;
    }

    /** Returns the rank of the winning point at the same position. */
    int winner(int rank) {
        int first = rank;
        while (first > 0 && positions.areEqual(order[first - 1], order[rank])) {
            first--;
        }
        return first;
    }

    /** Radix-sorts by the high bits, then comparison-sorts the few points that share them. */
    private void sort(Tie tie) {
        long[] words = positions.leadingWords();
        long usedBits = 0;
        for (long word : words) {
            usedBits |= word;
        }
        int unusedHighBits = Long.numberOfLeadingZeros(usedBits);
        // A sort key has the first SORTED_BITS of the position in its upper half, and the point's index in its lower.
        long[] keys = new long[words.length];
        for (int i = 0; i < keys.length; i++) {
            long leftAligned = words[i] << unusedHighBits;
            long sortedBits = leftAligned >>> (Long.SIZE - SORTED_BITS);
            keys[i] = (sortedBits << Integer.SIZE) | i;
        }
        long[] scratch = new long[keys.length];
        sortByDigit(keys, scratch, Integer.SIZE);
        sortByDigit(scratch, keys, Integer.SIZE + DIGIT_BITS);
        Arrays.setAll(order, rank -> (int) keys[rank]);
        int from = 0;
        for (int to = 1; to <= keys.length; to++) {
            if (to == keys.length || (keys[to] ^ keys[from]) >>> Integer.SIZE != 0) {
                if (to - from > 1) {
                    sortByComparing(from, to, tie);
                }
                from = to;
            }
        }
    }

    private static void sortByDigit(long[] keys, long[] output, int shift) {
        int[] offsets = new int[RADIX + 1];
        for (long key : keys) {
            offsets[((int) (key >>> shift) & (RADIX - 1)) + 1]++;
        }
        for (int digit = 0; digit < RADIX; digit++) {
            offsets[digit + 1] += offsets[digit];
        }
        for (long key : keys) {
            output[offsets[(int) (key >>> shift) & (RADIX - 1)]++] = key;
        }
    }

    private void sortByComparing(int from, int to, Tie tie) {
        Integer[] sorted = new Integer[to - from];
        Arrays.setAll(sorted, i -> order[from + i]);
        Arrays.sort(sorted, Comparator.comparing(positions::get));
        for (int rank = from; rank < to; rank++) {
            order[rank] = sorted[rank - from];
        }
        for (int first = from, end; first < to; first = end) {
            end = endOfTie(first);
            for (int rank = first; rank < end; rank++) {
                order[rank] = sorted[first - from + tie.indexAtRank(position(first), end - first, rank - first)];
            }
        }
    }

    /** Rejects a number of points that no ring can have. */
    public static void requireCount(String name, int count) {
        if (count < 1 || count > RingRule.LARGEST_MAX_POINTS) {
            throw new IllegalArgumentException(
                    name + " must be from 1 to " + RingRule.LARGEST_MAX_POINTS + " (was " + count + ")");
        }
    }

    /** Returns the total number of points, and throws if it exceeds {@code maxPoints}. */
    public static int countPoints(RingRule rule, PointRule.Maker generator, List<Node> active) {
        BigInteger total = BigInteger.ZERO;
        for (Node node : active) {
            total = total.add(BigInteger.valueOf(generator.count(node)));
        }
        if (total.compareTo(BigInteger.valueOf(rule.maxPoints())) > 0) {
            BigInteger bytes = total.multiply(
                    BigInteger.valueOf(RingArcs.bytesPerPoint(rule.keyHash().space())));
            throw new IllegalArgumentException(
                    "a ring may have at most " + rule.maxPoints() + " points (" + total + " were requested, about "
                            + bytes + " bytes): lower points or weights, or raise maxPoints; nothing was built");
        }
        return total.intValue();
    }
}
