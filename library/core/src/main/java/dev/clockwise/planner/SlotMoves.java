package dev.clockwise.planner;

import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Which slots go from which holder to which target, while it is worked out. A holder gives no more than it must, a target
 * gets no more than it lacks. Not thread-safe.
 */
final class SlotMoves {

    private static final int STAYS = -1;

    /** The holder of each slot. */
    private final int[] holders;
    /** How many slots each holder has still to give. */
    private final int[] gives;
    /** How many slots each target still lacks. */
    private final int[] lacks;
    /** Who gets each slot. */
    private final int[] targets;

    SlotMoves(int[] holders, int[] gives, int[] lacks) {
        this.holders = holders;
        this.gives = gives;
        this.lacks = lacks;
        this.targets = new int[holders.length];
        Arrays.fill(targets, STAYS);
    }

    /** Whether the slot moves. */
    boolean isMoved(int slot) {
        return targets[slot] != STAYS;
    }

    /** Who gets a slot that moves. */
    int target(int slot) {
        return targets[slot];
    }

    /**
     * Moves a slot to a target where the one has to give and the other lacks some; does nothing where the target is
     * negative.
     */
    void offer(int slot, int target) {
        if (target >= 0 && !isMoved(slot) && gives[holders[slot]] > 0 && lacks[target] > 0) {
            move(slot, target);
        }
    }

    private void move(int slot, int target) {
        targets[slot] = target;
        gives[holders[slot]]--;
        lacks[target]--;
    }

    /**
     * Gives what is left to give: each holder to each target in proportion to what it lacks, within less than two slots.
     * A holder gives its last slots, neighbours to the same target where that can be, so that documents stay short.
     */
    void inProportion() {
        EvenTurns turns = new EvenTurns(lacks);
        for (int[] slots : slotsToGive()) {
            int[] order =
                    IntStream.generate(turns::next).limit(slots.length).sorted().toArray();
            for (int i = 0; i < order.length; i++) {
                move(slots[i], order[i]);
            }
        }
    }

    /** For each holder the slots that it has still to give, ascending. */
    private int[][] slotsToGive() {
        int[] left = gives.clone();
        int[][] slots = Arrays.stream(gives).mapToObj(int[]::new).toArray(int[][]::new);
        for (int slot = holders.length - 1; slot >= 0; slot--) {
            int holder = holders[slot];
            if (left[holder] > 0 && !isMoved(slot)) {
                slots[holder][--left[holder]] = slot;
            }
        }
        return slots;
    }
}
