package dev.clockwise.cli.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.topology.internal.text.Formatting;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Escapes keys and node ids for tab-separated output. A byte is written as {@code \xNN} if it would break the row,
 * start a spreadsheet formula, or be lost when read back. A backslash is escaped only if it would otherwise look like
 * an escape sequence.
 */
public enum TsvEscaping {
    /** No escaping. */
    RAW,
    /** Escaping for files and pipes. */
    FILE,
    /** Also escapes terminal control characters. */
    SCREEN;

    private static final HexFormat HEX = HexFormat.of();

    public static TsvEscaping of(boolean raw, boolean screen) {
        return screen ? SCREEN : raw ? RAW : FILE;
    }

    /** Returns true if the key definitely needs no escaping. Does not allocate for ASCII. */
    public boolean needsNoEscaping(byte[] bytes, int offset, int length) {
        if (this == RAW || length == 0) {
            return true;
        }
        int end = offset + length;
        if (this == SCREEN || hasUnsafeStart(bytes, offset, end) || bytes[end - 1] == ' ') {
            return false;
        }
        int allBits = 0;
        for (int i = offset; i < end; i++) {
            if ((bytes[i] & 0xff) <= '\r' || bytes[i] == '\\') {
                return false;
            }
            allBits |= bytes[i];
        }
        return allBits >= 0 || new String(bytes, offset, length, UTF_8).indexOf('\ufffd') < 0;
    }

    /** Returns the escaped key. */
    public byte[] escapeKey(byte[] bytes, int offset, int length) {
        byte[] key = Arrays.copyOfRange(bytes, offset, offset + length);
        return needsNoEscaping(bytes, offset, length) ? key : escape(key, false);
    }

    /** Escapes a node id so that it is safe on a terminal and in a comma-separated list. */
    public static String escapeId(String id) {
        return new String(SCREEN.escape(id.getBytes(UTF_8), true), UTF_8);
    }

    private byte[] escape(byte[] value, boolean escapeCommas) {
        ByteArrayOutputStream field = new ByteArrayOutputStream();
        for (int index = 0; index < value.length; ) {
            byte b = value[index];
            int size = utf8Length(value, index);
            boolean isNotText = b == 0 || (b < 0 && size == 1);
            boolean mustEscape = isNotText
                    || b == '\t'
                    || b == '\n'
                    || b == '\r'
                    || (escapeCommas && b == ',')
                    || isEscape(value, index, value.length)
                    || (index == 0 && hasUnsafeStart(value, 0, value.length))
                    || (index == value.length - 1 && b == ' ')
                    || (this == SCREEN && !isPrintable(value, index, size));
            for (int end = index + size; index < end; index++) {
                if (mustEscape) {
                    field.writeBytes(("\\x" + HEX.toHexDigits(value[index])).getBytes(UTF_8));
                } else {
                    field.write(value[index]);
                }
            }
        }
        return field.toByteArray();
    }

    /**
     * Returns whether the first character must be escaped. Spreadsheets strip a leading quote and evaluate a leading
     * {@code =}. A leading sign or {@code @} is dangerous only if followed by a function call or an external link.
     */
    private static boolean hasUnsafeStart(byte[] bytes, int from, int to) {
        byte first = bytes[from];
        if (first == '+' || first == '-' || first == '@') {
            for (int i = from; i < to; i++) {
                if (bytes[i] == '(' || bytes[i] == '|' || bytes[i] == '!') {
                    return true;
                }
            }
        }
        return first == '=' || first == '"' || first == ' ' || startsWithByteOrderMark(bytes, from, to);
    }

    private static boolean startsWithByteOrderMark(byte[] bytes, int from, int to) {
        return to - from >= 3
                && bytes[from] == (byte) 0xef
                && bytes[from + 1] == (byte) 0xbb
                && bytes[from + 2] == (byte) 0xbf;
    }

    /** Returns the length of the UTF-8 sequence at the index, or 1 if it is invalid. */
    private static int utf8Length(byte[] bytes, int index) {
        int size = Math.max(1, Integer.numberOfLeadingZeros(~bytes[index] & 0xff) - 24);
        if (size == 1 || size > 4 || index + size > bytes.length) {
            return 1;
        }
        byte[] reencoded = new String(bytes, index, size, UTF_8).getBytes(UTF_8);
        return Arrays.equals(reencoded, 0, reencoded.length, bytes, index, index + size) ? size : 1;
    }

    private static boolean isPrintable(byte[] bytes, int index, int size) {
        if (size == 1) {
            return bytes[index] >= ' ' && bytes[index] < 0x7f;
        }
        String character = new String(bytes, index, size, UTF_8);
        return Formatting.escape(character).equals(character);
    }

    private static boolean isEscape(byte[] bytes, int index, int to) {
        return index + 3 < to
                && bytes[index] == '\\'
                && bytes[index + 1] == 'x'
                && HexFormat.isHexDigit(bytes[index + 2])
                && HexFormat.isHexDigit(bytes[index + 3]);
    }

    /** Decodes the escape sequences in a field. */
    public static byte[] unescape(byte[] bytes, int from, int to) {
        byte[] value = new byte[to - from];
        int length = 0;
        for (int index = from; index < to; ) {
            if (isEscape(bytes, index, to)) {
                value[length++] = (byte)
                        (HexFormat.fromHexDigit(bytes[index + 2]) << 4 | HexFormat.fromHexDigit(bytes[index + 3]));
                index += 4;
            } else {
                value[length++] = bytes[index++];
            }
        }
        return length == value.length ? value : Arrays.copyOf(value, length);
    }
}
