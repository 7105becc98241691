package dev.clockwise;

import dev.clockwise.hash.PositionHash;
import dev.clockwise.internal.placement.Ownership;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One state of a {@link HashRing}: a placement and the value of each of its nodes. A change that alters nothing returns
 * the same instance, so identity tells whether a ring has changed. Immutable and thread-safe.
 */
final class RingSnapshot<T> {

    private final Placement placement;
    private final PlacementRule rule;
    private final PositionHash keyHash;
    private final Map<String, T> members;

    /** The owners of the 64-bit positions, or null if those do not determine the owners of all keys. */
    private final @Nullable Ownership ownership;

    /** The values of the active nodes by index, which saves a lookup by id. */
    private final Object[] activeValues;

    /** Lists the nodes that have values, in the order of {@link #members}. */
    private final Function<Topology, List<Node>> memberOrder;

    /** Whether this or an earlier state had a node with a weight, a zone or another setting. */
    private final boolean hasHadNodeSettings;

    RingSnapshot(Placement placement, Function<Topology, List<Node>> memberOrder, Function<Node, @Nullable T> valueOf) {
        this(placement, memberOrder, valueOf, false);
    }

    private RingSnapshot(
            Placement placement,
            Function<Topology, List<Node>> memberOrder,
            Function<Node, @Nullable T> valueOf,
            boolean hadNodeSettings) {
        Map<String, T> values = new LinkedHashMap<>(2 * placement.nodes().size());
        for (Node node : memberOrder.apply(placement.topology())) {
            values.put(
                    node.id(),
                    Objects.requireNonNull(
                            valueOf.apply(node), () -> "the value of node " + node.quotedId() + " must not be null"));
        }
        this.placement = placement;
        this.memberOrder = memberOrder;
        rule = placement.topology().rule();
        hasHadNodeSettings = hadNodeSettings || RingChecks.hasNodeSettings(placement.nodes());
        keyHash = placement.advanced().keyHash();
        members = Collections.unmodifiableMap(values);
        ownership = keyHash.space().isNarrow()
                        && placement.topology().sharding().isEmpty()
                        && placement.advanced().hasPositions()
                ? Ownership.of(placement)
                : null;
        activeValues = Ownership.of(placement).nodes().stream()
                .map(node -> values.get(node.id()))
                .toArray();
    }

    Placement placement() {
        return placement;
    }

    PlacementRule rule() {
        return rule;
    }

    Map<String, T> members() {
        return members;
    }

    boolean hasOwners() {
        return activeValues.length > 0;
    }

    /** A member that returns as a bare id would lose its settings, and other processes may never have removed it. */
    Node existingOrNewNode(String id) {
        Topology topology = placement.topology();
        return topology.node(id).orElseGet(() -> {
            if (hasHadNodeSettings && !topology.rule().isPlanned()) {
                throw new IllegalArgumentException("new member " + Node.quoted(id)
                        + " must be given as a Node, because this ring has had weights, zones or attributes: pass "
                        + "Node.of(" + Node.quoted(id) + ") with its settings to put, or a Topology to replaceAll; "
                        + "the ring is unchanged");
            }
            return Node.of(id);
        });
    }

    RingSnapshot<T> with(Node node, T value) {
        Topology topology = placement.topology();
        return withNodes(
                members.containsKey(node.id()) ? topology.with(node) : topology.plus(node),
                member -> member.id().equals(node.id()) ? value : members.get(member.id()));
    }

    RingSnapshot<T> without(String id) {
        return withNodes(placement.topology().minus(id), member -> members.get(member.id()));
    }

    RingSnapshot<T> withMembers(Map<String, ? extends T> values) {
        Topology topology = placement.topology();
        List<Node> nodes = values.keySet().stream().map(this::existingOrNewNode).toList();
        return withNodes(
                topology.withRuleAndNodes(topology.rule(), nodes).withEpoch(topology.nextEpoch()),
                node -> values.get(node.id()));
    }

