package dev.clockwise.placement;

import dev.clockwise.Footprint;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import dev.clockwise.hash.PositionHash;
import java.util.List;

/**
 * Jump consistent hashing over a numbered list of nodes: for numbered shards.
 *
 * <p>The attribute {@code order} numbers the nodes ({@link Listing}). A node joins at the end of the list, and the last
 * node leaves. Then no key moves between the others. If another node leaves, all nodes behind it get a new number, and
 * their keys move. Weights are ignored. Copies go to the next nodes of the list.
 *
 * <p>Lookup O(log nodes), without a table. Lamping and Veach, arXiv 1406.2294; equal to Guava's {@code
 * Hashing.consistentHash}. Immutable and thread-safe.
 *
 * @param keyHash how a key becomes a position, in a space of at most 2^64
 */
public record JumpRule(PositionHash keyHash) implements PlacementRule {

    /** Jump over the native key hash. */
    public static final JumpRule NATIVE = new JumpRule(PositionHash.NATIVE);

    /**
     * Checks the space.
     *
     * @throws IllegalArgumentException if it is larger than 2^64
     */
    public JumpRule {
        RendezvousRule.requireNarrow("jump", keyHash.space());
    }

    @Override
    public String type() {
        return "jump";
    }

    @Override
    public List<String> canonical() {
        return List.of("key-hash=" + keyHash);
    }

    @Override
    public List<String> attributes() {
        return List.of(Listing.ORDER);
    }

    @Override
    public PlacementRule resolve(Topology topology) {
        return new RankedRule(keyHash, new JumpRanking());
    }

    @Override
    public Footprint footprint(Topology topology) {
        Listing.requireDistinct(topology);
        return resolve(topology).footprint(topology);
    }

    @Override
    public Placement place(Topology topology) {
        Listing.requireDistinct(topology);
        return resolve(topology).place(topology);
    }

    @Override
    public String toString() {
        return type() + " " + canonical();
    }
}
