package dev.clockwise.topology.internal.text;

/** Whitespace handling that also covers no-break spaces and invisible characters. */
public final class Whitespace {

    private static final String NO_BREAK_SPACES = "\u00a0\u2007\u202f";

    private Whitespace() {}

    /** Returns whether a code point is a no-break space, as often found in text copied from web pages. */
    public static boolean isNoBreakSpace(int c) {
        return NO_BREAK_SPACES.indexOf(c) >= 0;
    }

    /** Replaces no-break spaces with ordinary spaces. Stored ids must keep theirs. */
    public static String withPlainSpaces(String text) {
        return text.replaceAll("[" + NO_BREAK_SPACES + "]", " ");
    }

    /** Returns whether a character is whitespace, a no-break space, a zero-width space or a byte order mark. */
    public static boolean isWhitespace(int c) {
        return Character.isWhitespace(c) || isNoBreakSpace(c) || c == 0x200b || c == 0xfeff;
    }

    /** Removes leading and trailing whitespace. */
    public static String strip(String text) {
        int from = 0;
        int to = text.length();
        while (from < to && isWhitespace(text.charAt(from))) {
            from++;
        }
        while (to > from && isWhitespace(text.charAt(to - 1))) {
            to--;
        }
        return text.substring(from, to);
    }

    /** Returns whether the text starts or ends with whitespace. */
    public static boolean isPadded(String text) {
        return !text.isEmpty() && (isWhitespace(text.charAt(0)) || isWhitespace(text.charAt(text.length() - 1)));
    }
}
