package dev.clockwise.cli.keys;

import java.io.IOException;
import java.io.InputStream;

/**
 * Splits a stream into blocks of complete lines. A trailing partial line is carried over to the next block.
 * Thread-safe.
 */
final class BlockReader {

    /** Thrown if a line exceeds the length limit. The offending line directly follows the last block returned. */
    static final class LineTooLongException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private final InputStream in;
    private byte[] partialLine = new byte[0];
    private int partialLineLength;
    private long nextBlockNumber;
    private boolean ended;

    BlockReader(InputStream in) {
        this.in = in;
    }

    /** Fills the block with one or more complete lines. Returns false at the end of the stream. */
    synchronized boolean read(KeyBlock block) throws IOException {
        if (ended) {
            return false;
        }
        ended = true; // reset on success, so that no thread reads past an error
        block.reset(nextBlockNumber++, partialLine, partialLineLength);
        partialLineLength = 0;
        while (true) {
            if (block.isFull()) {
                throw new LineTooLongException();
            }
            int searched = block.length();
            int read = block.read(in);
            if (read < 0) {
                return block.length() > 0;
            }
            int end = Newlines.afterLast(block.bytes(), searched, block.length());
            if (end > searched) {
                savePartialLine(block, end);
                ended = false;
                return true;
            }
        }
    }

    private void savePartialLine(KeyBlock block, int end) {
        partialLineLength = block.length() - end;
        if (partialLine.length < partialLineLength) {
            partialLine = new byte[partialLineLength];
        }
        System.arraycopy(block.bytes(), end, partialLine, 0, partialLineLength);
        block.truncate(end);
    }
}