    private RingSnapshot<T> withNodes(Topology changed, Function<Node, @Nullable T> valueOf) {
        if (changed.nodes().equals(placement.nodes())) {
            return withTopology(placement.topology(), valueOf);
        }
        // A planner's result depends on the order of changes, so planning here could make processes disagree.
        if (changed.rule().isPlanned()) {
            throw new IllegalArgumentException(
                    "the nodes of a " + changed.rule().type() + " placement must be planned: "
                            + "pass the result of Planner.plan to replaceAll(topology, valueOf); the ring is unchanged");
        }
        return withTopology(ShardNumbers.complete(changed), valueOf);
    }

    RingSnapshot<T> withTopology(Topology topology, Function<Node, @Nullable T> valueOf) {
        ShardNumbers.requireSameNumbers(placement.topology(), topology);
        return withUncheckedTopology(RingChecks.requireValid(topology), valueOf);
    }

    @SuppressWarnings("ReferenceEquality") // an equal value may still be another resource, which lookups must return
    RingSnapshot<T> withUncheckedTopology(Topology topology, Function<Node, @Nullable T> valueOf) {
        if (!topology.equals(placement.topology())) {
            return new RingSnapshot<>(placement.changedTo(topology), memberOrder, valueOf, hasHadNodeSettings);
        }
        RingSnapshot<T> next = new RingSnapshot<>(placement, memberOrder, valueOf, hasHadNodeSettings);
        return members.keySet().stream().allMatch(id -> members.get(id) == next.members.get(id)) ? this : next;
    }

    long position(byte[] key) {
        if (!placement.advanced().hasPositions() || !keyHash.space().isNarrow()) {
            throw new UnsupportedOperationException("keys have no 64-bit position in this "
                    + placement.topology().rule().type()
                    + " placement: scan each member for the keys that have another RingChange.target");
        }
        return keyHash.positionAsLong(key, 0, key.length);
    }

    /** Returns the value for the key in the first {@code length} bytes of an array. */
    T owner(byte[] key, int length) {
        if (ownership == null) {
            return valueOf(placement.advanced().owner(key, 0, length));
        }
        int index = ownership.ownerNumberAt(keyHash.positionAsLong(key, 0, length));
        if (index >= activeValues.length) {
            throw noOwner();
        }
        return valueAt(index);
    }

    List<T> locate(byte[] key, int count) {
        if (count < 1) {
            throw new IllegalArgumentException("count must be at least 1 (was " + count + ")");
        }
        if (!hasOwners()) {
            throw noOwner();
        }
        if (ownership == null) {
            return placement.owners(key, count).stream().map(this::valueOf).toList();
        }
        int[] indexes = new int[Math.min(count, activeValues.length)];
        ownership.writeOwnerNumbersAt(keyHash.positionAsLong(key, 0, key.length), indexes, indexes.length);
        // The usual counts need no intermediate array.
        return switch (indexes.length) {
            case 1 -> List.of(valueAt(indexes[0]));
            case 2 -> List.of(valueAt(indexes[0]), valueAt(indexes[1]));
            case 3 -> List.of(valueAt(indexes[0]), valueAt(indexes[1]), valueAt(indexes[2]));
            default -> IntStream.of(indexes).mapToObj(this::valueAt).toList();
        };
    }

    @SuppressWarnings("unchecked") // the array contains only values of type T
    private T valueAt(int index) {
        return (T) activeValues[index];
    }

    Optional<T> locateFirst(byte[] key, Predicate<? super T> isHealthy) {
        List<Node> candidates = List.of();
        for (int rank = 0; rank < activeValues.length; rank++) {
            // Long preference lists are expensive and rarely needed. A longer list starts with the shorter one.
            if (rank > 0 && rank >= candidates.size()) {
                candidates = placement.owners(key, 3 * rank);
            }
            T value = rank == 0 ? owner(key, key.length) : valueOf(candidates.get(rank));
            if (isHealthy.test(value)) {
                return Optional.of(value);
            }
        }
        return Optional.empty();
    }

    T valueOf(Node owner) {
        T value = members.get(owner.id());
        if (value == null) {
            throw noOwner();
        }
        return value;
    }

    private IllegalStateException noOwner() {
        return new IllegalStateException(
                members.isEmpty()
                        ? "the ring is empty: put a member before locating a key"
                        : "all members of the ring have weight 0: give one a positive weight before locating a key");
    }
}
