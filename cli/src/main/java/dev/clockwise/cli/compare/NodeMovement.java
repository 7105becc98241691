package dev.clockwise.cli.compare;

import dev.clockwise.Flow;
import dev.clockwise.Method;
import dev.clockwise.Movement;
import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.internal.movement.Arc;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The key movement caused by adding or removing one node.
 *
 * @param moved the share of keys that change owner
 * @param ideal the minimum share that any placement would have to move
 * @param needless the share that moves between unchanged nodes
 * @param arcs the number of ring arcs or slot ranges that change owner; null if unknown
 * @param partners the number of nodes that exchange keys with the added or removed node
 * @param method how the shares were computed
 */
record NodeMovement(
        Share moved, Share ideal, Share needless, @Nullable Long arcs, int partners, Method method) {

    static NodeMovement ofJoin(Placement before, Placement after, String id) {
        return ModuloChange.of(after, before, id).orElseGet(() -> ofJoin(Movement.of(before, after), id));
    }

    static NodeMovement ofLeave(Placement before, Placement after, String id) {
        return ModuloChange.of(before, after, id).orElseGet(() -> ofLeave(Movement.of(before, after), id));
    }

    static NodeMovement ofJoin(Movement movement, String id) {
        return of(movement, movement.donors(id));
    }

    static NodeMovement ofLeave(Movement movement, String id) {
        return of(movement, movement.heirs(id));
    }

    private static NodeMovement of(Movement movement, List<Flow> partners) {
        List<Arc> arcs = movement.arcs();
        Long movedArcs = arcs.isEmpty() ? null : Arc.countMoved(arcs);
        return new NodeMovement(
                movement.moved(), movement.ideal(), movement.needless(), movedArcs, partners.size(), movement.method());
    }

    /** Returns the ratio of actual to ideal movement, or 1 if the ideal is zero. */
    double ratioToIdeal() {
        return ideal.isZero() ? 1 : moved.over(ideal).toDouble();
    }
}
