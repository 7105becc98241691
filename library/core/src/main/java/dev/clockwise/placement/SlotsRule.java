package dev.clockwise.placement;

import dev.clockwise.Footprint;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Space;
import dev.clockwise.Topology;
import dev.clockwise.hash.PositionHash;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;

/**
 * Rendezvous compiled to a table: a key's slot is the top bits of its position, and a slot belongs to the node that
 * ranks first for its number.
 *
 * <p>As even as chance over so many slots, the fastest to look up, and it moves the minimum for any change of nodes and
 * weights. With a capacity a node owns at most that many times its weight's part of the slots, rounded up; what it has
 * too many goes to the nodes that rank next, by deferred acceptance (Gale and Shapley 1962, DOI
 * 10.1080/00029890.1962.11989827): evener, still without history, but a change then moves some slots between nodes that
 * did not change, and losing a node may let more than one into a preference list. The number of slots is part of the
 * mapping and must never change. Specified in {@code docs/formats/slots-v1.md}.
 *
 * <p>Lookup O(1); 2 bytes a slot; built in O(slots × nodes), patched in O(slots) when a node joins, and in the leaver's
 * slots × nodes when one leaves. Short preference lists are {@linkplain Slots kept}. Immutable and thread-safe.
 *
 * @param keyHash how a key becomes a position
 * @param bits how many bits of a position report its slot
 * @param capacity the greatest share of a node over the share that its weight asks for; empty for no limit
 */
public record SlotsRule(PositionHash keyHash, int bits, Optional<BigDecimal> capacity) implements PlacementRule {

    /** The table of 2^16 slots, 128 KB, over the native key hash, without capacity. */
    public static final SlotsRule NATIVE = ofBits(16);

    /** The most bits of a slot's number. */
    public static final int MAX_BITS = 24;

    /** The greatest capacity; from there on it would do nothing. */
    public static final BigDecimal MAX_CAPACITY = new BigDecimal("1000000");

    /**
     * A table of 2^bits slots over the native key hash.
     *
     * @param bits from 1 to {@value #MAX_BITS}
     * @throws IllegalArgumentException if bits is out of range
     */
    public static SlotsRule ofBits(int bits) {
        return of(PositionHash.NATIVE, bits);
    }

    /**
     * A table of 2^bits slots over a key hash.
     *
     * @throws IllegalArgumentException if bits is out of range, or the space is no power of two from 2^bits to 2^64
     */
    public static SlotsRule of(PositionHash keyHash, int bits) {
        return new SlotsRule(keyHash, bits, Optional.empty());
    }

    /** Checks the parts; see {@link #of} and {@link #withCapacity}. */
    public SlotsRule {
        if (bits < 1 || bits > MAX_BITS) {
            throw new IllegalArgumentException("bits of slots must be from 1 to " + MAX_BITS + " (was " + bits + ")");
        }
        Space space = keyHash.space();
        boolean fits =
                space.isNarrow() && space.size().bitCount() == 1 && space.size().bitLength() > bits;
        if (!fits) {
            throw new IllegalArgumentException("the space of slots must be a power of two from 2^" + bits
                    + ", the number of slots, to 2^64 (was " + space + "): choose such a space, or fewer bits");
        }
        capacity = capacity.map(SlotsRule::checked);
    }

    /**
     * This rule with a capacity: the greatest share of a node over the share that its weight asks for.
     *
     * @param capacity from 1 to 10^6, with at most {@value Node#MAX_WEIGHT_DECIMALS} decimals, such as 1.02
     * @throws IllegalArgumentException if the capacity is out of range
     */
    public SlotsRule withCapacity(BigDecimal capacity) {
        return new SlotsRule(keyHash, bits, Optional.of(capacity));
    }

    private static BigDecimal checked(BigDecimal capacity) {
        BigDecimal plain = capacity.stripTrailingZeros();
        boolean fits = plain.compareTo(BigDecimal.ONE) >= 0
                && plain.compareTo(MAX_CAPACITY) <= 0
                && plain.scale() <= Node.MAX_WEIGHT_DECIMALS;
        if (!fits) {
            throw new IllegalArgumentException("capacity of slots must be from 1 to " + MAX_CAPACITY.toPlainString()
                    + " with at most " + Node.MAX_WEIGHT_DECIMALS + " decimals (was " + capacity
                    + "): below 1 some slot would find no node");
        }
        return plain;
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
        long active = ActiveNodes.activeIn(topology);
        Slots.requireCountable(active);
        return active < 2
                ? RingArcs.footprint(keyHash.space(), 0, active)
                : Slots.footprint(1L << bits, active, topology.replicas());
    }

    @Override
    public Placement place(Topology topology) {
        Footprint footprint = footprint(topology);
        ActiveNodes members = new ActiveNodes(topology);
        if (members.count() < 2) {
            return placement(topology, members, RingArcs.whole(keyHash.space(), members), footprint);
        }
        Scores scores = new Scores(members);
        SlotOwners owners = SlotOwners.ranked(scores, 1 << bits);
        capacity.ifPresent(most -> owners.limit(members.active(), most));
        return placement(topology, members, slots(topology, members, scores, owners), footprint);
    }

    /** Patched slot by slot where no capacity ties slots to each other. */
    @Override
    public Placement patch(Placement before, Topology after) {
        ActiveNodes members = new ActiveNodes(after);
        boolean patchable = capacity.isEmpty()
                && members.count() >= 2
                && before.topology().rule().equals(this);
        if (!patchable || !(before.ownership() instanceof Slots table)) {
            return place(after);
        }
        Footprint footprint = footprint(after);
        Scores scores = new Scores(members);
        SlotOwners owners = SlotOwners.patched(table, scores, members.active());
        return placement(after, members, slots(after, members, scores, owners), footprint);
    }

    private Slots slots(Topology topology, ActiveNodes members, Scores scores, SlotOwners owners) {
        return new Slots(keyHash.space(), members, scores, owners.toArray(), shift(), topology.replicas());
    }

    private Placement placement(Topology topology, ActiveNodes members, Arcs arcs, Footprint footprint) {
        Walk walk = Walk.ofSlots(arcs, members, shift(), "by capacity");
        return new PositionPlacement(topology, keyHash, arcs, footprint, walk);
    }

    private int shift() {
        return keyHash.space().size().bitLength() - 1 - bits;
    }

    @Override
    public String toString() {
        return type() + " " + canonical();
    }
}
