package dev.clockwise.bench.wide;

import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * A library call, and the peer or floor to compare it with. Both are created for a size, and then called with many keys.
 *
 * @param unit what the size counts
 * @param size the smaller of the two measured sizes
 */
record LibraryCall(String name, String unit, int size, IntFunction<Function<String, ?>> ours, Reference reference) {

    /** A peer or floor. */
    record Reference(String name, IntFunction<Function<String, ?>> call) {}
}
