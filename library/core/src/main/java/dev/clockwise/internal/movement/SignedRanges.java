package dev.clockwise.internal.movement;

import dev.clockwise.MovedRange;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.internal.placement.Arcs;
import dev.clockwise.internal.placement.Ownership;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Expresses the keys that move between two placements as ranges of signed 64-bit positions. */
public final class SignedRanges {

    private SignedRanges() {}

    /** Returns why no ranges select exactly the moving keys, or empty if there are such ranges. */
    public static Optional<String> unsupportedReason(Placement before, Placement after) {
        return unsupportedReason(before)
                .or(() -> unsupportedReason(after))
                .or(() -> before.advanced().keyHash().equals(after.advanced().keyHash())
                        ? Optional.empty()
                        : Optional.of("the key hash changes, and with it the position of each key"));
    }

    private static Optional<String> unsupportedReason(Placement placement) {
        if (!(Ownership.of(placement) instanceof Arcs) || !placement.advanced().hasPositions()) {
            return Optional.of(placement.topology().rule().type() + " does not assign keys by range");
        }
        if (!placement.advanced().keyHash().space().isNarrow()) {
            return Optional.of(
                    "positions in a space of " + placement.advanced().keyHash().space() + " do not fit in 64 bits");
        }
        if (placement.topology().sharding().isPresent()) {
            return Optional.of("the owner of a key without a shard prefix does not depend on its position");
        }
        return Optional.empty();
    }

    /**
     * Returns the ranges in ascending signed order, in time linear in the number of arcs.
     *
     * @throws UnsupportedOperationException if ranges are {@linkplain #unsupportedReason not supported}
     */
    public static List<MovedRange<Node>> between(Placement before, Placement after) {
        unsupportedReason(before, after).ifPresent(reason -> {
            throw new UnsupportedOperationException("the moving keys form no ranges, because " + reason
                    + ": scan each node for the keys that have another owner after the change");
        });
        Arcs arcsBefore = (Arcs) Ownership.of(before);
        Arcs arcsAfter = (Arcs) Ownership.of(after);
        ArcList arcs = ArcList.of(arcsBefore, arcsAfter);
        List<MovedRange<Node>> ranges = new ArrayList<>();
        for (int run = 0; run < arcs.runCount(); run++) {
            if (!arcs.isMoved(run)) {
                continue;
            }
            Node source = arcsBefore.activeNodes().node(arcs.ownerBefore(run));
            Node target = arcsAfter.activeNodes().node(arcs.ownerAfter(run));

            long from = arcs.start(run).low();
            long to = arcs.end(run).low();
            if (from <= to) {
                ranges.add(new MovedRange<>(from, to, source, target));
            } else {
                // The run crosses 2^63, where unsigned positions become negative.
                ranges.add(new MovedRange<>(from, Long.MAX_VALUE, source, target));
                ranges.add(new MovedRange<>(Long.MIN_VALUE, to, source, target));
            }
        }
        ranges.sort(Comparator.comparingLong(MovedRange::from));
        return List.copyOf(ranges);
    }
}
