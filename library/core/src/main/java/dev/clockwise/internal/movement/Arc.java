package dev.clockwise.internal.movement;

import dev.clockwise.Node;
import dev.clockwise.Position;
import java.util.List;

/**
 * A contiguous range of hash positions that has one owner before a topology change and one owner after it. If
 * {@code from} is greater than {@code to}, the arc wraps around the end of the space.
 *
 * @param from the first position, inclusive
 * @param to the last position, inclusive
 * @param before the previous owner, or {@link Node#NONE} if there was none
 * @param after the new owner, or {@link Node#NONE} if there is none
 */
public record Arc(Position from, Position to, Node before, Node after) {

    /** Counts the arcs whose keys change owner. O(1) for the arcs of a movement. */
    public static long countMoved(List<Arc> arcs) {
        return arcs instanceof ArcList list
                ? list.movedCount()
                : arcs.stream().filter(Arc::isMoved).count();
    }

    /** Returns whether the keys in this arc change owner. */
    public boolean isMoved() {
        return !before.id().equals(after.id());
    }
}
