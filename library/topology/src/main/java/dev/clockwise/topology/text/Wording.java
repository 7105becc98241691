package dev.clockwise.topology.text;

import dev.clockwise.Node;
import dev.clockwise.Share;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Writes numbers, plurals, lists and foreign text for people, the same in every locale. Thread-safe. */
public final class Wording {

    /** Enough for one position of 2^64. */
    private static final int MOST_DIGITS = 20;

    private static final int LONGEST_VALUE = 60;
    private static final List<String> BYTE_UNITS = List.of("B", "KiB", "MiB", "GiB");

    private Wording() {}

    /** The text of UTF-8 bytes; null where they are not UTF-8. */
    public static @Nullable String decode(byte[] bytes, int offset, int length) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes, offset, length))
                    .toString();
        } catch (CharacterCodingException e) {
            return null;
        }
    }

    /** A key for people: its text where it is UTF-8, with what a terminal would obey shown as {@code \x1b}. */
    public static String key(byte[] bytes, int offset, int length) {
        String text = decode(bytes, offset, length);
        if (text != null) {
            return plain(text);
        }
        StringBuilder shown = new StringBuilder();
        for (int i = offset; i < offset + length; i++) {
            int b = bytes[i] & 0xff;
            shown.append(b >= ' ' && b < 127 ? String.valueOf((char) b) : String.format(Locale.ROOT, "\\x%02x", b));
        }
        return shown.toString();
    }

    /** Text with its control characters shown as {@code \x1b}, so that no terminal obeys them and no line is broken. */
    public static String plain(String text) {
        if (text.codePoints().noneMatch(Wording::isControl)) {
            return text;
        }
        StringBuilder shown = new StringBuilder();
        text.codePoints().forEach(c -> {
            if (isControl(c)) {
                shown.append(String.format(Locale.ROOT, c < 256 ? "\\x%02x" : "\\u%04x", c));
            } else {
                shown.appendCodePoint(c);
            }
        });
        return shown.toString();
    }

    private static boolean isControl(int c) {
        int type = Character.getType(c);
        return type == Character.CONTROL
                || type == Character.FORMAT
                || type == Character.SURROGATE
                || type == Character.LINE_SEPARATOR
                || type == Character.PARAGRAPH_SEPARATOR;
    }

    /** A node's id for people; a dash for no owner. */
    public static String id(Node node) {
        return node.isNone() ? "-" : plain(node.id());
    }

    /** A whole number with thousands marked: {@code 21,486}. */
    public static String count(long number) {
        return count(BigInteger.valueOf(number));
    }

    /** A whole number of any size, with thousands marked. */
    public static String count(BigInteger number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    /** A ratio: {@code 1.127}. */
    public static String ratio(double value) {
        return String.format(Locale.ROOT, "%.3f", value);
    }

    /** A ratio: {@code 1.127}. */
    public static String ratio(Share value) {
        return ratio(value.toDouble());
    }

    /** A share as {@code 21.5 %} or {@code 0.28 %}: with more digits where it is small, and never 0 for something. */
    public static String percent(Share share) {
        int digits = share.toDouble() >= 0.01 || share.isZero() ? 1 : 2;
        while (!share.isZero() && digits < MOST_DIGITS && share.toDouble() < 0.005 / Math.pow(10, digits)) {
            digits++;
        }
        return share.toPercent(digits);
    }

    /** An estimated part of 1, as {@code 21.5 %}. */
    public static String percent(double part) {
        return String.format(Locale.ROOT, "%.1f %%", 100 * part);
    }

    /** {@code 96 B}, {@code 1.5 KiB}, {@code 128 MiB}. */
    public static String bytes(long bytes) {
        double scaled = (double) bytes;
        int unit = 0;
        while (scaled >= 1024 && unit < BYTE_UNITS.size() - 1) {
            scaled /= 1024;
            unit++;
        }
        boolean whole = scaled >= 99.95 || scaled == Math.rint(scaled);
        return String.format(Locale.ROOT, whole ? "%.0f %s" : "%.1f %s", scaled, BYTE_UNITS.get(unit));
    }

    /** Whether a share that is something would be shown as {@code 0.0 %}, or nearly. */
    public static boolean isTiny(Share share) {
        return !share.isZero() && share.toDouble() < 0.0005 && share.numerator().bitLength() < 40;
    }

    /** A share as {@code 340 of 4,294,967,296}; a large power of two as {@code 2^64}. */
    public static String outOf(Share share) {
        BigInteger whole = share.denominator();
        String all = whole.bitLength() > 40 && whole.bitCount() == 1 ? "2^" + (whole.bitLength() - 1) : count(whole);
        return count(share.numerator()) + " of " + all;
    }

    /** {@code 1 node}, {@code 2 nodes}. */
    public static String plural(long number, String noun) {
        return count(number) + " " + noun + (number == 1 ? "" : "s");
    }

    /** As {@link #plural(long, String)}, of a noun whose plural is another word. */
    public static String plural(long number, String one, String many) {
        return count(number) + " " + (number == 1 ? one : many);
    }

    /** {@code 1 copy}, {@code 2 copies}. */
    public static String copies(int number) {
        return plural(number, "copy", "copies");
    }

    /** {@code a, b, c and 4 more}: the first names of a list. */
    public static String list(List<String> names, int most) {
        String first = String.join(", ", names.subList(0, Math.min(most, names.size())));
        return names.size() <= most ? first : first + " and " + count(names.size() - most) + " more";
    }

    /** A word for a shell's command line: as it is where nothing in it is special, else quoted for bash. */
    public static String shell(String word) {
        if (word.matches("[A-Za-z0-9_@%+=:,./-]+")) {
            return word;
        }
        String plain = plain(word);
        return plain.equals(word)
                ? "'" + word.replace("'", "'\\''") + "'"
                : "$'" + plain(word.replace("\\", "\\\\").replace("'", "\\'")) + "'";
    }

    /** A value for a message: escaped, and cut if it is long. */
    public static String brief(String text) {
        return plain(text.length() <= LONGEST_VALUE ? text : text.substring(0, boundary(text, LONGEST_VALUE)) + "…");
    }

    /** As {@link #brief}, in quotes. */
    public static String quoted(String text) {
        return '"' + brief(text) + '"';
    }

    /** A message, escaped. If it is longer than {@code limit}, it loses its middle, because the remedy is at the end. */
    public static String message(String text, int limit) {
        String line = plain(text);
        if (line.length() <= limit) {
            return line;
        }
        int tail = limit / 3;
        return line.substring(0, boundary(line, limit - tail - 3)) + " … "
                + line.substring(boundary(line, line.length() - tail));
    }

    /** The index, or one less if it would split a surrogate pair. */
    private static int boundary(String text, int index) {
        return Character.isLowSurrogate(text.charAt(index)) ? index - 1 : index;
    }

    /** Text cut to a width, with an ellipsis where it was longer. */
    public static String cut(String text, int width) {
        return text.codePointCount(0, text.length()) <= width
                ? text
                : text.substring(0, text.offsetByCodePoints(0, width - 1)) + "…";
    }

    /** How to go on after the last epoch or version. A fence or a local copy would keep the old number alive. */
    public static String startLower(String what) {
        return "stop all routers, set a lower " + what
                + ", send DEL clockwise:fence to each server, delete the routers' local copies of a store,"
                + " and start them again";
    }
}
