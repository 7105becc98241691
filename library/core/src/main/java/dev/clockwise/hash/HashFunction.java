package dev.clockwise.hash;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A named hash function from bytes to a digest of fixed length.
 *
 * <p>A digest is a row of bytes. A {@linkplain #isNumeric() numeric} function gives an integer, and its digest is that
 * integer in big-endian order. The numeric functions here allocate nothing. The others allocate each digest.
 *
 * <p>The standard functions are the constants of this class. The module {@code clockwise-dialects} adds those of other
 * systems. A function equals only itself, so make it once. Immutable and thread-safe.
 */
public final class HashFunction {

    /** XXH3, 64 bits, seed 0 (Yann Collet, xxHash 0.8): the hash of native placements. */
    public static final HashFunction XXH3_64 = ofNumber("xxh3_64", 64, Hash4j::xxh3);

    /** XXH64, seed 0: the hash of Envoy. */
    public static final HashFunction XXH64 = ofNumber("xxh64", 64, Hash4j::xxh64);

    /** XXH32, seed 0. */
    public static final HashFunction XXH32 = ofNumber("xxh32", 32, Hash4j::xxh32);

    /** MurmurHash3 x86, 32 bits, seed 0. */
    public static final HashFunction MURMUR3_32 = ofNumber("murmur3_32", 32, Hash4j::murmur3x32);

    /** MurmurHash3 x64, 128 bits, seed 0; its digest is h1 then h2, each little-endian, as the reference writes it. */
    public static final HashFunction MURMUR3_128 = ofDigest("murmur3_128", 128, Hash4j::murmur3x128);

    /** CRC-16/XMODEM (polynomial 0x1021, from 0, not reflected), as Redis Cluster uses it. */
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
    public static final HashFunction MD5 = ofDigest("md5", 128, JdkDigest.MD5::of);

    /** SHA-1 (FIPS 180-4). */
    public static final HashFunction SHA1 = ofDigest("sha1", 160, JdkDigest.SHA_1::of);

    /** SHA-256 (FIPS 180-4). */
    public static final HashFunction SHA256 = ofDigest("sha256", 256, JdkDigest.SHA_256::of);

    /** The code of a function that gives an integer. It must be thread-safe. */
    public interface Numeric {
        /** The hash of a range of bytes. Bits above the length of the digest are ignored. */
        long of(byte[] bytes, int offset, int length);
    }

    /** The code of a function that gives a row of bytes. It must be thread-safe. */
    public interface Digest {
        /** The digest of a range of bytes, in a new array. */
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

    /** A function that gives an integer of 1 to 64 bits. Fingerprints hold the name, so it must be unique. */
    public static HashFunction ofNumber(String name, int bits, Numeric code) {
        return new HashFunction(name, bits, code, null);
    }

    /** A function that gives more than 64 bits. Fingerprints hold the name, so it must be unique. */
    public static HashFunction ofDigest(String name, int bits, Digest code) {
        return new HashFunction(name, bits, null, code);
    }

    /** The constants of this class. */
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

    /** The length of a digest, in bytes. */
    public int digestBytes() {
        return (bits + 7) / 8;
    }

    /**
     * How many bits of a digest, read as a big-endian number, its values use: they are below 2^bits, and the bits above
     * are 0. Eight for each byte of the digest, but for functions that leave some out.
     */
    public int bits() {
        return bits;
    }

    /** Whether the digest is one integer of at most 64 bits, given by {@link #number} without allocation. */
    public boolean isNumeric() {
        return numeric != null;
    }

    /**
     * The digest of a range of bytes as one unsigned integer. O(length).
     *
     * @throws IllegalStateException if the function is not {@linkplain #isNumeric() numeric}
     */
    public long number(byte[] bytes, int offset, int length) {
        if (numeric == null) {
            throw new IllegalStateException(
                    this + " gives a digest of " + digestBytes() + " bytes, not a number: use digest");
        }
        return numeric.of(bytes, offset, length) & (-1L >>> (64 - 8 * digestBytes()));
    }

    /** The digest of a range of bytes, {@link #digestBytes()} long. O(length). */
    public byte[] digest(byte[] bytes, int offset, int length) {
        return digest == null ? bigEndian(bytes, offset, length) : digest.of(bytes, offset, length);
    }

    private byte[] bigEndian(byte[] bytes, int offset, int length) {
        long number = number(bytes, offset, length);
        byte[] row = new byte[digestBytes()];
        for (int i = row.length - 1; i >= 0; i--) {
            row[i] = (byte) number;
            number >>>= 8;
        }
        return row;
    }

    /** The name as documents spell it: lower case. */
    @Override
    public String toString() {
        return name;
    }
}
