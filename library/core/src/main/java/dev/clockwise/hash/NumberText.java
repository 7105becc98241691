package dev.clockwise.hash;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.UUID;

/**
 * Writes the text of {@link Long#toString(long)} and {@link UUID#toString()} as ASCII, eight digits at a time. In each
 * word of digits, the lowest byte is the first digit. Stateless.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public final class NumberText {

    /** The array size needed to write any {@code long}. */
    public static final int LONG_CAPACITY = 20;

    private static final int UUID_LENGTH = 36;
    private static final long EIGHT_DIGITS = 100_000_000;
    private static final long ASCII_ZEROS = 0x3030303030303030L;
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle HALF_WORDS =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private NumberText() {}

    /** Returns the text of a number. */
    public static byte[] of(long number) {
        byte[] text = new byte[LONG_CAPACITY];
        return Arrays.copyOf(text, write(number, text));
    }

    /** Returns the text of a UUID. */
    public static byte[] of(UUID uuid) {
        byte[] text = new byte[UUID_LENGTH];
        write(uuid, text);
        return text;
    }

    /** Writes a number to the start of an array, and returns its length. May overwrite later bytes with ASCII. */
    public static int write(long number, byte[] target) {
        if (number >= 0 && number < EIGHT_DIGITS) {
            return writeLeading(number, target, 0);
        }
        target[0] = '-'; // a digit replaces it if the number is positive
        int length = (int) (number >>> 63);
        // Dividing first avoids negating Long.MIN_VALUE.
        long upper = Math.abs(number / EIGHT_DIGITS);
        long lower = Math.abs(number % EIGHT_DIGITS);
        if (upper == 0) {
            return writeLeading(lower, target, length);
        }
        length = upper < EIGHT_DIGITS
                ? writeLeading(upper, target, length)
                : writePadded(upper % EIGHT_DIGITS, target, writeLeading(upper / EIGHT_DIGITS, target, length));
        return writePadded(lower, target, length);
    }

    /** Writes a UUID to the start of an array, and returns its length. */
    static int write(UUID uuid, byte[] target) {
        WORDS.set(target, 0, hexText(uuid.getMostSignificantBits() >>> 32));
        writeTwoGroups(hexText(uuid.getMostSignificantBits() & 0xffffffffL), target, 8);
        writeTwoGroups(hexText(uuid.getLeastSignificantBits() >>> 32), target, 18);
        WORDS.set(target, 28, hexText(uuid.getLeastSignificantBits() & 0xffffffffL));
        return UUID_LENGTH;
    }

    /** Writes up to eight digits without leading zeros, and returns the next offset. */
    private static int writeLeading(long value, byte[] target, int offset) {
        long digits = decimalDigits(value);
        int leadingZeros = Long.numberOfTrailingZeros(digits | (1L << 56)) >>> 3; // at most 7
        WORDS.set(target, offset, (digits >>> (8 * leadingZeros)) | ASCII_ZEROS);
        return offset + Long.BYTES - leadingZeros;
    }

    private static int writePadded(long value, byte[] target, int offset) {
        WORDS.set(target, offset, decimalDigits(value) | ASCII_ZEROS);
        return offset + Long.BYTES;
    }

    /** Splits a value below 10^8 into two, four and eight lanes. Each multiplication and shift divides all lanes. */
    private static long decimalDigits(long value) {
        long tenThousands = (value * 109_951_163) >>> 40;
        long fours = tenThousands | ((value - 10_000 * tenThousands) << 32);
        long hundreds = ((fours * 10_486) >>> 20) & 0x0000007f0000007fL;
        long twos = hundreds | ((fours - 100 * hundreds) << 16);
        long tens = ((twos * 103) >>> 10) & 0x000f000f000f000fL;
        return tens | ((twos - 10 * tens) << 8);
    }

    /** Writes eight characters as {@code -xxxx-xxxx}. */
    private static void writeTwoGroups(long text, byte[] target, int offset) {
        target[offset] = '-';
        HALF_WORDS.set(target, offset + 1, (int) text);
        target[offset + 5] = '-';
        HALF_WORDS.set(target, offset + 6, (int) (text >>> 32));
    }

    /** Returns the eight hexadecimal characters of a value below 2^32. */
    private static long hexText(long value) {
        long digits = (value | (value << 16)) & 0x0000ffff0000ffffL;
        digits = (digits | (digits << 8)) & 0x00ff00ff00ff00ffL;
        digits = (digits | (digits << 4)) & 0x0f0f0f0f0f0f0f0fL;
        long isLetter = ((digits + 0x0606060606060606L) >>> 4) & 0x0101010101010101L;
        return Long.reverseBytes(digits + ASCII_ZEROS + isLetter * ('a' - '0' - 10));
    }
}
