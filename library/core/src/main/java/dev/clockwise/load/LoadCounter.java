package dev.clockwise.load;

import dev.clockwise.Node;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts what one node holds.
 *
 * @param part the part of the total that the node may hold, in units of 2^-53, rounded down
 * @param held the count; it is the same object under every topology
 */
record LoadCounter(Node node, long part, AtomicLong held) {

    private static final int BITS = 53;

    /** The count of a node that is forgotten. A thread that still uses an older topology cannot raise it. */
    private static final long RETIRED = -1;

    static LoadCounter of(Node node, BigDecimal factor, BigDecimal weights, AtomicLong held) {
        BigDecimal scaled = factor.multiply(node.weight()).multiply(BigDecimal.valueOf(1L << BITS));
        long part = node.isActive()
                ? Math.max(1, scaled.divide(weights, 0, RoundingMode.DOWN).longValueExact())
                : 0;
        return new LoadCounter(node, part, held);
    }

    /** The part of a total, rounded up. */
    long capacity(long total) {
        long high = Math.multiplyHigh(total, part);
        long low = total * part;
        long whole = (high << (Long.SIZE - BITS)) | (low >>> BITS);
        return high >>> (BITS - 2) != 0 ? Long.MAX_VALUE : whole + Long.signum(low & ((1L << BITS) - 1));
    }

    long load() {
        return Math.max(0, held.get());
    }

    /** Adds one if there is room. */
    boolean take(long total) {
        long capacity = capacity(total);
        for (long seen = held.get(); seen != RETIRED && seen < capacity; seen = held.get()) {
            if (held.compareAndSet(seen, seen + 1)) {
                return true;
            }
        }
        return false;
    }

    /** Takes one away if there is one. */
    boolean release() {
        return held.getAndUpdate(seen -> seen > 0 ? seen - 1 : seen) > 0;
    }

    void retireIfIdle() {
        held.compareAndSet(0, RETIRED);
    }

    boolean isRetired() {
        return held.get() == RETIRED;
    }
}
