package dev.clockwise.topology.internal.text;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Optional;

/**
 * Turns a user's file into text. A byte order mark selects the encoding, and anything else must be UTF-8. The file may
 * be compressed with gzip.
 *
 * <p>{@link IOException} messages are meant for users and give the cause and remedy, but not the file name. All methods
 * are thread-safe and run in linear time.
 */
public final class TextDecoder {

    /** UTF-32LE must precede UTF-16LE, because both marks start with the same bytes. */
    private static final List<Charset> BOM_CHARSETS =
            List.of(UTF_8, Charset.forName("UTF-32LE"), Charset.forName("UTF-32BE"), UTF_16LE, UTF_16BE);

    private static final byte[] GZIP_MAGIC = {0x1f, (byte) 0x8b};

    private static final int BUFFER_BYTES = 1 << 16;

    /** Thrown if a line is not text in the file's encoding. */
    public static final class NotTextException extends IOException {
        private static final long serialVersionUID = 1;

        NotTextException(long line, Charset charset) {
            super("line " + line + " is not " + charset + " text: save the file as plain text in UTF-8");
        }
    }

    private TextDecoder() {}

    /**
     * Returns the text as valid UTF-8, with {@code \n} as line ending and without byte order marks. Each line is
     * available as soon as it has arrived. Uses constant memory; closing the result closes the input.
     *
     * <p>Reading throws {@link NotTextException} at an invalid byte or a NUL. The latter is how UTF-16 without a byte
     * order mark appears.
     */
    public static InputStream open(InputStream input) throws IOException {
        BufferedInputStream content = decompress(input);
        return new Utf8Stream(content, readByteOrderMark(content).orElse(UTF_8));
    }

    /**
     * Decodes a whole file like {@link #open}.
     *
     * @param maxBytes the maximum decompressed size, in UTF-8 bytes
     */
    public static String decode(byte[] input, int maxBytes) throws IOException {
        try (InputStream text = open(new ByteArrayInputStream(input))) {
            return new String(readAtMost(text, maxBytes), UTF_8);
        }
    }

    /** Reads a stream to its end, and fails if it is longer than {@code maxBytes}. */
    public static byte[] readAtMost(InputStream in, int maxBytes) throws IOException {
        byte[] bytes = in.readNBytes(maxBytes + 1);
        if (bytes.length > maxBytes) {
            throw new IOException("the input must be at most " + maxBytes
                    + " bytes after decompression: split it, or specify another file");
        }
        return bytes;
    }

    /** Returns the content of a gzip stream, or any other stream unchanged. */
    public static BufferedInputStream decompress(InputStream input) throws IOException {
        BufferedInputStream in = new BufferedInputStream(input, BUFFER_BYTES);
        in.mark(GZIP_MAGIC.length);
        if (in.read() < 0) {
            return new BufferedInputStream(InputStream.nullInputStream()); // a terminal reports the end only once
        }
        in.reset();
        boolean isGzip = skipPrefix(in, GZIP_MAGIC);
        in.reset();
        return isGzip ? new BufferedInputStream(GzipStream.of(in)) : in;
    }

    /** Consumes the byte order mark, if there is one, and returns its encoding. */
    public static Optional<Charset> readByteOrderMark(BufferedInputStream in) throws IOException {
        for (Charset charset : BOM_CHARSETS) {
            if (skipPrefix(in, "\ufeff".getBytes(charset))) {
                return Optional.of(charset);
            }
        }
        return Optional.empty();
    }

    /** Stops at the first byte that differs, because the writer of a pipe may await an answer to a short first line. */
    private static boolean skipPrefix(BufferedInputStream in, byte[] prefix) throws IOException {
        in.mark(prefix.length);
        for (byte expected : prefix) {
            if (in.read() != (expected & 0xff)) {
                in.reset();
                return false;
            }
        }
        return true;
    }
}
