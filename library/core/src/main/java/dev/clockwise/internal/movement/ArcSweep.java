package dev.clockwise.internal.movement;

import dev.clockwise.Position;
import dev.clockwise.internal.placement.Arcs;
import dev.clockwise.internal.placement.Slots;

/** Iterates over the intersections of two sets of arcs that cover the same hash space. */
public final class ArcSweep {

    /** Receives each intersection, in position order. */
    public interface Visitor {
        /** Called with the index, for each side, of the cell (arc or slot) that contains the intersection. */
        void visit(int cellBefore, int cellAfter);
    }

    private ArcSweep() {}

    /** Visits every intersection, in time linear in the total number of cells. */
    public static void forEach(Arcs before, Arcs after, Visitor visitor) {
        boolean haveSameCells = before instanceof Slots && after instanceof Slots && before.cells() == after.cells();
        int cellBefore = 0;
        int cellAfter = 0;
        while (cellBefore < before.cells()) { // both sides reach the end of the space together
            int order = haveSameCells ? 0 : before.end(cellBefore).compareTo(after.end(cellAfter));
            visitor.visit(cellBefore, cellAfter);
            cellBefore += order <= 0 ? 1 : 0;
            cellAfter += order >= 0 ? 1 : 0;
        }
    }

    /** Returns the first position of an intersection. */
    public static Position start(Arcs before, int cellBefore, Arcs after, int cellAfter) {
        Position startBefore = before.start(cellBefore);
        Position startAfter = after.start(cellAfter);
        return startBefore.compareTo(startAfter) >= 0 ? startBefore : startAfter;
    }

    /** Returns the last position of an intersection, inclusive. */
    public static Position end(Arcs before, int cellBefore, Arcs after, int cellAfter) {
        Position endBefore = before.end(cellBefore);
        Position endAfter = after.end(cellAfter);
        return endBefore.compareTo(endAfter) <= 0 ? endBefore : endAfter;
    }
}
