package dev.clockwise.cli.keys;

import java.util.function.IntPredicate;

/**
 * A reusable view of consecutive keys in a block of lines. Valid only during the callback that receives it. Not
 * thread-safe.
 */
public final class KeyBatch {

    public static final int MAX_KEYS = 1024;

    private byte[] bytes = new byte[0];
    /** The start offset of each line, plus one extra entry for the start of the following line. */
    private final int[] starts = new int[MAX_KEYS + 1];

    private final int[] ends = new int[MAX_KEYS];

    private int count;
    private int limit;
    private long blockNumber;

    /** Fills the batch with lines starting at offset {@code start}, and returns the offset of the next unread line. */
    int fill(KeyBlock lines, int start) {
        bytes = lines.bytes();
        blockNumber = lines.number();
        starts[0] = start;
        count = Newlines.find(bytes, start, lines.length(), starts);
        if (count < MAX_KEYS && starts[count] < lines.length()) {
            starts[++count] = lines.length() + 1; // treat an unterminated last line as if it ended with a newline
        }
        limit = lines.length();
        for (int i = 0; i < count; i++) {
            ends[i] = starts[i + 1] - 1;
        }
        return starts[count];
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
