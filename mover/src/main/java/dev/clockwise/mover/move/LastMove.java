package dev.clockwise.mover.move;

import dev.clockwise.Topology;
import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.util.List;
import java.util.Optional;

/**
 * The last move that came to its switch.
 *
 * @param before who owned the keys before it
 * @param after who owned them after it
 */
public record LastMove(Topology before, Topology after) {

    /** Finds it in the history. Waits for the store. */
    public static Optional<LastMove> in(TopologySource source) {
        List<HistoryEntry> history = source.history();
        for (int i = history.size() - 1; i > 0; i--) {
            Revision earlier = history.get(i - 1).revision();
            Revision later = history.get(i).revision();
            if (later.completes(earlier)) {
                return Optional.of(new LastMove(earlier.topology(), later.topology()));
            }
        }
        return Optional.empty();
    }

    /** Whether two topologies differ in their epochs at most. */
    static boolean same(Topology one, Topology other) {
        return one.withEpoch(other.epoch()).equals(other);
    }
}
