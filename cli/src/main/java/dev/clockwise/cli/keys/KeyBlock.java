package dev.clockwise.cli.keys;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/** A reusable buffer of complete input lines. Only the last line of the input may lack a newline. Not thread-safe. */
final class KeyBlock {

    private final int maxLineBytes;
    private byte[] bytes;
    private int length;
    private long number;

    /**
     * Creates an empty block.
     *
     * @param initialSize the initial buffer size in bytes
     * @param maxLineBytes the maximum line length, including the newline
     */
    KeyBlock(int initialSize, int maxLineBytes) {
        this.maxLineBytes = maxLineBytes;
        this.bytes = new byte[Math.min(initialSize, maxLineBytes)];
    }

    /**
     * Resets the block so that it contains only {@code head}, the partial line carried over from the previous block.
     */
    void reset(long blockNumber, byte[] head, int headLength) {
        number = blockNumber;
        if (bytes.length < headLength) {
            bytes = new byte[headLength];
        }
        System.arraycopy(head, 0, bytes, 0, headLength);
        length = headLength;
    }

    /** Returns whether the buffer has reached the maximum line length. */
    boolean isFull() {
        return length == maxLineBytes;
    }

    /**
     * Appends bytes from the stream, growing the buffer if needed. Returns the number of bytes read, which is not
     * positive at the end of the stream.
     */
    int read(InputStream in, boolean untilFull) throws IOException {
        if (length == bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.min(2 * length, maxLineBytes));
        }
        int space = bytes.length - length;
        int read = untilFull ? in.readNBytes(bytes, length, space) : in.read(bytes, length, space);
        length += Math.max(read, 0);
        return read;
    }

    /** Discards the bytes from {@code end} onward. */
    void truncate(int end) {
        length = end;
    }

    /** Passes all lines to {@code sink}, reusing {@code batch}, and returns the number of lines. */
    long forEach(KeyBatch batch, KeyReader.BatchSink sink) {
        long lines = 0;
        for (int offset = 0; offset < length; ) {
            offset = batch.fill(this, offset);
            lines += batch.count();
            sink.acceptBatch(batch);
        }
        return lines;
    }

    byte[] bytes() {
        return bytes;
    }

    int length() {
        return length;
    }

    long number() {
        return number;
    }
}
