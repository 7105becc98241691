package dev.clockwise.dialect.hash;

import com.dynatrace.hash4j.hashing.Hashing;
import dev.clockwise.hash.HashFunction;
import java.util.ArrayList;
import java.util.List;

/**
 * The hash functions of other systems. Many are a standard function with one deviation:
 *
 * <ul>
 *   <li><em>signed</em>: a byte is widened with its sign, as in C. This matters for bytes of 0x80 or more.
 *   <li><em>UTF-16</em>: the units of {@code new String(bytes, UTF_8)} are hashed, as in Java and JavaScript.
 *   <li><em>avalanche</em>: the result goes through {@link HaproxyHash#fullHash}.
 * </ul>
 */
public final class DialectHashes {

    /** Each constant below adds itself, so this field comes first. */
    private static final List<HashFunction> ALL = new ArrayList<>(HashFunction.standard());

    /** FarmHash Fingerprint64 (Geoff Pike), as in Guava. */
    public static final HashFunction FARM_FINGERPRINT64 =
            number("farm_fingerprint64", 64, Hashing.farmHashNa()::hashBytesToLong);

    /** MurmurHash3 x86, 32 bits, seed 0xdeadbeef times the length: libmemcached's {@code murmur3}. */
    public static final HashFunction MURMUR3_32_LENGTH_SEED = number("murmur3_32_length_seed", 32, Murmur3::lengthSeed);

    /**
     * MurmurHash3 x86, 32 bits, seed 0x01000193, over the length as 4 bytes, big-endian, and the bytes; its absolute
     * value, and 0 for -2^31: Hazelcast's hash of a text.
     */
    public static final HashFunction MURMUR3_31_LENGTH_PREFIX =
            number("murmur3_31_length_prefix", 31, Murmur3::lengthPrefix);

    /** MurmurHash3 x86, 32 bits, seed 0, over the low byte of each code point: pymemcache. */
    public static final HashFunction MURMUR3_32_CODE_POINT_LOW_BYTES =
            number("murmur3_32_code_point_low_bytes", 32, Murmur3::codePointLowBytes);

    /** MurmurHash3 x86, 32 bits, seed 0xfff, over the low byte of each UTF-16 unit: node-hashring. */
    public static final HashFunction MURMUR3_32_UTF16_LOW_BYTES_SEED_FFF =
            number("murmur3_32_utf16_low_bytes_seed_fff", 32, Murmur3::utf16LowBytes);

    /**
     * The token of Cassandra's Murmur3Partitioner: h1 of MurmurHash3 x64, seed 0, signed in the bytes beyond the last
     * whole 16; -2^63 for no bytes, and 2^63 - 1 where other bytes would give -2^63. As two's complement.
     */
    public static final HashFunction MURMUR3_64_CASSANDRA = number("murmur3_64_cassandra", 64, Murmur3::cassandra);

    /** Bits 32 to 62 of the draft of MurmurHash3 x64, seed 9001, signed in the bytes beyond the last whole 16: Infinispan. */
    public static final HashFunction MURMUR3_DRAFT_31_SEED_9001 =
            number("murmur3_draft_31_seed_9001", 31, Murmur3Draft::infinispan);

    /** The draft of MurmurHash3, 32 bits, as Scala 2.9 has it for texts, UTF-16: Akka and Pekko. */
    public static final HashFunction MURMUR3_DRAFT_32_UTF16 =
            number("murmur3_draft_32_utf16", 32, Murmur3Draft::scalaText);

    /** The same as Scala 2.9 has it for arrays, of which each byte is an element, signed: Akka and Pekko. */
    public static final HashFunction MURMUR3_DRAFT_32_SIGNED =
            number("murmur3_draft_32_signed", 32, Murmur3Draft::scalaBytes);

    /** MurmurHash2, 32 bits, seed 0xdeadbeef times the length: libmemcached's and twemproxy's {@code murmur}. */
    public static final HashFunction MURMUR2_32_LENGTH_SEED = number("murmur2_32_length_seed", 32, Murmur2::lengthSeed);

    /** The lower 31 bits of MurmurHash2, 32 bits, seed 0x9747b28c: Kafka's default partitioner. */
    public static final HashFunction MURMUR2_31_SEED_9747B28C =
            number("murmur2_31_seed_9747b28c", 31, Murmur2::seed9747b28c);

