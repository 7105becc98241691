package dev.clockwise;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;

/**
 * An exact non-negative fraction, such as the part of the hash space that a node owns or the part of the keys that
 * move.
 *
 * <p>Fractions are not reduced, so the numerator remains a count of positions or keys. Equality and ordering are by
 * value: 1/2 equals 2/4. A share may exceed 1 if it counts copies. Immutable and thread-safe.
 */
public final class Share implements Comparable<Share> {

    /** The share 0/1. */
    public static final Share ZERO = new Share(BigInteger.ZERO, BigInteger.ONE);

    private final BigInteger numerator;
    private final BigInteger denominator;

    private Share(BigInteger numerator, BigInteger denominator) {
        this.numerator = numerator;
        this.denominator = denominator;
    }

    /**
     * Creates the fraction {@code numerator / denominator}. By convention, 0/0 is zero.
     *
     * @throws IllegalArgumentException if either is negative, or only the denominator is zero
     */
    public static Share of(BigInteger numerator, BigInteger denominator) {
        if (numerator.signum() < 0 || denominator.signum() < 0) {
            throw new IllegalArgumentException(
                    "a share must not be negative (was " + numerator + "/" + denominator + ")");
        }
        if (denominator.signum() == 0) {
            if (numerator.signum() != 0) {
                throw new IllegalArgumentException("a share needs a positive denominator (was " + numerator + "/0)");
            }
            return ZERO;
        }
        return new Share(numerator, denominator);
    }

    /** Creates a fraction; see {@link #of(BigInteger, BigInteger)}. */
    public static Share of(long numerator, long denominator) {
        return of(BigInteger.valueOf(numerator), BigInteger.valueOf(denominator));
    }

    /** Returns the numerator, typically a number of positions or keys. */
    public BigInteger numerator() {
        return numerator;
    }

    /** Returns the denominator, typically the size of the space or the total number of keys. */
    public BigInteger denominator() {
        return denominator;
    }

    /** Returns the exact sum. */
    public Share plus(Share other) {
        if (denominator.equals(other.denominator)) {
            return new Share(numerator.add(other.numerator), denominator);
        }
        if (other.isZero()) {
            return this;
        }
        if (isZero()) {
            return other;
        }
        // Without this case, the denominator of a long sum would grow with every term.
        BigInteger[] quotientAndRemainder = denominator.divideAndRemainder(other.denominator);
        if (quotientAndRemainder[1].signum() == 0) {
            return new Share(numerator.add(other.numerator.multiply(quotientAndRemainder[0])), denominator);
        }
        return new Share(
                numerator.multiply(other.denominator).add(other.numerator.multiply(denominator)),
                denominator.multiply(other.denominator));
    }

    /** Returns the exact difference, or zero if {@code other} is greater. */
    public Share minusOrZero(Share other) {
        BigInteger difference = numerator.multiply(other.denominator).subtract(other.numerator.multiply(denominator));
        return difference.signum() <= 0 ? ZERO : new Share(difference, denominator.multiply(other.denominator));
    }

    /** Returns the exact product. */
    public Share times(Share other) {
        return new Share(numerator.multiply(other.numerator), denominator.multiply(other.denominator));
    }

    /**
     * Returns this share divided by {@code other}. By convention, 0/0 is zero.
     *
     * @throws IllegalArgumentException if {@code other} is zero and this share is not
     */
    public Share over(Share other) {
        return of(numerator.multiply(other.denominator), denominator.multiply(other.numerator));
    }

    /** Returns this fraction in lowest terms. */
    public Share reduced() {
        BigInteger gcd = numerator.gcd(denominator);
        return new Share(numerator.divide(gcd), denominator.divide(gcd));
    }

    /** Returns whether this share is zero. */
    public boolean isZero() {
        return numerator.signum() == 0;
    }

    /** Returns the nearest double. */
    public double toDouble() {
        if (isExactAsDouble(numerator) && isExactAsDouble(denominator)) {
            return numerator.doubleValue() / denominator.doubleValue();
        }
        return new BigDecimal(numerator)
                .divide(new BigDecimal(denominator), MathContext.DECIMAL128)
                .doubleValue();
    }

    private static boolean isExactAsDouble(BigInteger number) {
        return number.bitLength() - number.getLowestSetBit() <= 53 && number.bitLength() <= Double.MAX_EXPONENT;
    }

    /**
     * Formats this share as a percentage such as {@code "21.5 %"}, rounded half up to {@code digits} decimal places.
     */
    public String toPercent(int digits) {
        return new BigDecimal(numerator.multiply(BigInteger.valueOf(100)))
                        .divide(new BigDecimal(denominator), digits, RoundingMode.HALF_UP)
                        .toPlainString()
                + " %";
    }

    @Override
    public int compareTo(Share other) {
        return denominator.equals(other.denominator)
                ? numerator.compareTo(other.numerator)
                : numerator.multiply(other.denominator).compareTo(other.numerator.multiply(denominator));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Share share && compareTo(share) == 0;
    }

    @Override
    public int hashCode() {
        Share lowestTerms = reduced();
        return 31 * lowestTerms.numerator.hashCode() + lowestTerms.denominator.hashCode();
    }

    /** Formats this share as {@code "n/d"}, unreduced. */
    public String toFraction() {
        return numerator + "/" + denominator;
    }

    /**
     * Returns a percentage with up to four significant digits, such as {@code 33.33 %}. Use {@link #toFraction} for the
     * exact value.
     */
    @Override
    public String toString() {
        BigDecimal value = new BigDecimal(numerator).divide(new BigDecimal(denominator), new MathContext(4));
        return value.movePointRight(2).stripTrailingZeros().toPlainString() + " %";
    }
}
