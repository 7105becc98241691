package dev.clockwise;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.internal.hash.Utf8;
import dev.clockwise.internal.movement.SignedRanges;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * A previewed change of a {@link HashRing}: which keys move, and between which members. Use it to copy your data before
 * the ring {@linkplain HashRing#apply adopts} the change.
 *
 * <pre>{@code
 * RingChange<DataSource> change = shards.previewPut("db-3", third);
 * for (MovedRange<DataSource> range : change.movedRanges()) {
 *     copyRows(range.source(), range.target(), range.from(), range.to());
 * }
 * shards.apply(change);
 * }</pre>
 *
 * <p><b>A copy misses the writes that arrive after it.</b> Stop the writes until the change is applied. Dual writes
 * alone are not enough, because the copy can overwrite them. To reshard PostgreSQL or MariaDB under traffic, use
 * {@code clockwise-jdbc} instead of this class: see {@code docs/guides/resharding-a-database.md}.
 *
 * <p>A change describes one copy of each key, so a topology with replicas has no previews. Its answers stay the same
 * whatever happens to the ring, so it can also guide the removal of the old copies. Immutable and thread-safe.
 *
 * @param <T> the type of the ring's values
 */
public final class RingChange<T> {

    private final RingSnapshot<T> before;
    private final RingSnapshot<T> after;

    RingChange(RingSnapshot<T> before, RingSnapshot<T> after) {
        if (!before.hasOwners() || !after.hasOwners()) {
            throw new IllegalArgumentException("cannot preview a change with no member of positive weight "
                    + (before.hasOwners()
                            ? "after it, because the keys would have no target: keep a member"
                            : "before it, because there are no keys to move: use put or replaceAll"));
        }
        requireOneCopy(Math.max(
                before.placement().topology().replicas(),
                after.placement().topology().replicas()));
        requireUnchangedValues(before.members(), after.members());
        requireDistinctValues(before.members(), after.members());
        this.before = before;
        this.after = after;
    }

    private static void requireOneCopy(int replicas) {
        if (replicas > 1) {
            throw new IllegalArgumentException("cannot preview a change with " + replicas
                    + " replicas, because a preview describes only the first copy of a key: compare each key's"
                    + " Placement.owners before and after, copy it to its new nodes, and then use put or replaceAll");
        }
    }

    /** A new value may be an empty store, which needs all keys, or the same store, which must keep them. */
    private static <T> void requireUnchangedValues(Map<String, T> before, Map<String, T> after) {
        before.forEach((id, value) -> {
            if (!value.equals(after.getOrDefault(id, value))) {
                throw new IllegalArgumentException("cannot preview a new value for member " + Node.quoted(id)
                        + ", because it is unknown whether that value has the member's keys: "
                        + "if it does, use put; otherwise, add it under a new id");
            }
        });
    }

    /** A key that moved between two ids of one store would be copied onto itself, and then deleted. */
    private static <T> void requireDistinctValues(Map<String, T> before, Map<String, T> after) {
        Map<T, String> idsByValue = new HashMap<>();
        for (Map<String, T> members : List.of(before, after)) {
            members.forEach((id, value) -> {
                String other = idsByValue.putIfAbsent(value, id);
                if (other != null && !other.equals(id)) {
                    throw new IllegalArgumentException("cannot preview a change in which members " + Node.quoted(other)
                            + " and " + Node.quoted(id) + " have equal values, because deleting a moved key from its "
                            + "source would delete its only copy: give each member its own store");
                }
            });
        }
    }

    /**
     * Returns whether the change gives a key to another member. This is also true for the key's new copy, so in a scan of
     * one member, test instead whether the key's {@linkplain #target(byte[]) target} is another member.
     */
    public boolean moves(byte[] key) {
        return !before().owner(key).id().equals(after().owner(key).id());
    }

    /** Like {@link #moves(byte[])}, for a string key. */
    public boolean moves(String key) {
        return moves(key.getBytes(UTF_8));
    }

    /** Like {@link #moves(byte[])}, for a numeric key. */
    public boolean moves(long key) {
        return moves(bytesOf(key));
    }

    /** Like {@link #moves(byte[])}, for a UUID key. */
    public boolean moves(UUID key) {
        return moves(bytesOf(key));
    }

    /** Returns the value of a key's owner before the change, whether or not the key moves. */
    public T source(byte[] key) {
        return before.owner(key, key.length);
    }

    /** Like {@link #source(byte[])}, for a string key. */
    public T source(String key) {
        return source(key.getBytes(UTF_8));
    }

    /** Like {@link #source(byte[])}, for a numeric key. */
    public T source(long key) {
        return source(bytesOf(key));
    }

    /** Like {@link #source(byte[])}, for a UUID key. */
    public T source(UUID key) {
        return source(bytesOf(key));
    }

    /** Returns the value of a key's owner after the change, whether or not the key moves. */
    public T target(byte[] key) {
        return after.owner(key, key.length);
    }

    /** Like {@link #target(byte[])}, for a string key. */
    public T target(String key) {
        return target(key.getBytes(UTF_8));
    }

    /** Like {@link #target(byte[])}, for a numeric key. */
    public T target(long key) {
        return target(bytesOf(key));
    }

    /** Like {@link #target(byte[])}, for a UUID key. */
    public T target(UUID key) {
        return target(bytesOf(key));
    }

    /** Returns whether {@link #movedRanges} is available; see {@link Movement#hasRanges}. */
    public boolean hasRanges() {
        return SignedRanges.unsupportedReason(before(), after()).isEmpty();
    }

    /**
     * Returns disjoint ranges in ascending order. A key moves if and only if one of them contains its
     * {@linkplain HashRing#position(String) position}. Each call takes time linear in the number of slots or points.
     *
     * <p>Adding one member gives up to about 20,000 ranges with {@link HashRing#slots}, and 160 with the classic ring.
     * For a small table, one scan is faster than a query for each range.
     *
     * @throws UnsupportedOperationException unless the change {@linkplain #hasRanges has ranges}. In that case, scan
     *     each member for the keys that have another {@linkplain #target(String) target}
     */
    public List<MovedRange<T>> movedRanges() {
        return SignedRanges.between(before(), after()).stream()
                .map(range -> new MovedRange<>(
                        range.from(), range.to(), before.valueOf(range.source()), after.valueOf(range.target())))
                .toList();
    }

    /** Returns the placement before the change, which gives a key's old {@link Node}. */
    public Placement before() {
        return before.placement();
    }

    /** Returns the placement after the change. {@link Movement#of} computes the share of keys that move. */
    public Placement after() {
        return after.placement();
    }

    /** Returns the values by node id before the change; see {@link HashRing#members}. */
    public Map<String, T> membersBefore() {
        return before.members();
    }

    /** Returns the values by node id after the change; see {@link HashRing#members}. */
    public Map<String, T> membersAfter() {
        return after.members();
    }

    private byte[] bytesOf(long key) {
        Utf8 unused = Utf8.of(key, before.rule()); // both rules must accept the key
        return Utf8.of(key, after.rule()).toArray();
    }

    private byte[] bytesOf(UUID key) {
        Utf8 unused = Utf8.of(key, before.rule()); // both rules must accept the key
        return Utf8.of(key, after.rule()).toArray();
    }

    /** Returns the state that follows {@code current}, which must be the very state that was previewed. */
    @SuppressWarnings("ReferenceEquality") // a ring that changed and changed back has sent writes elsewhere
    RingSnapshot<T> applyTo(RingSnapshot<T> current) {
        if (current != before) {
            throw new IllegalStateException(
                    current == after
                            ? "this change has already been applied; the ring is unchanged"
                            : "the ring has changed since the preview, or is another ring: "
                                    + "preview the change again, and repeat the copy; the ring is unchanged");
        }
        return after;
    }

    @Override
    public String toString() {
        return "RingChange" + before().nodes() + " → " + after().nodes();
    }
}
