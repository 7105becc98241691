package dev.clockwise.hash;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * A nonlinear permutation of hash values, selected by a name. Being a permutation, it keeps exact shares exact even for
 * a 16-bit hash. Prepending the name to keys would not work for a linear hash such as a CRC. Specified in
 * {@code specs/formats/topology-v1.md}. Immutable and thread-safe.
 */
final class Salt {

    private static final Pattern VALID_NAME = Pattern.compile("[!-~]{1,64}");
    private static final long MULTIPLIER = 0xbf58476d1ce4e5b9L;
    private static final int ROUNDS = 3;

    private final long seed;
    private final long mask;
    private final int shift;

    /** Creates a permutation of the values with the given number of bits, at most 64. */
    Salt(String name, int bits) {
        if (!VALID_NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("salt must be 1 to 64 printable ASCII characters without spaces (was "
                    + (name.length() > 64
                            ? name.length() + " characters"
                            : '"' + name.replaceAll("\\p{Cntrl}", "?") + '"')
                    + "): use a name such as \"tables\"");
        }
        seed = Hash4j.xxh3(name.getBytes(StandardCharsets.US_ASCII), 0, name.length());
        mask = bits == Long.SIZE ? -1 : (1L << bits) - 1;
        shift = (bits + 1) / 2;
    }

    long apply(long hashValue) {
        long value = hashValue;
        for (int round = 0; round < ROUNDS; round++) {
            value = ((value + (seed >>> (16 * round))) * MULTIPLIER) & mask;
            value ^= value >>> shift;
        }
        return value;
    }
}
