package dev.clockwise.topology.text;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads text as editors, shells and spreadsheets save it: in UTF-8 or UTF-16, with or without a byte order mark, with any
 * line ends, plain or packed by gzip. The content decides, never the name of a file.
 *
 * <p>The message of each {@link IOException} is for people. It names the cause and the remedy, but not the file. All
 * methods are thread-safe, and take O(bytes) time.
 */
public final class SavedText {

    /** A stray byte {@code b} is kept as the unpaired surrogate {@code STRAY + b}, which no valid text holds. */
    private static final int STRAY = 0xdc00;

    private static final String NO_BREAK_SPACES = "\u00a0\u2007\u202f";

    private static final Pattern CARRIAGE_RETURNS = Pattern.compile("\r\r?\n|\r");

    private SavedText() {}

    /**
     * The content of a stream in UTF-8, without a byte order mark. Line ends and stray bytes stay as they are. This waits
     * for the first line or the first few bytes. Memory is constant, and closing the result closes the stream.
     *
     * @throws IOException if the stream fails, or is packed in another way than by gzip
     */
    public static InputStream open(InputStream saved) throws IOException {
        FileStart start = FileStart.of(saved);
        if (start.isGzip()) {
            start = FileStart.of(GzipStream.of(start.from(0)));
        }
        start.requireUnpacked();
        Charset charset = start.charset();
        InputStream content = start.from(start.markLength());
        return charset.equals(StandardCharsets.UTF_8) ? content : new Utf8Stream(content, charset);
    }

    /**
     * The text of a whole file, with {@code \n} as its only line end. A byte that is not UTF-8 may be harmless, as in a
     * comment, so it is kept. Ask {@link #strayByte} about each value that you use.
     *
     * @param maxBytes the greatest size of the unpacked text, in bytes of UTF-8
     * @throws IOException if the text is larger, or the file is damaged, or packed in another way than by gzip
     */
    public static String decode(byte[] saved, int maxBytes) throws IOException {
        byte[] bytes = saved;
        if (!FileStart.of(new ByteArrayInputStream(saved)).isPlain()) {
            try (InputStream in = open(new ByteArrayInputStream(saved))) {
                bytes = in.readNBytes(maxBytes + 1);
            }
        }
        if (bytes.length > maxBytes) {
            throw new IOException("its text must be at most " + maxBytes
                    + " bytes, unpacked and in UTF-8 (was more): divide it, or name another file");
        }
        String text = new String(bytes, StandardCharsets.UTF_8);
        if (text.indexOf('\ufffd') >= 0) {
            text = withStrayBytes(bytes);
        }
        return text.indexOf('\r') < 0 ? text : CARRIAGE_RETURNS.matcher(text).replaceAll("\n");
    }

    private static String withStrayBytes(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length);
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        while (decoder.decode(in, out, true).isError()) {
            out.put((char) (STRAY + (in.get() & 0xff)));
        }
        return out.flip().toString();
    }

    /** Whether a code point of a {@linkplain #decode decoded} text stands for a byte that is not UTF-8. */
    public static boolean isStrayByte(int codePoint) {
        return codePoint >= STRAY + 0x80 && codePoint <= STRAY + 0xff;
    }

    /** The first byte that is not UTF-8 in a part of a {@linkplain #decode decoded} text, as {@code 0xe9}. */
    public static Optional<String> strayByte(String part) {
        return part.codePoints()
                .filter(SavedText::isStrayByte)
                .mapToObj(c -> String.format(Locale.ROOT, "0x%02x", c - STRAY))
                .findFirst();
    }

    /** Whether a code point looks like a space but does not separate words. Text copied from a web page has these. */
    public static boolean isNoBreakSpace(int codePoint) {
        return NO_BREAK_SPACES.indexOf(codePoint) >= 0;
    }

    /** The text with a plain space for each no-break space. Not for stored ids, which keep their exact bytes. */
    public static String withPlainSpaces(String text) {
        String plain = text;
        for (int i = 0; i < NO_BREAK_SPACES.length(); i++) {
            plain = plain.replace(NO_BREAK_SPACES.charAt(i), ' ');
        }
        return plain;
    }
}
