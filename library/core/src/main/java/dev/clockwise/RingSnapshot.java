package dev.clockwise;

import dev.clockwise.hash.PositionHash;
import dev.clockwise.placement.Ownership;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One state of a {@link HashRing}: a placement and the value of each of its nodes. Immutable and thread-safe. */
final class RingSnapshot<T> {

    private final Placement placement;
    private final PositionHash keyHash;
    private final Map<String, T> members;

    /** The owners of the 64-bit positions, or null if those do not determine the owners of all keys. */
    private final @Nullable Ownership ownership;

    /** The values of the active nodes by index, which saves a lookup by id. */
    private final Object[] activeValues;

    RingSnapshot(Placement placement, Function<Node, @Nullable T> valueOf) {
        Map<String, T> values = new LinkedHashMap<>();
        for (Node node : placement.nodes()) {
            values.put(
                    node.id(),
                    Objects.requireNonNull(
                            valueOf.apply(node), () -> "the value of node " + node.quotedId() + " must not be null"));
        }
        this.placement = placement;
        keyHash = placement.keyHash();
        members = Collections.unmodifiableMap(values);
        ownership =
                keyHash.space().isNarrow() && placement.topology().sharding().isEmpty() && placement.hasPositions()
                        ? placement.ownership()
                        : null;
        activeValues = placement.ownership().nodes().stream()
                .map(node -> values.get(node.id()))
                .toArray();
    }

    Placement placement() {
        return placement;
    }

    Map<String, T> members() {
        return members;
    }

    /** Returns the value for the key in the first {@code length} bytes of an array. */
    @SuppressWarnings("unchecked") // the array contains only values of type T
    T owner(byte[] key, int length) {
        if (ownership == null) {
            return valueOf(placement.owner(key, 0, length));
        }
        int index = ownership.ownerNumberAt(keyHash.positionAsLong(key, 0, length));
        if (index >= activeValues.length) {
            throw noOwner();
        }
        return (T) activeValues[index];
    }

    List<T> locate(byte[] key, int count) {
        if (count < 1) {
            throw new IllegalArgumentException("count must be at least 1 (was " + count + ")");
        }
        if (activeValues.length == 0) {
            throw noOwner();
        }
        return placement.owners(key, count).stream().map(this::valueOf).toList();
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

    private T valueOf(Node owner) {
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
