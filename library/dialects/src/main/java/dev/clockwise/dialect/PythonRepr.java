package dev.clockwise.dialect;

import java.nio.charset.StandardCharsets;

/** Reproduces Python 3's {@code repr} of a bytes object, such as {@code b'caf\xc3\xa9'}. */
final class PythonRepr {

    private static final String HEX = "0123456789abcdef";

    private PythonRepr() {}

    /**
     * Returns the literal for a byte range. It uses double quotes if the bytes contain a single quote but no double
     * quote.
     */
    static byte[] of(byte[] bytes, int offset, int length) {
        char quote = contains(bytes, offset, length, '\'') && !contains(bytes, offset, length, '"') ? '"' : '\'';
        StringBuilder text = new StringBuilder(length + 3).append('b').append(quote);
        for (int i = offset; i < offset + length; i++) {
            text.append(escape(bytes[i], quote));
        }
        return text.append(quote).toString().getBytes(StandardCharsets.US_ASCII);
    }

    private static String escape(byte value, char quote) {
        return switch (value) {
            case '\\' -> "\\\\";
            case '\t' -> "\\t";
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            default -> {
                boolean printable = value >= ' ' && value <= '~';
                yield value == quote
                        ? "\\" + (char) value
                        : printable
                                ? String.valueOf((char) value)
                                : "\\x" + HEX.charAt((value >> 4) & 0xf) + HEX.charAt(value & 0xf);
            }
        };
    }

    private static boolean contains(byte[] bytes, int offset, int length, char target) {
        for (int i = offset; i < offset + length; i++) {
            if (bytes[i] == target) {
                return true;
            }
        }
        return false;
    }
}
