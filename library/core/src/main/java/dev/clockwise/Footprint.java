package dev.clockwise;

/**
 * The memory that a placement needs, which can be computed before it is built.
 *
 * @param points the number of ring points or table entries
 * @param bytes the size of the lookup arrays. This excludes nodes, ids, and the preference lists that unreplicated
 *     {@linkplain dev.clockwise.placement.Slots slots} cache on demand
 */
public record Footprint(long points, long bytes) {

    private static final int ARRAY_HEADER_BYTES = 16;

    /**
     * Returns the size of an array on a 64-bit JVM with compressed class pointers: header plus elements, rounded up to
     * a multiple of 8 bytes.
     */
    public static long array(long length, int elementBytes) {
        return (ARRAY_HEADER_BYTES + length * elementBytes + 7) / 8 * 8;
    }
}
