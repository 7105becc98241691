package dev.clockwise.placement;

import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.Topology;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * The points of a ring, sorted by position. A point is known by its rank in that order. Points at one position form a
 * tie, and the winner comes first.
 */
final class RingPoints {

    private static final int DIGIT_BITS = 11;
    private static final int DIGITS = 1 << DIGIT_BITS;

    /** So many upper bits distinguish nearly all hashes of a ring. */
    private static final int SORTED_BITS = 2 * DIGIT_BITS;

    private final ActiveNodes members;
    private final PointRule.Maker maker;

    /** Positions and owners in the order in which the points were made: node after node. */
    private final Positions positions;

    private final int[] owners;

    /** Where the points of each node begin in these arrays. */
    private final int[] firsts;

    /** Where the point of each rank is in these arrays. */
    private final int[] order;

    private int made;

    /** Makes and sorts the points. O(points) where they lie as hashes do. */
    RingPoints(RingRule rule, Topology topology, ActiveNodes members) {
        this.members = members;
        maker = rule.pointRule().maker(topology);
        int count = rule.countPoints(maker, members.active());
        positions = new Positions(rule.keyHash().space(), count);
        owners = new int[count];
        firsts = new int[members.count()];
        for (int number : members.numbers(inOrderOfTies(rule.tie(), topology))) {
            Node node = members.node(number);
            firsts[number] = made;
            maker.make(node, (int) maker.count(node), position -> positions.set(made++, position));
            Arrays.fill(owners, firsts[number], made, number);
        }
        order = new int[count];
        sort(rule.tie());
    }

    private List<Node> inOrderOfTies(Tie tie, Topology topology) {
        List<Node> nodes = new ArrayList<>(tie.isListed() ? Listing.active(topology) : members.active());
        if (tie == Tie.BY_POSITION) {
            nodes.sort(Comparator.comparing(node -> maker.name(node, 0)));
        }
        return nodes;
    }

    int count() {
        return order.length;
    }

    Position position(int rank) {
        return positions.get(order[rank]);
    }

    /** The number of the node that has a point. */
    int owner(int rank) {
        return owners[order[rank]];
    }

    /** The name of a point, for people. */
    String name(int rank) {
        return maker.name(members.node(owner(rank)), index(rank));
    }

    /** The number of a point among those of its node. */
    int index(int rank) {
        return order[rank] - firsts[owner(rank)];
    }

    /** The rank after the last point at the position of this one. */
    int endOfTie(int rank) {
        int end = rank + 1;
        while (end < order.length && positions.areEqual(order[end], order[rank])) {
            end++;
        }
        return end;
    }

    /** The rank of the point that wins at the position of this one. */
    int winner(int rank) {
        int first = rank;
        while (first > 0 && positions.areEqual(order[first - 1], order[rank])) {
            first--;
        }
        return first;
    }

    /** A radix sort by the upper bits. Then the few points that share these bits are compared. */
    private void sort(Tie tie) {
        long[] words = positions.leadingWords();
        long used = 0;
        for (long word : words) {
            used |= word;
        }
        int zeros = Long.numberOfLeadingZeros(used);
        long[] keys = new long[words.length];
        for (int i = 0; i < keys.length; i++) {
            keys[i] = (words[i] << zeros >>> (Long.SIZE - SORTED_BITS) << Integer.SIZE) | i;
        }
        long[] spare = new long[keys.length];
        sortByDigit(keys, spare, Integer.SIZE);
        sortByDigit(spare, keys, Integer.SIZE + DIGIT_BITS);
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

    private static void sortByDigit(long[] keys, long[] into, int shift) {
        int[] places = new int[DIGITS + 1];
        for (long key : keys) {
            places[((int) (key >>> shift) & (DIGITS - 1)) + 1]++;
        }
        for (int digit = 0; digit < DIGITS; digit++) {
            places[digit + 1] += places[digit];
        }
        for (long key : keys) {
            into[places[(int) (key >>> shift) & (DIGITS - 1)]++] = key;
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
                order[rank] = sorted[first - from + tie.numberInTie(position(first), end - first, rank - first)];
            }
        }
    }
}
