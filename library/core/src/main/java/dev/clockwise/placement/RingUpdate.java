package dev.clockwise.placement;

import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.Space;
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
 * around to point 0. It leaves ties and a point at the end of the space to {@link ArcCompiler}.
 */
final class RingUpdate {

    private static final int REMOVED = -1;

    private RingUpdate() {}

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

        Space space = previous.space();
        Positions positions = new Positions(space, pointCount + 1);
        long[] starts = positions.leadingWords();
        int[] owners = new int[pointCount + 1];
        int previousCount = previous.cells() - 1;
        int read = 0;
        int written = 0;
        for (int rank = 0; rank <= added.count(); rank++) {
            int end = rank < added.count() ? previous.cellAt(added.position(rank)) : previousCount;
            for (; read < end; read++) {
                int owner = keptIndexes[previous.ownerNumber(read)];
                if (owner != REMOVED) {
                    owners[written++] = owner;
                    starts[written] = previous.startAsLong(read + 1);
                }
            }
            if (rank < added.count()) {
                Position point = added.position(rank);
                boolean collides = point.equals(previous.end(end))
                        && (end == previousCount || keptIndexes[previous.ownerNumber(end)] != REMOVED);
                if (collides || added.winner(rank) != rank) {
                    return null;
                }
                owners[written++] = addedIndexes[added.owner(rank)];
                starts[written] = point.low() + 1;
            }
        }
        owners[pointCount] = owners[0];
        return new RingArcs(space, nodes, positions, owners, pointCount + 1, 0, false);
    }
}
