package dev.clockwise.internal.placement;

import dev.clockwise.Explanation;
import dev.clockwise.Footprint;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Position;
import dev.clockwise.PreferenceList;
import dev.clockwise.ShardPrefix;
import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.hash.HashTag;
import dev.clockwise.hash.PositionHash;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The placement of a topology with {@link Sharding}. It delegates the sharded keys and all positions to the placement
 * of the rule. The unsharded keys share one preference list: their node, then the following nodes in id order, spread
 * across zones.
 */
public final class PartialPlacement implements InternalPlacement {

    private final Topology topology;
    private final Sharding sharding;
    private final InternalPlacement sharded;
    private final ActiveNodes nodes;
    private final NodeOrder idOrder;

    /** The hash tag that keys follow, or null if they follow none. */
    private final @Nullable HashTag followedTag;

    /** The index of the unsharded keys' owner among the active nodes. */
    private final int first;

    private PartialPlacement(Topology topology, Sharding sharding, Placement sharded) {
        this.topology = topology;
        this.sharding = sharding;
        this.sharded = InternalPlacement.of(sharded);
        this.nodes = new ActiveNodes(topology);
        this.followedTag = sharding.followsTags() && this.sharded.hasPositions()
                ? this.sharded.keyHash().tag()
                : null;
        int count = nodes.count();
        this.idOrder = (start, step) -> (start + step) % count;
        this.first = IntStream.range(0, count)
                .filter(i -> Node.ID_ORDER.compare(nodes.node(i).id(), sharding.unshardedNode()) >= 0)
                .findFirst()
                .orElse(0);
    }

    /** Builds the placement of any topology, given a function that places one without {@link Sharding}. */
    public static Placement build(Topology topology, Function<Topology, Placement> place) {
        Sharding sharding = topology.sharding().orElse(null);
        return sharding == null
                ? place.apply(topology)
                : new PartialPlacement(topology, sharding, place.apply(topology.withSharding(null)));
    }

    @Override
    public boolean isSharded(byte[] bytes, int offset, int length) {
        return sharding.matches(bytes, offset, length)
                || keyHash().tagPrefixLength(bytes, offset, length) > 0
                || (followedTag != null && sharding.matchesTag(followedTag, bytes, offset, length));
    }

    @Override
    public boolean mayShard(byte[] prefix) {
        String start = new String(prefix, StandardCharsets.ISO_8859_1);
        return !shardPrefixesUnder(prefix).isEmpty()
                || keyHash().tagPrefixes().stream()
                        .anyMatch(listed -> listed.startsWith(start) || start.startsWith(listed));
    }

    @Override
    public List<ShardPrefix> shardPrefixesUnder(byte[] prefix) {
        int open =
                followedTag == null ? -1 : new String(prefix, StandardCharsets.ISO_8859_1).indexOf(followedTag.open());
        byte[] tagStart = Arrays.copyOfRange(prefix, open + 1, prefix.length); // the prefix itself if no tag opens
        return sharding.allPrefixes().stream()
                .filter(listed -> listed.overlaps(prefix) || listed.overlaps(tagStart))
                .toList();
    }

    @Override
    public List<ShardPrefix> shardPrefixesOf(byte[] key) {
        byte[] hashedPart = followedTag == null ? key : affinity(key);
        return sharding.allPrefixes().stream()
                .filter(prefix -> prefix.isPrefixOf(key) || prefix.isPrefixOf(hashedPart))
                .toList();
    }

    @Override
    public Placement fullySharded() {
        return sharded;
    }

    @Override
    public PreferenceList unshardedOwners(int copies) {
        int[] numbers = new int[nodes.listSize(copies)];
        nodes.writePreferenceList(idOrder, first, nodes.count(), numbers, numbers.length);
        return nodes.toPreferenceList(numbers, copies);
    }

    @Override
    public Node owner(byte[] bytes, int offset, int length) {
        return isSharded(bytes, offset, length) ? sharded.owner(bytes, offset, length) : nodes.node(first);
    }

    @Override
    public PreferenceList owners(byte[] bytes, int offset, int length, int copies) {
        return isSharded(bytes, offset, length)
                ? sharded.owners(bytes, offset, length, copies)
                : unshardedOwners(copies);
    }

    @Override
    public int owners(byte[] bytes, int offset, int length, Node[] result) {
        if (isSharded(bytes, offset, length)) {
            return sharded.owners(bytes, offset, length, result);
        }
        int size = nodes.listSize(result.length);
        int[] numbers = SeenNodes.listBuffer(size);
        nodes.writePreferenceList(idOrder, first, nodes.count(), numbers, size);
        return nodes.writeNodes(numbers, result, size);
    }

    @Override
    public Explanation explain(byte[] key, int copies) {
        if (isSharded(key, 0, key.length)) {
            return withTopology(sharded.explain(key, copies));
        }
        PreferenceList owners = unshardedOwners(copies);
        List<Explanation.Step> steps = IntStream.range(0, owners.size())
                .mapToObj(i -> new Explanation.Step(
                        null,
                        owners.get(i),
                        i == 0 ? "unshardedNode" : "next by id",
                        i == 0 ? Explanation.Verdict.OWNER : Explanation.Verdict.COPY,
                        List.of()))
                .toList();
        return new Explanation(
                topology,
                keyHash(),
                key,
                null,
                null,
                "the unsharded node, because no shard prefix matches",
                steps,
                owners);
    }

    @Override
    public Explanation explainAt(Position position, int copies) {
        return withTopology(sharded.explainAt(position, copies));
    }

    private Explanation withTopology(Explanation trace) {
        return new Explanation(
                topology,
                keyHash(),
                trace.key(),
                trace.digest(),
                trace.position(),
                trace.rule(),
                trace.walk(),
                trace.owners());
    }

    @Override
    public Placement withLists(int copies) {
        return new PartialPlacement(topology, sharding, sharded.withLists(copies));
    }

    @Override
    public Topology topology() {
        return topology;
    }

    @Override
    public Placement changedTo(Topology changed) {
        return sharded.changedTo(changed);
    }

    @Override
    public PositionHash keyHash() {
        return sharded.keyHash();
    }

    @Override
    public Ownership ownership() {
        return sharded.ownership();
    }

    @Override
    public Footprint footprint() {
        return sharded.footprint();
    }

    @Override
    public boolean hasPositions() {
        return sharded.hasPositions();
    }

    @Override
    public Node ownerAt(long position) {
        return sharded.ownerAt(position);
    }

    @Override
    public Node ownerAt(Position position) {
        return sharded.ownerAt(position);
    }

    @Override
    public int ownersAt(long position, Node[] result) {
        return sharded.ownersAt(position, result);
    }

    @Override
    public PreferenceList ownersAt(Position position, int copies) {
        return sharded.ownersAt(position, copies);
    }

    @Override
    public String toString() {
        return topology.toString();
    }
}
