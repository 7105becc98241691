package dev.clockwise.hash;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A named hash function that produces a fixed-length digest.
 *
 * <p>A {@linkplain #isNumeric() numeric} function produces an integer of up to 64 bits, and its digest is that integer
 * in big-endian order. The built-in numeric functions do not allocate; the others allocate an array per digest.
 *
 * <p>The standard functions are constants of this class, and the {@code clockwise-dialects} module adds those of other
 * systems. Functions are compared by identity, so create each one only once. Immutable and thread-safe.
 */
public final class HashFunction {

    /** XXH3, 64 bits, seed 0 (Yann Collet, xxHash 0.8). This is the default hash function. */
    public static final HashFunction XXH3_64 = ofNumber("xxh3_64", 64, Hash4j::xxh3);

    /** XXH64, seed 0, as used by Envoy. */
    public static final HashFunction XXH64 = ofNumber("xxh64", 64, Hash4j::xxh64);

    /** XXH32, seed 0. */
    public static final HashFunction XXH32 = ofNumber("xxh32", 32, Hash4j::xxh32);

    /** MurmurHash3 x86, 32 bits, seed 0. */
    public static final HashFunction MURMUR3_32 = ofNumber("murmur3_32", 32, Hash4j::murmur3x32);

    /**
     * MurmurHash3 x64, 128 bits, seed 0. The digest is h1 followed by h2, each little-endian, as in the reference
     * implementation.
     */
    public static final HashFunction MURMUR3_128 = ofDigest("murmur3_128", 128, Hash4j::murmur3x128);

    /** CRC-16/XMODEM (polynomial 0x1021, initial value 0, not reflected), as used by Redis Cluster. */
    public static final HashFunction CRC16 = ofNumber("crc16", 16, Crc::crc16);

    /** CRC-32 as in zlib (ISO 3309). */
    public static final HashFunction CRC32 = ofNumber("crc32", 32, Crc::crc32);

    /** FNV-1, 32 bits, over unsigned bytes. */
    public static final HashFunction FNV1_32 = ofNumber("fnv1_32", 32, Fnv::fnv1x32);

    /** FNV-1a, 32 bits, over unsigned bytes. */
    public static final HashFunction FNV1A_32 = ofNumber("fnv1a_32", 32, Fnv::fnv1ax32);

    /** FNV-1, 64 bits, over unsigned bytes. */
    public static final HashFunction FNV1_64 = ofNumber("fnv1_64", 64, Fnv::fnv1x64);

    /** FNV-1a, 64 bits, over unsigned bytes. */
    public static final HashFunction FNV1A_64 = ofNumber("fnv1a_64", 64, Fnv::fnv1ax64);

    /** MD5 (RFC 1321). */
    public static final HashFunction MD5 = ofDigest("md5", 128, JdkDigest.MD5::digest);

    /** SHA-1 (FIPS 180-4). */
    public static final HashFunction SHA1 = ofDigest("sha1", 160, JdkDigest.SHA_1::digest);

    /** SHA-256 (FIPS 180-4). */
    public static final HashFunction SHA256 = ofDigest("sha256", 256, JdkDigest.SHA_256::digest);

    /** The implementation of a hash function that returns an integer. Must be thread-safe. */
    public interface Numeric {
        /** Hashes a byte range. Result bits beyond the digest length are ignored. */
        long of(byte[] bytes, int offset, int length);
    }

    /** The implementation of a hash function that returns a byte array. Must be thread-safe. */
    public interface Digest {
        /** Hashes a byte range and returns the digest in a new array. */
        byte[] of(byte[] bytes, int offset, int length);
    }

    private final String name;
    private final int bits;
    private final @Nullable Numeric numeric;
    private final @Nullable Digest digest;

    private HashFunction(String name, int bits, @Nullable Numeric numeric, @Nullable Digest digest) {
        this.name = name;
        this.bits = bits;
        this.numeric = numeric;
        this.digest = digest;
    }

    /**
     * Creates a function that returns an integer of 1 to 64 bits. The name must be unique because it is part of
     * fingerprints.
     */
    public static HashFunction ofNumber(String name, int bits, Numeric implementation) {
        return new HashFunction(name, bits, implementation, null);
    }

    /**
     * Creates a function that returns more than 64 bits. The name must be unique because it is part of fingerprints.
     */
    public static HashFunction ofDigest(String name, int bits, Digest implementation) {
        return new HashFunction(name, bits, null, implementation);
    }

    /** Returns all functions declared as constants of this class. */
    public static List<HashFunction> standard() {
        return List.of(
                XXH3_64,
                XXH64,
                XXH32,
                MURMUR3_32,
                MURMUR3_128,
                CRC16,
                CRC32,
                FNV1_32,
                FNV1A_32,
                FNV1_64,
                FNV1A_64,
                MD5,
                SHA1,
                SHA256);
    }

    /** Returns the digest length in bytes. */
    public int digestBytes() {
        return (bits + 7) / 8;
    }

    /**
     * Returns the number of significant bits: read as a big-endian number, every digest is below 2^bits. For most
     * functions this is 8 times {@link #digestBytes()}.
     */
    public int bits() {
        return bits;
    }

    /**
     * Returns whether the digest is an integer of at most 64 bits, which {@link #number} returns without allocating.
     */
    public boolean isNumeric() {
        return numeric != null;
    }

    /**
     * Hashes a byte range to an unsigned integer.
     *
     * @throws IllegalStateException if the function is not {@linkplain #isNumeric() numeric}
     */
    public long number(byte[] bytes, int offset, int length) {
        if (numeric == null) {
            throw new IllegalStateException(
                    this + " produces a " + digestBytes() + "-byte digest, not a number: call digest() instead");
        }
        return numeric.of(bytes, offset, length) & (-1L >>> (64 - 8 * digestBytes()));
    }

    /** Hashes a byte range to a digest of {@link #digestBytes()} bytes. */
    public byte[] digest(byte[] bytes, int offset, int length) {
        return digest == null ? numericDigest(bytes, offset, length) : digest.of(bytes, offset, length);
    }

    private byte[] numericDigest(byte[] bytes, int offset, int length) {
        long number = number(bytes, offset, length);
        byte[] result = new byte[digestBytes()];
        for (int i = result.length - 1; i >= 0; i--) {
            result[i] = (byte) number;
            number >>>= 8;
        }
        return result;
    }

    /** Returns the lowercase name used in topology documents. */
    @Override
    public String toString() {
        return name;
    }
}
