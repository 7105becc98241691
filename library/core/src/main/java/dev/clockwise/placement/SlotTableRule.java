package dev.clockwise.placement;

import dev.clockwise.Footprint;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Position;
import dev.clockwise.Space;
import dev.clockwise.Topology;
import dev.clockwise.hash.HashFunction;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.internal.RefusedNodeException;
import dev.clockwise.internal.placement.ActiveNodes;
import dev.clockwise.internal.placement.Arcs;
import dev.clockwise.internal.placement.LookupTracer;
import dev.clockwise.internal.placement.PositionPlacement;
import dev.clockwise.internal.placement.RendezvousScores;
import dev.clockwise.internal.placement.RingArcs;
import dev.clockwise.internal.placement.Slots;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An explicit slot table, as in Redis Cluster. Each position of the key hash is a slot, and each node lists its slots
 * as its {@linkplain Node#points() points}.
 *
 * <p>Balance and movement depend entirely on how slots are assigned; {@code dev.clockwise.planner.Planner} produces
 * balanced tables with minimal movement. A slot that no active node claims is assigned by weighted rendezvous hashing,
 * so every key has an owner and removing a node moves only its own keys. A slot's preference list is its owner followed
 * by the other nodes in rendezvous order, spread across zones. Weights affect only that order and whether a node is
 * drained.
 *
 * <p>Lookups are O(1). The table uses 2 bytes per slot and 16 per node, plus about 40 bytes per slot in the nodes
 * themselves, and is built in O(slots + unclaimed slots × nodes). Immutable and thread-safe. See also the
 * <a href="https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/">Redis Cluster specification</a>.
 *
 * @param keyHash maps keys to slots
 */
public record SlotTableRule(PositionHash keyHash) implements NativeRule {

    /** The maximum number of slots. */
    public static final int MAX_SLOTS = 1 << 20;

    /** The node index that marks a slot as unclaimed. */
    private static final char UNCLAIMED = Slots.MAX_NODES;

    /** The 16,384 slots of Redis Cluster: CRC-16 of the part of the key in braces, or of the whole key. */
    public static final SlotTableRule REDIS_CLUSTER = new SlotTableRule(PositionHash.REDIS_CLUSTER);

    /**
     * Creates a rule with one slot for each position of {@code keyHash}.
     *
     * @throws IllegalArgumentException if the space has more than {@value #MAX_SLOTS} positions, or more positions than
     *     the hash has values
     */
    public SlotTableRule {
        BigInteger size = keyHash.space().size();
        if (size.compareTo(BigInteger.valueOf(MAX_SLOTS)) > 0) {
            throw new IllegalArgumentException("slot count must be from 1 to " + MAX_SLOTS + " (the hash space has "
                    + keyHash.space() + " positions): choose a smaller space");
        }
        if (size.compareTo(keyHash.range()) > 0) {
            throw new IllegalArgumentException("cannot use " + size + " slots because the key hash " + keyHash
                    + " has only " + keyHash.range() + " values: use fewer slots or more bytes of the digest");
        }
    }

    /**
     * Creates a rule that maps a key to its XXH3-64 hash modulo the number of slots.
     *
     * @param slots from 1 to {@value #MAX_SLOTS}; changing it later remaps the keys
     * @throws IllegalArgumentException if the number is out of range
     */
    public static SlotTableRule ofSlots(int slots) {
        if (slots < 1 || slots > MAX_SLOTS) {
            throw new IllegalArgumentException("slot count must be from 1 to " + MAX_SLOTS + " (was " + slots + ")");
        }
        return new SlotTableRule(PositionHash.of(HashFunction.XXH3_64, Space.modulus(slots)));
    }

    /** Returns the number of slots. */
    public int slots() {
        return keyHash.space().size().intValueExact();
    }

    @Override
    public SlotTableRule withSalt(@Nullable String salt) {
        return new SlotTableRule(keyHash.withSalt(salt));
    }

    @Override
    public String type() {
        return "slot-table";
    }

    @Override
    public List<String> canonical() {
        return List.of("key-hash=" + keyHash);
    }

    /** Returns the space of slot numbers. */
    @Override
    public Optional<Space> spaceOfGivenPoints() {
        return Optional.of(keyHash.space());
    }

    @Override
    public boolean isPlanned() {
        return true;
    }

    /**
     * {@inheritDoc}
     *
     * <p>This implementation is O(claimed slots + nodes).
     *
     * @throws IllegalArgumentException if two active nodes claim the same slot, or a slot is out of range
     */
    @Override
    public Footprint footprint(Topology topology) {
        ActiveNodes activeNodes = new ActiveNodes(topology);
        collectClaims(activeNodes);
        return footprint(activeNodes, topology.replicas());
    }

    private Footprint footprint(ActiveNodes activeNodes, int replicas) {
        return activeNodes.count() < 2
                ? RingArcs.footprint(keyHash.space(), 0, activeNodes.count())
                : Slots.footprint(slots(), activeNodes.count(), replicas);
    }

    @Override
    public Placement place(Topology topology) {
        ActiveNodes activeNodes = new ActiveNodes(topology);
        char[] claims = collectClaims(activeNodes);
        Arcs arcs = activeNodes.count() < 2
                ? RingArcs.singleOwner(keyHash.space(), activeNodes)
                : buildTable(activeNodes, claims, topology.replicas());
        LookupTracer tracer = LookupTracer.ofSlots(arcs, activeNodes, 0, "by the table");
        return new PositionPlacement(topology, keyHash, arcs, footprint(activeNodes, topology.replicas()), tracer);
    }

    private Slots buildTable(ActiveNodes activeNodes, char[] claims, int replicas) {
        RendezvousScores scores = new RendezvousScores(activeNodes);
        for (int slot = 0; slot < claims.length; slot++) {
            if (claims[slot] == UNCLAIMED) {
                claims[slot] = (char) scores.bestNode(slot);
            }
        }
        return new Slots(keyHash.space(), scores, claims, 0, replicas);
    }

    /** Returns the index of the node that claims each slot. */
    private char[] collectClaims(ActiveNodes activeNodes) {
        Slots.checkNodeCount(activeNodes.count());
        char[] claims = new char[slots()];
        Arrays.fill(claims, UNCLAIMED);
        for (int index = 0; index < activeNodes.count(); index++) {
            Node node = activeNodes.node(index);
            List<Position> points = node.points();
            if (!points.isEmpty() && !keyHash.space().contains(points.get(points.size() - 1))) {
                throw invalidSlots(
                        node,
                        "slots of node " + node.quotedId() + " must be below " + slots() + " (was "
                                + points.get(points.size() - 1).toBigInteger()
                                + "): remove that slot from the node, or choose a larger table");
            }
            for (Position point : points) {
                int slot = (int) point.low();
                if (claims[slot] != UNCLAIMED) {
                    throw invalidSlots(
                            node,
                            "slot " + slot + " must belong to one node (was claimed by "
                                    + activeNodes.node(claims[slot]).quotedId() + " and " + node.quotedId()
                                    + "): remove it from one of them");
                }
                claims[slot] = (char) index;
            }
        }
        return claims;
    }

    private static RefusedNodeException invalidSlots(Node node, String message) {
        return new RefusedNodeException(node, RefusedNodeException.POINTS, message + "; nothing was built");
    }

    @Override
    public String toString() {
        return type() + " " + canonical();
    }
}
