package dev.clockwise.cli.plan;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.ShardPrefix;
import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.router.internal.resharding.RenamedNodes;
import dev.clockwise.topology.internal.document.ShardingFormat;
import dev.clockwise.topology.internal.text.Formatting;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a change does to the keys that are unsharded before or after it. The shares of a plan exclude these keys.
 *
 * @param counts the counts from {@code --keys}, or null
 */
record UnshardedKeys(
        Placement oldPlacement,
        Placement newPlacement,
        @Nullable MovedKeyCounts counts) {

    private Topology before() {
        return oldPlacement.topology();
    }

    private Topology after() {
        return newPlacement.topology();
    }

    boolean isPresent() {
        return before().sharding().isPresent() || after().sharding().isPresent();
    }

    /** Returns whether any of these keys may change owner. */
    boolean mayChangeOwner() {
        Sharding from = before().sharding().orElse(null);
        Sharding to = after().sharding().orElse(null);
        boolean changed = (from == null || to == null)
                ? isPresent()
                : !isSameServer(from, to)
                        || from.followsTags() != to.followsTags()
                        || uncovered(oldPlacement, newPlacement).findAny().isPresent()
                        || uncovered(newPlacement, oldPlacement).findAny().isPresent();
        return changed
                && Stream.concat(before().nodes().stream(), after().nodes().stream())
                                .filter(Node::isActive)
                                .map(Node::id)
                                .distinct()
                                .count()
                        > 1;
    }

    private boolean isSameServer(Sharding from, Sharding to) {
        String id = from.unshardedNode();
        return RenamedNodes.of(before(), after()).getOrDefault(id, id).equals(to.unshardedNode());
    }

    long movedCount() {
        return counts == null ? 0 : counts.unshardedMoved();
    }

    /** Returns the noun for a key that the shares of the plan cover. */
    String keyNoun() {
        return !isPresent()
                ? "key"
                : prefixesOf(before()).equals(prefixesOf(after())) ? "sharded key" : "other sharded key";
    }

    private static Optional<Sharding> prefixesOf(Topology topology) {
        return topology.sharding().map(sharding -> sharding.withUnshardedNode(""));
    }

    List<String> describe() {
        List<String> lines = new ArrayList<>();
        Sharding from = before().sharding().orElse(null);
        Sharding to = after().sharding().orElse(null);
        if (from != null && to != null) {
            lines.add(
                    isSameServer(from, to)
                            ? "Unsharded keys stay on " + to.unshardedNode() + "."
                            : "All unsharded keys move from " + from.unshardedNode() + " to " + to.unshardedNode()
                                    + ".");
            uncovered(newPlacement, oldPlacement)
                    .forEach(prefix -> lines.add("Keys that start with " + prefix + " become sharded."));
            uncovered(oldPlacement, newPlacement)
                    .forEach(prefix -> lines.add("Keys that start with " + prefix + " move to the unsharded node."));
            if (from.followsTags() != to.followsTags()) {
                lines.add("Keys whose hash tag starts with a shard prefix "
                        + (to.followsTags() ? "become sharded." : "no longer follow that tag."));
            }
            if (after().replicas() > 1 && !holders(oldPlacement).equals(holders(newPlacement))) {
                lines.add("The copies of all unsharded keys are on " + holders(newPlacement) + " (were on "
                        + holders(oldPlacement) + ").");
            }
        } else if (to != null) {
            lines.add("All keys without a shard prefix are placed on " + to.unshardedNode() + ".");
        } else if (from != null) {
            lines.add("The unsharded keys of " + from.unshardedNode() + " are spread over the nodes.");
        }
        if (to != null && to.allPrefixes().isEmpty()) {
            lines.add("No prefix is sharded: add one with --shard PREFIX.");
        }
        if (isPresent() && counts != null) {
            lines.add(Formatting.count(counts.unshardedMoved()) + " of "
                    + Formatting.plural(counts.unsharded(), "unsharded key") + " move (counted).");
        }
        return lines.stream().map(Formatting::escape).toList();
    }

    private static String holders(Placement placement) {
        return InternalPlacement.of(placement)
                .unshardedOwners(placement.topology().replicas())
                .stream()
                .map(Node::id)
                .collect(Collectors.joining(", "));
    }

    /** Returns the shard prefixes and tag prefixes of a placement that are unsharded in another, quoted. */
    private static Stream<String> uncovered(Placement placement, Placement other) {
        return Stream.concat(
                        placement.topology().sharding().orElseThrow().allPrefixes().stream(),
                        placement.advanced().keyHash().tagPrefixes().stream()
                                .map(prefix -> ShardPrefix.of(prefix.getBytes(StandardCharsets.US_ASCII))))
                .filter(prefix -> !InternalPlacement.of(other).isSharded(prefix.bytes(), 0, prefix.bytes().length))
                .map(ShardingFormat::quoted);
    }

    /** The JSON field {@code unsharded}. */
    record Summary(
            boolean moves, @Nullable Long keys, @Nullable Long movedKeys) {}

    /** Returns null if both topologies shard all keys. */
    @Nullable
    Summary summary() {
        return isPresent()
                ? new Summary(
                        mayChangeOwner(),
                        counts == null ? null : counts.unsharded(),
                        counts == null ? null : counts.unshardedMoved())
                : null;
    }
}
