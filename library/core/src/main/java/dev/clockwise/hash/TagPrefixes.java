package dev.clockwise.hash;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/** Key prefixes that each count as one hash tag. Immutable. A match is O(prefixes × their length) and allocates nothing. */
final class TagPrefixes {

    private static final int MOST = 64;
    private static final int LONGEST = 128;

    /** Sorted, so a prefix follows all shorter ones that it begins with. */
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
        if (texts.size() > MOST) {
            throw new IllegalArgumentException("there may be at most " + MOST + " tag prefixes (was " + texts.size()
                    + "): use shorter ones that cover several");
        }
        for (String text : texts) {
            if (text.isEmpty() || text.length() > LONGEST || text.chars().anyMatch(c -> c <= ' ' || c > '~')) {
                throw new IllegalArgumentException(
                        "a tag prefix must be 1 to " + LONGEST + " characters of printable ASCII without blanks (was \""
                                + text + "\"): write one such as \"bull:\"");
            }
        }
        return new TagPrefixes(texts);
    }

    /** The length of the longest prefix that a key begins with; 0 if there is none. */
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
