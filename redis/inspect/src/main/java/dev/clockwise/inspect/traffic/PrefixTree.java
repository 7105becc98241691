package dev.clockwise.inspect.traffic;

import dev.clockwise.Topology;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A node in a bounded tree of key prefixes, with one level for each segment. A key belongs to the longest prefix in the
 * tree. A child that was denied once is never added later, so a subtree has the evidence of all keys that its prefix
 * covers. Not thread-safe.
 */
final class PrefixTree {

    /** The number of distinct keys that make a group. */
    private static final int MIN_GROUP_KEYS = 3;

    /** Replaces {@link #MIN_GROUP_KEYS} where a segment could be either a name or an id. */
    private static final int MIN_AMBIGUOUS_KEYS = 8;

    /** The number of distinct alphabetic segments from which they are treated as ids. */
    private static final int HIGH_CARDINALITY = 32;

    /** The most sibling segments, such as {@code v1:} and {@code v2:}, that look like ids but can name groups. */
    private static final int MAX_ID_GROUPS = 3;

    private static final int MAX_SHORT_SEGMENT_LENGTH = 3;
    private static final int MAX_ROOT_WORDS = 1_024;
    private static final int MAX_ID_LENGTH = 13;
    private static final int MAX_NODES = 40_000;
    private static final int WORD_SHAPE = 0;

    final String prefix;
    final KeyGroupStats own = new KeyGroupStats();
    final Map<String, PrefixTree> children = new LinkedHashMap<>();

    /** Equal for siblings that look alike: all words, or the ids with the same kind of start and the same separator. */
    private final int shape;

    private final Map<Integer, Integer> childrenByShape = new HashMap<>();

    /** The hashes of the first keys that belong to this node, and how many of these keys continue with an id. */
    private int[] keyHashes = {};

    private int idKeys;

    /** The size of the tree, in its root. */
    private int size;

    PrefixTree() {
        this("", WORD_SHAPE);
    }

    private PrefixTree(String prefix, int shape) {
        this.prefix = prefix;
        this.shape = shape;
    }

    /** Adds a key to the root, and returns the node to which it belongs. */
    PrefixTree add(String key, int database) {
        PrefixTree node = this;
        for (int depth = 1, end = KeyNames.segmentEnd(key, 0); end > 0; depth++, end = KeyNames.segmentEnd(key, end)) {
            String segment = key.substring(node.prefix.length(), end);
            PrefixTree child = node.children.get(segment);
            // Deep levels fill up first, which leaves room for applications that appear later.
            if (child == null && size < MAX_NODES / Math.min(depth, 4)) {
                child = node.addChild(segment);
                size += child == null ? 0 : 1;
            }
            if (child == null) {
                break;
            }
            node = child;
        }
        node.own.databases.set(Math.min(database, Topology.MAX_DATABASES));
        node.count(key);
        return node;
    }

    private @Nullable PrefixTree addChild(String segment) {
        boolean word = KeyNames.isWord(segment);
        int childShape =
                word ? WORD_SHAPE : Character.getType(segment.charAt(0)) << 8 | segment.charAt(segment.length() - 1);
        int limit = !word ? MAX_ID_GROUPS + 1 : prefix.isEmpty() ? MAX_ROOT_WORDS : 2 * HIGH_CARDINALITY;
        if (childCount(childShape) == limit || (!word && segment.length() > MAX_ID_LENGTH)) {
            return null;
        }
        childrenByShape.merge(childShape, 1, Integer::sum);
        PrefixTree child = new PrefixTree(prefix + segment, childShape);
        children.put(segment, child);
        return child;
    }

    /** Returns the deepest node of this subtree that covers both nodes. */
    PrefixTree commonAncestor(PrefixTree first, PrefixTree second) {
        return children.values().stream()
                .filter(child -> first.prefix.startsWith(child.prefix) && second.prefix.startsWith(child.prefix))
                .findAny()
                .map(child -> child.commonAncestor(first, second))
                .orElse(this);
    }

    private int childCount(int childShape) {
        return childrenByShape.getOrDefault(childShape, 0);
    }

    private void count(String key) {
        if (keyHashes.length < HIGH_CARDINALITY && Arrays.binarySearch(keyHashes, key.hashCode()) < 0) {
            keyHashes = IntStream.concat(IntStream.of(keyHashes), IntStream.of(key.hashCode()))
                    .sorted()
                    .toArray();
            idKeys += KeyNames.isWord(key.substring(prefix.length())) ? 0 : 1;
        }
    }

    /** Returns a lower bound of the number of keys in the subtree. */
    private int keyCount() {
        return keyHashes.length
                + children.values().stream().mapToInt(PrefixTree::keyCount).sum();
    }

    /** Returns the evidence of the subtree. */
    KeyGroupStats total() {
        KeyGroupStats total = new KeyGroupStats();
        total.add(own);
        children.values().forEach(child -> total.add(child.total()));
        return total;
    }

    /** Returns whether the next segment has enough distinct values to be an id, such as a user name. */
    private boolean hasHighCardinality() {
        long nameParts = children.values().stream()
                .filter(child ->
                        child.shape == WORD_SHAPE && (child.prefix.endsWith(".") || child.prefix.endsWith("-")))
                .count();
        return !prefix.isEmpty() && (childCount(WORD_SHAPE) >= HIGH_CARDINALITY || nameParts >= MIN_AMBIGUOUS_KEYS);
    }

    boolean hasName() {
        return prefix.chars().anyMatch(Character::isLetterOrDigit);
    }

    /** Returns whether a child names a group of keys, as {@code cache:} or {@code v2:} does, rather than one id. */
    boolean isGroup(PrefixTree child) {
        if (child.shape != WORD_SHAPE) {
            // A date or a hash would soon stop matching, so it is part of a prefix only if a shorter one is unsafe.
            boolean mayBeInPrefix =
                    KeyNames.isVersion(child.prefix.substring(prefix.length())) || child.total().obstacle != null;
            return childCount(child.shape) <= MAX_ID_GROUPS
                    && child.keyCount() >= (hasName() ? MIN_AMBIGUOUS_KEYS : MIN_GROUP_KEYS)
                    && (!hasName() || (idKeys < MIN_AMBIGUOUS_KEYS && mayBeInPrefix));
        }
        // A random id can start like a word, but several ids share only a very short one.
        boolean isShort = child.prefix.length() - prefix.length() <= MAX_SHORT_SEGMENT_LENGTH;
        if (prefix.isEmpty() || hasHighCardinality() || (isShort && idKeys >= MIN_AMBIGUOUS_KEYS)) {
            return prefix.isEmpty();
        }
        return child.keyCount() >= MIN_GROUP_KEYS
                || (!isShort
                        && (keyHashes.length < MIN_GROUP_KEYS
                                || (child.total().hasCollections && !own.hasCollections)));
    }

    /** Returns whether the keys vary directly after the prefix, so that no longer prefix describes them. */
    boolean isFollowedByIds() {
        List<PrefixTree> others =
                children.values().stream().filter(child -> !isGroup(child)).toList();
        boolean hasGroups = others.size() < children.size();
        int ids = idKeys
                + others.stream()
                        .filter(child -> child.shape != WORD_SHAPE)
                        .mapToInt(PrefixTree::keyCount)
                        .sum();
        return hasName()
                && (ids >= (hasGroups ? MIN_AMBIGUOUS_KEYS : MIN_GROUP_KEYS)
                        || keyHashes.length + others.size() >= (hasGroups ? HIGH_CARDINALITY : MIN_AMBIGUOUS_KEYS));
    }
}
