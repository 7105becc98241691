package dev.clockwise;

import java.util.List;
import java.util.Optional;

/**
 * A placement algorithm together with its options.
 *
 * <p>Pass a rule to {@link Topology#of} or {@link HashRing#of}. Applications do not implement this interface.
 * Implementations are immutable and thread-safe, and are equal if all their options are equal.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public interface PlacementRule {

    /** Returns the type name used in topology documents, such as {@code ring}. */
    String type();

    /**
     * Returns the options that affect key ownership, as {@code name=value} strings in a fixed order. They are included
     * in the topology's {@linkplain Fingerprint fingerprints}.
     */
    List<String> canonical();

    /**
     * Returns {@link #canonical} plus the options that do not affect ownership, such as size limits. They are part of
     * the document fingerprint.
     *
     * @hidden internal
     */
    default List<String> allOptions() {
        return canonical();
    }

    /**
     * Returns the space of the nodes' {@linkplain Node#points() explicit points}, or empty if this rule does not use
     * explicit points.
     *
     * @hidden internal
     */
    default Optional<Space> spaceOfGivenPoints() {
        return Optional.empty();
    }

    /**
     * Returns the names of the node {@linkplain Node#attribute attributes} that this rule uses. The default is an empty
     * list.
     */
    default List<String> attributes() {
        return List.of();
    }

    /**
     * Returns the underlying rule for {@code topology}. Most rules return themselves. A dialect (a rule that reproduces
     * another system's placement) returns the ring, table or ranking that implements it.
     *
     * @hidden internal
     */
    default PlacementRule resolve(Topology topology) {
        return this;
    }

    /**
     * Returns whether points are chosen by a planner rather than by the user. If so, {@link Movement} treats a node as
     * unchanged even if its points differ.
     */
    default boolean isPlanned() {
        return false;
    }

    /**
     * Checks that the text of a number or UUID has the owner that the key itself should have. Each lookup of such a key
     * calls this method, with {@code int.class} if the number fits in an {@code int}.
     *
     * @throws IllegalStateException if this rule reproduces a system that may hash the key in another form
     * @hidden internal
     */
    default void checkKeyType(Class<?> type) {}

    /**
     * Returns whether the nodes are equal shards that are identified by their index in the {@code order} of the active
     * nodes.
     *
     * @hidden internal
     */
    default boolean isNumbered() {
        return false;
    }

    /**
     * Checks that the nodes are numbered without gaps, if this rule reproduces a system that requires that.
     *
     * @throws IllegalArgumentException if a number is missing, or a numbered node is drained
     * @hidden internal
     */
    default void requireNumbers(Topology topology) {}

    /**
     * Computes the memory that the placement of {@code topology} would need, without building it. O(nodes).
     *
     * @throws IllegalArgumentException if this rule cannot place the nodes
     */
    Footprint footprint(Topology topology);

    /**
     * Checks that this rule can place a topology, without building the placement.
     *
     * @throws IllegalArgumentException if {@link #place} would throw
     * @hidden internal
     */
    default void check(Topology topology) {
        Footprint unused = footprint(topology);
    }

    /**
     * Builds the placement of {@code topology}. Unlike {@link Placement#of}, ignores its {@link Sharding}.
     *
     * @throws IllegalArgumentException if this rule cannot place the nodes or a size limit would be exceeded
     * @hidden internal
     */
    Placement place(Topology topology);

    /**
     * Builds the same placement as {@link #place}, for a caller that will read the preference lists of all positions.
     *
     * @throws IllegalArgumentException if {@link #place} would throw
     * @hidden internal
     */
    default Placement placeForAllLists(Topology topology) {
        return place(topology);
    }

    /**
     * Builds the same placement as {@code place(after)}, reusing parts of {@code before} if possible.
     *
     * @throws IllegalArgumentException if {@link #place} would throw
     * @hidden internal
     */
    default Placement patch(Placement before, Topology after) {
        return place(after);
    }
}
