package dev.clockwise.cli.keys;

import java.util.function.IntPredicate;

/**
 * A reusable view of consecutive keys in a block of lines. Valid only during the callback that receives it. Not
 * thread-safe.
 */
public final class KeyBatch {

    public static final int MAX_KEYS = 1024;

    private byte[] bytes = new byte[0];
    private final int[] starts = new int[MAX_KEYS];
    private final int[] ends = new int[MAX_KEYS];

    private int count;
    private int limit;
    private long blockNumber;

    /** Fills the batch with lines starting at offset {@code start}, and returns the offset of the next unread line. */
    int fill(KeyBlock lines, int start) {
        bytes = lines.bytes();
        blockNumber = lines.number();
        limit = lines.length();
        count = 0;
        int next = start;
        while (count < MAX_KEYS && next < limit) {
            int end = indexOfNewline(next);
            starts[count] = next;
            ends[count++] = end;
            next = end + 1;
        }
        return next;
    }

    /** Returns the offset of the next newline, or the limit if the last line has none. */
    private int indexOfNewline(int from) {
        int index = from;
        while (index < limit && bytes[index] != '\n') {
            index++;
        }
        return index;
    }

    /** Fills the batch with a single key. */
    void fill(byte[] key, long block) {
        bytes = key;
        blockNumber = block;
        count = 1;
        starts[0] = 0;
        ends[0] = key.length;
    }

    /** Returns whether the line is the last line of the input and lacks a newline. */
    boolean isUnterminated(int line) {
        return ends[line] == limit;
    }

    /** Keeps only the lines whose index passes the test. */
    void retain(IntPredicate test) {
        int kept = 0;
        for (int i = 0; i < count; i++) {
            if (test.test(i)) {
                starts[kept] = starts[i];
                ends[kept++] = ends[i];
            }
        }
        count = kept;
    }

    /** Returns the sequence number of the input block that contains these keys. */
    public long blockNumber() {
        return blockNumber;
    }

    public int count() {
        return count;
    }

    public byte[] bytes() {
        return bytes;
    }

    public int offset(int index) {
        return starts[index];
    }

    public int length(int index) {
        return ends[index] - starts[index];
    }
}
