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

    private static final int MAX_COARSE_COST = Integer.MAX_VALUE / CAPACITY - 1;
    private static final int NONE = -1;

    private static final ThreadLocal<Shortlist> THREAD_LOCAL = ThreadLocal.withInitial(Shortlist::new);

    private final int[] nodes = new int[CAPACITY];
    private final int[] zones = new int[CAPACITY];
    /** For each node, its coarse cost estimate times the capacity, plus its index here. */
    private final int[] sortKeys = new int[CAPACITY];

    private final int[] list = new int[Topology.MAX_REPLICAS];
    private int size;
    private long input;
    private long costLimit;

    /** Returns the calling thread's instance, filled for lists of the given length. O(nodes). */
    static Shortlist of(RendezvousScores scores, long input, int listLength) {
        int count = scores.activeNodes().count();
        int width = width(count, listLength);
        Shortlist shortlist = THREAD_LOCAL.get();
        // If a third of the nodes would pass, testing them costs more than it saves.
        if (count <= Math.min(3 << width, CAPACITY)) {
            shortlist.reset(input, Long.MAX_VALUE);
            for (int node = 0; node < count; node++) {
                shortlist.add(scores, node);
            }
            return shortlist;
        }
        shortlist.reset(input, scores.costLimit(width));
        for (int first = 0; first < count; first += Long.SIZE) {
            for (long bits = scores.candidates(input, first, width); bits != 0; bits &= bits - 1) {
                shortlist.add(scores, first + Long.numberOfTrailingZeros(bits));
            }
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
            zones[size] = scores.activeNodes().zone(node);
            long coarseCost = scores.costEstimate(scores.draw(input, node), node) >> scores.costShift();
            sortKeys[size] = (int) Math.min(coarseCost, MAX_COARSE_COST) * CAPACITY + size;
            size++;
        }
    }

    /** Returns the node that ranks first. */
    int best(RendezvousScores scores) {
        int winner = clearWinner(scores, 0);
        return winner != NONE ? winner : searchAll(scores, node -> true, 0, 0);
    }

    /** Returns the best node that passes a filter. One must exist. */
    int best(RendezvousScores scores, IntPredicate filter) {
        long rejected = 0;
        for (int i = 0; i < size; i++) {
            rejected |= filter.test(nodes[i]) ? 0 : 1L << i;
        }
        int winner = clearWinner(scores, rejected);
        return winner != NONE ? winner : searchAll(scores, filter, 0, 0);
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
                int winner = clearWinner(scores, ineligible(scores.activeNodes(), start, taken));
                list[taken] = winner != NONE ? winner : searchAll(scores, node -> true, start, taken);
            }
        }
        return list;
    }

    /** Returns a bit for each shortlisted node that is not {@linkplain #isEligible eligible}. */
    private long ineligible(ActiveNodes activeNodes, int start, int taken) {
        long bits = 0;
        for (int chosen = 0; chosen < taken; chosen++) {
            int[] values = chosen < start ? nodes : zones;
            int excluded = chosen < start ? list[chosen] : activeNodes.zone(list[chosen]);
            for (int i = 0; i < size; i++) {
                bits |= (long) (((values[i] ^ excluded) - 1) >>> 31) << i; // equality, without a branch
            }
        }
        return bits;
    }

    /** Returns whether a node is not in the list, nor in a zone of the round that began at index {@code start}. */
    private boolean isEligible(ActiveNodes activeNodes, int node, int start, int taken) {
        for (int i = 0; i < taken; i++) {
            if (list[i] == node || (i >= start && activeNodes.zone(list[i]) == activeNodes.zone(node))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns the shortlisted node with the lowest cost estimate, or {@link #NONE} unless its cost is certainly below
     * that of all other nodes, apart from the excluded ones. The loop has no branch, because none would be predictable.
     */
    private int clearWinner(RendezvousScores scores, long excluded) {
        int lowest = Integer.MAX_VALUE;
        int second = Integer.MAX_VALUE;
        for (int i = 0; i < size; i++) {
            int isExcluded = (int) (excluded >>> i) & 1;
            int key = sortKeys[i] | (-isExcluded & Integer.MAX_VALUE); // an excluded node gets the highest key
            second = Math.min(second, Math.max(lowest, key));
            lowest = Math.min(lowest, key);
        }
        if (lowest == Integer.MAX_VALUE) {
            return NONE;
        }
        int winner = nodes[lowest & (CAPACITY - 1)];
        // Coarse costs are rounded down, so the winner's is rounded up here, and the runner-up's is a bound for all
        // others.
        long maxCost = ((long) (lowest / CAPACITY + 1) << scores.costShift()) + scores.maxEstimateError(winner);
        return maxCost < Math.min(costLimit, (long) (second / CAPACITY) << scores.costShift()) ? winner : NONE;
    }

    /** Returns the best of all nodes that pass a filter and are {@linkplain #isEligible eligible}. O(nodes). */
    private int searchAll(RendezvousScores scores, IntPredicate filter, int start, int taken) {
        int best = NONE;
        long bestDraw = 0;
        for (int node = 0; node < scores.activeNodes().count(); node++) {
            if (isEligible(scores.activeNodes(), node, start, taken)) {
                long draw = scores.draw(input, node);
                if ((best == NONE || scores.compare(draw, node, bestDraw, best) < 0) && filter.test(node)) {
                    best = node;
                    bestDraw = draw;
                }
            }
        }
        return best;
    }
}
