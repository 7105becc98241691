package dev.clockwise.placement;

import dev.clockwise.Footprint;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Position;
import dev.clockwise.RefusedNodeException;
import dev.clockwise.Space;
import dev.clockwise.Topology;
import dev.clockwise.hash.PositionHash;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Jump consistent hashing over a fixed number of buckets, which the nodes name as their {@linkplain Node#points()
 * points}. Stored documents use it. It has no planner, so prefer {@link JumpRule} or {@link SlotTableRule} for new ones.
 *
 * <p>A bucket that no active node names is a <em>hole</em>. Each key in it goes to the node that ranks first by weighted
 * rendezvous. The preference list is the owner, then the other nodes by that ranking, zones spread.
 *
 * <p>Lookup O(log buckets), and O(nodes) more in a hole; 4 bytes a bucket. Immutable and thread-safe.
 *
 * @param keyHash how a key becomes a position, in a space of at most 2^64
 * @param buckets how many buckets there are, from 1 to {@value #MAX_BUCKETS}
 */
public record BucketJumpRule(PositionHash keyHash, int buckets) implements PlacementRule {

    /** The greatest number of buckets. */
    public static final int MAX_BUCKETS = JumpHash.MAX_BUCKETS;

    /**
     * Checks space and number.
     *
     * @throws IllegalArgumentException if the space is larger than 2^64, or the number of buckets out of range
     */
    public BucketJumpRule {
        RendezvousRule.requireNarrow("jump", keyHash.space());
        if (buckets < 1 || buckets > MAX_BUCKETS) {
            throw new IllegalArgumentException(
                    "buckets of jump must be from 1 to " + MAX_BUCKETS + " (was " + buckets + ")");
        }
    }

    @Override
    public String type() {
        return "jump";
    }

    @Override
    public List<String> canonical() {
        return List.of("key-hash=" + keyHash, "buckets=" + buckets);
    }

    /** The numbers of buckets. */
    @Override
    public Optional<Space> spaceOfGivenPoints() {
        return Optional.of(Space.modulus(buckets));
    }

    /** O(nodes + buckets): it looks for buckets that two nodes have. */
    @Override
    public Footprint footprint(Topology topology) {
        ActiveNodes members = new ActiveNodes(topology);
        owners(members);
        return footprint(members);
    }

    private Footprint footprint(ActiveNodes members) {
        return new Footprint(buckets, Footprint.array(buckets, Integer.BYTES) + Scores.bytes(members.count()));
    }

    @Override
    public Placement place(Topology topology) {
        ActiveNodes members = new ActiveNodes(topology);
        BucketOwnership ownership = new BucketOwnership(keyHash.space(), members, owners(members));
        Walk walk = new Walk("the node of its bucket among " + buckets, ownership::places);
        return new PositionPlacement(topology, keyHash, ownership, footprint(members), walk);
    }

    /** The number of the owner of each bucket; for holes, the number of nodes. */
    private int[] owners(ActiveNodes members) {
        int[] owners = new int[buckets];
        Arrays.fill(owners, members.count());
        for (int number = 0; number < members.count(); number++) {
            Node node = members.node(number);
            for (Position point : node.points()) {
                int bucket = bucket(node, point);
                if (owners[bucket] < members.count()) {
                    throw new RefusedNodeException(
                            node,
                            RefusedNodeException.POINTS,
                            "a bucket has one owner (bucket " + bucket + " was given to nodes "
                                    + members.node(owners[bucket]).quotedId() + " and " + node.quotedId()
                                    + "): take it from one of them; nothing was built");
                }
                owners[bucket] = number;
            }
        }
        return owners;
    }

    private int bucket(Node node, Position point) {
        if (point.high() != 0 || Long.compareUnsigned(point.low(), buckets) >= 0) {
            throw new RefusedNodeException(
                    node,
                    RefusedNodeException.POINTS,
                    "buckets of node " + node.quotedId() + " must be below " + buckets
                            + " (was " + point.toBigInteger()
                            + "): give it others, or raise the number of buckets; nothing was built");
        }
        return (int) point.low();
    }

    @Override
    public String toString() {
        return type() + " " + canonical();
    }
}
