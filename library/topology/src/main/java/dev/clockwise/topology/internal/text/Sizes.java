package dev.clockwise.topology.internal.text;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats the sizes in documents and options. Every unit is a power of 1,024. */
public final class Sizes {

    private static final Pattern SIZE = Pattern.compile("([0-9]{1,9}(?:\\.[0-9]{1,3})?) ?(?:([KMGT])i?)?B");

    private Sizes() {}

    /**
     * Parses a number followed by {@code B}, {@code KB}, {@code MB}, {@code GB} or {@code TB}, or by a synonym such as
     * {@code GiB}. Returns the bytes, or empty if the text has another form or the size is outside the range.
     */
    public static Optional<Long> parse(String text, long min, long max) {
        Matcher size = SIZE.matcher(text);
        if (!size.matches()) {
            return Optional.empty();
        }
        int power = size.group(2) == null ? 0 : "KMGT".indexOf(size.group(2)) + 1;
        double bytes = Math.rint(Math.scalb(Double.parseDouble(size.group(1)), 10 * power));
        return bytes >= (double) min && bytes <= (double) max ? Optional.of((long) bytes) : Optional.empty();
    }

    /** Formats a size as {@link #parse} reads it: in whole MB if possible, and otherwise in KB. Several whole GB stay GB. */
    public static String format(long bytes) {
        if (bytes > 1 << 30 && bytes % (1 << 30) == 0) {
            return (bytes >> 30) + "GB";
        }
        return bytes % (1 << 20) == 0 ? (bytes >> 20) + "MB" : (bytes >> 10) + "KB";
    }
}
