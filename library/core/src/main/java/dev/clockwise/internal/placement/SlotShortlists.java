package dev.clockwise.internal.placement;

import dev.clockwise.internal.hash.SplitMix64;
import java.util.Arrays;
import java.util.function.ObjIntConsumer;

/**
 * Computes the {@link Shortlist} of every slot of a table. It searches a block of slots for one node at a time, which is
 * about twice as fast as searching the nodes for one slot at a time.
 */
final class SlotShortlists {

    private static final int BLOCK_SIZE = SplitMix64.BLOCK_SIZE;

    private SlotShortlists() {}

    /**
     * Passes each slot and its shortlist to an action, in slot order. O(slots × nodes).
     *
     * @param scores for at most {@value Slots#MAX_NODES} nodes
     * @param listLength the length of the lists that the action selects
     */
    static void forEach(RendezvousScores scores, int slots, int listLength, ObjIntConsumer<Shortlist> action) {
        int width = Shortlist.width(scores.activeNodes().count(), listLength);
        // Row i has the i-th candidate of each slot. One more row than a shortlist can hold lets it notice an overflow.
        char[][] candidates = new char[Shortlist.CAPACITY + 1][BLOCK_SIZE];
        int[] counts = new int[BLOCK_SIZE];
        Shortlist shortlist = new Shortlist();
        for (int first = 0; first < slots; first += BLOCK_SIZE) {
            findCandidates(scores, first, width, candidates, counts);
            for (int offset = 0; offset < Math.min(BLOCK_SIZE, slots - first); offset++) {
                shortlist.reset(first + offset, scores.costLimit(width));
                for (int row = 0; row < counts[offset]; row++) {
                    shortlist.add(scores, candidates[row][offset]);
                }
                action.accept(shortlist, first + offset);
            }
        }
    }

    private static void findCandidates(
            RendezvousScores scores, int firstSlot, int width, char[][] candidates, int[] counts) {
        Arrays.fill(counts, 0);
        int[] found = new int[BLOCK_SIZE];
        for (int node = 0; node < scores.activeNodes().count(); node++) {
            // XOR with the seed maps the block of slots to a block of states, in another order.
            long state = firstSlot ^ scores.seed(node);
            int permutation = (int) state & (BLOCK_SIZE - 1);
            int count = SplitMix64.findHighOutputs(state - permutation, scores.minUpperBits(node, width), found);
            for (int i = 0; i < count; i++) {
                int offset = found[i] ^ permutation;
                if (counts[offset] < candidates.length) {
                    candidates[counts[offset]++][offset] = (char) node;
                }
            }
        }
    }
}
