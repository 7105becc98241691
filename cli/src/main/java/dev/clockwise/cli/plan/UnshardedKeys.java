package dev.clockwise.cli.plan;

import dev.clockwise.Node;
import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.topology.json.Json;
import dev.clockwise.topology.text.Formatting;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a change does to the keys that are unsharded before or after it. The shares of a plan exclude these keys.
 *
 * @param counts the counts from {@code --keys}, or null
 */
record UnshardedKeys(
        Topology before, Topology after, @Nullable MovedKeyCounts counts) {

    boolean exist() {
        return before.sharding().isPresent() || after.sharding().isPresent();
    }

    /** Returns whether any of these keys may change owner. */
    boolean move() {
        return !before.sharding().equals(after.sharding())
                && Stream.concat(before.nodes().stream(), after.nodes().stream())
                                .filter(Node::isActive)
                                .map(Node::id)
                                .distinct()
                                .count()
                        > 1;
    }

    long movedCount() {
        return counts == null ? 0 : counts.unshardedMoved();
    }

    /** Returns the noun for a key that the shares of the plan cover. */
    String keyNoun() {
        return exist() ? "sharded key" : "key";
    }

    List<String> describe() {
        List<String> lines = new ArrayList<>();
        Sharding from = before.sharding().orElse(null);
        Sharding to = after.sharding().orElse(null);
        if (from != null && to != null) {
            lines.add(
                    from.unshardedNode().equals(to.unshardedNode())
                            ? "Unsharded keys stay on " + to.unshardedNode() + "."
                            : "All unsharded keys move from " + from.unshardedNode() + " to " + to.unshardedNode()
                                    + ".");
            uncovered(to, from)
                    .forEach(prefix -> lines.add("Keys that start with " + prefix + " are spread over the nodes."));
            uncovered(from, to)
                    .forEach(prefix -> lines.add(
                            "Keys that start with " + prefix + " join them, unless a longer prefix matches."));
        } else if (to != null) {
            lines.add("All keys without a shard prefix are placed on " + to.unshardedNode() + ".");
        } else if (from != null) {
            lines.add("The unsharded keys of " + from.unshardedNode() + " are spread over the nodes.");
        }
        if (to != null && to.prefixes().isEmpty()) {
            lines.add("No prefix is sharded: add one with --shard PREFIX.");
        }
        if (exist() && counts != null) {
            lines.add(Formatting.count(counts.unshardedMoved()) + " of "
                    + Formatting.plural(counts.unsharded(), "unsharded key") + " move (counted).");
        }
        return lines.stream().map(Formatting::escape).toList();
    }

    /** Returns the prefixes of {@code sharding} that {@code other} does not cover, quoted. */
    private static Stream<String> uncovered(Sharding sharding, Sharding other) {
        return sharding.prefixes().stream()
                .filter(prefix -> other.prefixes().stream().noneMatch(prefix::startsWith))
                .map(Formatting::quoted);
    }

    void write(Json json) {
        if (exist()) {
            json.object(
                    "unsharded",
                    () -> json.bool("moves", move())
                            .numberOrNull("keys", counts == null ? null : counts.unsharded())
                            .numberOrNull("movedKeys", counts == null ? null : counts.unshardedMoved()));
        }
    }
}
