package dev.clockwise.placement;

import dev.clockwise.Footprint;
import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.PreferenceList;
import dev.clockwise.Space;
import java.util.List;

/**
 * A table of equal arcs, each with its owner, over two nodes or more: a position's slot is its upper bits, or all
 * of it where there are as many slots as positions.
 *
 * <p>The preference list of a slot is its owner, then the other nodes by {@linkplain Scores rendezvous} for the slot's
 * number, zones spread. Lookup O(1); 2 bytes a slot and 16 a node. Thread-safe, and its answers never change.
 *
 * <p>The first list of a slot takes O(copies × nodes). It is kept for as many copies as the topology has replicas, and
 * at least 3, so that later ones take O(copies). That needs 2 bytes a slot for each copy but the first, and at most 16
 * MiB: a table that would need more keeps shorter lists. With replicas, those bytes are part of the footprint. Without,
 * the first list of two nodes or more allocates them.
 */
public final class Slots implements Arcs {

    /** The most nodes that a table distinguishes. */
    static final int MAX_NODES = Character.MAX_VALUE;

    private final Space space;
    private final ActiveNodes members;
    private final Scores scores;
    /** The number of the owner of each slot. */
    private final char[] owners;
    /** How many low bits of a position do not report its slot. */
    private final int shift;

    private final int replicas;
    private final SlotLists lists;

    Slots(Space space, ActiveNodes members, Scores scores, char[] owners, int shift, int replicas) {
        this.space = space;
        this.members = members;
        this.scores = scores;
        this.owners = owners;
        this.shift = shift;
        this.replicas = replicas;
        this.lists = new SlotLists(members, scores, owners.length, replicas);
    }

    /**
     * Refuses more nodes than a table distinguishes.
     *
     * @throws IllegalArgumentException if there are more than {@value #MAX_NODES}
     */
    static void requireCountable(long active) {
        if (active > MAX_NODES) {
            throw new IllegalArgumentException("a table of slots holds at most " + MAX_NODES + " nodes (was " + active
                    + "): divide the topology; nothing was built");
        }
    }

    /** The bytes of a table of so many slots over so many nodes. */
    static Footprint footprint(long slots, long nodes, int replicas) {
        long table = Footprint.array(slots, Character.BYTES);
        return new Footprint(slots, table + Scores.bytes(nodes) + SlotLists.bytes(slots, nodes, replicas));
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
        return members.node(owners[cell]);
    }

    @Override
    public int ownerNumber(int cell) {
        return owners[cell];
    }

    @Override
    public PreferenceList owners(int cell, int copies) {
        int size = Math.min(copies, members.count());
        if (!lists.keeps(size)) {
            return scores.list(owners[cell], cell, copies);
        }
        Node[] list = new Node[size];
        lists.read(cell, owners[cell], list, size);
        return PreferenceList.of(list, copies);
    }

    @Override
    public int owners(int cell, Node[] into) {
        int size = Math.min(into.length, members.count());
        if (lists.keeps(size)) {
            lists.read(cell, owners[cell], into, size);
            return size;
        }
        return into.length <= replicas
                ? scores.write(owners[cell], cell, into)
                : owners(cell, into.length).copyInto(into);
    }

    /**
     * The number of the node that ranks first for a slot among all but its owner. Without zones, that is the second of
     * its preference list. O(nodes), and it allocates nothing.
     */
    public int heirNumber(int cell) {
        return scores.firstWithout(cell, owners[cell]);
    }

    @Override
    public List<Node> nodes() {
        return members.active();
    }

    @Override
    public Position start(int cell) {
        return Position.of((long) cell << shift);
    }
}
