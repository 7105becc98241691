package dev.clockwise.placement;

import dev.clockwise.Footprint;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Space;
import dev.clockwise.Topology;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.internal.placement.ActiveNodes;
import dev.clockwise.internal.placement.Arcs;
import dev.clockwise.internal.placement.LookupTracer;
import dev.clockwise.internal.placement.Ownership;
import dev.clockwise.internal.placement.PositionPlacement;
import dev.clockwise.internal.placement.RendezvousScores;
import dev.clockwise.internal.placement.RingArcs;
import dev.clockwise.internal.placement.SlotOwners;
import dev.clockwise.internal.placement.Slots;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Rendezvous hashing precomputed into a table. A key's slot is the top bits of its position, and each slot belongs to
 * its highest-ranked node.
 *
 * <p>This rule has the fastest lookups, is as balanced as a random assignment of the slots, and moves the minimum
 * number of keys for any change of nodes or weights. Changing the number of slots remaps the keys.
 *
 * <p>An optional capacity limits each node to that multiple of its ideal number of slots, rounded up. Excess slots go
 * to the next-ranked nodes by deferred acceptance (Gale and Shapley 1962, DOI 10.1080/00029890.1962.11989827). This
 * improves balance and still depends only on the current topology. However, a change then moves some slots between
 * unchanged nodes, and removing a node may change more than one member of a preference list.
 *
 * <p>Lookups are O(1), and each slot uses 2 bytes. Building takes O(slots × nodes). Adding a node takes O(slots), and
 * removing one takes O(its slots × nodes). Short preference lists are cached. Immutable and
 * thread-safe. Specified in {@code specs/formats/slots-v1.md}.
 *
 * @param keyHash maps keys to positions
 * @param bits the number of position bits that select the slot
 * @param capacity the maximum ratio of a node's share to its ideal share, or empty for no limit
 */
public record SlotsRule(PositionHash keyHash, int bits, Optional<BigDecimal> capacity) implements NativeRule {

    /** A table of 2^16 slots (128 KB) with the default key hash and no capacity limit. */
    public static final SlotsRule NATIVE = ofBits(16);

    /** The maximum value of {@link #bits}. */
    public static final int MAX_BITS = 24;

    /** The maximum capacity. A higher limit would have no practical effect. */
    public static final BigDecimal MAX_CAPACITY = new BigDecimal("1000000");

    /**
     * Creates a rule with 2^bits slots and the default key hash.
     *
     * @param bits from 1 to {@value #MAX_BITS}
     * @throws IllegalArgumentException if bits is out of range
     */
    public static SlotsRule ofBits(int bits) {
        return of(PositionHash.NATIVE, bits);
    }

    /**
     * Creates a rule with 2^bits slots and the given key hash.
     *
     * @throws IllegalArgumentException if bits is out of range, or the space is not a power of two from 2^bits to 2^64
     */
    public static SlotsRule of(PositionHash keyHash, int bits) {
        return new SlotsRule(keyHash, bits, Optional.empty());
    }

    /** Validates the arguments; see {@link #of} and {@link #withCapacity}. */
    public SlotsRule {
        if (bits < 1 || bits > MAX_BITS) {
            throw new IllegalArgumentException(
                    "the number of slot bits must be from 1 to " + MAX_BITS + " (was " + bits + ")");
        }
        Space space = keyHash.space();
        boolean isValid =
                space.isNarrow() && space.size().bitCount() == 1 && space.size().bitLength() > bits;
        if (!isValid) {
            throw new IllegalArgumentException("hash space size must be a power of two from 2^" + bits
                    + ", the number of slots, to 2^64 (was " + space + "): change the space or use fewer slot bits");
        }
        capacity = capacity.map(SlotsRule::normalizeCapacity);
    }

    /**
     * Returns a copy that limits each node to {@code capacity} times its ideal share.
     *
     * @param capacity from 1 to 10^6, with at most {@value Node#MAX_WEIGHT_DECIMALS} decimal places, such as 1.02
     * @throws IllegalArgumentException if the capacity is out of range
     */
    public SlotsRule withCapacity(BigDecimal capacity) {
        return new SlotsRule(keyHash, bits, Optional.of(capacity));
    }

