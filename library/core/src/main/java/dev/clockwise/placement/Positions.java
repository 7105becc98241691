package dev.clockwise.placement;

import dev.clockwise.Position;
import dev.clockwise.Space;
import org.jspecify.annotations.Nullable;

/** An array of positions. It has upper words only in a space above 2^64. */
final class Positions {

    private final long @Nullable [] high;
    private final long[] low;

    Positions(Space space, int length) {
        high = space.isNarrow() ? null : new long[length];
        low = new long[length];
    }

    Position get(int index) {
        return new Position(high == null ? 0 : high[index], low[index]);
    }

    long low(int index) {
        return low[index];
    }

    void set(int index, Position position) {
        low[index] = position.low();
        if (high != null) {
            high[index] = position.high();
        }
    }

    boolean areEqual(int one, int other) {
        return low[one] == low[other] && (high == null || high[one] == high[other]);
    }

    /** The words that count most: in a narrow space, the positions themselves. Not a copy. */
    long[] leadingWords() {
        return high == null ? low : high;
    }
}
