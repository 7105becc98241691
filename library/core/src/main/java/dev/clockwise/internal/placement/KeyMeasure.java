package dev.clockwise.internal.placement;

import dev.clockwise.Position;
import dev.clockwise.Share;
import dev.clockwise.hash.PositionHash;
import java.math.BigInteger;
import java.util.List;

/**
 * Converts sets of positions into shares of the keys, by counting how many hash values map to each position.
 *
 * <p>If a hash with H values is reduced modulo a space of M positions, each position below H mod M receives ⌊H/M⌋ + 1
 * values and every other position ⌊H/M⌋. If H is a multiple of M, as with the default key hash, all positions are
 * equally likely. Otherwise the shares reflect the modulo bias, including the case H &lt; M, in which only the
 * first H positions receive keys. A signed hash starts counting at position M/2 instead of 0. Immutable and thread-safe.
 */
public final class KeyMeasure {

    private final BigInteger valuesPerPosition;
    private final BigInteger totalValues;
    /** The number of consecutive positions that receive one extra hash value. */
    private final BigInteger extraValues;

    private final BigInteger firstExtra;

    private KeyMeasure(
            BigInteger valuesPerPosition, BigInteger firstExtra, BigInteger extraValues, BigInteger totalValues) {
        this.valuesPerPosition = valuesPerPosition;
        this.firstExtra = firstExtra;
        this.extraValues = extraValues;
        this.totalValues = totalValues;
    }

    /** Returns the measure for a key hash. */
    public static KeyMeasure of(PositionHash keyHash) {
        BigInteger size = keyHash.space().size();
        BigInteger[] division = keyHash.range().divideAndRemainder(size);
        // With a signed hash, H and M are powers of two. A remainder is then at most M/2, and never wraps around.
        BigInteger firstExtra = keyHash.position(BigInteger.ZERO).toBigInteger();
        return division[1].signum() == 0
                ? new KeyMeasure(BigInteger.ONE, BigInteger.ZERO, BigInteger.ZERO, size)
                : new KeyMeasure(division[0], firstExtra, division[1], keyHash.range());
    }

    /**
     * Returns the number of positions, counted from 0, that contain all keys. This is the size of the space, unless an
     * unsigned hash has fewer values.
     */
    public static BigInteger reachablePositions(PositionHash keyHash) {
        BigInteger size = keyHash.space().size();
        return keyHash.isSigned() ? size : size.min(keyHash.range());
    }

    /** Returns the share of keys for a number of positions, given how many of them receive an extra value. */
    Share share(BigInteger positions, BigInteger positionsWithExtraValue) {
        return Share.of(positions.multiply(valuesPerPosition).add(positionsWithExtraValue), totalValues);
    }

    /** Returns H mod M, the number of positions from {@link #firstExtra()} on that receive one extra hash value. */
    public BigInteger extraValues() {
        return extraValues;
    }

    /** Returns the first position that receives an extra hash value, or 0 if there is none. */
    public BigInteger firstExtra() {
        return firstExtra;
    }

    /** Returns the share of the keys of which each node stores one of {@code copies}, by node index. O(cells). */
    public List<Share> storedShares(Arcs arcs, int copies) {
        List<Tally> tallies = arcs.nodes().stream().map(node -> tally()).toList();
        int[] list = new int[arcs.activeNodes().listSize(copies)];
        arcs.prepareLists(copies, null);
        for (int cell = 0; cell < arcs.cells(); cell++) {
            if (list.length == 1) {
                list[0] = arcs.ownerNumber(cell);
            } else {
                arcs.writeOwnerNumbers(cell, list, list.length);
            }
            for (int node : list) {
                tallies.get(node).add(arcs.start(cell), arcs.end(cell));
            }
        }
        return tallies.stream().map(Tally::share).toList();
    }

    /** Returns a new, empty accumulator of positions. */
    public Tally tally() {
        return new Tally();
    }

    /** Accumulates disjoint ranges of positions into an exact share. Not thread-safe. */
    public final class Tally {
        private final LengthSum allRanges = new LengthSum();
        private final LengthSum rangesWithExtraValue = new LengthSum();
        private BigInteger positionCount = BigInteger.ZERO;
        private BigInteger countWithExtraValue = BigInteger.ZERO;

        /** Adds the positions from {@code from} to {@code to}, both inclusive. */
        public void add(Position from, Position to) {
            allRanges.add(from, to);
            if (extraValues.signum() != 0) {
                Position first = Position.of(firstExtra);
                Position last = first.plus(Position.of(extraValues)).previous();
                if (from.compareTo(last) <= 0 && to.compareTo(first) >= 0) {
                    rangesWithExtraValue.add(
                            from.compareTo(first) >= 0 ? from : first, to.compareTo(last) <= 0 ? to : last);
                }
            }
        }

        /** Adds a number of positions, given how many of them receive an extra hash value. */
        public void add(BigInteger positions, BigInteger positionsWithExtraValue) {
            positionCount = positionCount.add(positions);
            countWithExtraValue = countWithExtraValue.add(positionsWithExtraValue);
        }

        /** Returns the share of all positions added so far. */
        public Share share() {
            return KeyMeasure.this.share(
                    positionCount.add(allRanges.total()), countWithExtraValue.add(rangesWithExtraValue.total()));
        }
    }

    /**
     * Sums arc lengths. The total can be 2^128, which overflows a {@link Position}, so this sums {@code length - 1} and
     * counts the arcs separately.
     */
    private static final class LengthSum {
        private long high;
        private long low;
        private long arcCount;

        void add(Position from, Position to) {
            // Stores the two words, so that the positions do not escape and need no allocation.
            Position sum = new Position(high, low).plus(to.minus(from));
            high = sum.high();
            low = sum.low();
            arcCount++;
        }

        BigInteger total() {
            return new Position(high, low).toBigInteger().add(BigInteger.valueOf(arcCount));
        }
    }
}
