package dev.clockwise.internal.placement;

import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.Share;
import dev.clockwise.Space;
import dev.clockwise.placement.BucketJumpRule;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Key ownership under a {@link BucketJumpRule}. A node owns its own buckets plus a weight-proportional part of the
 * holes (unassigned buckets). Immutable and thread-safe.
 */
public final class BucketOwnership implements ExpectedOwnership {

    private final ActiveNodes activeNodes;
    private final RendezvousOwnership holes;
    private final int[] owners;

    public BucketOwnership(Space space, ActiveNodes activeNodes, int[] owners) {
        this.activeNodes = activeNodes;
        this.holes = new RendezvousOwnership(space, activeNodes);
        this.owners = owners;
    }

    /** Returns the number of buckets. */
    public int buckets() {
        return owners.length;
    }

    /** Returns the index of a bucket's owner in {@link #nodes()}, or the size of that list for a hole. */
    public int bucketOwner(int bucket) {
        return owners[bucket];
    }

    /** Counts each node's buckets, starting at bucket {@code first}. The last element counts the holes. O(buckets). */
    public long[] counts(int first) {
        long[] counts = new long[activeNodes.count() + 1];
        IntStream.range(first, owners.length).forEach(bucket -> counts[owners[bucket]]++);
        return counts;
    }

    /** Returns the ownership that applies to keys in holes. */
    public RendezvousOwnership holes() {
        return holes;
    }

    @Override
    public Space space() {
        return holes.space();
    }

    @Override
    public ActiveNodes activeNodes() {
        return activeNodes;
    }

    @Override
    public List<Share> shares() {
        long[] counts = counts(0);
        Share inHoles = Share.of(counts[activeNodes.count()], buckets());
        List<Share> holeShares = holes.shares();
        return IntStream.range(0, holeShares.size())
                .mapToObj(node -> Share.of(counts[node], buckets()).plus(inHoles.times(holeShares.get(node))))
                .toList();
    }

    @Override
    public Node ownerAt(long position) {
        return activeNodes.node(ownerNumberAt(position));
    }

    @Override
    public int ownerNumberAt(long position) {
        int owner = owners[JumpHash.bucket(position, owners.length)];
        return owner < activeNodes.count() ? owner : holes.ownerNumberAt(position);
    }

    @Override
    public void writeOwnerNumbersAt(long position, int[] result, int size) {
        int owner = owners[JumpHash.bucket(position, owners.length)];
        holes.writeOwnerNumbersStartingWith(
                owner < activeNodes.count() ? owner : Shortlist.BEST, position, result, size);
    }

    /** Returns the candidates for an explanation: the bucket's owner, then all nodes in rendezvous order. */
    public Stream<LookupTracer.Candidate> candidates(Position position) {
        int bucket = JumpHash.bucket(position.low(), owners.length);
        return owners[bucket] < activeNodes.count()
                ? Stream.concat(
                        Stream.of(new LookupTracer.Candidate(activeNodes.node(owners[bucket]), "bucket " + bucket)),
                        LookupTracer.rendezvousCandidates(activeNodes, position.low(), ""))
                : LookupTracer.rendezvousCandidates(activeNodes, position.low(), "bucket " + bucket + ", a hole, ");
    }
}
