package dev.clockwise.load;

import dev.clockwise.hash.HashTag;
import dev.clockwise.hash.HashedPart;
import dev.clockwise.hash.PositionHash;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Names the parts of a hot key, so that they spread over the nodes. A writer picks one part, and a reader combines all.
 *
 * <p>Part {@code i}, counted from 0, has {@code #i#part} behind the bytes that are hashed: within the key's hash tag if it has
 * one, and else at its end. So {@code likes} has the part {@code likes#3#part}, and <code>{post:7}:likes</code> has
 * <code>{post:7#3#part}:likes</code>. The names do not depend on the topology. Immutable and thread-safe.
 */
public final class SubKeys {

    /** The most parts of one key. */
    public static final int MAX_COUNT = 1 << 16;

    private final int count;
    private final PositionHash tagged;

    private final PositionHash prefixed;

    private SubKeys(int count, HashTag tag, PositionHash prefixed) {
        if (count < 1 || count > MAX_COUNT) {
            throw new IllegalArgumentException("a key must have 1 to " + MAX_COUNT + " sub-keys (was " + count
                    + "): about four for each node is usual");
        }
        if ("#0123456789part".chars().anyMatch(c -> c == tag.open() || c == tag.close())) {
            throw new IllegalArgumentException(
                    "the hash tag of sub-keys must not use #, a digit or a letter of \"part\" (was " + tag
                            + "): choose other characters");
        }
        this.count = count;
        this.prefixed = prefixed;
        this.tagged = PositionHash.NATIVE.withTag(tag);
    }

    /**
     * So many parts for each key, where hash tags are braces or are not used.
     *
     * @throws IllegalArgumentException if the count is not from 1 to {@link #MAX_COUNT}
     */
    public static SubKeys of(int count) {
        return new SubKeys(count, HashTag.BRACES, PositionHash.NATIVE);
    }

    /**
     * The same for a topology with another hash tag.
     *
     * @throws IllegalArgumentException if the names of the parts use one of its characters
     */
    public SubKeys withTag(HashTag tag) {
        return new SubKeys(count, tag, prefixed);
    }

    /**
     * The same for a topology with {@linkplain PositionHash#withTagPrefixes tag prefixes}. A name that would begin with
     * one also gets {@code #i#part} in front. So a key's parts get new names when a prefix of it is added.
     *
     * @throws IllegalArgumentException if a prefix begins with {@code #}, or is not valid
     */
    public SubKeys withTagPrefixes(Collection<String> prefixes) {
        for (String prefix : prefixes) {
            if (prefix.startsWith("#")) {
                throw new IllegalArgumentException(
                        "a tag prefix of sub-keys must not begin with # (was " + prefix + "): choose another");
            }
        }
        return new SubKeys(count, Objects.requireNonNull(tagged.tag()), PositionHash.NATIVE.withTagPrefixes(prefixes));
    }

    /** How many parts a key has. */
    public int count() {
        return count;
    }

    /**
     * The name of one part of a key.
     *
     * @throws IndexOutOfBoundsException if the index is not from 0 to the count less one
     */
    public byte[] name(byte[] key, int index) {
        byte[] mark = ("#" + Objects.checkIndex(index, count) + "#part").getBytes(StandardCharsets.US_ASCII);
        HashedPart hashed = tagged.hashedPart(key, 0, key.length);
        int end = hashed.offset() + hashed.length();
        byte[] name = Arrays.copyOf(key, key.length + mark.length);
        System.arraycopy(mark, 0, name, end, mark.length);
        System.arraycopy(key, end, name, end + mark.length, key.length - end);
        if (prefixed.tagPrefixLength(name, 0, name.length) == 0) {
            return name;
        }
        byte[] outside = Arrays.copyOf(mark, mark.length + name.length);
        System.arraycopy(name, 0, outside, mark.length, name.length);
        return outside;
    }

    /** The name of one part of a text key; see {@link #name(byte[], int)}. */
    public String name(String key, int index) {
        return new String(name(key.getBytes(StandardCharsets.UTF_8), index), StandardCharsets.UTF_8);
    }

    /** The names of all parts of a text key, in the order of their indexes. */
    public List<String> names(String key) {
        return IntStream.range(0, count).mapToObj(index -> name(key, index)).toList();
    }
}
