package dev.clockwise;

import java.math.BigInteger;

/**
 * A circular hash space: the integers from 0 to {@code size - 1}.
 *
 * <p>The default ring has size 2^64. Other rings use 2^32, 2^127, 2^128 or an arbitrary modulus such as 100. Immutable
 * and thread-safe.
 *
 * @param size the number of positions, from 1 to 2^128
 */
public record Space(BigInteger size) {

    private static final BigInteger MAX_SIZE = BigInteger.ONE.shiftLeft(128);

    /** The space of unsigned 64-bit integers, which the default key hash uses. */
    public static final Space BITS_64 = bits(64);

    /**
     * Checks the size.
     *
     * @throws IllegalArgumentException if the size is below 1 or above 2^128
     */
    public Space {
        if (size.signum() <= 0 || size.compareTo(MAX_SIZE) > 0) {
            throw new IllegalArgumentException("hash space size must be from 1 to 2^128 (was " + size + ")");
        }
    }

    /** Returns the space of unsigned integers with the given number of bits. */
    public static Space bits(int bits) {
        if (bits < 0 || bits > 128) {
            throw new IllegalArgumentException("hash space must have from 0 to 128 bits (was " + bits + ")");
        }
        return new Space(BigInteger.ONE.shiftLeft(bits));
    }

    /** Returns the space of integers below {@code modulus}. */
    public static Space modulus(long modulus) {
        return new Space(BigInteger.valueOf(modulus));
    }

    /**
     * Parses a power of two such as {@code 2^32} or a decimal such as {@code 100}.
     *
     * @throws IllegalArgumentException if the text is malformed or out of range
     */
    public static Space parse(String text) {
        boolean isPower = text.startsWith("2^");
        String digits = isPower ? text.substring(2) : text;
        boolean isValid = !digits.isEmpty()
                && digits.length() <= (isPower ? 3 : 40)
                && digits.chars().allMatch(c -> c >= '0' && c <= '9');
        if (!isValid) {
            throw new IllegalArgumentException(
                    "hash space size must be 2^0 to 2^128 or a decimal number (was \"" + text + "\")");
        }
        return isPower ? bits(Integer.parseInt(digits)) : new Space(new BigInteger(digits));
    }

    /** Returns whether every position fits in 64 bits. */
    public boolean isNarrow() {
        return size.bitLength() <= 64 || size.equals(BITS_64.size);
    }

    /** Returns the highest position. */
    public Position last() {
        return Position.of(size.subtract(BigInteger.ONE));
    }

    /** Returns whether the position is within this space. */
    public boolean contains(Position position) {
        return position.compareTo(last()) <= 0;
    }

    /** Returns {@code value} modulo the size. Negative values count back from the end. */
    public Position wrap(BigInteger value) {
        return Position.of(value.mod(size));
    }

    /** Formats a position in decimal if the space has at most a million positions, otherwise with {@link #hex}. */
    public String format(Position position) {
        return size.compareTo(BigInteger.valueOf(1_000_000)) <= 0
                ? position.toBigInteger().toString()
                : hex(position);
    }

    /** Formats a position in hexadecimal padded to this space's width, such as {@code 0x00ff} in a space of 2^16. */
    public String hex(Position position) {
        int digits = Math.max(1, (size.subtract(BigInteger.ONE).bitLength() + 3) / 4);
        String hex = position.high() == 0
                ? Long.toHexString(position.low())
                : position.toBigInteger().toString(16);
        return "0x" + "0".repeat(Math.max(0, digits - hex.length())) + hex;
    }

    /** Returns {@code 2^n} if the size is a power of two, otherwise the decimal size. {@link #parse} accepts both. */
    @Override
    public String toString() {
        return size.bitCount() == 1 ? "2^" + (size.bitLength() - 1) : size.toString();
    }
}
