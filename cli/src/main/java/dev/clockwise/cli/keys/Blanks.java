package dev.clockwise.cli.keys;

import dev.clockwise.topology.text.SavedText;

/** Characters that a person sees as white space, or does not see at all. */
public final class Blanks {

    private Blanks() {}

    /** Whether a character is white space, a no-break space, a zero-width space or a byte order mark. */
    public static boolean is(int c) {
        return Character.isWhitespace(c) || SavedText.isNoBreakSpace(c) || c == 0x200b || c == 0xfeff;
    }

    /** The text without blanks at its start and end. */
    public static String strip(String text) {
        int from = 0;
        int to = text.length();
        while (from < to && is(text.charAt(from))) {
            from++;
        }
        while (to > from && is(text.charAt(to - 1))) {
            to--;
        }
        return text.substring(from, to);
    }

    /** Whether a text starts or ends with a blank. */
    public static boolean isPadded(String text) {
        return !text.isEmpty() && (is(text.charAt(0)) || is(text.charAt(text.length() - 1)));
    }
}
