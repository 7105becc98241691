package dev.clockwise.planner;

import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Accumulates the slot moves of a plan. A source never gives more than its surplus, and a target never receives more
 * than its deficit. Not thread-safe.
 */
final class SlotMoves {

    private static final int STAYS = -1;

    /** The current owner of each slot. */
    private final int[] sources;
    /** The number of slots that each source must still give up. */
    private final int[] surpluses;
    /** The number of slots that each target still needs. */
    private final int[] deficits;
    /** The new owner of each slot, or {@link #STAYS}. */
    private final int[] targets;

    SlotMoves(int[] sources, int[] surpluses, int[] deficits) {
        this.sources = sources;
        this.surpluses = surpluses;
        this.deficits = deficits;
        this.targets = new int[sources.length];
        Arrays.fill(targets, STAYS);
    }

    boolean isMoved(int slot) {
        return targets[slot] != STAYS;
    }

    /** Returns the new owner of a slot that moves. */
    int target(int slot) {
        return targets[slot];
    }

    /** Moves a slot if its owner has a surplus and the target has a deficit. A negative target is ignored. */
    void offer(int slot, int target) {
        if (target >= 0 && !isMoved(slot) && surpluses[sources[slot]] > 0 && deficits[target] > 0) {
            move(slot, target);
        }
    }

    private void move(int slot, int target) {
        targets[slot] = target;
        surpluses[sources[slot]]--;
        deficits[target]--;
    }

    /**
     * Distributes each source's remaining surplus in proportion to the targets' deficits, accurate to within two slots.
     * A source gives up its highest slots, in contiguous runs per target, which keeps topology documents short.
     */
    void distributeRemaining() {
        ProportionalSchedule schedule = new ProportionalSchedule(deficits);
        for (int[] slots : slotsToGive()) {
            int[] order = IntStream.generate(schedule::next)
                    .limit(slots.length)
                    .sorted()
                    .toArray();
            for (int i = 0; i < order.length; i++) {
                move(slots[i], order[i]);
            }
        }
    }

    /** Returns the slots that each source must still give up, in ascending order. */
    private int[][] slotsToGive() {
        int[] remaining = surpluses.clone();
        int[][] slots = Arrays.stream(surpluses).mapToObj(int[]::new).toArray(int[][]::new);
        for (int slot = sources.length - 1; slot >= 0; slot--) {
            int source = sources[slot];
            if (remaining[source] > 0 && !isMoved(slot)) {
                slots[source][--remaining[source]] = slot;
            }
        }
        return slots;
    }
}
