package dev.clockwise;

import java.util.List;
import java.util.function.Function;

/**
 * The exact effect of a topology change on replicated keys: which copies are created, kept and dropped.
 *
 * <p>Shares are fractions of all keys. For example, a node with a created share of 1/4 receives a copy of a quarter of
 * all keys. The sum over all nodes may exceed 1. Immutable and thread-safe.
 *
 * @param copies the number of copies per key after the change
 * @param nodes every node that stores copies before or after the change, in id order
 * @param arcs the arcs whose preference list changes, in position order; an arc that wraps around the end of the space
 *     is split in two. The list refers to both placements, and creates each element on demand
 */
public record CopyMovement(int copies, List<NodeCopies> nodes, List<CopyArc> arcs) {

    /**
     * The effect of the change on one node.
     *
     * @param node the node as defined in the new topology, or in the old one if it was removed
     * @param created the share of keys for which the node gains a copy
     * @param kept the share of keys for which it keeps its copy
     * @param dropped the share of keys for which it loses its copy
     */
    public record NodeCopies(Node node, Share created, Share kept, Share dropped) {}

    /**
     * A range of positions whose preference list changes in membership or order.
     *
     * @param from the first position, inclusive
     * @param to the last position, inclusive
     * @param before the preference list before the change
     * @param after the preference list after the change
     */
    public record CopyArc(Position from, Position to, PreferenceList before, PreferenceList after) {}

    /** Returns the sum of the created shares of all nodes. */
    public Share created() {
        return sum(NodeCopies::created);
    }

    /** Returns the sum of the kept shares of all nodes. */
    public Share kept() {
        return sum(NodeCopies::kept);
    }

    /** Returns the sum of the dropped shares of all nodes. */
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
