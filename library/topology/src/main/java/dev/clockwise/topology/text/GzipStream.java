package dev.clockwise.topology.text;

import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Unpacks all members of a gzip stream, and informs people when it is damaged. */
final class GzipStream extends GZIPInputStream {

    private static final int BUFFER = 1 << 16;

    private GzipStream(InputStream packed) throws IOException {
        super(packed, BUFFER);
    }

    static InputStream of(InputStream packed) throws IOException {
        try {
            return new GzipStream(new FilterInputStream(packed) {
                /** Java 17 ends silently after a member if no byte is at hand, as happens on a pipe. */
                @Override
                public int available() {
                    return 1;
                }
            });
        } catch (EOFException | ZipException e) {
            throw damaged(e);
        }
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        try {
            return super.read(into, offset, length);
        } catch (EOFException | ZipException e) {
            throw damaged(e);
        }
    }

    private static IOException damaged(IOException cause) {
        return new IOException("its gzip data is damaged or cut short: copy or pack it again", cause);
    }
}
