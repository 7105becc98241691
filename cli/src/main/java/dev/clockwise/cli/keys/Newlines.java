package dev.clockwise.cli.keys;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Searches byte arrays for newlines, eight bytes at a time. */
final class Newlines {

    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private static final long ONE_PER_BYTE = 0x0101_0101_0101_0101L;
    private static final long LOW_BITS = 0x7f * ONE_PER_BYTE;

    private Newlines() {}

    /**
     * Stores the offset after each newline in {@code lineStarts}, starting at index 1, until the range ends or the
     * array is full. Returns the number of offsets stored.
     */
    static int find(byte[] bytes, int from, int to, int[] lineStarts) {
        int capacity = lineStarts.length - 1;
        int found = 0;
        int index = from;
        for (; index + Long.BYTES <= to; index += Long.BYTES) {
            long mask = newlineMask((long) WORDS.get(bytes, index));
            while (mask != 0) {
                if (found == capacity) {
                    return found;
                }
                lineStarts[++found] = index + (Long.numberOfTrailingZeros(mask) >>> 3) + 1;
                mask &= mask - 1;
            }
        }
        for (; index < to && found < capacity; index++) {
            if (bytes[index] == '\n') {
                lineStarts[++found] = index + 1;
            }
        }
        return found;
    }

    /**
     * Returns a mask with the high bit set in each byte of {@code word} that is a newline. The addition cannot carry
     * between bytes, so there are no false positives.
     */
    private static long newlineMask(long word) {
        long zeroAtNewlines = word ^ ('\n' * ONE_PER_BYTE);
        return ~(((zeroAtNewlines & LOW_BITS) + LOW_BITS) | zeroAtNewlines | LOW_BITS);
    }

    /** Returns the offset after the last newline in the range, or {@code from} if there is none. */
    static int afterLast(byte[] bytes, int from, int to) {
        int index = to;
        while (index > from && bytes[index - 1] != '\n') {
            index--;
        }
        return index;
    }
}
