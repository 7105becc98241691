package dev.clockwise.bench;

import java.util.SplittableRandom;

/** Supplies hashes for lookup benchmarks, either precomputed or derived from the previous result. Not thread-safe. */
final class HashSequence {

    /** The number of precomputed hashes. */
    static final int COUNT = 1 << 16;

    private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

    private final long[] precomputed = new SplittableRandom(1).longs(COUNT).toArray();
    private long state;

    /** Returns hashes that are independent of the lookup results. */
    long[] precomputed() {
        return precomputed;
    }

    /**
     * Returns a hash that depends on the owner last passed to {@link #advance}, so that the CPU cannot overlap lookups.
     */
    long nextDependent() {
        return state ^ (state >>> 32);
    }

    /** Mixes an owner into the state. This reads the owner's object header, as any real caller would. */
    void advance(Object owner) {
        state = (state + System.identityHashCode(owner)) * GOLDEN_RATIO + 1;
    }
}
