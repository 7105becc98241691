package dev.clockwise.cli.keys;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;

/** Reports the reads of a stream. It lies below any decoding, so it counts the bytes of the file. */
final class WatchedStream extends FilterInputStream {

    private final Runnable pause;
    private final LongConsumer progress;

    /**
     * Watches a stream.
     *
     * @param pause is run before a read that may have to wait
     * @param progress receives the number of bytes of each read
     */
    WatchedStream(InputStream in, Runnable pause, LongConsumer progress) {
        super(in);
        this.pause = pause;
        this.progress = progress;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (available() == 0) {
            pause.run();
        }
        int read = in.read(into, offset, length);
        progress.accept(Math.max(0, read));
        return read;
    }

    /** Returns 0 where the stream cannot count its available bytes, as for a named pipe. */
    @Override
    public int available() {
        try {
            return in.available();
        } catch (IOException e) {
            return 0;
        }
    }
}
