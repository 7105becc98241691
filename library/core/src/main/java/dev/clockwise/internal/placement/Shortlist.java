package dev.clockwise.internal.placement;

import dev.clockwise.Topology;
import java.util.function.IntPredicate;

/**
 * The few nodes that can rank first for one input of {@link RendezvousScores}. All other nodes have a cost above a
 * limit, which their draws show without a logarithm. If no suitable node on the shortlist is below that limit, a search
 * examines all nodes, so its result is always exact.
 *
 * <p>Each thread reuses one instance, so that lookups do not allocate. The methods take the scores as an argument, so
 * that an idle thread retains no topology. Not thread-safe.
 */
final class Shortlist {

    /** In place of an owner, selects the node that ranks first. */
    static final int BEST = -1;

    /** The maximum number of nodes, which is twice the highest expected number. */
    static final int CAPACITY = 64;

    private static final int NONE = -1;
    private static final IntPredicate ANY = node -> true;

    private static final ThreadLocal<Shortlist> THREAD_LOCAL = ThreadLocal.withInitial(Shortlist::new);

    private final int[] nodes = new int[CAPACITY];
    private final long[] costEstimates = new long[CAPACITY];
    private final int[] list = new int[Topology.MAX_REPLICAS];
    private int size;
    private long input;
    private long costLimit;

    /** Returns the calling thread's instance, filled for lists of the given length. O(nodes). */
    static Shortlist of(RendezvousScores scores, long input, int listLength) {
        int count = scores.activeNodes().count();
        int width = width(count, listLength);
        Shortlist shortlist = THREAD_LOCAL.get();
        shortlist.reset(input, scores.costLimit(width));
        for (int node = scores.nextCandidate(input, 0, width);
                node < count;
                node = scores.nextCandidate(input, node + 1, width)) {
            shortlist.add(scores, node);
        }
        return shortlist;
    }

    /**
     * Returns the base-2 logarithm of the expected size of a shortlist. It grows with the number of nodes, as does the
     * time that a shortlist wastes if it is too short.
     */
    static int width(int nodeCount, int listLength) {
        return log2(Math.min(CAPACITY / 2, listLength * (3 + (log2(nodeCount) + 1) / 2)));
    }

    private static int log2(int value) {
        return Integer.SIZE - 1 - Integer.numberOfLeadingZeros(value);
    }

    /**
     * Empties the shortlist.
     *
     * @param newCostLimit a cost below that of all nodes that will not be added; or {@link Long#MAX_VALUE} if the caller
     *     will add every node that a search could return
     */
    void reset(long newInput, long newCostLimit) {
        input = newInput;
        costLimit = newCostLimit;
        size = 0;
    }

    void add(RendezvousScores scores, int node) {
        if (size == CAPACITY) {
            costLimit = 0; // a search will examine all nodes
        } else {
            nodes[size] = node;
            costEstimates[size++] = scores.costEstimate(scores.draw(input, node), node);
        }
    }

    /** Returns the node that ranks first. */
    int best(RendezvousScores scores) {
        return best(scores, ANY);
    }

    /** Returns the best node that passes a filter. One must exist. */
    int best(RendezvousScores scores, IntPredicate filter) {
        return best(scores, filter, 0, 0);
    }

    /**
     * Selects a preference list. As in {@link ActiveNodes#writePreferenceList}, each round takes one node from every zone
     * that has any left.
     *
     * @param owner the first node, or {@link #BEST}
     * @param length from 1 to the node count, and at most {@value Topology#MAX_REPLICAS}
     * @return the node indexes, in an array that the next call overwrites
     */
    int[] preferenceList(RendezvousScores scores, int owner, int length) {
        list[0] = owner == BEST ? best(scores) : owner;
        int taken = 1;
        for (int round = 1, start = 0; taken < length; round++, start = taken) {
            int end = Math.min(length, start + scores.activeNodes().countZonesWithAtLeast(round));
            for (; taken < end; taken++) {
                list[taken] = best(scores, ANY, start, taken);
            }
        }
        return list;
    }

    /** Returns the best node that is not in the list, nor in a zone of the round that began at index {@code start}. */
    private int best(RendezvousScores scores, IntPredicate filter, int start, int taken) {
        ActiveNodes activeNodes = scores.activeNodes();
        int best = NONE;
        long bestCost = 0;
        for (int i = 0; i < size; i++) {
            int node = nodes[i];
            if (beats(scores, node, costEstimates[i], best, bestCost)
                    && isEligible(activeNodes, node, start, taken)
                    && filter.test(node)) {
                best = node;
                bestCost = costEstimates[i];
            }
        }
        if (size == activeNodes.count() || (best != NONE && bestCost + scores.maxEstimateError(best) < costLimit)) {
            return best;
        }
        for (int node = 0; node < activeNodes.count(); node++) {
            if (node != best && isEligible(activeNodes, node, start, taken)) {
                long cost = scores.costEstimate(scores.draw(input, node), node);
                if (beats(scores, node, cost, best, bestCost) && filter.test(node)) {
                    best = node;
                    bestCost = cost;
                }
            }
        }
        return best;
    }

    private boolean beats(RendezvousScores scores, int node, long cost, int best, long bestCost) {
        if (best == NONE) {
            return true;
        }
        return scores.areDistinguishable(cost, node, bestCost, best)
                ? cost < bestCost
                : scores.ranksBefore(input, node, best);
    }

    private boolean isEligible(ActiveNodes activeNodes, int node, int start, int taken) {
        for (int i = 0; i < taken; i++) {
            if (list[i] == node || (i >= start && activeNodes.zone(list[i]) == activeNodes.zone(node))) {
                return false;
            }
        }
        return true;
    }
}
