package dev.clockwise.cli.keys;

/**
 * Keys that follow each other in a block of lines, for sinks that do better with many at once. Valid during the call
 * only. Not thread-safe.
 */
public final class KeyBatch {

    /** The most keys of a batch. */
    public static final int MOST = 1024;

    private byte[] bytes = new byte[0];
    /** Where each line starts, and behind them where the next one would. */
    private final int[] starts = new int[MOST + 1];

    private final int[] ends = new int[MOST];

    private int count;
    private int limit;
    private long block;

    /** Takes the lines that start in {@code lines} from {@code start} on, as many as fit; where the next one starts. */
    int take(KeyBlock lines, int start) {
        bytes = lines.bytes();
        block = lines.number();
        starts[0] = start;
        count = Newlines.find(bytes, start, lines.length(), starts);
        if (count < MOST && starts[count] < lines.length()) {
            starts[++count] = lines.length() + 1; // as if the last line of all had its newline
        }
        limit = lines.length();
        for (int i = 0; i < count; i++) {
            ends[i] = starts[i + 1] - 1;
        }
        return starts[count];
    }

    /** Whether a line is the last of all, and has no newline. */
    boolean isUnended(int line) {
        return ends[line] == limit;
    }

    /** Makes a range of the bytes a key, in the place of a line that was looked at already. */
    void set(int key, int from, int to) {
        starts[key] = from;
        ends[key] = to;
    }

    /** Keeps only the first keys. */
    void cut(int keys) {
        count = keys;
    }

    /** The number of the block that these keys are from; blocks are numbered in the order of the input. */
    public long block() {
        return block;
    }

    public int count() {
        return count;
    }

    public byte[] bytes() {
        return bytes;
    }

    public int offset(int key) {
        return starts[key];
    }

    public int length(int key) {
        return ends[key] - starts[key];
    }
}
