package dev.clockwise.internal.hash;

/**
 * The SplitMix64 mixing function, a bijection in which every output bit depends on every input bit (Steele, Lea, Flood,
 * "Fast splittable pseudorandom number generators", OOPSLA 2014, DOI 10.1145/2660193.2660195). Stateless.
 */
public final class SplitMix64 {

    /** The number of consecutive states that {@link #findHighOutputs} searches. */
    public static final int BLOCK_SIZE = 1024;

    private static final long GOLDEN_GAMMA = 0x9e3779b97f4a7c15L;
    private static final long FIRST_MULTIPLIER = 0xbf58476d1ce4e5b9L;
    private static final long SECOND_MULTIPLIER = 0x94d049bb133111ebL;

    /** The distance by which adding the gamma shifts a block of states past a multiple of the block size: 21. */
    private static final int MISALIGNMENT = (int) (GOLDEN_GAMMA & (BLOCK_SIZE - 1));

    private SplitMix64() {}

    /** Returns the generator's first output for a seed, equal to {@code new SplittableRandom(state).nextLong()}. */
    public static long first(long state) {
        return finish(state + GOLDEN_GAMMA);
    }

    /** Returns the generator's output for a seed after it has skipped the given number of outputs. */
    public static long output(long seed, int skipped) {
        return first(seed + skipped * GOLDEN_GAMMA);
    }

    /** Applies only the finalizer, which maps 0 to 0. */
    public static long finish(long z) {
        long b = secondRound(firstRound(z));
        return b ^ (b >>> 31);
    }

    /** Returns the upper 31 bits of {@link #first}, which the finalizer's last step does not change. */
    public static long upperBits(long state) {
        return upperBitsAfter(firstRound(state + GOLDEN_GAMMA));
    }

    /**
     * Finds the states of a block whose {@link #upperBits} are at least {@code min}, twice as fast as testing each.
     *
     * <p>The first round's XOR only permutes the values of an aligned block. In that permuted order, the round's
     * products form an arithmetic progression, so one addition replaces the round.
     *
     * @param firstState a multiple of {@link #BLOCK_SIZE}
     * @param offsets receives the distance of each such state from the first, in no particular order; its length is
     *     {@link #BLOCK_SIZE}
     * @return the number of states found
     */
    public static int findHighOutputs(long firstState, long min, int[] offsets) {
        long aligned = firstState + GOLDEN_GAMMA - MISALIGNMENT;
        int permutation = (int) xorShift(aligned) & (BLOCK_SIZE - 1);
        long product = firstRound(aligned + permutation);
        int count = 0;
        for (int i = nextHigh(product, 0, min); i < BLOCK_SIZE; i = nextHigh(product, i + 1, min)) {
            int offset = (i ^ permutation) - MISALIGNMENT;
            if (offset >= 0) {
                offsets[count++] = offset;
            }
        }
        for (int offset = BLOCK_SIZE - MISALIGNMENT; offset < BLOCK_SIZE; offset++) {
            if (upperBits(firstState + offset) >= min) {
                offsets[count++] = offset;
            }
        }
        return count;
    }

    /** Returns the index of the progression's next term with a high output, or the block size if there is none. */
    private static int nextHigh(long firstProduct, int from, long min) {
        long product = firstProduct + from * FIRST_MULTIPLIER;
        for (int i = from; i < BLOCK_SIZE; i++, product += FIRST_MULTIPLIER) {
            if (upperBitsAfter(product) >= min) {
                return i;
            }
        }
        return BLOCK_SIZE;
    }

    private static long xorShift(long z) {
        return z ^ (z >>> 30);
    }

    private static long firstRound(long z) {
        return xorShift(z) * FIRST_MULTIPLIER;
    }

    private static long secondRound(long a) {
        return (a ^ (a >>> 27)) * SECOND_MULTIPLIER;
    }

    private static long upperBitsAfter(long firstRound) {
        return secondRound(firstRound) >>> 33;
    }
}
