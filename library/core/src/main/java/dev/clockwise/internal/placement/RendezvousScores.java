package dev.clockwise.internal.placement;

import dev.clockwise.Footprint;
import dev.clockwise.Node;
import dev.clockwise.hash.HashFunction;
import dev.clockwise.internal.hash.SplitMix64;
import dev.clockwise.internal.hash.Utf8;
import java.math.BigInteger;

/**
 * Weighted rendezvous hashing. It ranks the active nodes for a 64-bit input (a position or slot number) so that each
 * node ranks first with probability proportional to its weight.
 *
 * <p>A node's <em>draw</em> is {@code h = SplitMix64.first(input XOR seed)}, where the seed is XXH3-64 of its id. Its
 * <em>cost</em> is {@code -log2((h | 1) / 2^64) / weight}, an exponential variable whose rate is the weight. Nodes are
 * ordered by lowest cost, then highest draw, then lowest id. Costs are compared as exact integer fractions
 * ({@link Log2}), so the ranking is identical on every machine. Adding or removing a node never changes the relative
 * order of the others.
 *
 * <p>Finding the best node is O(nodes), but only the few nodes on a {@link Shortlist} need a logarithm. Each node uses 28
 * bytes. Immutable and thread-safe. See Thaler and Ravishankar, "Using name-based mappings to increase hit rates",
 * IEEE/ACM ToN 1998, DOI 10.1109/90.663936; and for weights, Schindelhauer and Schomaker, "Weighted distributed hash
 * tables", SPAA 2005, DOI 10.1145/1073970.1074008.
 */
public final class RendezvousScores {

    /** Up to this list length, one search of a shortlist per element is faster than building a heap. */
    private static final int MAX_SHORT_LIST = 8;

    /** The width of a node index next to the upper bits of its draw in {@link #nodeWithHighestDraw}. */
    private static final int INDEX_BITS = 12;

    private static final int INDEX_MASK = (1 << INDEX_BITS) - 1;

    /** Logarithms are shifted by this many bits before they are multiplied by an inverse weight. */
    private static final int LOG_SHIFT = 8;

    /** The inverse weight of the lightest node. */
    private static final BigInteger MAX_INVERSE_WEIGHT = BigInteger.ONE.shiftLeft(62);

    /** Slightly less than log2(e), in the units of {@link Log2}. */
    private static final long LOG2_E = (144L << Log2.FRACTION_BITS) / 100;

    private final ActiveNodes activeNodes;
    private final long[] seeds;
    /** Weights in units of 10^-9; at most 10^18. */
    private final long[] weights;

    /** The lowest weight divided by each weight, in units of 2^-62, rounded down. */
    private final long[] inverseWeights;

    /** Each weight divided by the total weight, in units of 2^-31, rounded down, and at most 2^31 - 1. */
    private final int[] shares;

    /** A lower bound for the cost of any node whose draw is not within its share of the highest possible draw. */
    private final long costOfOneShare;

    private final int costShift;
    private final boolean equalWeights;

    public RendezvousScores(ActiveNodes activeNodes) {
        this.activeNodes = activeNodes;
        int count = activeNodes.count();
        seeds = new long[count];
        weights = new long[count];
        long lowest = Long.MAX_VALUE;
        long highest = 0;
        BigInteger total = count == 0 ? BigInteger.ONE : BigInteger.ZERO;
        for (int i = 0; i < count; i++) {
            Utf8 id = Utf8.of(activeNodes.node(i).id());
            seeds[i] = HashFunction.XXH3_64.number(id.bytes(), 0, id.length());
            weights[i] = activeNodes.node(i).scaledWeight();
            lowest = Math.min(lowest, weights[i]);
            highest = Math.max(highest, weights[i]);
            total = total.add(BigInteger.valueOf(weights[i]));
        }
        equalWeights = lowest >= highest;
        inverseWeights = new long[count];
        shares = new int[count];
        BigInteger scaledLowest = MAX_INVERSE_WEIGHT.multiply(BigInteger.valueOf(lowest));
        for (int i = 0; i < count; i++) {
            BigInteger weight = BigInteger.valueOf(weights[i]);
            inverseWeights[i] = scaledLowest.divide(weight).longValue();
            shares[i] = (int) Math.min(
                    Integer.MAX_VALUE, weight.shiftLeft(31).divide(total).longValue());
        }
        // A draw at a distance x from 1 has a logarithm of at least x * log2(e), and x is above weight / total.
        costOfOneShare = cost(LOG2_E, scaledLowest.divide(total).longValue());
        costShift = Long.SIZE - Long.numberOfLeadingZeros(costOfOneShare >> 16);
    }

    /** Returns the memory used by the arrays. */
    public static long bytes(long nodes) {
        return 3 * Footprint.array(nodes, Long.BYTES) + Footprint.array(nodes, Integer.BYTES);
    }

    ActiveNodes activeNodes() {
        return activeNodes;
    }

    long seed(int node) {
        return seeds[node];
    }

    /** Returns a node's weight in units of 10^-9. */
    long weight(int node) {
        return weights[node];
    }

    /** Returns a node's pseudorandom draw for an input. */
    long draw(long input, int node) {
        return SplitMix64.first(input ^ seeds[node]);
    }

    /** Returns the numerator of a draw's cost, or 0 if all weights are equal and the draw alone decides. */
    long log(long draw) {
        return equalWeights ? 0 : Log2.negativeLog(draw | 1);
    }

