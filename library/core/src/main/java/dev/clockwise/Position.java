package dev.clockwise;

import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/**
 * A position in a hash space: an unsigned integer below 2^128.
 *
 * <p>The default key hash uses only the lower 64 bits. Rings based on a full MD5 digest, such as Cassandra's
 * RandomPartitioner, need more. Positions are ordered as unsigned integers. Immutable and thread-safe.
 *
 * @param high the upper 64 bits, unsigned
 * @param low the lower 64 bits, unsigned
 */
public record Position(long high, long low) implements Comparable<Position> {

    private static final BigInteger TWO_64 = BigInteger.ONE.shiftLeft(64);

    /** Creates a position from an unsigned 64-bit integer. */
    public static Position of(long unsigned) {
        return new Position(0, unsigned);
    }

    /**
     * Creates a position from an integer.
     *
     * @throws IllegalArgumentException if the value is negative or at least 2^128
     */
    public static Position of(BigInteger value) {
        if (value.signum() < 0 || value.bitLength() > 128) {
            throw new IllegalArgumentException("a position must be from 0 to 2^128 - 1 (was " + value + ")");
        }
        return new Position(value.shiftRight(64).longValue(), value.longValue());
    }

    /**
     * Parses a decimal ({@code 12}) or hexadecimal ({@code 0x0c}) position.
     *
     * @throws IllegalArgumentException if the text is malformed or out of range
     */
    public static Position parse(String text) {
        boolean hex = text.startsWith("0x") || text.startsWith("0X");
        String digits = hex ? text.substring(2) : text;
        boolean isValid = !digits.isEmpty()
                && digits.length() <= 40
                && digits.chars().allMatch(c -> c < 128 && Character.digit(c, hex ? 16 : 10) >= 0);
        if (!isValid) {
            throw new IllegalArgumentException(
                    "a position must be a decimal or 0x hexadecimal integer from 0 to 2^128 - 1 (was \"" + text
                            + "\")");
        }
        return of(new BigInteger(digits, hex ? 16 : 10));
    }

    /** Returns this position as a non-negative integer. */
    public BigInteger toBigInteger() {
        BigInteger lower = unsigned(low);
        return high == 0 ? lower : unsigned(high).shiftLeft(64).add(lower);
    }

    /** Returns the sum, modulo 2^128. */
    public Position plus(Position other) {
        long sum = low + other.low;
        return new Position(high + other.high + (Long.compareUnsigned(sum, low) < 0 ? 1 : 0), sum);
    }

    /** Returns the difference, modulo 2^128. */
    public Position minus(Position other) {
        return new Position(high - other.high - (Long.compareUnsigned(low, other.low) < 0 ? 1 : 0), low - other.low);
    }

    /** Returns the remainder after division by a positive number. */
    public long remainder(long divisor) {
        return high == 0
                ? Long.remainderUnsigned(low, divisor)
                : toBigInteger().mod(BigInteger.valueOf(divisor)).longValue();
    }

    /** Returns the next position, modulo 2^128. */
    public Position next() {
        return plus(of(1));
    }

    /** Returns the previous position, modulo 2^128. */
    public Position previous() {
        return minus(of(1));
    }

    /** Interprets a long as unsigned. */
    static BigInteger unsigned(long bits) {
        BigInteger signed = BigInteger.valueOf(bits);
        return bits >= 0 ? signed : signed.add(TWO_64);
    }

    // The generated method is several times slower until the optimizing compiler has run, and comparing two topologies
    // of a Redis Cluster calls it for each slot.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Position position && high == position.high && low == position.low;
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(high) + Long.hashCode(low);
    }

    @Override
    public int compareTo(Position other) {
        int byHigh = Long.compareUnsigned(high, other.high);
        return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
    }

    /** Returns unpadded hexadecimal, such as {@code 0x1f}. Use {@link Space#format} to pad to the width of a space. */
    @Override
    public String toString() {
        return "0x" + toBigInteger().toString(16);
    }
}