    /** MurmurHash64A, seed 0x1234abcd: ShardedJedis. */
    public static final HashFunction MURMUR64A_SEED_1234ABCD =
            number("murmur64a_seed_1234abcd", 64, Murmur2::seed1234abcd);

    /** MurmurHash64A, seed 0xf9f198ef (4193360111): mcrouter's Ch3, and its endpoints in Rendezvous. */
    public static final HashFunction MURMUR64A_SEED_F9F198EF =
            number("murmur64a_seed_f9f198ef", 64, Murmur2::seedF9f198ef);

    /** MurmurHash64A, seed 0xa205b064 (2718281828): mcrouter's keys in Rendezvous. */
    public static final HashFunction MURMUR64A_SEED_A205B064 =
            number("murmur64a_seed_a205b064", 64, Murmur2::seedA205b064);

    /** MurmurHash64A, seed 0xc70f6907: Envoy's MURMUR_HASH_2 and Redis keys, and GCC's {@code std::hash}. */
    public static final HashFunction MURMUR64A_SEED_C70F6907 =
            number("murmur64a_seed_c70f6907", 64, Murmur2::seedC70f6907);

    /**
     * CRC-16/XMODEM by its table in a register of 32 bits, whose upper half is never cleared: twemproxy's {@code
     * crc16}.
     */
    public static final HashFunction CRC16_UNMASKED = number("crc16_unmasked", 32, Variants::crc16Unmasked);

    /** CRC-32, avalanche: HAProxy. */
    public static final HashFunction CRC32_AVALANCHE = number("crc32_avalanche", 32, HaproxyHash::crc32Avalanche);

    /**
     * Bits 16 to 30 of CRC-32: libmemcached's {@code crc}, twemproxy's {@code crc32}, and many modulo clients of
     * memcached.
     */
    public static final HashFunction CRC15 = number("crc15", 15, Variants::crc15);

    /** FNV-1, 32 bits, signed: libmemcached and twemproxy. */
    public static final HashFunction FNV1_32_SIGNED = number("fnv1_32_signed", 32, Variants::fnv1x32Signed);

    /** FNV-1, 32 bits, UTF-16: spymemcached and xmemcached. */
    public static final HashFunction FNV1_32_UTF16 = number("fnv1_32_utf16", 32, Utf16Hash::fnv1x32);

    /** FNV-1a, 32 bits, signed: libmemcached, twemproxy and PHP's memcache. */
    public static final HashFunction FNV1A_32_SIGNED = number("fnv1a_32_signed", 32, Variants::fnv1ax32Signed);

    /** FNV-1a, 32 bits, UTF-16: spymemcached and xmemcached. */
    public static final HashFunction FNV1A_32_UTF16 = number("fnv1a_32_utf16", 32, Utf16Hash::fnv1ax32);

    /** The lower 32 bits of FNV-1, 64 bits, signed: libmemcached's and twemproxy's {@code fnv1_64}. */
    public static final HashFunction FNV1_64_LOW32_SIGNED =
            number("fnv1_64_low32_signed", 32, Variants::fnv1x64SignedLow32);

    /** The lower 32 bits of FNV-1, 64 bits, UTF-16: spymemcached and xmemcached. */
    public static final HashFunction FNV1_64_LOW32_UTF16 = number("fnv1_64_low32_utf16", 32, Utf16Hash::fnv1x64Low32);

    /** The lower 32 bits of FNV-1a, 64 bits, signed: libmemcached's and twemproxy's {@code fnv1a_64}. */
    public static final HashFunction FNV1A_64_LOW32_SIGNED =
            number("fnv1a_64_low32_signed", 32, Variants::fnv1ax64SignedLow32);

    /** The lower 32 bits of FNV-1a, 64 bits, UTF-16: spymemcached and xmemcached. */
    public static final HashFunction FNV1A_64_LOW32_UTF16 =
            number("fnv1a_64_low32_utf16", 32, Utf16Hash::fnv1ax64Low32);

    /** Bob Jenkins's one-at-a-time, signed: the default of libmemcached. */
    public static final HashFunction ONE_AT_A_TIME = number("one_at_a_time", 32, Jenkins::oneAtATime);

