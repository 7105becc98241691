package dev.clockwise.cli.keys;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;

/**
 * An input stream that reports read progress. Wraps the stream before decoding, so that byte counts match the file
 * size.
 */
final class ProgressInputStream extends FilterInputStream {

    private final Runnable onIdle;
    private final LongConsumer progress;

    /**
     * Wraps a stream.
     *
     * @param onIdle called before a read that may block
     * @param progress receives the number of bytes of each read
     */
    ProgressInputStream(InputStream in, Runnable onIdle, LongConsumer progress) {
        super(in);
        this.onIdle = onIdle;
        this.progress = progress;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        if (available() == 0) {
            onIdle.run();
        }
        int read = in.read(buffer, offset, length);
        progress.accept(Math.max(0, read));
        return read;
    }

    /** Returns 0 if the underlying stream cannot report its available bytes, as with a named pipe. */
    @Override
    public int available() {
        try {
            return in.available();
        } catch (IOException e) {
            return 0;
        }
    }
}
