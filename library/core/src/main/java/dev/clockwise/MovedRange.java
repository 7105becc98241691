package dev.clockwise;

/**
 * A range of {@linkplain HashRing#position(String) positions} whose keys all move from one source to one target.
 *
 * <p>The bounds are signed and inclusive, and a range never wraps around. They can therefore be used as they are in
 * {@code WHERE position BETWEEN ? AND ?} on a {@code BIGINT} column. Immutable.
 *
 * @param from the lowest position
 * @param to the highest position, which is at least {@code from} and may be {@link Long#MAX_VALUE}
 * @param source the owner before the change
 * @param target the owner after the change
 * @param <T> the type of the owners: a ring's values, or {@link Node}
 */
public record MovedRange<T>(long from, long to, T source, T target) {

    /** Throws {@link IllegalArgumentException} if {@code from} is greater than {@code to}. */
    public MovedRange {
        if (from > to) {
            throw new IllegalArgumentException(
                    "a range must not end before it starts (was " + from + " to " + to + "): split it in two");
        }
    }

    /** Returns whether a position lies in this range. */
    public boolean contains(long position) {
        return from <= position && position <= to;
    }
}
