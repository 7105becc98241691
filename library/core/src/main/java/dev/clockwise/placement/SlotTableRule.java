package dev.clockwise.placement;

import dev.clockwise.Footprint;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Position;
import dev.clockwise.RefusedNodeException;
import dev.clockwise.Space;
import dev.clockwise.Topology;
import dev.clockwise.hash.HashFunction;
import dev.clockwise.hash.PositionHash;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A table from slot to node that is kept in the nodes: each position of the key hash is a slot, and a node owns the
 * slots that its {@linkplain Node#points() points} name.
 *
 * <p>As even as the table is; who makes it decides what a change moves, and {@code dev.clockwise.planner.Planner} makes
 * one that is even and moves the least. A slot that no active node claims, because its owner left or is drained or
 * because it was never given, belongs to the node that ranks first for its number by {@linkplain Scores rendezvous}, so
 * that every key has an owner and losing a node moves only that node's keys. A slot's preference list is its owner,
 * then the other nodes by that ranking, zones spread. Weights rank nodes and distinguish drained ones; they give no slots.
 *
 * <p>Lookup O(1); 2 bytes a slot and 16 a node, and about 40 bytes a slot in the nodes; built in O(slots + unclaimed
 * slots × nodes). Immutable and thread-safe. The slots of Redis Cluster are specified in its <a
 * href="https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/">cluster specification</a>.
 *
 * @param keyHash how a key becomes a slot
 */
public record SlotTableRule(PositionHash keyHash) implements PlacementRule {

    /** The greatest number of slots. */
    public static final int MAX_SLOTS = 1 << 20;

    /** In place of the number of a node: no node claims the slot. */
    private static final char NOBODY = Slots.MAX_NODES;

    /** The 16,384 slots of Redis Cluster: CRC-16 of the part of the key in braces, or of the whole key. */
    public static final SlotTableRule REDIS_CLUSTER = new SlotTableRule(PositionHash.REDIS_CLUSTER);

    /**
     * The table with a slot for each position of {@code keyHash}.
     *
     * @throws IllegalArgumentException if the space has more than {@value #MAX_SLOTS} positions, or more than the hash
     *     has values, so that no key would reach some slots
     */
    public SlotTableRule {
        BigInteger size = keyHash.space().size();
        if (size.compareTo(BigInteger.valueOf(MAX_SLOTS)) > 0) {
            throw new IllegalArgumentException("slots of a table must be from 1 to " + MAX_SLOTS + " (was a space of "
                    + keyHash.space() + "): choose a smaller space");
        }
        if (size.compareTo(keyHash.range()) > 0) {
            throw new IllegalArgumentException("slots of a table must be at most the " + keyHash.range()
                    + " values of its hash, or no key would reach some (was " + size + " slots of " + keyHash
                    + "): choose fewer slots, or more bytes of a digest");
        }
    }

    /**
     * A table of so many slots over XXH3-64 of the key, taken modulo their number.
     *
     * @param slots from 1 to {@value #MAX_SLOTS}; part of the mapping, so that it must never change
     * @throws IllegalArgumentException if the number is out of range
     */
    public static SlotTableRule ofSlots(int slots) {
        if (slots < 1 || slots > MAX_SLOTS) {
            throw new IllegalArgumentException(
                    "slots of a table must be from 1 to " + MAX_SLOTS + " (was " + slots + ")");
        }
        return new SlotTableRule(PositionHash.of(HashFunction.XXH3_64, Space.modulus(slots)));
    }

    /** How many slots there are. */
    public int slots() {
        return keyHash.space().size().intValueExact();
    }

    @Override
    public String type() {
        return "slot-table";
    }

    @Override
    public List<String> canonical() {
        return List.of("key-hash=" + keyHash);
    }

    /** The numbers of the slots. */
    @Override
    public Optional<Space> spaceOfGivenPoints() {
        return Optional.of(keyHash.space());
    }

    @Override
    public boolean isPlanned() {
        return true;
    }

    /**
     * O(claimed slots + nodes).
     *
     * @throws IllegalArgumentException if two active nodes claim one slot, or one claims a slot beyond the table
     */
    @Override
    public Footprint footprint(Topology topology) {
        ActiveNodes members = new ActiveNodes(topology);
        claims(members);
        return footprint(members, topology.replicas());
    }

    private Footprint footprint(ActiveNodes members, int replicas) {
        return members.count() < 2
                ? RingArcs.footprint(keyHash.space(), 0, members.count())
                : Slots.footprint(slots(), members.count(), replicas);
    }

    @Override
    public Placement place(Topology topology) {
        ActiveNodes members = new ActiveNodes(topology);
        char[] claims = claims(members);
        Arcs arcs = members.count() < 2
                ? RingArcs.whole(keyHash.space(), members)
                : table(members, claims, topology.replicas());
        Walk walk = Walk.ofSlots(arcs, members, 0, "by the table");
        return new PositionPlacement(topology, keyHash, arcs, footprint(members, topology.replicas()), walk);
    }

    private Slots table(ActiveNodes members, char[] claims, int replicas) {
        Scores scores = new Scores(members);
        for (int slot = 0; slot < claims.length; slot++) {
            if (claims[slot] == NOBODY) {
                claims[slot] = (char) scores.first(slot);
            }
        }
        return new Slots(keyHash.space(), members, scores, claims, 0, replicas);
    }

    /** The number of the node that claims each slot. */
    private char[] claims(ActiveNodes members) {
        Slots.requireCountable(members.count());
        char[] claims = new char[slots()];
        Arrays.fill(claims, NOBODY);
        for (int number = 0; number < members.count(); number++) {
            Node node = members.node(number);
            List<Position> points = node.points();
            if (!points.isEmpty() && !keyHash.space().contains(points.get(points.size() - 1))) {
                throw refusal(
                        node,
                        "slots of node " + node.quotedId() + " must be below " + slots() + " (was "
                                + points.get(points.size() - 1).toBigInteger()
                                + "): take it from the node, or choose a larger table");
            }
            for (Position point : points) {
                int slot = (int) point.low();
                if (claims[slot] != NOBODY) {
                    throw refusal(
                            node,
                            "slot " + slot + " must belong to one node (was claimed by "
                                    + members.node(claims[slot]).quotedId() + " and " + node.quotedId()
                                    + "): take it from one of them");
                }
                claims[slot] = (char) number;
            }
        }
        return claims;
    }

    private static RefusedNodeException refusal(Node node, String message) {
        return new RefusedNodeException(node, RefusedNodeException.POINTS, message + "; nothing was built");
    }

    @Override
    public String toString() {
        return type() + " " + canonical();
    }
}
