package dev.clockwise;

import java.util.List;
import java.util.Optional;

/**
 * How keys are placed on the nodes of a topology: the kind of placement with its options, as data.
 *
 * <p>Implementations are immutable, equal when all their options are, and thread-safe.
 */
public interface PlacementRule {

    /** The word that documents use for this kind, such as {@code ring}. */
    String type();

    /** The options that decide where a key goes, as {@code name=value} in a fixed order. Fingerprints cover them. */
    List<String> canonical();

    /** {@link #canonical} plus the options that decide no owner, such as a cap. The document fingerprint covers them. */
    default List<String> allOptions() {
        return canonical();
    }

    /**
     * The space in which each node names its own points ({@link Node#points()}); empty where the rule makes its own.
     */
    default Optional<Space> spaceOfGivenPoints() {
        return Optional.empty();
    }

    /**
     * The names of the {@linkplain Node#attribute attributes} that this rule reads. Most native rules read none.
     */
    default List<String> attributes() {
        return List.of();
    }

    /**
     * The rule that does the work for {@code topology}. Most rules answer with themselves. A dialect answers with the
     * ring, table or ranking that it stands for.
     */
    default PlacementRule resolve(Topology topology) {
        return this;
    }

    /**
     * Whether a planner chooses the points of the nodes, and not the user. Then a node with other points counts as
     * unchanged in a {@link Movement}.
     */
    default boolean isPlanned() {
        return false;
    }

    /**
     * What the placement of {@code topology} will hold in memory. O(nodes); builds nothing.
     *
     * @throws IllegalArgumentException if this rule cannot place these nodes
     */
    Footprint footprint(Topology topology);

    /**
     * Refuses a topology that this rule cannot place. Builds nothing.
     *
     * @throws IllegalArgumentException as {@link #place}
     */
    default void check(Topology topology) {
        Footprint unused = footprint(topology);
    }

    /**
     * Builds the placement of {@code topology}.
     *
     * @throws IllegalArgumentException if this rule cannot place these nodes, or a cap is passed; nothing is built then
     */
    Placement place(Topology topology);

    /**
     * Builds the placement of {@code after}: what {@link #place} builds, faster where parts of {@code before} can be
     * kept.
     *
     * @throws IllegalArgumentException as {@link #place}
     */
    default Placement patch(Placement before, Topology after) {
        return place(after);
    }
}
