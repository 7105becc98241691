package dev.clockwise.topology.internal.text;

import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Decompresses all members of a gzip stream and reports corruption with a user-friendly message. */
final class GzipStream extends GZIPInputStream {

    private static final int BUFFER_BYTES = 1 << 16;

    private GzipStream(InputStream compressed) throws IOException {
        super(compressed, BUFFER_BYTES);
    }

    static InputStream of(InputStream compressed) throws IOException {
        try {
            return new GzipStream(new FilterInputStream(compressed) {
                /**
                 * Always returns 1, because Java 17 silently stops after a gzip member if {@code available()} is 0, as
                 * can happen on a pipe.
                 */
                @Override
                public int available() {
                    return 1;
                }
            });
        } catch (EOFException | ZipException e) {
            throw corruptDataError(e);
        }
    }

    @Override
    public int read(byte[] destination, int offset, int length) throws IOException {
        try {
            return super.read(destination, offset, length);
        } catch (EOFException | ZipException e) {
            throw corruptDataError(e);
        }
    }

    /** Returns 0, so that a buffer passes on what it has before it meets the end of truncated data. */
    @Override
    public int available() {
        return 0;
    }

    private static IOException corruptDataError(IOException cause) {
        return new IOException("the gzip data is corrupt or truncated: copy or compress it again", cause);
    }
}
