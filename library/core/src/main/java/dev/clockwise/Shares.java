package dev.clockwise;

import dev.clockwise.internal.placement.Arcs;
import dev.clockwise.internal.placement.ExpectedOwnership;
import dev.clockwise.internal.placement.KeyMeasure;
import dev.clockwise.internal.placement.Ownership;
import dev.clockwise.internal.placement.Partition;
import dev.clockwise.internal.placement.Residues;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Computes each node's share of the keys by counting the hash positions that it owns. Placements without fixed ranges
 * or tables report statistically expected shares instead.
 */
final class Shares {

    private Shares() {}

    /** Returns the share of each active node, keyed by id. Linear in the number of arcs, slots or table entries. */
    static Map<String, Share> of(Placement placement) {
        Ownership ownership = Ownership.of(placement);
        List<Share> shares = ownership instanceof ExpectedOwnership expected
                ? expected.shares()
                : measureShares(
                        (Partition) ownership,
                        KeyMeasure.of(placement.advanced().keyHash()));
        Map<String, Share> byId = new HashMap<>();
        for (int i = 0; i < shares.size(); i++) {
            byId.put(ownership.nodes().get(i).id(), shares.get(i));
        }
        return byId;
    }

    private static List<Share> measureShares(Partition partition, KeyMeasure measure) {
        if (partition instanceof Arcs arcs) {
            return measure.storedShares(arcs, 1);
        }
        Residues residues = (Residues) partition;
        List<BigInteger> positionCounts = residues.countsBelow(residues.space().size());
        List<BigInteger> countsBeforeExtra = residues.countsBelow(measure.firstExtra());
        List<BigInteger> countsThroughExtra =
                residues.countsBelow(measure.firstExtra().add(measure.extraValues()));
        List<Share> shares = new ArrayList<>();
        for (int owner = 0; owner < residues.nodes().size(); owner++) {
            KeyMeasure.Tally tally = measure.tally();
            tally.add(positionCounts.get(owner), countsThroughExtra.get(owner).subtract(countsBeforeExtra.get(owner)));
            shares.add(tally.share());
        }
        return shares;
    }
}
