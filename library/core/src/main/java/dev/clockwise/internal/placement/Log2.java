package dev.clockwise.internal.placement;

/**
 * Fixed-point base-2 logarithms, using integer arithmetic so that results are reproducible in any language.
 *
 * <p>Fraction bits are found by repeated squaring: if the square of a mantissa in [1, 2) reaches 2, the next bit is 1
 * and the square is halved. Mantissas are truncated to 64 bits, so {@link #negativeLog} is monotonic and overestimates by
 * at most 2^-47. Stateless.
 */
final class Log2 {

    static final int FRACTION_BITS = 48;

    /** The maximum amount by which {@link #negativeLogLowerBound} underestimates {@link #negativeLog}: 2^-23. */
    static final long MAX_BOUND_ERROR = 1L << (FRACTION_BITS - 23);

    private static final int TABLE_BITS = 11;

    private static final int INTERPOLATION_BITS = 24;

    /** Entry i is log2(1 + i / 2^11) in fixed point, for i from 0 to 2^11 inclusive. */
    private static final long[] TABLE = table();

    private Log2() {}

    private static long[] table() {
        long[] table = new long[(1 << TABLE_BITS) + 1];
        for (int i = 0; i < 1 << TABLE_BITS; i++) {
            table[i] = fraction(Long.MIN_VALUE | ((long) i << (Long.SIZE - 1 - TABLE_BITS)));
        }
        table[1 << TABLE_BITS] = 1L << FRACTION_BITS;
        return table;
    }

    /**
     * Returns -log2(x / 2^64) in units of 2^-48, for unsigned x above 0. The result is non-increasing, from 64 * 2^48
     * for x = 1 down to 1 for the maximum x. Costs 48 multiplications.
     */
    static long negativeLog(long x) {
        int zeros = Long.numberOfLeadingZeros(x);
        return ((zeros + 1L) << FRACTION_BITS) - fraction(x << zeros);
    }

    /**
     * Returns a non-negative lower bound for {@link #negativeLog} that is within {@link #MAX_BOUND_ERROR} of it. It
     * interpolates linearly between two table entries, which errs by less than half of that amount.
     */
    static long negativeLogLowerBound(long x) {
        int zeros = Long.numberOfLeadingZeros(x);
        long mantissa = x << zeros << 1;
        int index = (int) (mantissa >>> (Long.SIZE - TABLE_BITS));
        long offset = mantissa << TABLE_BITS >>> (Long.SIZE - INTERPOLATION_BITS);
        long fraction = TABLE[index] + (((TABLE[index + 1] - TABLE[index]) * offset) >>> INTERPOLATION_BITS);
        return Math.max(0, ((zeros + 1L) << FRACTION_BITS) - fraction - MAX_BOUND_ERROR / 2);
    }

    /** Returns the fraction bits of log2({@code mantissa / 2^63}), whose argument is in [1, 2). */
    private static long fraction(long mantissa) {
        long m = mantissa;
        long digits = 0;
        for (int i = 0; i < FRACTION_BITS; i++) {
            long high = Math.multiplyHigh(m, m) + m + m; // the upper word of the unsigned square
            if (high < 0) {
                digits = (digits << 1) | 1;
                m = high;
            } else {
                digits <<= 1;
                m = (high << 1) | ((m * m) >>> (Long.SIZE - 1));
            }
        }
        return digits;
    }
}
