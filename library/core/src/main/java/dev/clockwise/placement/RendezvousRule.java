package dev.clockwise.placement;

import dev.clockwise.Footprint;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.internal.placement.ActiveNodes;
import dev.clockwise.internal.placement.LookupTracer;
import dev.clockwise.internal.placement.PositionPlacement;
import dev.clockwise.internal.placement.Positions;
import dev.clockwise.internal.placement.RendezvousOwnership;
import dev.clockwise.internal.placement.RendezvousScores;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Weighted rendezvous (highest random weight) hashing. Each node gets a pseudorandom score for the key's position, and
 * the best weighted score wins.
 *
 * <p>Each key independently goes to a node with probability proportional to its weight, apart from a tiny rounding
 * error. Any change of nodes or weights moves the minimum number of keys. A lookup scores every node, so this rule
 * suits small topologies; {@link SlotsRule} precomputes the results. Immutable and thread-safe.
 *
 * <p>Specified in {@code specs/formats/slots-v1.md}. See Thaler and Ravishankar, IEEE/ACM ToN 1998, DOI
 * 10.1109/90.663936.
 *
 * @param keyHash maps keys to positions in a space of at most 2^64; XXH3-64 by default
 */
public record RendezvousRule(PositionHash keyHash) implements NativeRule {

    /** Rendezvous hashing with the default key hash. */
    public static final RendezvousRule NATIVE = new RendezvousRule(PositionHash.NATIVE);

    /**
     * Checks the space.
     *
     * @throws IllegalArgumentException if it is larger than 2^64
     */
    public RendezvousRule {
        Positions.requireFitsInLong("rendezvous", keyHash.space());
    }

    @Override
    public RendezvousRule withSalt(@Nullable String salt) {
        return new RendezvousRule(keyHash.withSalt(salt));
    }

    @Override
    public String type() {
        return "rendezvous";
    }

    @Override
    public List<String> canonical() {
        return List.of("key-hash=" + keyHash);
    }

    @Override
    public Footprint footprint(Topology topology) {
        long active = ActiveNodes.countIn(topology);
        return new Footprint(active, RendezvousScores.bytes(active));
    }

    @Override
    public Placement place(Topology topology) {
        ActiveNodes activeNodes = new ActiveNodes(topology);
        RendezvousOwnership ownership = new RendezvousOwnership(keyHash.space(), activeNodes);
        LookupTracer tracer = new LookupTracer(
                "the node with the best draw for it",
                position -> LookupTracer.rendezvousCandidates(activeNodes, position.low(), ""));
        return new PositionPlacement(topology, keyHash, ownership, footprint(topology), tracer);
    }

    @Override
    public String toString() {
        return type() + " " + canonical();
    }
}
