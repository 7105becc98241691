package dev.clockwise.cli.diff;

import dev.clockwise.Node;
import dev.clockwise.Space;
import dev.clockwise.difference.Diagnosis;
import dev.clockwise.difference.Difference;
import dev.clockwise.difference.KeyDifference;
import dev.clockwise.difference.KeyDifference.FirstKey;
import dev.clockwise.difference.NodeMatch;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What {@code clockwise diff} found.
 *
 * @param left what is on the left
 * @param right what is on the right
 * @param nodes which node is which
 * @param space the space of the positions on the left
 * @param exact the difference over the whole space; null if the two do not share it
 * @param keys the difference over keys; empty if none were counted
 * @param diagnosis why they differ; null if they are alike
 */
record DiffReport(
        Side left,
        Side right,
        Nodes nodes,
        Space space,
        @Nullable Difference exact,
        List<KeyCount> keys,
        @Nullable Diagnosis diagnosis) {

    /**
     * One of the two sides.
     *
     * @param name its name
     * @param rule the name of its rule; null for recorded owners
     * @param nodes how many nodes it has
     * @param hashedById nodes whose id is hashed although they have an address
     */
    record Side(String name, @Nullable String rule, int nodes, List<Node> hashedById) {}

    /**
     * Which node on the right is which on the left.
     *
     * @param onlyLeft nodes that the right lacks; empty for recorded owners
     * @param onlyRight nodes that the left lacks
     * @param byAddress nodes that have the same address but different ids
     */
    record Nodes(List<Node> onlyLeft, List<Node> onlyRight, List<NodeMatch.Pair> byAddress) {}

    /**
     * One set of keys that was counted.
     *
     * @param words which keys; empty for those that the user gave
     * @param counter how many there are, and which of them differ
     */
    record KeyCount(String words, KeyDifference counter) {}

    boolean isAlike() {
        return diagnosis == null;
    }

    long countedKeys() {
        return keys.stream().mapToLong(count -> count.counter().keys()).sum();
    }

    long differentKeys() {
        return keys.stream().mapToLong(count -> count.counter().different()).sum();
    }

    Optional<FirstKey> firstKey() {
        return keys.stream().flatMap(count -> count.counter().first().stream()).findFirst();
    }
}
