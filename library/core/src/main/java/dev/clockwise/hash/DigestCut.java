package dev.clockwise.hash;

/**
 * Selects the bytes of a digest that form a position, and their byte order.
 *
 * <p>Immutable and thread-safe.
 *
 * @param offset the zero-based index of the first byte
 * @param bytes the number of bytes, at least 1
 * @param order the byte order
 */
public record DigestCut(int offset, int bytes, Order order) {

    /** A byte order. */
    public enum Order {
        /** The first byte is the most significant. */
        BIG,
        /** The first byte is the least significant. */
        LITTLE
    }

    /**
     * Checks the bounds.
     *
     * @throws IllegalArgumentException if the offset is negative or no byte is used
     */
    public DigestCut {
        if (offset < 0 || bytes < 1) {
            throw new IllegalArgumentException(
                    "digest cut must start at byte 0 or later and use 1 byte or more (was offset " + offset + ", bytes "
                            + bytes + ")");
        }
    }

    /** Returns a cut that reads the function's entire digest as a big-endian number. */
    public static DigestCut whole(HashFunction function) {
        return new DigestCut(0, function.digestBytes(), Order.BIG);
    }

    /** Returns a cut that reads the first {@code bytes} bytes as a big-endian number. */
    public static DigestCut first(int bytes) {
        return new DigestCut(0, bytes, Order.BIG);
    }

    /** Returns a copy with little-endian byte order. */
    public DigestCut littleEndian() {
        return new DigestCut(offset, bytes, Order.LITTLE);
    }

    /** Returns this cut shifted by {@code n} times its length. Used to derive several points from one digest. */
    DigestCut advance(int n) {
        return new DigestCut(offset + n * bytes, bytes, order);
    }

    /**
     * Returns the index in the digest of the selected byte with the given significance (0 for the least significant).
     */
    int index(int significance) {
        return order == Order.BIG ? offset + bytes - 1 - significance : offset + significance;
    }

    /** Reads up to 8 of the selected bytes as a long, after skipping the given number of least significant bytes. */
    long readLong(byte[] digest, int skippedBytes) {
        long word = 0;
        for (int i = Math.min(skippedBytes + 8, bytes) - 1; i >= skippedBytes; i--) {
            word = (word << 8) | (digest[index(i)] & 0xff);
        }
        return word;
    }

    /** Returns the canonical form {@code offset:bytes:order}. */
    @Override
    public String toString() {
        return offset + ":" + bytes + ":" + (order == Order.BIG ? "big" : "little");
    }
}
