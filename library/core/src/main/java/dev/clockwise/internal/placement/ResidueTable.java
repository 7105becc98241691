package dev.clockwise.internal.placement;

import dev.clockwise.Footprint;
import dev.clockwise.Node;
import dev.clockwise.Space;
import dev.clockwise.placement.MaglevRule;
import org.jspecify.annotations.Nullable;

/**
 * The lookup table of {@link MaglevRule} and {@link TableRule}, with one owner per residue (hash position modulo the
 * table size). Used only if at least two nodes are active.
 *
 * <p>A preference list starts with the residue's owner, continues along the table, and ends with any nodes that own no
 * residue, in id order; it is spread across zones. Owner lookups are O(1). Building a list can take O(table) steps if
 * it needs a node with few or no residues. Each residue uses 2 bytes, or 3 with more than 65,536 nodes. Immutable and
 * thread-safe.
 */
public final class ResidueTable implements Residues {

    private static final int MAX_16_BIT_NODES = 1 << Character.SIZE;

    private final Space space;
    private final ActiveNodes activeNodes;
    private final int modulus;
    /** The lower 16 bits of each owner's node index. */
    private final char[] low;
    /** The remaining bits of each index, or null if 16 bits suffice. */
    private final byte @Nullable [] high;

    public ResidueTable(Space space, ActiveNodes activeNodes, int[] owners) {
        this.space = space;
        this.activeNodes = activeNodes;
        this.modulus = owners.length;
        this.low = new char[modulus];
        this.high = activeNodes.count() > MAX_16_BIT_NODES ? new byte[modulus] : null;
        for (int residue = 0; residue < modulus; residue++) {
            low[residue] = (char) owners[residue];
            if (high != null) {
                high[residue] = (byte) (owners[residue] >> Character.SIZE);
            }
        }
    }

    public static Footprint footprint(long residues, long nodes) {
        long highBytes = nodes > MAX_16_BIT_NODES ? Footprint.array(residues, Byte.BYTES) : 0;
        return new Footprint(residues, Footprint.array(residues, Character.BYTES) + highBytes);
    }

    @Override
    public long modulus() {
        return modulus;
    }

    @Override
    public long first(int cell) {
        return cell;
    }

    @Override
    public Space space() {
        return space;
    }

    @Override
    public int cells() {
        return modulus;
    }

    @Override
    public int cellAt(long position) {
        return (int) Long.remainderUnsigned(position, modulus);
    }

    @Override
    public Node owner(int cell) {
        return activeNodes.node(ownerNumber(cell));
    }

    @Override
    public int ownerNumber(int cell) {
        return high == null ? low[cell] : low[cell] | ((high[cell] & 0xff) << Character.SIZE);
    }

    @Override
    public void writeOwnerNumbers(int cell, int[] result, int size) {
        activeNodes.writePreferenceList(this, cell, modulus + activeNodes.count(), result, size);
    }

    /**
     * Returns the node index at a step. The steps cover the whole table once, starting at the cell, and then every node
     * in id order.
     */
    @Override
    public int numberAt(int cell, int step) {
        if (step >= modulus) {
            return step - modulus;
        }
        int index = cell + step;
        return ownerNumber(index < modulus ? index : index - modulus);
    }

    @Override
    public ActiveNodes activeNodes() {
        return activeNodes;
    }
}
