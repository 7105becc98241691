package dev.clockwise.mover.traffic;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.ShardPrefix;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.regex.Pattern;

/** Splits key names into segments, and tells words from ids. Names have one character per byte. */
public final class KeyNames {
    /** The start of Java's serialization format, which Spring's default {@code RedisTemplate} uses for keys. */
    private static final String SERIALIZED = "\u00ac\u00ed\u0000\u0005";

    /** A serialized string. Two bytes with its length follow, and then its text. */
    private static final String SERIALIZED_STRING = SERIALIZED + "t";

    private static final int SERIALIZED_TEXT_START = SERIALIZED_STRING.length() + Short.BYTES;
    private static final String SEPARATORS = ":/_.-|#=";
    private static final String ONE_WORD =
            "(?:\\p{Lu}++|[\\p{Ll}\\p{Lo}\\p{Lm}\\p{M}]*+(?:\\p{Lu}\\p{Ll}{2,}+)*+|\\p{Lu}\\p{Ll}(?= ))";
    private static final Pattern WORDS = Pattern.compile(ONE_WORD + "(?: " + ONE_WORD + ")*[:/_.|#=-]?");
    private static final Pattern URL = Pattern.compile("https?://");
    private static final Pattern NUMBERED_NAME = Pattern.compile("(?![Vv]\\d+.$)[A-Za-z]*\\d{1,2}[A-Za-z]*[:/_]");
    private static final int MAX_WORD_LENGTH = 20;

    /** A longer word may be a random token, unless it is a key's first segment. */
    private static final int MAX_SHOWN_WORD_LENGTH = 8;

    private KeyNames() {}

    /**
     * Returns the index after the next separator, or -1 if no shard prefix can end there. A URL within a key is one id.
     * The type and the length of a serialized key are segments of their own.
     */
    public static int segmentEnd(String key, int from) {
        if (from < SERIALIZED_TEXT_START && key.startsWith(SERIALIZED) && key.length() > SERIALIZED_TEXT_START) {
            return from == 0
                    ? SERIALIZED_STRING.length()
                    : key.startsWith(SERIALIZED_STRING) ? SERIALIZED_TEXT_START : -1;
        }
        if (from > 0
                && key.startsWith("http", from)
                && URL.matcher(key).region(from, key.length()).lookingAt()) {
            return -1;
        }
        int limit = Math.min(key.length(), ShardPrefix.MAX_LENGTH);
        boolean ascii = true;
        for (int i = from; i < limit && key.charAt(i) >= ' ' && key.charAt(i) != 0x7f; i++) {
            ascii &= key.charAt(i) < 0x80;
            if (SEPARATORS.indexOf(key.charAt(i)) >= 0) {
                return ascii || decode(key.substring(from, i)).indexOf('\ufffd') < 0 ? i + 1 : -1;
            }
        }
        return -1;
    }

    /** Returns whether a segment is a name, given the prefix before it. */
    public static boolean isName(String prefix, String segment) {
        return prefix.equals(SERIALIZED_STRING)
                || (prefix.isEmpty() && segment.startsWith(SERIALIZED))
                || isWord(segment);
    }

    public static boolean isWord(String segment) {
        String text = decode(segment);
        return text.length() <= MAX_WORD_LENGTH && WORDS.matcher(text).matches();
    }

    private static String decode(String bytes) {
        return new String(bytes.getBytes(ISO_8859_1), UTF_8);
    }

    /** Returns whether a segment is a lasting name with a number, such as {@code prod1:}, unlike a version, date or hash. */
    public static boolean isNumberedName(String segment) {
        return NUMBERED_NAME.matcher(segment).matches();
    }

    /** Returns whether a prefix matches serialized strings of only one length. */
    public static boolean hasSerializedLength(String prefix) {
        return prefix.startsWith(SERIALIZED_STRING) && prefix.length() >= SERIALIZED_TEXT_START;
    }

    /** Returns a prefix as text for a table. */
    public static String display(String prefix) {
        if (!prefix.startsWith(SERIALIZED)) {
            return Formatting.escape(decode(prefix));
        }
        return "(serialized)"
                + Formatting.escape(decode(prefix.substring(Math.min(prefix.length(), SERIALIZED_TEXT_START))));
    }

    /** Cuts a key off within three characters of its first id, which may be a secret. */
    public static String redact(String key) {
        String shown = withoutIds(key);
        if (shown.length() == key.length()) {
            return key.isEmpty() ? "\"\"" : display(key);
        }
        String rest = key.substring(shown.length());
        return display(shown) + (rest.matches("(?s)[!-~]{3}.{12,}") ? rest.substring(0, 3) : "") + "…";
    }

    /** Returns the segments of a key that precede the first one that may be a secret. */
    public static String withoutIds(String key) {
        for (int from = 0, end; from < key.length(); from = end) {
            end = segmentEnd(key, from);
            boolean isLast = end < 0;
            end = isLast ? key.length() : end;
            String segment = key.substring(from, end);
            boolean isShort = decode(segment).length() <= MAX_SHOWN_WORD_LENGTH + (isLast ? 0 : 1);
            boolean isShownName = isName(key.substring(0, from), segment) && (isShort || (from == 0 && !isLast));
            if (!isShownName && !segment.matches("[a-z]?\\d{1,2}\\p{Punct}?")) {
                return key.substring(0, from);
            }
        }
        return key;
    }
}
