package dev.clockwise.testkit;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.util.zip.GZIPOutputStream;

/**
 * The encodings and line endings in which users save text files. Every file reader must treat all of them like
 * {@link #CLEAN}, except that only Clockwise's own documents may be UTF-16 without a byte order mark.
 */
public enum SavedForm {
    CLEAN,
    BOM,
    CRLF,
    CR,
    BOM_AND_CRLF,
    POWERSHELL,
    UTF_16BE_WITH_BOM,
    UTF_16LE_WITHOUT_BOM,
    UTF_16BE_WITHOUT_BOM,
    UTF_32_WITH_BOM,
    BLANK_LINES,
    NO_LAST_LINE_END,
    GZIP,
    GZIP_OF_POWERSHELL;

    /** Converts text, whose lines must end with {@code \n}, to this encoding and line ending. */
    public byte[] encode(String text) {
        return switch (this) {
            case CLEAN -> text.getBytes(UTF_8);
            case BOM -> ("\ufeff" + text).getBytes(UTF_8);
            case CRLF -> text.replace("\n", "\r\n").getBytes(UTF_8);
            case CR -> text.replace('\n', '\r').getBytes(UTF_8);
            case BOM_AND_CRLF -> CRLF.encode("\ufeff" + text);
            case POWERSHELL -> ("\ufeff" + text.replace("\n", "\r\n")).getBytes(UTF_16LE);
            case UTF_16BE_WITH_BOM -> ("\ufeff" + text).getBytes(UTF_16BE);
            case UTF_16LE_WITHOUT_BOM -> text.getBytes(UTF_16LE);
            case UTF_16BE_WITHOUT_BOM -> text.getBytes(UTF_16BE);
            case UTF_32_WITH_BOM -> ("\ufeff" + text).getBytes(Charset.forName("UTF-32LE"));
            case BLANK_LINES -> ("\n" + text.replace("\n", "\n\n")).getBytes(UTF_8);
            case NO_LAST_LINE_END -> text.replaceFirst("\n\\z", "").getBytes(UTF_8);
            case GZIP -> gzip(text.getBytes(UTF_8));
            case GZIP_OF_POWERSHELL -> gzip(POWERSHELL.encode(text));
        };
    }

    /** Compresses bytes with gzip. */
    public static byte[] gzip(byte[] bytes) {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(compressed)) {
            out.write(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return compressed.toByteArray();
    }
}
