package dev.clockwise.movement;

import dev.clockwise.Position;
import dev.clockwise.placement.Arcs;

/** Walks two sets of arcs over one space side by side, arc by arc. */
public final class ArcSweep {

    /** Takes the arcs on which both sides keep to one cell, in the order of positions; ends are inclusive. */
    public interface Visitor {
        /** Takes one piece of the space, and the cell of each side that holds it. */
        void visit(int cellBefore, int cellAfter, Position from, Position to);
    }

    private ArcSweep() {}

    /** Visits every arc. O(cells of both). */
    public static void forEach(Arcs before, Arcs after, Visitor visitor) {
        int cellBefore = 0;
        int cellAfter = 0;
        Position from = Position.of(0);
        while (cellBefore < before.cells()) { // both sides end with the space
            Position endBefore = before.end(cellBefore);
            Position endAfter = after.end(cellAfter);
            int order = endBefore.compareTo(endAfter);
            Position to = order <= 0 ? endBefore : endAfter;
            visitor.visit(cellBefore, cellAfter, from, to);
            cellBefore += order <= 0 ? 1 : 0;
            cellAfter += order >= 0 ? 1 : 0;
            from = to.next();
        }
    }
}
