package dev.clockwise.placement;

import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.PreferenceList;
import dev.clockwise.Share;
import java.util.List;

/**
 * Ownership that is known by expectation only: every position has an owner, but no shorter account of who owns what
 * exists than asking for each.
 *
 * <p>Immutable and safe for any thread.
 */
public sealed interface Odds extends Ownership permits RendezvousOdds, RankedOdds {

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
