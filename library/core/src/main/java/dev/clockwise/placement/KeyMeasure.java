package dev.clockwise.placement;

import dev.clockwise.Position;
import dev.clockwise.Share;
import dev.clockwise.hash.PositionHash;
import java.math.BigInteger;

/**
 * How many values of a key hash fall on each position: what shares are measured by.
 *
 * <p>A hash of H values taken modulo a space of M positions gives ⌊H/M⌋ + 1 values to each position below H mod M, and
 * ⌊H/M⌋ to each other. For H a multiple of M (every native placement) that is one measure for all; a hash narrower than
 * its space reaches only the positions below H; and a short hash modulo an odd size is uneven, which shares then show.
 * Immutable and thread-safe.
 */
public final class KeyMeasure {

    private final BigInteger perPosition;
    private final BigInteger whole;
    /** Positions below this get one value more. */
    private final BigInteger extraValues;

    private KeyMeasure(BigInteger perPosition, BigInteger extraValues, BigInteger whole) {
        this.perPosition = perPosition;
        this.extraValues = extraValues;
        this.whole = whole;
    }

    /** The measure of a key hash. */
    public static KeyMeasure of(PositionHash keyHash) {
        BigInteger size = keyHash.space().size();
        BigInteger[] division = keyHash.range().divideAndRemainder(size);
        return division[1].signum() == 0
                ? new KeyMeasure(BigInteger.ONE, BigInteger.ZERO, size)
                : new KeyMeasure(division[0], division[1], keyHash.range());
    }

    /** The share of a set of {@code positions} positions, of which {@code below} lie below {@link #extraValues()}. */
    Share share(BigInteger positions, BigInteger below) {
        return Share.of(positions.multiply(perPosition).add(below), whole);
    }

    /** H mod M: the values left after the last whole round. Each position below this number gets one of them. */
    public BigInteger extraValues() {
        return extraValues;
    }

    /** An empty sum of arcs. */
    public Tally tally() {
        return new Tally();
    }

    /** A sum of disjoint arcs of positions, exact. Not thread-safe. */
    public final class Tally {
        private final Sum all = new Sum();
        private final Sum below = new Sum();
        private BigInteger counted = BigInteger.ZERO;
        private BigInteger countedBelow = BigInteger.ZERO;

        /** Adds the positions from {@code from} to {@code to}, both inclusive. */
        public void add(Position from, Position to) {
            all.add(from, to);
            if (extraValues.signum() != 0) {
                Position last = Position.of(extraValues).previous();
                if (from.compareTo(last) <= 0) {
                    below.add(from, to.compareTo(last) <= 0 ? to : last);
                }
            }
        }

        /** Adds {@code positions} positions, of which {@code positionsBelow} lie below {@link KeyMeasure#extraValues()}. */
        public void add(BigInteger positions, BigInteger positionsBelow) {
            counted = counted.add(positions);
            countedBelow = countedBelow.add(positionsBelow);
        }

        /** The share of all that was added. */
        public Share share() {
            return KeyMeasure.this.share(counted.add(all.total()), countedBelow.add(below.total()));
        }
    }

    /** The whole space may have 2^128 positions, too many for a position. So one of each arc is counted apart. */
    private static final class Sum {
        private Position lengths = Position.of(0);
        private long arcs;

        void add(Position from, Position to) {
            lengths = lengths.plus(to.minus(from));
            arcs++;
        }

        BigInteger total() {
            return lengths.toBigInteger().add(BigInteger.valueOf(arcs));
        }
    }
}
