package dev.clockwise.movement;

import dev.clockwise.Arc;
import dev.clockwise.Flow;
import dev.clockwise.Placement;
import dev.clockwise.Position;
import dev.clockwise.Share;
import dev.clockwise.placement.Arcs;
import dev.clockwise.placement.KeyMeasure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The flows between two placements of one key hash, by integer arithmetic over the whole space.
 *
 * @param flows from every owner before to every owner after, those that stay included
 * @param arcs the arcs; empty unless both sides have arcs
 */
public record ExactMovement(List<Flow> flows, List<Arc> arcs) {

    /** Whether the owners of two partitions of one key hash repeat after at most 2^24 positions. */
    public static boolean hasShortPeriod(Placement before, Placement after) {
        return new PeriodWalk(before, after).isShort();
    }

    /** The share that moves between two partitions of one key hash; empty if their period is too long. */
    public static Optional<Share> moved(Placement before, Placement after) {
        return Optional.of(new PeriodWalk(before, after))
                .filter(PeriodWalk::isShort)
                .map(PeriodWalk::moved);
    }

    /** The movement between two placements for which {@code Movement.isExact} holds. */
    public static ExactMovement of(Placement before, Placement after) {
        if (before.ownership() instanceof Arcs from && after.ownership() instanceof Arcs to) {
            return between(from, to, KeyMeasure.of(before.keyHash()));
        }
        return new ExactMovement(new PeriodWalk(before, after).flows(), List.of());
    }

    private static ExactMovement between(Arcs before, Arcs after, KeyMeasure measure) {
        ArcList arcs = ArcList.of(before, after);
        Map<Long, KeyMeasure.Tally> tallies = new HashMap<>();
        long width = after.nodes().size() + 1L;
        for (int run = 0; run < arcs.runs(); run++) {
            Position start = arcs.start(run);
            Position end = arcs.end(run);
            tallies.computeIfAbsent(arcs.ownerBefore(run) * width + arcs.ownerAfter(run), pair -> measure.tally())
                    .add(start, end);
        }
        List<Flow> flows = new ArrayList<>();
        tallies.forEach((pair, tally) -> flows.add(new Flow(
                ArcList.node(before, (int) (pair / width)), ArcList.node(after, (int) (pair % width)), tally.share())));
        return new ExactMovement(flows, arcs);
    }
}
