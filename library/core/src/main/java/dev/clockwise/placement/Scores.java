package dev.clockwise.placement;

import dev.clockwise.Footprint;
import dev.clockwise.Node;
import dev.clockwise.PreferenceList;
import dev.clockwise.Topology;
import dev.clockwise.hash.HashFunction;
import dev.clockwise.hash.SplitMix64;
import dev.clockwise.hash.Utf8;
import java.util.List;

/**
 * Weighted rendezvous: ranks the active nodes for any number, each node first for its weight's part of all numbers.
 *
 * <p>The draw of a node for a number is {@code h = SplitMix64.first(number XOR seed)}, its seed being XXH3-64 of its id
 * and mix the first output of SplitMix64. Its cost is {@code -log2((h | 1) / 2^64) / weight}, an exponential variable
 * whose rate is the weight; the lowest cost comes first, then the greatest draw, then the lowest id. Costs are compared
 * as exact fractions of integers ({@link Log2}), so the ranking is the same on every machine. What is ranked first
 * among all nodes is unchanged by nodes that come or go but do not rank first.
 *
 * <p>O(nodes) for the first, 16 bytes a node. Immutable and thread-safe. Thaler and Ravishankar, "Using
 * name-based mappings to increase hit rates", IEEE/ACM ToN 1998, DOI 10.1109/90.663936; weights: Schindelhauer and
 * Schomaker, "Weighted distributed hash tables", SPAA 2005, DOI 10.1145/1073970.1074008.
 */
final class Scores {

    /** Up to this length, a pass over the nodes for each place of a list is faster than a heap of them. */
    private static final int SHORT_LIST = 4;

    private static final ThreadLocal<int[]> SELECTED = ThreadLocal.withInitial(() -> new int[Topology.MAX_REPLICAS]);

    private final ActiveNodes members;
    private final long[] seeds;
    /** Weights in units of 10^-9; at most 10^18. */
    private final long[] weights;

    private final boolean alike;

    Scores(ActiveNodes members) {
        this.members = members;
        List<Node> nodes = members.active();
        seeds = new long[nodes.size()];
        weights = new long[nodes.size()];
        boolean same = true;
        for (int i = 0; i < seeds.length; i++) {
            Utf8 id = Utf8.of(nodes.get(i).id());
            seeds[i] = HashFunction.XXH3_64.number(id.bytes(), 0, id.length());
            weights[i] = nodes.get(i).scaledWeight();
            same &= weights[i] == weights[0];
        }
        alike = same;
    }

    /** The bytes that scores over so many nodes hold, in two arrays. */
    static long bytes(long nodes) {
        return 2 * Footprint.array(nodes, Long.BYTES);
    }

    /** The weight of a node, in units of 10^-9. */
    long weight(int node) {
        return weights[node];
    }

    /** The draw of a node for a number. */
    long draw(long number, int node) {
        return SplitMix64.first(number ^ seeds[node]);
    }

    /** The node that ranks first for a number, or the number of nodes where there are none. O(nodes). */
    int first(long number) {
        return alike ? greatestDraw(number) : lowestCost(number);
    }

    private int greatestDraw(long number) {
        int best = 0;
        long greatest = 0; // unsigned; only an equal draw of a lower node keeps a later one out
        for (int i = 0; i < seeds.length; i++) {
            long draw = SplitMix64.first(number ^ seeds[i]);
            if (Long.compareUnsigned(draw, greatest) > 0) {
                greatest = draw;
                best = i;
            }
        }
        return best;
    }

    private int lowestCost(long number) {
        int best = 0;
        long bestDraw = draw(number, 0);
        for (int i = 1; i < seeds.length; i++) {
            long draw = draw(number, i);
            if (isBefore(draw, i, bestDraw, best)) {
                best = i;
                bestDraw = draw;
            }
        }
        return best;
    }

    /** Whether {@code node} ranks before {@code other} for a number. */
    boolean isBefore(long number, int node, int other) {
        return isBefore(draw(number, node), node, draw(number, other), other);
    }

    private boolean isBefore(long draw, int node, long otherDraw, int other) {
        int order = weights[node] == weights[other] ? 0 : compareCosts(draw, weights[node], otherDraw, weights[other]);
        if (order == 0) {
            order = Long.compareUnsigned(otherDraw, draw);
        }
        return order == 0 ? node < other : order < 0;
    }

    /** The node that ranks next after {@code node}, which must not be the last. O(nodes). */
    int after(long number, int node) {
        long own = draw(number, node);
        int next = -1;
        long nextDraw = 0;
        for (int i = 0; i < seeds.length; i++) {
            long draw = draw(number, i);
            if ((next < 0 || isBefore(draw, i, nextDraw, next)) && isBefore(own, node, draw, i)) {
                next = i;
                nextDraw = draw;
            }
        }
        return next;
    }

    /** The node that ranks first among all but {@code node}. There must be another. O(nodes). */
    int firstWithout(long number, int node) {
        int best = node == 0 ? 1 : 0;
        long bestDraw = draw(number, best);
        for (int i = best + 1; i < seeds.length; i++) {
            long draw = draw(number, i);
            if (i != node && isBefore(draw, i, bestDraw, best)) {
                best = i;
                bestDraw = draw;
            }
        }
        return best;
    }

