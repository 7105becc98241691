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
    private final boolean waitsForFullBlocks;
    private byte[] partialLine = new byte[0];
    private int partialLineLength;
    private long nextBlockNumber;
    private boolean ended;

    /**
     * Creates a reader.
     *
     * @param waitsForFullBlocks whether to fill each block, instead of returning lines as soon as they arrive
     */
    BlockReader(InputStream in, boolean waitsForFullBlocks) {
        this.in = in;
        this.waitsForFullBlocks = waitsForFullBlocks;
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
            int read = block.read(in, waitsForFullBlocks);
            if (read <= 0) {
                return block.length() > 0;
            }
            int end = block.length();
            while (end > searched && block.bytes()[end - 1] != '\n') {
                end--;
            }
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
