package dev.clockwise.topology.internal.text;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CharsetEncoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;

/**
 * The stream behind {@link TextDecoder#open}. It calls the decoder itself, because a {@code Reader} does not tell where
 * its input is invalid. Not thread-safe.
 */
final class Utf8Stream extends InputStream {

    /** Small, so that the JDK's decoder is called often enough to be compiled early in a short command. */
    private static final int BUFFER_BYTES = 1 << 11;

    private final InputStream in;
    private final CharsetDecoder decoder;
    private final CharsetEncoder encoder = StandardCharsets.UTF_8.newEncoder();
    private final ByteBuffer input = ByteBuffer.allocate(BUFFER_BYTES);
    private final CharBuffer text = CharBuffer.allocate(BUFFER_BYTES);
    private final ByteBuffer output = ByteBuffer.allocate(2 * BUFFER_BYTES).flip();

    private long line = 1;
    private char lastChar = '\n';
    private boolean ended;

    Utf8Stream(InputStream in, Charset charset) {
        this.in = in;
        this.decoder = charset.newDecoder();
    }

    @Override
    public int read() throws IOException {
        return fill() ? output.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] destination, int offset, int length) throws IOException {
        if (length > 0 && !fill()) {
            return -1;
        }
        int count = Math.min(length, output.remaining());
        output.get(destination, offset, count);
        return count;
    }

    /** Refills the output if it is empty, and returns whether it has data. */
    private boolean fill() throws IOException {
        while (!output.hasRemaining() && !ended) {
            int read = in.read(input.array(), input.position(), input.remaining());
            ended = read < 0;
            input.position(input.position() + Math.max(read, 0)).flip();
            CoderResult result = decoder.decode(input, text.clear(), ended);
            input.compact();
            text.flip().limit(normalizeLines(text.array(), text.limit()));
            if (result.isError() || (ended && endsWithOneByteNewline())) {
                throw new TextDecoder.NotTextException(line, decoder.charset());
            }
            encoder.encode(text, output.clear(), false);
            output.flip();
        }
        return output.hasRemaining();
    }

    /**
     * Counts the lines, converts their endings, and removes the byte order marks of concatenated files. Returns the new
     * length.
     */
    private int normalizeLines(char[] chars, int length) throws IOException {
        int kept = 0;
        char previous = lastChar;
        for (int i = 0; i < length; i++) {
            char c = chars[i];
            if (c > '\r' && c != '\ufeff') {
                chars[kept++] = c;
            } else if (c == '\r' || (c == '\n' && previous != '\r')) {
                chars[kept++] = '\n';
                line++;
            } else if (c == 0) {
                throw new TextDecoder.NotTextException(line, decoder.charset());
            } else if (c != '\n' && (c != '\ufeff' || (previous != '\n' && previous != '\r'))) {
                chars[kept++] = c;
            }
            previous = c;
        }
        lastChar = previous;
        return kept;
    }

    /** Lines of UTF-8 that were appended to PowerShell's UTF-16 decode without an error, mostly to Chinese characters. */
    private boolean endsWithOneByteNewline() {
        return decoder.charset().equals(StandardCharsets.UTF_16LE) && lastChar >> Byte.SIZE == '\n';
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