    /** Returns a lower bound for the cost of a draw, in a unit that is common to all nodes. */
    long costEstimate(long draw, int node) {
        return cost(Log2.negativeLogLowerBound(draw | 1), inverseWeights[node]);
    }

    /** Returns the maximum amount by which a node's cost exceeds its estimate, including that of rounding. */
    long maxEstimateError(int node) {
        return cost(Log2.MAX_BOUND_ERROR, inverseWeights[node]) + 3;
    }

    /** Returns the right shift that reduces a typical winner's cost to about 16 bits. */
    int costShift() {
        return costShift;
    }

    private static long cost(long log, long inverseWeight) {
        return Math.multiplyHigh(log << LOG_SHIFT, inverseWeight);
    }

    /**
     * Returns the {@linkplain SplitMix64#upperBits upper bits} that a node's draw needs for a shortlist of about 2^width
     * nodes. With a lower draw, its cost is above {@link #costLimit}.
     */
    long minUpperBits(int node, int width) {
        return (1L << 31) - ((shares[node] + 1L) << width);
    }

    /** Returns a cost that is below that of every node that misses a shortlist of about 2^width nodes. */
    long costLimit(int width) {
        return costOfOneShare << width;
    }

    /** Returns a bit for each of up to 64 nodes, starting at {@code first}, whose draw reaches {@link #minUpperBits}. */
    long candidates(long input, int first, int width) {
        long bits = 0;
        for (int node = Math.min(first + Long.SIZE, seeds.length) - 1; node >= first; node--) {
            // Without a branch, which would be mispredicted for each candidate.
            bits = 2 * bits + ((minUpperBits(node, width) - 1 - SplitMix64.upperBits(input ^ seeds[node])) >>> 63);
        }
        return bits;
    }

    /**
     * Returns the index of the best node. If no node is active, returns 0, which then represents {@link Node#NONE}.
     * O(nodes).
     */
    public int bestNode(long input) {
        if (seeds.length < 2) {
            return 0;
        }
        int best = equalWeights && seeds.length <= INDEX_MASK + 1 ? nodeWithHighestDraw(input) : -1;
        return best >= 0 ? best : Shortlist.of(this, input, 1).best(this);
    }

    /**
     * Returns the node whose draw has the highest upper bits, or -1 if several have them. The loop has no branch, so
     * that the JIT compiler can vectorize it. Its two maximums break a tie in opposite ways, which reveals the tie.
     */
    private int nodeWithHighestDraw(long input) {
        int preferringLast = 0;
        int preferringFirst = 0;
        for (int node = 0; node < seeds.length; node++) {
            int key = ((int) SplitMix64.upperBits(input ^ seeds[node]) & ~INDEX_MASK) | node;
            preferringLast = Math.max(preferringLast, key);
            preferringFirst = Math.max(preferringFirst, key ^ INDEX_MASK);
        }
        return (preferringLast ^ preferringFirst) == INDEX_MASK ? preferringLast & INDEX_MASK : -1;
    }

    /** Returns the node ranked directly after {@code node}, which must not be last. O(nodes). */
    int nextAfter(long input, int node) {
        return Shortlist.of(this, input, 2).best(this, other -> other != node && ranksBefore(input, node, other));
    }

    /** Returns whether {@code node} ranks before {@code other}. */
    boolean ranksBefore(long input, int node, int other) {
        return compare(draw(input, node), node, draw(input, other), other) < 0;
    }

    /** Compares the draws of two nodes, which may be for different inputs. The better draw sorts first. */
    int compare(long draw, int node, long otherDraw, int other) {
        int order = weights[node] == weights[other] ? 0 : compareCosts(draw, node, otherDraw, other);
        if (order == 0) {
            order = Long.compareUnsigned(otherDraw, draw);
        }
        return order == 0 ? Integer.compare(node, other) : order;
    }

    /** Compares two costs, computing exact logarithms only if their estimates are too close. */
    private int compareCosts(long draw, int node, long otherDraw, int other) {
        long estimate = costEstimate(draw, node);
        long otherEstimate = costEstimate(otherDraw, other);
        return estimate + maxEstimateError(node) < otherEstimate || otherEstimate + maxEstimateError(other) < estimate
                ? Long.compare(estimate, otherEstimate)
                : compareProducts(log(draw), weights[other], log(otherDraw), weights[node]);
    }

    /** Compares a * b with c * d without overflow. All arguments must be non-negative. */
    static int compareProducts(long a, long b, long c, long d) {
        int order = Long.compare(Math.multiplyHigh(a, b), Math.multiplyHigh(c, d));
        return order != 0 ? order : Long.compareUnsigned(a * b, c * d);
    }

    /**
     * Writes the first {@code size} node indexes of a preference list that starts with {@code owner} and continues in
     * rank order.
     *
     * @param owner a node index, or {@link Shortlist#BEST}
     * @param size at most the node count
     * @param replicas the length up to which the call must not allocate
     */
    void writePreferenceList(int owner, long input, int[] result, int size, int replicas) {
        if (size > Math.max(replicas, MAX_SHORT_LIST)) {
            activeNodes.writePreferenceList(new RankOrder(this, input, owner), 0, seeds.length, result, size);
        } else if (size > 0) {
            System.arraycopy(Shortlist.of(this, input, size).preferenceList(this, owner, size), 0, result, 0, size);
        }
    }
}
