package dev.clockwise.placement;

import dev.clockwise.Footprint;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import dev.clockwise.hash.PositionHash;
import java.util.Arrays;
import java.util.List;

/**
 * Position modulo the size of a table whose entries some other system fills: lists of servers repeated by weight,
 * buckets.
 *
 * <p>Preference lists go along the table. Lookup O(1). Immutable and thread-safe.
 *
 * @param keyHash how a key becomes a position
 * @param fill how the table is filled
 */
public record TableRule(PositionHash keyHash, TableEntries fill) implements PlacementRule {

    /** The most entries that a table has. */
    public static final int MAX_ENTRIES = 1 << 24;

    @Override
    public String type() {
        return "table";
    }

    @Override
    public List<String> canonical() {
        return List.of("key-hash=" + keyHash, fill.canonical());
    }

    @Override
    public Footprint footprint(Topology topology) {
        long active = ActiveNodes.activeIn(topology);
        if (active < 2) {
            return new Footprint(active, Footprint.array(active + 1, Long.BYTES));
        }
        long size = fill.size(topology);
        if (size > MAX_ENTRIES) {
            throw new IllegalArgumentException("a table has at most " + MAX_ENTRIES + " entries (was " + size
                    + "): lower the weights; nothing was built");
        }
        return ResidueTable.footprint(size, active);
    }

    @Override
    public Placement place(Topology topology) {
        Footprint footprint = footprint(topology);
        ActiveNodes members = new ActiveNodes(topology);
        Residues residues = members.count() < 2
                ? ResidueRuns.whole(keyHash.space(), members)
                : new ResidueTable(keyHash.space(), members, members.numbers(Arrays.asList(fill.entries(topology))));
        return new PositionPlacement(
                topology, keyHash, residues, footprint, Walk.ofTable(residues, members, (int) residues.modulus()));
    }

    @Override
    public String toString() {
        return type() + " " + canonical();
    }
}
