package dev.clockwise.difference;

import dev.clockwise.Flow;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Position;
import dev.clockwise.Share;
import dev.clockwise.difference.internal.NodeMatch;
import dev.clockwise.internal.movement.ArcSweep;
import dev.clockwise.internal.placement.Arcs;
import dev.clockwise.internal.placement.KeyMeasure;
import dev.clockwise.internal.placement.Ownership;
import dev.clockwise.internal.placement.Residues;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The exact disagreement between two placements that are supposed to assign keys identically.
 *
 * <p>The two sides may use different names for the same server; nodes are paired by id, or else by server name.
 * Placements with different key hashes cannot be compared by position.
 *
 * @param share the share of all keys with different owners; zero proves that the placements agree
 * @param first the lowest position with different owners; for a table, only the first 2^20 entries are searched
 */
public record Difference(Share share, Optional<FirstPosition> first) {

    private static final int MAX_SEARCHED_RESIDUES = 1 << 20;

    /**
     * A position that the two placements assign to different nodes.
     *
     * @param position the position
     * @param left its owner in the left placement
     * @param right its owner in the right placement
     */
    public record FirstPosition(Position position, Node left, Node right) {}

    /** Returns whether the placements can be compared exactly. */
    public static boolean isExact(Placement left, Placement right) {
        return Movement.isExact(left, right)
                && left.topology().sharding().equals(right.topology().sharding());
    }

    /**
     * Compares two placements with the same key hash, in time linear in their points.
     *
     * @throws IllegalArgumentException if they cannot be {@linkplain #isExact compared exactly}
     */
    public static Difference between(Placement left, Placement right) {
        NodeMatch match = NodeMatch.with(left.topology());
        if (isExact(left, right) && Ownership.of(left) instanceof Arcs a && Ownership.of(right) instanceof Arcs b) {
            return between(a, b, match, KeyMeasure.of(left.advanced().keyHash()));
        }
        Movement movement = Movement.between(left, right);
        Share share = Share.ZERO;
        for (Flow flow : movement.flows()) {
            if (!match.isSame(flow.from(), flow.to())) {
                share = share.plus(flow.share());
            }
        }
        return new Difference(share, share.isZero() ? Optional.empty() : findFirst(left, right, match));
    }

    /**
     * Compares two rings arc by arc. Avoids the cost of building a {@link Movement}, because a diagnosis compares large
     * rings many times.
     */
    private static Difference between(Arcs left, Arcs right, NodeMatch match, KeyMeasure measure) {
        int[] leftIndexes = matchIndexes(left, right, match);
        KeyMeasure.Tally differingPositions = measure.tally();
        List<FirstPosition> first = new ArrayList<>(1);
        ArcSweep.forEach(left, right, (leftCell, rightCell) -> {
            if (leftIndexes[right.ownerNumber(rightCell)] != left.ownerNumber(leftCell)) {
                Position from = ArcSweep.start(left, leftCell, right, rightCell);
                differingPositions.add(from, ArcSweep.end(left, leftCell, right, rightCell));
                // Do not report a position that a narrow hash can never produce.
                if (first.isEmpty() && !differingPositions.share().isZero()) {
                    first.add(new FirstPosition(from, left.owner(leftCell), right.owner(rightCell)));
                }
            }
        });
        return new Difference(differingPositions.share(), first.stream().findFirst());
    }

    /** Maps each right node index to the index of the matching left node, or -1. */
    private static int[] matchIndexes(Arcs left, Arcs right, NodeMatch match) {
        Map<String, Integer> indexById = new HashMap<>();
        left.nodes().forEach(node -> indexById.put(node.id(), indexById.size()));
        int[] leftIndexes = new int[right.nodes().size() + 1];
        Arrays.fill(leftIndexes, -1);
        for (int i = 0; i < right.nodes().size(); i++) {
            Integer index = match.idOf(right.nodes().get(i)).map(indexById::get).orElse(null);
            leftIndexes[i] = index == null ? -1 : index;
        }
        leftIndexes[right.nodes().size()] = left.nodes().size();
        return leftIndexes;
    }

    private static Optional<FirstPosition> findFirst(Placement left, Placement right, NodeMatch match) {
        List<Position> starts = new ArrayList<>();
        addStarts(Ownership.of(left), starts);
        addStarts(Ownership.of(right), starts);
        Collections.sort(starts);
        return starts.stream()
                .map(position -> new FirstPosition(
                        position,
                        left.advanced().ownerAt(position),
                        right.advanced().ownerAt(position)))
                .filter(found -> !match.isSame(found.left, found.right))
                .findFirst();
    }

    private static void addStarts(Ownership ownership, List<Position> starts) {
        if (ownership instanceof Arcs arcs) {
            for (int cell = 0; cell < arcs.cells(); cell++) {
                starts.add(arcs.start(cell));
            }
        } else if (ownership instanceof Residues residues) {
            for (long residue = 0; residue < Math.min(MAX_SEARCHED_RESIDUES, residues.modulus()); residue++) {
                starts.add(Position.of(residue));
            }
        }
    }
}
