package dev.clockwise.topology.text;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CharsetEncoder;
import java.nio.charset.StandardCharsets;

/** Gives a stream of another encoding in UTF-8. Not thread-safe. */
final class Utf8Stream extends InputStream {

    private static final int CHARS = 1 << 13;

    /** So many characters in a row that read as pairs of ASCII bytes, with two line ends, are appended ASCII. */
    private static final int LEAST_RUN = 6;

    private final Reader reader;
    private final Charset charset;
    private final CharsetEncoder encoder = StandardCharsets.UTF_8.newEncoder();
    private final CharBuffer chars = CharBuffer.allocate(CHARS);
    private final ByteBuffer bytes = ByteBuffer.allocate(3 * CHARS).flip();

    private int run;
    private int lineEndsInRun;

    Utf8Stream(InputStream in, Charset charset) {
        this.reader = new InputStreamReader(in, charset.newDecoder());
        this.charset = charset;
    }

    @Override
    public int read() throws IOException {
        return fill() ? bytes.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length > 0 && !fill()) {
            return -1;
        }
        int count = Math.min(length, bytes.remaining());
        bytes.get(into, offset, count);
        return count;
    }

    /** Whether there are more bytes. Half of a surrogate pair waits in {@code chars} for its other half. */
    private boolean fill() throws IOException {
        try {
            while (!bytes.hasRemaining() && reader.read(chars) >= 0) {
                refuseAppendedAscii(chars.flip());
                var result = encoder.encode(chars, bytes.clear(), false);
                if (result.isError()) {
                    result.throwException();
                }
                chars.compact();
                bytes.flip();
            }
        } catch (CharacterCodingException e) {
            throw new IOException("it begins as " + charset + ", but is not that to its end: save it as UTF-8", e);
        }
        return bytes.hasRemaining();
    }

    /** ASCII that was appended to UTF-16 decodes without an error, mostly to Chinese characters. */
    private void refuseAppendedAscii(CharBuffer text) throws CharacterCodingException {
        for (int i = 0; i < text.limit(); i++) {
            char c = text.get(i);
            if (isText(c >> 8) && isText(c & 0xff)) {
                run += c >> 8 == '\n' ? 0 : 1;
                // Real text has the byte of a line end too: Gurmukhi letters as their high byte, and 上 as its low byte.
                lineEndsInRun += (c >> 8 == '\n' || (c & 0xff) == '\n') && c != '上' ? 1 : 0;
            } else {
                run = 0;
                lineEndsInRun = 0;
            }
            if (run >= LEAST_RUN && lineEndsInRun >= 2) {
                throw new CharacterCodingException();
            }
        }
    }

    private static boolean isText(int b) {
        return (b >= ' ' && b <= '~') || b == '\r' || b == '\n';
    }

    @Override
    public int available() throws IOException {
        return bytes.hasRemaining() ? bytes.remaining() : reader.ready() ? 1 : 0;
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}
