package dev.clockwise.cli.assess.prefix;

import dev.clockwise.mover.traffic.KeyNames;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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

    /** The most sibling segments, such as {@code prod1:} and {@code prod2:}, that look like ids but can name groups. */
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
        PrefixTree node = locate(key);
        node.own.addDatabase(database);
        node.count(key);
        return node;
    }

    /** Like {@link #add}, but does not count the key. */
    PrefixTree locate(String key) {
        return descend(key, Integer.MAX_VALUE, true);
    }

    /** Like {@link #locate}, but adds no nodes. */
    PrefixTree find(String key) {
        return descend(key, Integer.MAX_VALUE, false);
    }

    /** Like {@link #find}, for the key's first segment. */
    PrefixTree findTopLevel(String key) {
        return descend(key, 1, false);
    }

    private PrefixTree descend(String key, int maxDepth, boolean grow) {
        PrefixTree node = this;
        for (int depth = 1, end = KeyNames.segmentEnd(key, 0);
                end > 0 && depth <= maxDepth;
                depth++, end = KeyNames.segmentEnd(key, end)) {
            String segment = key.substring(node.prefix.length(), end);
            PrefixTree child = node.children.get(segment);
            // Deep levels fill up first, which leaves room for applications that appear later.
            if (child == null && grow && size < MAX_NODES / Math.min(depth, 4)) {
                child = node.addChild(segment);
                size += child == null ? 0 : 1;
            }
            if (child == null) {
                break;
            }
            node = child;
        }
        return node;
    }

    /** Returns the nodes of this subtree whose prefixes are a proper start of the given one. */
    List<PrefixTree> ancestorsOf(String longer) {
        if (!longer.startsWith(prefix) || longer.equals(prefix)) {
            return List.of();
        }
        return Stream.concat(
                        Stream.of(this),
                        children.values().stream().flatMap(child -> child.ancestorsOf(longer).stream()))
                .toList();
    }

    /** Adds an obstacle to the nodes of this subtree whose prefixes have the given start. */
    void keepAllTogether(String start, String reason, String example) {
        if (prefix.startsWith(start)) {
            own.keepTogether(reason, () -> example);
        } else if (!start.startsWith(prefix)) {
            return;
        }
        children.values().forEach(child -> child.keepAllTogether(start, reason, example));
    }

    private @Nullable PrefixTree addChild(String segment) {
        boolean word = KeyNames.isName(prefix, segment);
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

    /** Returns the prefix, without any segment that so few keys have that it may be a secret. */
    String shownPrefix() {
        return keyCount() < MIN_GROUP_KEYS ? KeyNames.withoutIds(prefix) : prefix;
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
        return prefix.chars().anyMatch(c -> c >= 0x80 || Character.isLetterOrDigit(c));
    }

    /** Returns whether a child names a group of keys, as {@code cache:} or {@code prod1:} does, rather than one id. */
    boolean isGroup(PrefixTree child) {
        if (child.shape != WORD_SHAPE) {
            return childCount(child.shape) <= MAX_ID_GROUPS
                    && child.keyCount() >= (hasName() ? MIN_AMBIGUOUS_KEYS : MIN_GROUP_KEYS)
                    && (!hasName() || (idKeys < MIN_AMBIGUOUS_KEYS && mayBeInPrefix(child)));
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

    /** A version, date or hash would soon stop matching, so it is part of a prefix only if a shorter one is unsafe. */
    private boolean mayBeInPrefix(PrefixTree child) {
        return KeyNames.isNumberedName(child.prefix.substring(prefix.length())) || total().obstacle != null;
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