    private static BigDecimal normalizeCapacity(BigDecimal capacity) {
        BigDecimal normalized = capacity.stripTrailingZeros();
        boolean isValid = normalized.compareTo(BigDecimal.ONE) >= 0
                && normalized.compareTo(MAX_CAPACITY) <= 0
                && normalized.scale() <= Node.MAX_WEIGHT_DECIMALS;
        if (!isValid) {
            throw new IllegalArgumentException("capacity must be from 1 to " + MAX_CAPACITY.toPlainString()
                    + " with at most " + Node.MAX_WEIGHT_DECIMALS + " decimals (was " + capacity
                    + "): a capacity below 1 would leave slots unassigned");
        }
        return normalized;
    }

    @Override
    public SlotsRule withSalt(@Nullable String salt) {
        return new SlotsRule(keyHash.withSalt(salt), bits, capacity);
    }

    @Override
    public String type() {
        return "slots";
    }

    @Override
    public List<String> canonical() {
        String hash = "key-hash=" + keyHash;
        String slots = "bits=" + bits;
        return capacity.isEmpty()
                ? List.of(hash, slots)
                : List.of(hash, slots, "capacity=" + capacity.get().toPlainString());
    }

    @Override
    public Footprint footprint(Topology topology) {
        long active = ActiveNodes.countIn(topology);
        Slots.checkNodeCount(active);
        return active < 2
                ? RingArcs.footprint(keyHash.space(), 0, active)
                : Slots.footprint(1L << bits, active, topology.replicas());
    }

    @Override
    public Placement place(Topology topology) {
        Footprint footprint = footprint(topology);
        ActiveNodes activeNodes = new ActiveNodes(topology);
        if (activeNodes.count() < 2) {
            return buildPlacement(topology, activeNodes, RingArcs.singleOwner(keyHash.space(), activeNodes), footprint);
        }
        RendezvousScores scores = new RendezvousScores(activeNodes);
        SlotOwners owners = SlotOwners.compute(scores, 1 << bits);
        capacity.ifPresent(factor -> owners.enforceCapacity(activeNodes.active(), factor));
        return buildPlacement(topology, activeNodes, buildTable(topology, scores, owners), footprint);
    }

    /** Ranks the nodes once for both owners and lists, unless a capacity limit changes the owners afterward. */
    @Override
    public Placement placeForAllLists(Topology topology) {
        ActiveNodes activeNodes = new ActiveNodes(topology);
        if (capacity.isPresent() || activeNodes.count() < 2) {
            return place(topology);
        }
        Footprint footprint = footprint(topology);
        Slots table = Slots.rankWithLists(
                keyHash.space(), new RendezvousScores(activeNodes), 1 << bits, shift(), topology.replicas());
        return buildPlacement(topology, activeNodes, table, footprint);
    }

    /** Updates the table incrementally, unless a capacity limit makes the slots depend on each other. */
    @Override
    public Placement patch(Placement before, Topology after) {
        ActiveNodes activeNodes = new ActiveNodes(after);
        boolean patchable = capacity.isEmpty()
                && activeNodes.count() >= 2
                && before.topology().rule().equals(this);
        if (!patchable || !(Ownership.of(before) instanceof Slots table)) {
            return place(after);
        }
        Footprint footprint = footprint(after);
        RendezvousScores scores = new RendezvousScores(activeNodes);
        SlotOwners owners = SlotOwners.computeIncrementally(table, scores);
        return buildPlacement(after, activeNodes, buildTable(after, scores, owners), footprint);
    }

    private Slots buildTable(Topology topology, RendezvousScores scores, SlotOwners owners) {
        return new Slots(keyHash.space(), scores, owners.toArray(), shift(), topology.replicas());
    }

    private Placement buildPlacement(Topology topology, ActiveNodes activeNodes, Arcs arcs, Footprint footprint) {
        LookupTracer tracer = LookupTracer.ofSlots(arcs, activeNodes, shift(), "by capacity");
        return new PositionPlacement(topology, keyHash, arcs, footprint, tracer);
    }

    private int shift() {
        return keyHash.space().size().bitLength() - 1 - bits;
    }

    @Override
    public String toString() {
        return type() + " " + canonical();
    }
}
