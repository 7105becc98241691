package dev.clockwise.mover.preflight;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.hash.HashTag;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.router.internal.resharding.RecentPlacements;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Finds changes that could make working multi-key commands fail with CROSSNODE. */
public final class ColocationCheck {
    private ColocationCheck() {}

    public static List<PreflightFinding> check(Topology before, Topology after) {
        List<PreflightFinding> findings = new ArrayList<>();
        if (before.sharding().isPresent()
                && after.sharding().isEmpty()
                && (ClusterReference.isCluster(after) || activeNodes(after) > 1)) {
            findings.add(
                    new PreflightFinding(
                            PreflightFinding.Level.RISK,
                            "tags",
                            "the unsharded keys would no longer be on the same node, which breaks most job queues: keep shardPrefixes, unless all keys that are used together share a {tag}"));
        }
        if (ClusterReference.isCluster(after)) {
            return findings; // see ClusterChecks
        }
        PositionHash oldHash = keyHash(before);
        PositionHash newHash = keyHash(after);
        HashTag tag = oldHash.tag();
        HashTag newTag = newHash.tag();
        if (tag != null && (newTag == null || newTag.open() != tag.open() || newTag.close() != tag.close())) {
            String key = tag.open() + "u" + tag.close();
            findings.add(new PreflightFinding(
                    PreflightFinding.Level.RISK,
                    "tags",
                    "keys such as " + key + ":1 and " + key
                            + ":2 would no longer be on the same node: keep the hash tag by adding tag: \""
                            + tag.open() + tag.close()
                            + "\" to the new placement (ring, tokens and range do not support it)"));
        }
        List<String> removedPrefixes = new ArrayList<>(oldHash.tagPrefixes());
        removedPrefixes.removeAll(newHash.tagPrefixes());
        removedPrefixes.removeIf(
                prefix -> !InternalPlacement.of(RecentPlacements.of(after)).mayShard(prefix));
        if (!removedPrefixes.isEmpty()) {
            findings.add(new PreflightFinding(
                    PreflightFinding.Level.RISK,
                    "tags",
                    "keys that start with " + Formatting.list(removedPrefixes, 3)
                            + " may no longer be on the same node: keep these prefixes in tagPrefixes"));
        }
        if (activeNodes(before) == 1 && activeNodes(after) > 1) {
            findings.add(new PreflightFinding(
                    PreflightFinding.Level.WARNING,
                    "one-node",
                    "with more than one node, commands and scripts that combine sharded keys fail with CROSSNODE:"
                            + " see docs/reference/choosing-keys.md#rehearsal"));
        }
        return findings;
    }

    /** Returns whether a move between standalone servers may separate keys that were certain to be together. */
    static boolean separatesKeys(Topology before, Topology after) {
        if (ClusterReference.isCluster(after) || activeNodes(after) == 1) {
            return false;
        }
        PositionHash oldHash = keyHash(before);
        PositionHash newHash = keyHash(after);
        // Unsharding a prefix can also separate keys: those that share a hash tag with the keys of another prefix.
        return activeNodes(before) == 1
                || !before.sharding()
                        .map(sharding -> sharding.withUnshardedNode(""))
                        .equals(after.sharding().map(sharding -> sharding.withUnshardedNode("")))
                || !oldHash.tagPrefixes().equals(newHash.tagPrefixes())
                || (!Objects.equals(oldHash.tag(), newHash.tag())
                        && (oldHash.tag() != null
                                || after.sharding()
                                        .filter(Sharding::followsTags)
                                        .isPresent()));
    }

    private static PositionHash keyHash(Topology topology) {
        Placement placement = RecentPlacements.of(topology);
        return placement.advanced().hasPositions() ? placement.advanced().keyHash() : PositionHash.NATIVE;
    }

    static long activeNodes(Topology topology) {
        return topology.nodes().stream().filter(Node::isActive).count();
    }
}
