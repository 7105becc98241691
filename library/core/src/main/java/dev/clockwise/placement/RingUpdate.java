package dev.clockwise.placement;

import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.Topology;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Derives a ring from its predecessor. Only the points of new and changed nodes are hashed and sorted; they are merged
 * with the others in one pass.
 *
 * <p>This class handles the usual layout, in which point i is the last position of cell i, and one more cell wraps
 * around to point 0. It leaves ties and a point at the end of the space to {@link ArcCompiler}. Single-use.
 */
final class RingUpdate {

    private static final int REMOVED = -1;

    private final RingArcs previous;

    /** Maps a node's previous index to its new one, or to {@link #REMOVED} if the node was removed or changed. */
    private final int[] keptIndexes;

    private final Positions starts;
    private final int[] owners;
    private int pointsRead;
    private int pointsWritten;

    private RingUpdate(RingArcs previous, int[] keptIndexes, int pointCount) {
        this.previous = previous;
        this.keptIndexes = keptIndexes;
        starts = new Positions(previous.space(), pointCount + 1);
        owners = new int[pointCount + 1];
    }

    /** Returns whether a rule has the usual layout, and a node's points do not depend on the other nodes. */
    static boolean supports(RingRule rule) {
        return rule.boundary() == Boundary.AT_OR_AFTER
                && rule.keyHash().space().isNarrow()
                && rule.hasLabels()
                && !rule.count().isShare()
                && !rule.attributes().contains(Listing.ORDER);
    }

    /** Returns the ring of {@code nodes}, which have {@code pointCount} points, or null if it must be compiled. */
    static @Nullable RingArcs tryApply(RingRule rule, RingArcs previous, ActiveNodes nodes, int pointCount) {
        if (!previous.hasCellForEachPoint()) {
            return null;
        }
        Map<Node, Integer> addedNodes = new LinkedHashMap<>();
        nodes.active().forEach(node -> addedNodes.put(node, addedNodes.size()));
        int[] keptIndexes = new int[previous.nodes().size()];
        Arrays.setAll(
                keptIndexes,
                i -> Objects.requireNonNullElse(
                        addedNodes.remove(previous.nodes().get(i)), REMOVED));
        int[] addedIndexes =
                addedNodes.values().stream().mapToInt(Integer::intValue).toArray();
        Topology addition = Topology.of(rule, addedNodes.keySet());
        RingPoints added = new RingPoints(rule, addition, new ActiveNodes(addition));

        return new RingUpdate(previous, keptIndexes, pointCount).merge(added, addedIndexes, nodes);
    }

    private @Nullable RingArcs merge(RingPoints added, int[] addedIndexes, ActiveNodes nodes) {
        int wrappingCell = previous.cells() - 1;
        for (int rank = 0; rank < added.count(); rank++) {
            Position point = added.position(rank);
            int cell = previous.cellAt(point);
            boolean collides = point.equals(previous.end(cell))
                    && (cell == wrappingCell || keptIndexes[previous.ownerNumber(cell)] != REMOVED);
            if (collides || added.winner(rank) != rank) {
                return null;
            }
            copyPointsBefore(cell);
            append(addedIndexes[added.owner(rank)], point.low() + 1);
        }
        copyPointsBefore(wrappingCell);
        owners[pointsWritten] = owners[0];
        return new RingArcs(previous.space(), nodes, starts, owners, owners.length, 0, false);
    }

    private void copyPointsBefore(int cell) {
        for (int point = pointsRead; point < cell; point++) {
            int owner = keptIndexes[previous.ownerNumber(point)];
            if (owner != REMOVED) {
                append(owner, previous.startAsLong(point + 1));
            }
        }
        pointsRead = cell;
    }

    private void append(int owner, long nextStart) {
        owners[pointsWritten++] = owner;
        starts.leadingWords()[pointsWritten] = nextStart;
    }
}
