package dev.clockwise.placement;

import dev.clockwise.Position;

/**
 * A partition into arcs: each cell holds neighbouring positions. The cells ascend from position 0 to the end of the
 * space. Immutable and thread-safe.
 */
public sealed interface Arcs extends Partition permits RingArcs, Slots {

    /** The first position of a cell. */
    Position start(int cell);

    /** The last position of a cell. */
    default Position end(int cell) {
        return cell + 1 == cells() ? space().last() : start(cell + 1).previous();
    }
}
