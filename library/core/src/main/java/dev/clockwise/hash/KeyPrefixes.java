package dev.clockwise.hash;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * A set of tag prefixes or shard prefixes. Matching is linear in the total prefix length and does not allocate.
 * Immutable.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public final class KeyPrefixes {

    private static final int MAX_COUNT = 64;
    private static final int MAX_LENGTH = 128;

    /** The prefixes, sorted so that scanning backward finds the longest match first. */
    private final List<String> texts;

    private final byte[][] bytes;

    private KeyPrefixes(List<String> texts) {
        this.texts = texts;
        this.bytes = texts.stream()
                .map(text -> text.getBytes(StandardCharsets.US_ASCII))
                .toArray(byte[][]::new);
    }

    /** Validates the prefixes. Their {@code kind} and a valid {@code example} appear in error messages. */
    public static KeyPrefixes of(String kind, Collection<String> prefixes, String example) {
        List<String> texts = prefixes.stream().distinct().sorted().toList();
        if (texts.size() > MAX_COUNT) {
            throw new IllegalArgumentException("at most " + MAX_COUNT + " " + kind + " prefixes are allowed (was "
                    + texts.size() + "): combine them into fewer, shorter prefixes");
        }
        for (String text : texts) {
            if (text.isEmpty() || text.length() > MAX_LENGTH || text.chars().anyMatch(c -> c <= ' ' || c > '~')) {
                throw new IllegalArgumentException("a " + kind + " prefix must be 1 to " + MAX_LENGTH
                        + " characters of printable ASCII without whitespace (was \"" + text
                        + "\"): use a prefix such as \"" + example + "\"");
            }
        }
        return new KeyPrefixes(texts);
    }

    /** Returns the prefixes, sorted. */
    public List<String> texts() {
        return texts;
    }

    /** Returns the length of the longest prefix that the key starts with, or 0 if none matches. */
    public int match(byte[] key, int offset, int length) {
        for (int i = bytes.length - 1; i >= 0; i--) {
            byte[] prefix = bytes[i];
            if (prefix.length <= length
                    && Arrays.equals(prefix, 0, prefix.length, key, offset, offset + prefix.length)) {
                return prefix.length;
            }
        }
        return 0;
    }
}
