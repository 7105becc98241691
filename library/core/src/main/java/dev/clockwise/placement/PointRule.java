package dev.clockwise.placement;

import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.Topology;
import java.util.function.Consumer;

/**
 * How the nodes of a ring get their points, as data: from labels, from the nodes themselves,
 * or as some other system makes them.
 *
 * <p>Implementations are immutable, equal when they give the same points, and thread-safe.
 */
public interface PointRule {

    /** All that decides where a point lies, in a fixed form: what fingerprints cover. */
    String canonical();

    /**
     * A maker of the points of one topology. O(nodes).
     *
     * @throws IllegalArgumentException if this rule cannot give these nodes points
     */
    Maker maker(Topology topology);

    /** Makes the points of the active nodes of one topology. Not thread-safe. */
    interface Maker {

        /**
         * How many points an active node has.
         *
         * @throws IllegalArgumentException if this rule cannot give the node points
         */
        long count(Node node);

        /** Gives all points of an active node to {@code into}. Their number is what {@link #count} gave. */
        void make(Node node, int count, Consumer<Position> into);

        /** The name of one of the node's points, from 0, for people. */
        String name(Node node, int index);
    }
}
