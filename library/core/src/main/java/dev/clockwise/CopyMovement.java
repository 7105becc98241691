package dev.clockwise;

import java.util.List;
import java.util.function.Function;

/**
 * What a change does to preference lists: which copies are created, kept and dropped, exactly.
 *
 * <p>Shares are of the keys: a node whose created share is 1/4 receives a copy of a quarter of all keys; a sum over
 * nodes may exceed 1. Immutable and thread-safe.
 *
 * @param copies how many copies a key has after the change
 * @param nodes every node that holds copies before or after, in the order of ids
 * @param arcs the arcs whose list changes, in the order of positions; one that wraps the end of the space is given in
 *     two
 */
public record CopyMovement(int copies, List<NodeCopies> nodes, List<CopyArc> arcs) {

    /**
     * The copies at a node.
     *
     * @param node the node, as it is after where it is in both
     * @param created the share of keys of which it gets a copy
     * @param kept the share of keys whose copy it keeps
     * @param dropped the share of keys whose copy it gives up
     */
    public record NodeCopies(Node node, Share created, Share kept, Share dropped) {}

    /**
     * An arc whose preference list changes, in its nodes or in their order.
     *
     * @param from the first position, inclusive
     * @param to the last position, inclusive
     * @param before the list before
     * @param after the list after
     */
    public record CopyArc(Position from, Position to, PreferenceList before, PreferenceList after) {}

    /** The share of keys that get a copy somewhere, summed over nodes. */
    public Share created() {
        return sum(NodeCopies::created);
    }

    /** The share of keys whose copies stay, summed over nodes. */
    public Share kept() {
        return sum(NodeCopies::kept);
    }

    /** The share of keys that lose a copy somewhere, summed over nodes. */
    public Share dropped() {
        return sum(NodeCopies::dropped);
    }

    private Share sum(Function<NodeCopies, Share> part) {
        return nodes.stream().map(part).reduce(Share.ZERO, Share::plus);
    }

    @Override
    public String toString() {
        return "of " + copies + " copies: " + created().toPercent(1) + " created, " + kept().toPercent(1) + " kept, "
                + dropped().toPercent(1) + " dropped, in " + arcs.size() + " arcs";
    }
}