    /**
     * Compares the costs of two draws under two weights; takes the logarithms only where their bounds leave it open.
     */
    private static int compareCosts(long draw, long weight, long otherDraw, long otherWeight) {
        long least = Log2.atMostNegated(draw | 1);
        long otherLeast = Log2.atMostNegated(otherDraw | 1);
        if (compareProducts(least, otherWeight, otherLeast + Log2.WIDTH, weight) > 0) {
            return 1;
        }
        if (compareProducts(least + Log2.WIDTH, otherWeight, otherLeast, weight) < 0) {
            return -1;
        }
        return compareProducts(Log2.negated(draw | 1), otherWeight, Log2.negated(otherDraw | 1), weight);
    }

    /** Compares a * b with c * d, none of them negative. */
    private static int compareProducts(long a, long b, long c, long d) {
        int order = Long.compare(Math.multiplyHigh(a, b), Math.multiplyHigh(c, d));
        return order != 0 ? order : Long.compareUnsigned(a * b, c * d);
    }

    /** The nodes in the order of their rank for a number. */
    RankOrder ranking(long number) {
        return new RankOrder(number);
    }

    /** The preference list that the ranking for a number gives. O(nodes + copies log nodes) where zones are many. */
    PreferenceList list(long number, int copies) {
        return isShort(copies)
                ? list(first(number), number, copies)
                : members.list(ranking(number), 0, members.count(), copies);
    }

    /** The preference list that starts with {@code owner} and goes on with the others by rank. */
    PreferenceList list(int owner, long number, int copies) {
        if (isShort(copies)) {
            Node[] list = new Node[Math.min(copies, members.count())];
            write(owner, number, list);
            return PreferenceList.of(list, copies);
        }
        RankOrder ranking = ranking(number);
        ranking.promote(owner);
        return members.list(ranking, 0, members.count(), copies);
    }

    private boolean isShort(int copies) {
        return copies >= 1 && copies <= SHORT_LIST && members.count() > 0;
    }

    /**
     * Writes the preference list that starts with {@code owner}, and returns its size. Allocates nothing.
     *
     * @param into has room for as many as are wanted, at most {@value Topology#MAX_REPLICAS}
     */
    int write(int owner, long number, Node[] into) {
        int size = Math.min(into.length, members.count());
        int[] numbers = select(owner, number, size);
        for (int place = 0; place < size; place++) {
            into[place] = members.node(numbers[place]);
        }
        return size;
    }

    /**
     * The numbers of the preference list that starts with {@code owner}, as {@link ActiveNodes#choose} orders it: each
     * round takes one node of every zone that has one left. O(size × nodes).
     *
     * @param size at most the number of nodes, and {@value Topology#MAX_REPLICAS}
     * @return an array of the calling thread, valid until its next call
     */
    int[] select(int owner, long number, int size) {
        int[] list = SELECTED.get();
        list[0] = owner;
        int taken = 1;
        for (int round = 1, start = 0; taken < size; round++, start = taken) {
            int end = Math.min(size, start + members.zonesWith(round));
            for (; taken < end; taken++) {
                list[taken] = next(number, list, start, taken);
            }
        }
        return list;
    }

    /** The first by rank of the nodes that may follow in the round that began at {@code start}. There must be one. */
    private int next(long number, int[] list, int start, int taken) {
        int best = 0;
        while (!mayFollow(best, list, start, taken)) {
            best++;
        }
        long bestDraw = draw(number, best);
        for (int i = best + 1; i < seeds.length; i++) {
            long draw = draw(number, i);
            boolean before = alike ? Long.compareUnsigned(draw, bestDraw) > 0 : isBefore(draw, i, bestDraw, best);
            if (before && mayFollow(i, list, start, taken)) {
                best = i;
                bestDraw = draw;
            }
        }
        return best;
    }

    /** Whether the list lacks the node, and its last round the node's zone. */
    private boolean mayFollow(int node, int[] list, int start, int taken) {
        for (int place = 0; place < taken; place++) {
            if (list[place] == node || (place >= start && members.zone(list[place]) == members.zone(node))) {
                return false;
            }
        }
        return true;
    }

    /**
     * The nodes by rank, found as far as they are asked for: a heap that is emptied from the top. O(nodes) to make,
     * O(log nodes) a step. Not thread-safe.
     */
    final class RankOrder implements NodeOrder {
        private final long number;
        /** Ranked nodes from the front, the heap of the others behind them. */
        private final int[] heap;

        private final int[] ranked;
        private int found;
        private int left;

        private RankOrder(long number) {
            this.number = number;
            this.left = seeds.length;
            this.heap = new int[left];
            this.ranked = new int[left];
            for (int i = 0; i < left; i++) {
                heap[i] = i;
            }
            for (int i = left / 2 - 1; i >= 0; i--) {
                sink(i);
            }
        }

        /** Puts {@code node} before all others. */
        private void promote(int node) {
            int at = 0;
            while (heap[at] != node) {
                at++;
            }
            for (; at > 0; at = (at - 1) / 2) {
                heap[at] = heap[(at - 1) / 2];
            }
            heap[0] = node;
            take();
        }

        private void take() {
            ranked[found++] = heap[0];
            heap[0] = heap[--left];
            sink(0);
        }

        private void sink(int from) {
            int at = from;
            int moving = heap[at];
            while (2 * at + 1 < left) {
                int child = 2 * at + 1;
                if (child + 1 < left && isBefore(number, heap[child + 1], heap[child])) {
                    child++;
                }
                if (!isBefore(number, heap[child], moving)) {
                    break;
                }
                heap[at] = heap[child];
                at = child;
            }
            heap[at] = moving;
        }

        @Override
        public int numberAt(int cell, int step) {
            return at(step);
        }

        /** The node of that rank, from 0. */
        int at(int rank) {
            while (found <= rank) {
                take();
            }
            return ranked[rank];
        }
    }
}
