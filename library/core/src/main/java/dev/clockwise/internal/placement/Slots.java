package dev.clockwise.internal.placement;

import dev.clockwise.Footprint;
import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.Space;
import org.jspecify.annotations.Nullable;

/**
 * A table of equally sized slots and their owners, for at least two nodes. A position's slot is given by its high bits,
 * or is the position itself if the space has one position per slot.
 *
 * <p>A slot's preference list is its owner followed by the other nodes in rendezvous order, spread across zones. Owner
 * lookups are O(1). The table uses 2 bytes per slot and 28 per node. Thread-safe and effectively immutable.
 *
 * <p>Computing a slot's list takes O(nodes). It is then cached up to the replication factor (at least 3), so
 * later lookups take O(copies). The cache uses 2 bytes per slot for each copy after the first, up to 16 MiB; larger
 * tables cache shorter lists. In a replicated topology the cache is part of the footprint. Otherwise it is allocated
 * when a list of two or more nodes is first requested.
 */
public final class Slots implements Arcs {

    /** The maximum number of nodes, because owners are stored as chars. */
    public static final int MAX_NODES = Character.MAX_VALUE;

    private final Space space;
    private final ActiveNodes activeNodes;
    private final RendezvousScores scores;
    /** The owner's node index for each slot. */
    private final char[] owners;
    /** The right shift that converts a position to its slot. */
    private final int shift;

    private final int replicas;
    private final SlotListCache lists;

    public Slots(Space space, RendezvousScores scores, char[] owners, int shift, int replicas) {
        this.space = space;
        this.activeNodes = scores.activeNodes();
        this.scores = scores;
        this.owners = owners;
        this.shift = shift;
        this.replicas = replicas;
        this.lists = new SlotListCache(scores, owners, replicas);
    }

    /**
     * Assigns each slot to its highest-ranked node, and computes the cached preference lists in the same pass.
     *
     * @param replicas the topology's replication factor
     */
    public static Slots rankWithLists(Space space, RendezvousScores scores, int slots, int shift, int replicas) {
        Slots table = new Slots(space, scores, new char[slots], shift, replicas);
        table.lists.completeWithOwners();
        return table;
    }

    /**
     * Checks that the node count fits in a table.
     *
     * @throws IllegalArgumentException if it exceeds {@value #MAX_NODES}
     */
    public static void checkNodeCount(long active) {
        if (active > MAX_NODES) {
            throw new IllegalArgumentException("a slot table supports at most " + MAX_NODES + " nodes (was " + active
                    + "): split the topology; nothing was built");
        }
    }

    public static Footprint footprint(long slots, long nodes, int replicas) {
        long table = Footprint.array(slots, Character.BYTES);
        return new Footprint(
                slots, table + RendezvousScores.bytes(nodes) + SlotListCache.bytes(slots, nodes, replicas));
    }

    @Override
    public Space space() {
        return space;
    }

    @Override
    public int cells() {
        return owners.length;
    }

    @Override
    public int cellAt(long position) {
        return (int) (position >>> shift);
    }

    @Override
    public int cellAt(Position position) {
        return cellAt(position.low());
    }

    @Override
    public Node owner(int cell) {
        return activeNodes.node(owners[cell]);
    }

    @Override
    public int ownerNumber(int cell) {
        return owners[cell];
    }

    @Override
    public void writeOwnerNumbers(int cell, int[] result, int size) {
        if (lists.covers(size)) {
            lists.read(cell, result, size);
        } else {
            scores.writePreferenceList(owners[cell], cell, result, size, replicas);
        }
    }

    @Override
    public void prepareLists(int copies, @Nullable Partition previous) {
        int size = activeNodes.listSize(copies);
        if (size < 2 || !lists.covers(size)) {
            return;
        }
        if (previous instanceof Slots table) {
            lists.completeFrom(table.lists);
        } else {
            lists.complete();
        }
    }

    /**
     * Returns the index of each slot's highest-ranked node other than its owner. Without zones, this is the second node of
     * its preference list. O(slots × nodes).
     */
    public char[] heirNumbers() {
        char[] heirs = new char[owners.length];
        SlotShortlists.forEach(
                scores,
                owners.length,
                2,
                (shortlist, slot) -> heirs[slot] = (char) shortlist.best(scores, node -> node != owners[slot]));
        return heirs;
    }

    @Override
    public ActiveNodes activeNodes() {
        return activeNodes;
    }

    @Override
    public Position start(int cell) {
        return Position.of((long) cell << shift);
    }
}
