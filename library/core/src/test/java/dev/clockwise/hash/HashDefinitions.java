package dev.clockwise.hash;

import com.google.common.hash.Hashing;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Shared code for the reference hash implementations in this module and the dialects module. */
public final class HashDefinitions {

    private HashDefinitions() {}

    public static Map.Entry<HashFunction, UnaryOperator<byte[]>> of32(
            HashFunction function, ToIntFunction<byte[]> hash) {
        return Map.entry(function, bytes -> big(hash.applyAsInt(bytes)));
    }

    public static Map.Entry<HashFunction, UnaryOperator<byte[]>> of64(
            HashFunction function, ToLongFunction<byte[]> hash) {
        return Map.entry(
                function,
                bytes -> ByteBuffer.allocate(8).putLong(hash.applyAsLong(bytes)).array());
    }

    public static byte[] big(int value) {
        return ByteBuffer.allocate(4).putInt(value).array();
    }

    public static LongStream unsigned(byte[] bytes) {
        return IntStream.range(0, bytes.length).mapToLong(i -> Byte.toUnsignedLong(bytes[i]));
    }

    public static int crc32(byte[] bytes) {
        return Hashing.crc32().hashBytes(bytes).asInt();
    }

    /** Appends 16 zero bits and returns the remainder of division by x^16 + x^12 + x^5 + 1. */
    public static byte[] crc16(byte[] bytes) {
        int remainder = 0;
        for (int bit = 0; bit < 8 * bytes.length + 16; bit++) {
            int next = bit < 8 * bytes.length ? (bytes[bit / 8] >> (7 - (bit % 8))) & 1 : 0;
            remainder = (remainder << 1) | next;
            remainder = remainder >= 0x10000 ? remainder ^ 0x11021 : remainder;
        }
        return new byte[] {(byte) (remainder >> 8), (byte) remainder};
    }

    public static int murmur3(int seed, byte[] bytes) {
        return Hashing.murmur3_32_fixed(seed).hashBytes(bytes).asInt();
    }

    /** Computes FNV-1 from its definition, using BigInteger. */
    public static long fnv1(int bits, LongStream values) {
        return fnv(bits, values, true);
    }

    public static long fnv1a(int bits, LongStream values) {
        return fnv(bits, values, false);
    }

    private static long fnv(int bits, LongStream values, boolean multiplyFirst) {
        BigInteger prime = new BigInteger(bits == 32 ? "16777619" : "1099511628211");
        BigInteger size = BigInteger.ONE.shiftLeft(bits);
        BigInteger hash = new BigInteger(bits == 32 ? "2166136261" : "14695981039346656037");
        for (long each : values.toArray()) {
            BigInteger value = BigInteger.valueOf(each).mod(size);
            hash = multiplyFirst
                    ? hash.multiply(prime).mod(size).xor(value)
                    : hash.xor(value).multiply(prime).mod(size);
        }
        return hash.longValue();
    }
}
