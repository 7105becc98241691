package dev.clockwise.cli.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.topology.text.Wording;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Keys and ids as fields of tab-separated lines. A byte is written as {@code \x09} if it would break the row, start a
 * formula in a spreadsheet, or be lost on reading. A backslash is escaped only where it looks like such an escape.
 */
public enum Fields {
    /** No byte of a key is escaped. */
    RAW,
    /** For files and pipes. */
    FILE,
    /** Also escapes what a terminal would obey, and bytes that are not UTF-8. */
    SCREEN;

    private static final HexFormat HEX = HexFormat.of();

    public static Fields of(boolean raw, boolean screen) {
        return screen ? SCREEN : raw ? RAW : FILE;
    }

    /** Whether a key is surely written as it is. This allocates nothing. */
    public boolean isPlain(byte[] bytes, int offset, int length) {
        if (this == RAW || length == 0) {
            return true;
        }
        int end = offset + length;
        if (this == SCREEN || isOddStart(bytes, offset, end) || bytes[end - 1] == ' ') {
            return false;
        }
        for (int i = offset; i < end; i++) {
            if ((bytes[i] & 0xff) <= '\r' || bytes[i] == '\\') {
                return false;
            }
        }
        return true;
    }

    /** The field of a key. */
    public byte[] key(byte[] bytes, int offset, int length) {
        byte[] key = Arrays.copyOfRange(bytes, offset, offset + length);
        return isPlain(bytes, offset, length) ? key : escaped(key, false);
    }

    /** The field of an id. It is fit for a terminal, and for a list that commas divide. */
    public static String id(String id) {
        return new String(SCREEN.escaped(id.getBytes(UTF_8), true), UTF_8);
    }

    private byte[] escaped(byte[] value, boolean listed) {
        ByteArrayOutputStream field = new ByteArrayOutputStream();
        for (int at = 0; at < value.length; ) {
            byte b = value[at];
            int size = this == SCREEN ? sizeOfCharacter(value, at) : 1;
            boolean escapes = b == '\t'
                    || b == '\n'
                    || b == '\r'
                    || (listed && b == ',')
                    || isEscape(value, at, value.length)
                    || (at == 0 && isOddStart(value, 0, value.length))
                    || (at == value.length - 1 && b == ' ')
                    || (this == SCREEN && !isPrintable(value, at, size));
            if (at == 0 && SavedLines.start(value, 0, value.length) > 0) {
                size = 3;
            }
            for (int end = at + size; at < end; at++) {
                if (escapes) {
                    field.writeBytes(("\\x" + HEX.toHexDigits(value[at])).getBytes(UTF_8));
                } else {
                    field.write(value[at]);
                }
            }
        }
        return field.toByteArray();
    }

    /** A spreadsheet takes a leading quote away. Behind a sign or {@code @}, only a call or a link is a formula that acts. */
    private static boolean isOddStart(byte[] bytes, int from, int to) {
        byte first = bytes[from];
        if (first == '+' || first == '-' || first == '@') {
            for (int i = from; i < to; i++) {
                if (bytes[i] == '(' || bytes[i] == '|' || bytes[i] == '!') {
                    return true;
                }
            }
        }
        return first == '=' || first == '"' || first == ' ' || SavedLines.start(bytes, from, to) > from;
    }

    /** The bytes of the UTF-8 character that starts here; 1 if none does. */
    private static int sizeOfCharacter(byte[] bytes, int at) {
        int size = Math.max(1, Integer.numberOfLeadingZeros(~bytes[at] & 0xff) - 24);
        if (size == 1 || size > 4 || at + size > bytes.length) {
            return 1;
        }
        byte[] again = new String(bytes, at, size, UTF_8).getBytes(UTF_8);
        return Arrays.equals(again, 0, again.length, bytes, at, at + size) ? size : 1;
    }

    private static boolean isPrintable(byte[] bytes, int at, int size) {
        if (size == 1) {
            return bytes[at] >= ' ' && bytes[at] < 0x7f;
        }
        String character = new String(bytes, at, size, UTF_8);
        return Wording.plain(character).equals(character);
    }

    static boolean isEscape(byte[] bytes, int at, int to) {
        return at + 3 < to
                && bytes[at] == '\\'
                && bytes[at + 1] == 'x'
                && HexFormat.isHexDigit(bytes[at + 2])
                && HexFormat.isHexDigit(bytes[at + 3]);
    }

    /** The bytes that a field stands for. */
    public static byte[] value(byte[] bytes, int from, int to) {
        byte[] value = new byte[to - from];
        int length = 0;
        for (int at = from; at < to; ) {
            if (isEscape(bytes, at, to)) {
                value[length++] =
                        (byte) (HexFormat.fromHexDigit(bytes[at + 2]) << 4 | HexFormat.fromHexDigit(bytes[at + 3]));
                at += 4;
            } else {
                value[length++] = bytes[at++];
            }
        }
        return length == value.length ? value : Arrays.copyOf(value, length);
    }
}
