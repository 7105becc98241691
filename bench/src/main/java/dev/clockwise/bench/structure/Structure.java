package dev.clockwise.bench.structure;

import dev.clockwise.Node;

/**
 * A ring lookup structure. The owner of a position is the node of the first point at or after it, wrapping around at
 * the end.
 */
public interface Structure {

    /** Returns the owner of an unsigned position. */
    Node owner(long position);
}
