package dev.clockwise.hash;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * Key prefixes that act like hash tags: all keys with the same prefix get the same position. Matching is linear in the
 * total prefix length and does not allocate. Immutable.
 */
final class TagPrefixes {

    private static final int MAX_COUNT = 64;
    private static final int MAX_LENGTH = 128;

    /** The prefixes, sorted so that scanning backward finds the longest match first. */
    final List<String> texts;

    private final byte[][] bytes;

    private TagPrefixes(List<String> texts) {
        this.texts = texts;
        this.bytes = texts.stream()
                .map(text -> text.getBytes(StandardCharsets.US_ASCII))
                .toArray(byte[][]::new);
    }

    static TagPrefixes of(Collection<String> prefixes) {
        List<String> texts = prefixes.stream().distinct().sorted().toList();
        if (texts.size() > MAX_COUNT) {
            throw new IllegalArgumentException("at most " + MAX_COUNT + " tag prefixes are allowed (was " + texts.size()
                    + "): combine them into fewer, shorter prefixes");
        }
        for (String text : texts) {
            if (text.isEmpty() || text.length() > MAX_LENGTH || text.chars().anyMatch(c -> c <= ' ' || c > '~')) {
                throw new IllegalArgumentException("a tag prefix must be 1 to " + MAX_LENGTH
                        + " characters of printable ASCII without whitespace (was \"" + text
                        + "\"): use a prefix such as \"bull:\"");
            }
        }
        return new TagPrefixes(texts);
    }

    /** Returns the length of the longest prefix that the key starts with, or 0 if none matches. */
    int match(byte[] key, int offset, int length) {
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
