package dev.clockwise.hash;

/** The Fowler-Noll-Vo hash functions (RFC 9923). Stateless. */
final class Fnv {

    private static final int BASIS_32 = 0x811c9dc5;
    private static final int PRIME_32 = 0x01000193;
    private static final long BASIS_64 = 0xcbf29ce484222325L;
    private static final long PRIME_64 = 0x100000001b3L;

    private Fnv() {}

    static int fnv1x32(byte[] bytes, int offset, int length) {
        int hash = BASIS_32;
        for (int i = offset; i < offset + length; i++) {
            hash = (hash * PRIME_32) ^ (bytes[i] & 0xff);
        }
        return hash;
    }

    static int fnv1ax32(byte[] bytes, int offset, int length) {
        int hash = BASIS_32;
        for (int i = offset; i < offset + length; i++) {
            hash = (hash ^ (bytes[i] & 0xff)) * PRIME_32;
        }
        return hash;
    }

    static long fnv1x64(byte[] bytes, int offset, int length) {
        long hash = BASIS_64;
        for (int i = offset; i < offset + length; i++) {
            hash = (hash * PRIME_64) ^ (bytes[i] & 0xff);
        }
        return hash;
    }

    static long fnv1ax64(byte[] bytes, int offset, int length) {
        long hash = BASIS_64;
        for (int i = offset; i < offset + length; i++) {
            hash = (hash ^ (bytes[i] & 0xff)) * PRIME_64;
        }
        return hash;
    }
}
