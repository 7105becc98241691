package dev.clockwise.hash;

/**
 * Computes XXH3-64 of a short ASCII string directly from its characters. For such keys, encoding the string takes longer
 * than hashing it. Stateless.
 *
 * <p>The steps and constants are those of the xxHash specification (Collet, {@code doc/xxhash_spec.md}), for the seed 0
 * and the default secret.
 */
final class ShortTextXxh3 {

    /** The result for any other string. A hash can also have this value, and is then merely computed again. */
    static final long UNSUPPORTED = 0;

    private static final int MIN_LENGTH = 4;

    /** For longer strings, a bulk copy is as fast as reading single characters. */
    private static final int MAX_LENGTH = 16;

    // The 64-bit words of the secret by index, in little-endian order.
    private static final long SECRET_1 = 0x1cad21f72c81017cL;
    private static final long SECRET_2 = 0xdb979083e96dd4deL;
    private static final long SECRET_3 = 0x1f67b3b7a4a44072L;
    private static final long SECRET_4 = 0x78e5c0cc4ee679cbL;
    private static final long SECRET_5 = 0x2172ffcc7dd05a82L;
    private static final long SECRET_6 = 0x8e2443f7744608b8L;

    private static final long PRIME_MX1 = 0x165667919e3779f9L;
    private static final long PRIME_MX2 = 0x9fb21c651e98df25L;

    /** The bits that are 0 in four ASCII characters of 16 bits each. */
    private static final long NON_ASCII_BITS = 0xff80ff80ff80ff80L;

    /** What {@link #read} returns for other characters. The value of ASCII characters is never negative. */
    private static final long NOT_ASCII = -1;

    private ShortTextXxh3() {}

    /** Returns the hash of the text's UTF-8 bytes, or {@link #UNSUPPORTED}. */
    static long hash(String text) {
        int length = text.length();
        if (length < MIN_LENGTH || length > MAX_LENGTH) {
            return UNSUPPORTED;
        }
        return length > 8 ? hash9To16(text, length) : hash4To8(text, length);
    }

    private static long hash4To8(String text, int length) {
        long first = read(text, 0, Integer.BYTES);
        long last = read(text, length - 4, Integer.BYTES);
        if ((first | last) < 0) {
            return UNSUPPORTED;
        }
        long value = ((first << 32) | last) ^ (SECRET_1 ^ SECRET_2);
        value = (value ^ Long.rotateLeft(value, 49) ^ Long.rotateLeft(value, 24)) * PRIME_MX2;
        value = (value ^ ((value >>> 35) + length)) * PRIME_MX2;
        return value ^ (value >>> 28);
    }

    private static long hash9To16(String text, int length) {
        long first = read(text, 0, Long.BYTES);
        long last = read(text, length - 8, Long.BYTES);
        if ((first | last) < 0) {
            return UNSUPPORTED;
        }
        long low = first ^ (SECRET_3 ^ SECRET_4);
        long high = last ^ (SECRET_5 ^ SECRET_6);
        long value = length + Long.reverseBytes(low) + high + multiplyAndFold(low, high);
        value = (value ^ (value >>> 37)) * PRIME_MX1;
        return value ^ (value >>> 32);
    }

    /**
     * Returns four or eight characters as little-endian bytes, or {@link #NOT_ASCII}. As a loop, this stays fast after
     * other code has called {@code charAt} on UTF-16 strings; unrolled by hand, it then takes 50% longer.
     */
    private static long read(String text, int start, int count) {
        // Each character gets 16 bits at first, so that one test finds any that is not ASCII.
        long even = 0;
        long odd = 0;
        for (int i = count - 2; i >= 0; i -= 2) {
            odd = (odd << 16) | text.charAt(start + i + 1);
            even = (even << 16) | text.charAt(start + i);
        }
        return ((even | odd) & NON_ASCII_BITS) == 0 ? even | (odd << 8) : NOT_ASCII;
    }

    /** Returns the XOR of both halves of the unsigned 128-bit product. */
    private static long multiplyAndFold(long x, long y) {
        long high = Math.multiplyHigh(x, y) + ((x >> 63) & y) + ((y >> 63) & x);
        return high ^ (x * y);
    }
}
