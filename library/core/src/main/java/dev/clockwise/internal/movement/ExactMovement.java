package dev.clockwise.internal.movement;

import dev.clockwise.Flow;
import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.internal.placement.Arcs;
import dev.clockwise.internal.placement.KeyMeasure;
import dev.clockwise.internal.placement.Ownership;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The exact flows between two placements with the same key hash, computed with integer arithmetic over the whole space.
 *
 * @param flows the flows from old owners to new owners; keys that stay on the same node may or may not be included
 * @param arcs the arcs; empty unless both placements consist of arcs
 */
public record ExactMovement(List<Flow> flows, List<Arc> arcs) {

    /**
     * Returns whether the owners of both placements repeat within 2^24 positions. Both must be partitions with the same
     * key hash.
     */
    public static boolean hasShortPeriod(Placement before, Placement after) {
        return new PeriodicMovement(before, after).hasShortPeriod();
    }

    /**
     * Returns the share of keys that change owner without listing the flows, or empty if a placement does not consist
     * of arcs and the common period is too long. Both placements must be partitions with the same key hash.
     */
    public static Optional<Share> movedShare(Placement before, Placement after) {
        if (Ownership.of(before) instanceof Arcs from && Ownership.of(after) instanceof Arcs to) {
            KeyMeasure.Tally moved = KeyMeasure.of(before.advanced().keyHash()).tally();
            ArcList arcs = ArcList.of(from, to);
            IntStream.range(0, arcs.runCount())
                    .filter(arcs::isMoved)
                    .forEach(run -> moved.add(arcs.start(run), arcs.end(run)));
            return Optional.of(moved.share());
        }
        return Optional.of(new PeriodicMovement(before, after))
                .filter(PeriodicMovement::hasShortPeriod)
                .map(PeriodicMovement::movedShare);
    }

    /** Computes the movement between two placements for which {@code Movement.isExact} is true. */
    public static ExactMovement of(Placement before, Placement after) {
        if (Ownership.of(before) instanceof Arcs from && Ownership.of(after) instanceof Arcs to) {
            return between(from, to, KeyMeasure.of(before.advanced().keyHash()));
        }
        return new ExactMovement(new PeriodicMovement(before, after).flows(), List.of());
    }

    private static ExactMovement between(Arcs before, Arcs after, KeyMeasure measure) {
        ArcList arcs = ArcList.of(before, after);
        Map<Long, KeyMeasure.Tally> accumulators = new HashMap<>();
        long width = after.nodes().size() + 1L;
        for (int run = 0; run < arcs.runCount(); run++) {
            if (arcs.isMoved(run)) {
                accumulators
                        .computeIfAbsent(arcs.ownerBefore(run) * width + arcs.ownerAfter(run), pair -> measure.tally())
                        .add(arcs.start(run), arcs.end(run));
            }
        }
        List<Flow> flows = new ArrayList<>();
        accumulators.forEach((pair, accumulator) -> flows.add(new Flow(
                before.activeNodes().node((int) (pair / width)),
                after.activeNodes().node((int) (pair % width)),
                accumulator.share())));
        return new ExactMovement(flows, arcs);
    }
}
