package dev.clockwise.placement;

import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.PreferenceList;
import dev.clockwise.Share;
import java.util.List;

/**
 * Ownership without cells. Every position has an owner, but the only way to find it is to ask. So shares and
 * movements are what theory expects.
 *
 * <p>Immutable and thread-safe.
 */
public sealed interface ExpectedOwnership extends Ownership
        permits RendezvousOwnership, RankedOwnership, BucketOwnership {

    /** The share that theory gives each of {@link #nodes()}, in their order; they sum to 1 where there are any. */
    List<Share> shares();

    @Override
    default Node ownerAt(Position position) {
        return ownerAt(position.low());
    }

    @Override
    default PreferenceList ownersAt(Position position, int copies) {
        return ownersAt(position.low(), copies);
    }
}
