package dev.clockwise.inspect.traffic;

import java.util.regex.Pattern;

/** Splits key names into segments, and tells words from ids. Names have one character per byte. */
final class KeyNames {

    private static final String SEPARATORS = ":/_.-|#=";
    private static final Pattern WORD = Pattern.compile("(?:[A-Z]++|[a-z]*+(?:[A-Z][a-z]{2,}+)*+)[:/_.|#=-]?");
    private static final int MAX_WORD_LENGTH = 20;
    private static final int MAX_PREFIX_LENGTH = 128;

    private KeyNames() {}

    /** Returns the index after the next separator, or -1 if no shard prefix can end there. */
    static int segmentEnd(String key, int from) {
        int limit = Math.min(key.length(), MAX_PREFIX_LENGTH);
        for (int i = from; i < limit && key.charAt(i) > ' ' && key.charAt(i) <= '~'; i++) {
            if (!Character.isLetterOrDigit(key.charAt(i)) && SEPARATORS.indexOf(key.charAt(i)) >= 0) {
                return i + 1;
            }
        }
        return -1;
    }

    static boolean isWord(String segment) {
        return segment.length() <= MAX_WORD_LENGTH
                && (segment.isEmpty() || !Character.isDigit(segment.charAt(0)))
                && WORD.matcher(segment).matches();
    }

    /** Returns whether a segment is a lasting name with a number, such as {@code v2:}, rather than a date or a hash. */
    static boolean isVersion(String segment) {
        return segment.matches("[A-Za-z]*\\d{1,2}[A-Za-z]*[:/_]");
    }

    /** Cuts a key off within three characters of its first id, which may be a secret. */
    static String redact(String key) {
        for (int from = 0, end; from < key.length(); from = end) {
            end = segmentEnd(key, from);
            end = end < 0 ? key.length() : end;
            String segment = key.substring(from, end);
            if (!isWord(segment) && !segment.matches("[a-z]?\\d{1,2}\\p{Punct}?")) {
                return key.substring(0, from + (key.substring(from).matches("(?s)[!-~]{3}.{12,}") ? 3 : 0)) + "…";
            }
        }
        return key.isEmpty() ? "\"\"" : key;
    }
}
