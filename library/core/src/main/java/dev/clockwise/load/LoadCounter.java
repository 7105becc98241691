package dev.clockwise.load;

import dev.clockwise.Node;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the load of one node for {@link BoundedLoad}.
 *
 * @param index the node's index among the active nodes, if it is one of them
 * @param maxFraction the fraction of the total load that the node may carry, in units of 2^-53, rounded down
 * @param minCapacity the capacity at any total load
 * @param count the current load; the same instance is shared across topology updates
 */
record LoadCounter(Node node, int index, long maxFraction, int minCapacity, AtomicLong count) {

    private static final int FRACTION_BITS = 53;

    /** Marks the counter of a removed, idle node, so that a thread using an older topology cannot increment it. */
    private static final long RETIRED = -1;

    static LoadCounter of(
            Node node, int index, BigDecimal factor, BigDecimal totalWeight, int minCapacity, AtomicLong count) {
        BigDecimal scaled = factor.multiply(node.weight()).multiply(BigDecimal.valueOf(1L << FRACTION_BITS));
        long maxFraction = node.isActive()
                ? Math.max(1, scaled.divide(totalWeight, 0, RoundingMode.DOWN).longValueExact())
                : 0;
        return new LoadCounter(node, index, maxFraction, node.isActive() ? minCapacity : 0, count);
    }

    /** Returns the node's maximum load at the given total load, rounded up. */
    long capacity(long total) {
        long high = Math.multiplyHigh(total, maxFraction);
        long low = total * maxFraction;
        long integerPart = (high << (Long.SIZE - FRACTION_BITS)) | (low >>> FRACTION_BITS);
        return high >>> (FRACTION_BITS - 2) != 0
                ? Long.MAX_VALUE
                : Math.max(minCapacity, integerPart + Long.signum(low & ((1L << FRACTION_BITS) - 1)));
    }

    long load() {
        return Math.max(0, count.get());
    }

    /** Increments the load if it is below capacity. */
    boolean tryAcquire(long total) {
        long capacity = capacity(total);
        for (long current = count.get(); current != RETIRED && current < capacity; current = count.get()) {
            if (count.compareAndSet(current, current + 1)) {
                return true;
            }
        }
        return false;
    }

    /** Decrements the load if it is positive. */
    boolean release() {
        return count.getAndUpdate(current -> current > 0 ? current - 1 : current) > 0;
    }

    void retireIfIdle() {
        count.compareAndSet(0, RETIRED);
    }

    boolean isRetired() {
        return count.get() == RETIRED;
    }
}
