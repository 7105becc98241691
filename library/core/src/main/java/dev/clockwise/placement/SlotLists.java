package dev.clockwise.placement;

import dev.clockwise.Footprint;
import dev.clockwise.Node;
import org.jspecify.annotations.Nullable;

/**
 * The start of each slot's preference list, kept from its first use on. A list is the start of every longer one, so the
 * shorter lists are kept with it.
 *
 * <p>Thread-safe without locks: an entry is either 0 or its one final value, and a char is written whole. A thread that
 * reads 0 works the list out itself.
 */
final class SlotLists {

    /** So many copies are kept even where the topology has fewer replicas. */
    private static final int MIN_COPIES = 3;

    /** The most entries, 16 MiB. A table that would need more keeps shorter lists. */
    private static final int MAX_ENTRIES = 1 << 23;

    private final ActiveNodes members;
    private final Scores scores;
    private final int slots;
    /** The entries of a slot: one for each node behind the owner. */
    private final int width;

    /** The numbers of the nodes plus 1, slot after slot. Without replicas, the first list allocates it. */
    private volatile char @Nullable [] entries;

    SlotLists(ActiveNodes members, Scores scores, int slots, int replicas) {
        this.members = members;
        this.scores = scores;
        this.slots = slots;
        this.width = width(slots, members.count(), replicas);
        this.entries = replicas > 1 && width > 0 ? new char[slots * width] : null;
    }

    private static int width(long slots, long nodes, int replicas) {
        long copies = Math.min(Math.max(replicas, MIN_COPIES), nodes);
        return (int) Math.min(copies - 1, MAX_ENTRIES / slots);
    }

    /** The bytes that are held from the start. */
    static long bytes(long slots, long nodes, int replicas) {
        int width = width(slots, nodes, replicas);
        return replicas > 1 && width > 0 ? Footprint.array(slots * width, Character.BYTES) : 0;
    }

    /** Whether lists of so many nodes are kept. */
    boolean keeps(int size) {
        return size >= 1 && size <= width + 1;
    }

    /** Writes the first {@code size} nodes of a slot's list; that size must be {@linkplain #keeps kept}. */
    void read(int slot, int owner, Node[] into, int size) {
        into[0] = members.node(owner);
        for (int place = 1; place < size; place++) {
            char[] kept = entries();
            int entry = kept[slot * width + place - 1];
            into[place] = members.node(entry == 0 ? fill(kept, slot, owner)[place] : entry - 1);
        }
    }

    private char[] entries() {
        char[] kept = entries;
        if (kept == null) {
            kept = new char[slots * width]; // of two that race, one is lost, and its lists are worked out again
            entries = kept;
        }
        return kept;
    }

    /** Works out the list of a slot, keeps it, and returns its numbers. */
    private int[] fill(char[] kept, int slot, int owner) {
        int[] numbers = scores.select(owner, slot, width + 1);
        for (int place = 1; place <= width; place++) {
            kept[slot * width + place - 1] = (char) (numbers[place] + 1);
        }
        return numbers;
    }
}