    /** Bob Jenkins's one-at-a-time, over unsigned bytes: xmemcached. */
    public static final HashFunction ONE_AT_A_TIME_UNSIGNED =
            number("one_at_a_time_unsigned", 32, Jenkins::oneAtATimeUnsigned);

    /** Bob Jenkins's lookup3 ({@code hashlittle}), seed 13: libmemcached's and twemproxy's {@code jenkins}. */
    public static final HashFunction LOOKUP3_SEED_13 = number("lookup3_seed_13", 32, Jenkins::lookup3Seed13);

    /** Paul Hsieh's SuperFastHash, from 0, of which only the last of three bytes left over is signed: twemproxy. */
    public static final HashFunction HSIEH = number("hsieh", 32, Hsieh::hash);

    /** The hash of sdbm, over unsigned bytes: HAProxy. */
    public static final HashFunction SDBM = number("sdbm", 32, HaproxyHash::sdbm);

    /** The hash of sdbm, avalanche: the default of HAProxy's consistent hashing. */
    public static final HashFunction SDBM_AVALANCHE = number("sdbm_avalanche", 32, HaproxyHash::sdbmAvalanche);

    /** Daniel Bernstein's hash, times 33 from 5381, over unsigned bytes: HAProxy. */
    public static final HashFunction DJB2 = number("djb2", 32, HaproxyHash::djb2);

    /** Daniel Bernstein's hash, avalanche: HAProxy. */
    public static final HashFunction DJB2_AVALANCHE = number("djb2_avalanche", 32, HaproxyHash::djb2Avalanche);

    /** Willy Tarreau's wt6: HAProxy. */
    public static final HashFunction WT6 = number("wt6", 32, HaproxyHash::wt6);

    /** Willy Tarreau's wt6, avalanche: HAProxy. */
    public static final HashFunction WT6_AVALANCHE = number("wt6_avalanche", 32, HaproxyHash::wt6Avalanche);

    /** Java's {@code String.hashCode} as an unsigned number: spymemcached's and xmemcached's NATIVE_HASH. */
    public static final HashFunction JAVA_HASH_CODE = number("java_hash_code", 32, Utf16Hash::javaHashCode);

    /**
     * The absolute value of Java's {@code String.hashCode}: memjs, and Ignite for other numbers of partitions.
     * It has 31 bits but for that of -2^31, which is 2^31.
     */
    public static final HashFunction JAVA_HASH_CODE_ABS = number("java_hash_code_abs", 31, Utf16Hash::javaHashCodeAbs);

    /** Java's {@code String.hashCode}, exclusive-or its upper half: Ignite, if its partitions are a power of two. */
    public static final HashFunction JAVA_HASH_CODE_SPREAD =
            number("java_hash_code_spread", 32, Utf16Hash::javaHashCodeSpread);

    /** The hash of ELF object files, UTF-16: xmemcached. */
    public static final HashFunction ELF_UTF16 = number("elf_utf16", 28, Utf16Hash::elf);

    /** The lower 31 bits of Robert Sedgewick's hash, UTF-16: xmemcached. */
    public static final HashFunction RS_UTF16 = number("rs_utf16", 31, Utf16Hash::rs);

    /** The hash of Lua 5.1, in 64 bits of which the lower 32 are kept, UTF-16: xmemcached. */
    public static final HashFunction LUA_UTF16 = number("lua_utf16", 32, Utf16Hash::lua);

    /** The old hash of MySQL, UTF-16: xmemcached. */
    public static final HashFunction MYSQL_UTF16 = number("mysql_utf16", 32, Utf16Hash::mysql);

    /**
     * The absolute value of MD5, big-endian in two's complement: the token of Cassandra's RandomPartitioner. It has
     * 127 bits but for that of -2^127, which is 2^127.
     */
    public static final HashFunction MD5_ABS = listed(HashFunction.ofDigest("md5_abs", 127, Variants::md5Absolute));

    private DialectHashes() {}

    /** Every function that a document can name: the standard ones, then those of this class. */
    public static List<HashFunction> all() {
        return List.copyOf(ALL);
    }

    private static HashFunction number(String name, int bits, HashFunction.Numeric code) {
        return listed(HashFunction.ofNumber(name, bits, code));
    }

    private static HashFunction listed(HashFunction function) {
        ALL.add(function);
        return function;
    }
}
