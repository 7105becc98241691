package dev.clockwise.internal.placement;

import dev.clockwise.Footprint;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Lazily caches the first few nodes of each slot's preference list. A shorter list is a prefix of a longer one, so the
 * same entries serve both.
 *
 * <p>Thread-safe without locks: each entry is either 0 or its final value, and char writes are atomic. A thread that
 * reads 0 computes the list itself.
 */
final class SlotListCache {

    /** The list length to cache even if the replication factor is lower. */
    private static final int MIN_COPIES = 3;

    /** Limits the cache to 16 MiB. Larger tables cache shorter lists. */
    private static final int MAX_ENTRIES = 1 << 23;

    private final RendezvousScores scores;
    private final char[] owners;
    /** The cached list length, excluding the owner. */
    private final int entriesPerSlot;

    /** Node indexes plus 1, grouped by slot. Allocated on first use if the topology is not replicated. */
    private volatile char @Nullable [] entries;

    private volatile boolean isComplete;

    SlotListCache(RendezvousScores scores, char[] owners, int replicas) {
        this.scores = scores;
        this.owners = owners;
        this.entriesPerSlot = entriesPerSlot(owners.length, scores.activeNodes().count(), replicas);
        this.entries = replicas > 1 && entriesPerSlot > 0 ? new char[owners.length * entriesPerSlot] : null;
    }

    private static int entriesPerSlot(long slots, long nodes, int replicas) {
        long copies = Math.min(Math.max(replicas, MIN_COPIES), nodes);
        return (int) Math.min(copies - 1, MAX_ENTRIES / slots);
    }

    /** Returns the number of bytes allocated up front. */
    static long bytes(long slots, long nodes, int replicas) {
        int entriesPerSlot = entriesPerSlot(slots, nodes, replicas);
        return replicas > 1 && entriesPerSlot > 0 ? Footprint.array(slots * entriesPerSlot, Character.BYTES) : 0;
    }

    /** Returns whether lists of this length are cached. */
    boolean covers(int size) {
        return size >= 1 && size <= entriesPerSlot + 1;
    }

    /** Writes the first {@code size} node indexes of a slot's list. Requires {@link #covers} to be true for that size. */
    void read(int slot, int[] result, int size) {
        result[0] = owners[slot];
        if (size > 1) {
            char[] cache = entries();
            int missing = 0; // negative if an entry is 0
            for (int i = 1; i < size; i++) {
                int node = cache[slot * entriesPerSlot + i - 1] - 1;
                result[i] = node;
                missing |= node;
            }
            if (missing < 0) {
                System.arraycopy(
                        store(Shortlist.of(scores, slot, entriesPerSlot + 1), slot, cache), 0, result, 0, size);
            }
        }
    }

    /** Computes all lists, several times as fast as reading each for the first time. O(slots × nodes). */
    void complete() {
        if (!isComplete) {
            char[] cache = entries();
            SlotShortlists.forEach(
                    scores, owners.length, entriesPerSlot + 1, (shortlist, slot) -> store(shortlist, slot, cache));
            isComplete = true;
        }
    }

    /** Like {@link #complete()}, but first assigns each slot to its best node. Only for a table under construction. */
    void completeWithOwners() {
        char[] cache = entries();
        SlotShortlists.forEach(scores, owners.length, entriesPerSlot + 1, (shortlist, slot) -> {
            owners[slot] = (char) shortlist.best(scores);
            store(shortlist, slot, cache);
        });
        isComplete = true;
    }

    /**
     * Like {@link #complete()}, but starts from the lists of another table with the same slots, if those are complete. If a
     * slot has the same owner and no node of its list has changed, only added nodes can enter that list.
     */
    void completeFrom(SlotListCache before) {
        if (isComplete) {
            return;
        }
        NodeDelta delta = new NodeDelta(
                before.scores.activeNodes().active(),
                scores.activeNodes().active(),
                (old, node) -> NodeDelta.haveSameWeight(old, node) && Objects.equals(old.zone(), node.zone()));
        if (!before.isComplete
                || !delta.isSmall()
                || before.owners.length != owners.length
                || before.entriesPerSlot != entriesPerSlot) {
            complete();
            return;
        }
        char[] cache = entries();
        int[] previous = new int[entriesPerSlot + 1];
        Shortlist derived = new Shortlist();
        for (int slot = 0; slot < owners.length; slot++) {
            before.read(slot, previous, previous.length);
            boolean isDerivable = delta.newIndex(previous[0]) == owners[slot];
            derived.reset(slot, Long.MAX_VALUE);
            for (int i = 1; i < previous.length && isDerivable; i++) {
                int node = delta.newIndex(previous[i]);
                isDerivable = node != NodeDelta.REMOVED;
                if (isDerivable) {
                    derived.add(scores, node);
                }
            }
            for (int node : delta.added()) {
                derived.add(scores, node);
            }
            store(isDerivable ? derived : Shortlist.of(scores, slot, previous.length), slot, cache);
        }
        isComplete = true;
    }

    private char[] entries() {
        char[] cache = entries;
        if (cache == null) {
            // A benign race: a discarded array's lists are simply recomputed.
            cache = new char[owners.length * entriesPerSlot];
            entries = cache;
        }
        return cache;
    }

    /** Selects and caches a slot's list, and returns its node indexes. */
    private int[] store(Shortlist shortlist, int slot, char[] cache) {
        int[] list = shortlist.preferenceList(scores, owners[slot], entriesPerSlot + 1);
        for (int i = 1; i <= entriesPerSlot; i++) {
            cache[slot * entriesPerSlot + i - 1] = (char) (list[i] + 1);
        }
        return list;
    }
}
