package dev.clockwise.topology.internal.document;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.internal.text.TextDecoder;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;

/** Decodes document bytes and rejects content that is not valid text. */
public final class DocumentText {

    /** Stands for invalid UTF-8 in decoded text. It is a noncharacter, which no document may contain. */
    static final char INVALID_BYTES = '\uffff';

    private DocumentText() {}

    /**
     * Decodes a Clockwise document, with {@code \n} as line ending. Stores and their histories keep hand-written
     * documents unchanged, so this accepts two things that {@link TextDecoder#decode} rejects: UTF-16 without a byte
     * order mark, and invalid UTF-8, which the parser allows only in comments.
     *
     * @throws DocumentException if the document is too large or corrupt
     */
    public static String decode(byte[] bytes, String name) {
        if (bytes.length > TopologyDocument.MAX_BYTES) {
            throw tooLargeError(name, bytes.length);
        }
        try (BufferedInputStream in = TextDecoder.decompress(new ByteArrayInputStream(bytes))) {
            Optional<Charset> declared = TextDecoder.readByteOrderMark(in);
            byte[] content = TextDecoder.readAtMost(in, TopologyDocument.MAX_BYTES);
            String text = declared.orElseGet(() -> charsetWithoutMark(content))
                    .newDecoder()
                    .onMalformedInput(CodingErrorAction.REPLACE)
                    .replaceWith(String.valueOf(INVALID_BYTES))
                    .decode(ByteBuffer.wrap(content))
                    .toString();
            return text.replace("\r\r\n", "\n").replace("\r\n", "\n").replace('\r', '\n');
        } catch (IOException e) {
            throw new DocumentException(name, "cannot be read: " + e.getMessage());
        }
    }

    /** Applies section 5.2 of YAML 1.2: a document starts with ASCII, so a zero among the first bytes means UTF-16. */
    private static Charset charsetWithoutMark(byte[] content) {
        if (content.length < 2 || (content[0] == 0) == (content[1] == 0)) {
            return StandardCharsets.UTF_8;
        }
        return content[0] == 0 ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE;
    }

    public static DocumentException tooLargeError(String name, long length) {
        return new DocumentException(
                name,
                "a document must be at most " + TopologyDocument.MAX_BYTES + " bytes (was " + length
                        + "): split it, or specify another file");
    }

    /** Removes the leading byte order mark that some editors add. */
    static String stripByteOrderMark(String text) {
        return text.startsWith("\ufeff") ? text.substring(1) : text;
    }

    /** Rejects invalid UTF-8 bytes, control characters and unpaired surrogates. */
    static void requireText(String text, String name) {
        for (int i = 0; i < text.length(); i++) {
            if (!isAllowedChar(text, i)) {
                int c = text.charAt(i);
                Place location = locationAfter(text.substring(0, i), name);
                if (c == INVALID_BYTES) {
                    throw location.error(
                            "a document must be in UTF-8 (the bytes here are invalid): save it in that encoding");
                }
                throw location.error(String.format(
                        Locale.ROOT,
                        "a document must be plain text, but contains the character U+%04X: remove it, or"
                                + " write it as \\u%04x in double quotes",
                        c,
                        c));
            }
        }
    }

    /** Returns whether the text is free of unpaired surrogates. */
    static boolean isWellFormed(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i)) && !isInSurrogatePair(text, i)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isAllowedChar(String text, int index) {
        char c = text.charAt(index);
        if (Character.isSurrogate(c)) {
            return isInSurrogatePair(text, index);
        }
        boolean whiteSpace = c == '\n' || c == '\r' || c == '\t';
        return whiteSpace || (!Unprintable.isControl(c) && c < '\ufffe');
    }

    private static boolean isInSurrogatePair(String text, int index) {
        int other = Character.isHighSurrogate(text.charAt(index)) ? index + 1 : index - 1;
        return other >= 0
                && other < text.length()
                && Character.isSurrogatePair(text.charAt(Math.min(index, other)), text.charAt(Math.max(index, other)));
    }

    private static Place locationAfter(String prefix, String name) {
        int line = 1;
        int start = 0;
        for (int i = 0; i < prefix.length(); i++) {
            char c = prefix.charAt(i);
            boolean carriageReturn = c == '\r' && (i + 1 == prefix.length() || prefix.charAt(i + 1) != '\n');
            if (c == '\n' || carriageReturn) {
                line++;
                start = i + 1;
            }
        }
        return new Place(name, line, prefix.codePointCount(start, prefix.length()) + 1);
    }
}
