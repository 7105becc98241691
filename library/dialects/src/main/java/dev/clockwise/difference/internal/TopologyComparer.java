package dev.clockwise.difference.internal;

import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.Topology;
import dev.clockwise.difference.Difference;
import dev.clockwise.internal.placement.InternalPlacement;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;

/** Measures how much two topologies disagree: exactly if possible, otherwise on sample keys. Not thread-safe. */
final class TopologyComparer {

    /**
     * The result of a comparison.
     *
     * @param share the share of keys with different owners
     * @param exact whether the share is exact rather than sampled
     */
    record Disagreement(Share share, boolean exact) {

        /**
         * Returns whether {@code next} is at most half of this disagreement. If this result is exact, {@code next} must
         * be too.
         */
        boolean isHalvedBy(Disagreement next) {
            if (exact && !next.exact) {
                return false;
            }
            boolean alreadyZero = share.isZero();
            return alreadyZero
                    ? next.exact && next.share.isZero()
                    : next.share.plus(next.share).compareTo(share) <= 0;
        }
    }

    private final List<byte[]> keys;
    private final IdentityHashMap<Topology, Placement> placementCache = new IdentityHashMap<>();

    TopologyComparer(List<byte[]> keys) {
        this.keys = keys;
    }

    /** Caches a placement that will be compared repeatedly. */
    void cache(Placement placement) {
        placementCache.put(placement.topology(), placement);
    }

    /** Compares two topologies, or returns empty if either cannot be placed. */
    Optional<Disagreement> compare(Topology left, Topology right) {
        try {
            return Optional.of(compare(placement(left), placement(right)));
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // the rule cannot place these nodes
        }
    }

    /** Returns a cached placement, or derives one from a cached one with the same rule. */
    Placement placement(Topology topology) {
        Placement cached = placementCache.get(topology);
        if (cached != null) {
            return cached;
        }
        return placementCache.values().stream()
                .filter(known -> known.topology().rule().equals(topology.rule()))
                .findFirst()
                .map(known -> InternalPlacement.of(known).derive(topology))
                .orElseGet(() -> InternalPlacement.build(topology));
    }

    private Disagreement compare(Placement left, Placement right) {
        if (Difference.isExact(left, right)) {
            Difference difference = Difference.between(left, right);
            return new Disagreement(difference.share(), true);
        }
        KeyDifference difference = new KeyDifference(left, right.advanced()::owner);
        keys.forEach(key -> difference.add(key, 0, key.length));
        return new Disagreement(Share.of(difference.different(), difference.keys()), false);
    }
}
