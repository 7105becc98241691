package dev.clockwise.internal.placement;

import dev.clockwise.Node;
import dev.clockwise.placement.SlotsRule;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Arrays;
import java.util.List;

/** Computes the owner's node index for each slot of a {@link SlotsRule} table. Not thread-safe. */
public final class SlotOwners {

    /** With fewer nodes, ranking them for each slot is faster than searching blocks of slots. */
    private static final int MIN_NODES_FOR_BLOCKS = 64;

    private final RendezvousScores scores;
    private final char[] owners;

    private SlotOwners(RendezvousScores scores, char[] owners) {
        this.scores = scores;
        this.owners = owners;
    }

    /** Assigns each slot to its highest-ranked node. O(slots × nodes). */
    public static SlotOwners compute(RendezvousScores scores, int slots) {
        char[] owners = new char[slots];
        if (scores.activeNodes().count() < MIN_NODES_FOR_BLOCKS) {
            for (int slot = 0; slot < slots; slot++) {
                owners[slot] = (char) scores.bestNode(slot);
            }
        } else {
            SlotShortlists.forEach(scores, slots, 1, (shortlist, slot) -> owners[slot] = (char) shortlist.best(scores));
        }
        return new SlotOwners(scores, owners);
    }

    /**
     * Computes the same result as {@link #compute}, starting from the previous table. If a slot's previous owner still
     * exists with the same weight, only new or reweighted nodes need to be compared with it. O(slots × changed nodes +
     * slots of changed nodes × nodes).
     */
    public static SlotOwners computeIncrementally(Slots before, RendezvousScores scores) {
        NodeDelta delta = new NodeDelta(before.nodes(), scores.activeNodes().active(), NodeDelta::haveSameWeight);
        if (!delta.isSmall()) {
            return compute(scores, before.cells());
        }
        char[] owners = new char[before.cells()];
        for (int slot = 0; slot < owners.length; slot++) {
            int previousOwner = delta.newIndex(before.ownerNumber(slot));
            owners[slot] = (char) (previousOwner == NodeDelta.REMOVED ? scores.bestNode(slot) : previousOwner);
        }
        for (int node : delta.added()) {
            claimSlots(scores, node, owners);
        }
        return new SlotOwners(scores, owners);
    }

    /** Gives a node each slot in which it ranks before the current owner. */
    private static void claimSlots(RendezvousScores scores, int node, char[] owners) {
        for (int slot = 0; slot < owners.length; slot++) {
            if (node != owners[slot] && scores.ranksBefore(slot, node, owners[slot])) {
                owners[slot] = (char) node;
            }
        }
    }

    /**
     * Repeatedly moves each overloaded node's lowest-scoring slots to their next-ranked nodes, until all nodes are
     * within capacity. This is the Gale-Shapley algorithm with slots as proposers, so the processing order does not
     * matter. It terminates because the capacities sum to at least the slot count.
     */
    public void enforceCapacity(List<Node> nodes, BigDecimal capacity) {
        int[] limits = limits(nodes, capacity);
        int[] loads = new int[limits.length];
        int[][] slotsByNode = new int[limits.length][];
        Arrays.setAll(slotsByNode, node -> new int[1]);
        for (int slot = 0; slot < owners.length; slot++) {
            assign(slot, owners[slot], slotsByNode, loads);
        }
        for (boolean overCapacity = true; overCapacity; ) {
            overCapacity = false;
            for (int node = 0; node < limits.length; node++) {
                if (loads[node] > limits[node]) {
                    evictExcess(node, limits[node], slotsByNode, loads);
                    overCapacity = true;
                }
            }
        }
    }

    /** Returns each node's slot limit: ⌈capacity × slots × weight / total weight⌉. */
    private int[] limits(List<Node> nodes, BigDecimal capacity) {
        BigDecimal totalWeight = nodes.stream().map(Node::weight).reduce(BigDecimal.ZERO, BigDecimal::add);
        BigDecimal scaledSlots = capacity.multiply(BigDecimal.valueOf(owners.length));
        int[] limits = new int[nodes.size()];
        for (int node = 0; node < limits.length; node++) {
            BigDecimal limit =
                    nodes.get(node).weight().multiply(scaledSlots).divide(totalWeight, 0, RoundingMode.CEILING);
            limits[node] = limit.min(BigDecimal.valueOf(owners.length)).intValueExact();
        }
        return limits;
    }

    /** Assigns a slot. A node's slots are the first {@code loads[node]} elements of {@code slotsByNode[node]}. */
    private void assign(int slot, int node, int[][] slotsByNode, int[] loads) {
        if (loads[node] == slotsByNode[node].length) {
            slotsByNode[node] = Arrays.copyOf(slotsByNode[node], 2 * loads[node]);
        }
        slotsByNode[node][loads[node]++] = slot;
        owners[slot] = (char) node;
    }

    private void evictExcess(int node, int limit, int[][] slotsByNode, int[] loads) {
        int[] slots = Arrays.copyOf(slotsByNode[node], loads[node]);
        long[] draws = new long[slots.length];
        Arrays.setAll(draws, i -> scores.draw(slots[i], node) + Long.MIN_VALUE); // the offset makes the sort unsigned
        Arrays.sort(draws);
        // A node's draws for different slots are distinct, because the mixing function is a bijection.
        long lowestKeptDraw = draws[draws.length - limit];
        loads[node] = 0;
        for (int slot : slots) {
            boolean isKept = scores.draw(slot, node) + Long.MIN_VALUE >= lowestKeptDraw;
            assign(slot, isKept ? node : scores.nextAfter(slot, node), slotsByNode, loads);
        }
    }

    public char[] toArray() {
        return owners;
    }
}
