package dev.clockwise.placement;

import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.PreferenceList;
import dev.clockwise.Share;
import dev.clockwise.Space;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Ownership under a {@link BucketJumpRule}. A node's share is that of its buckets, plus its weight's part of the holes.
 * Immutable and thread-safe.
 */
public final class BucketOwnership implements ExpectedOwnership {

    private final ActiveNodes members;
    private final RendezvousOwnership holes;
    private final int[] owners;

    BucketOwnership(Space space, ActiveNodes members, int[] owners) {
        this.members = members;
        this.holes = new RendezvousOwnership(space, members);
        this.owners = owners;
    }

    /** How many buckets there are. */
    public int buckets() {
        return owners.length;
    }

    /** The index of a bucket's owner in {@link #nodes()}. For a hole it is the size of that list. */
    public int bucketOwner(int bucket) {
        return owners[bucket];
    }

    /** How many buckets from {@code first} on each node has. The last entry counts the holes. O(buckets). */
    public long[] counts(int first) {
        long[] counts = new long[members.count() + 1];
        IntStream.range(first, owners.length).forEach(bucket -> counts[owners[bucket]]++);
        return counts;
    }

    /** Who owns the positions in holes. */
    public RendezvousOwnership holes() {
        return holes;
    }

    @Override
    public Space space() {
        return holes.space();
    }

    @Override
    public List<Node> nodes() {
        return members.active();
    }

    @Override
    public List<Share> shares() {
        long[] counts = counts(0);
        Share inHoles = Share.of(counts[members.count()], buckets());
        List<Share> parts = holes.shares();
        return IntStream.range(0, parts.size())
                .mapToObj(node -> Share.of(counts[node], buckets()).plus(inHoles.times(parts.get(node))))
                .toList();
    }

    @Override
    public Node ownerAt(long position) {
        int owner = owners[JumpHash.bucket(position, owners.length)];
        return owner < members.count() ? members.node(owner) : holes.ownerAt(position);
    }

    @Override
    public PreferenceList ownersAt(long position, int copies) {
        int owner = owners[JumpHash.bucket(position, owners.length)];
        return owner < members.count() ? holes.ownersAfter(owner, position, copies) : holes.ownersAt(position, copies);
    }

    /** The owner of the bucket, then the ranking, for an explanation. */
    Stream<Walk.Place> places(Position position) {
        int bucket = JumpHash.bucket(position.low(), owners.length);
        return owners[bucket] < members.count()
                ? Stream.concat(
                        Stream.of(new Walk.Place(members.node(owners[bucket]), "bucket " + bucket)),
                        Walk.draws(members, position.low(), ""))
                : Walk.draws(members, position.low(), "bucket " + bucket + ", a hole, ");
    }
}
