package dev.clockwise.difference;

import dev.clockwise.Flow;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Position;
import dev.clockwise.Share;
import dev.clockwise.movement.ArcSweep;
import dev.clockwise.placement.Arcs;
import dev.clockwise.placement.KeyMeasure;
import dev.clockwise.placement.Ownership;
import dev.clockwise.placement.Residues;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Where two systems that should agree give a key to different servers. It is exact over all positions.
 *
 * <p>The two sides may have different names for one server; {@link NodeMatch} pairs them. Sides with different key
 * hashes have no common positions, so {@link KeyDifference} counts keys for them.
 *
 * @param share the part of all keys on which they disagree; zero proves that they agree
 * @param first the lowest position on which they disagree; of a table, only the first 2^20 entries are searched
 */
public record Difference(Share share, Optional<FirstPosition> first) {

    /** How many residues are looked through for the first position that differs. */
    private static final int MOST_RESIDUES = 1 << 20;

    /**
     * A position that two placements give different nodes.
     *
     * @param position the position
     * @param left the node on the left
     * @param right the node on the right
     */
    public record FirstPosition(Position position, Node left, Node right) {}

    /** Whether the two can be compared over the whole space. */
    public static boolean isExact(Placement left, Placement right) {
        return Movement.isExact(left, right);
    }

    /**
     * Compares two placements of one key hash. O(points of both).
     *
     * @throws IllegalArgumentException if they cannot be {@linkplain #isExact compared exactly}
     */
    public static Difference between(Placement left, Placement right) {
        NodeMatch match = NodeMatch.with(left.topology());
        if (isExact(left, right) && left.ownership() instanceof Arcs a && right.ownership() instanceof Arcs b) {
            return between(a, b, match, KeyMeasure.of(left.keyHash()));
        }
        Movement movement = Movement.between(left, right);
        Share share = Share.ZERO;
        for (Flow flow : movement.flows()) {
            if (!match.isSame(flow.from(), flow.to())) {
                share = share.plus(flow.share());
            }
        }
        return new Difference(share, share.isZero() ? Optional.empty() : first(left, right, match));
    }

    /** Makes no flows, because a diagnosis compares large rings many times. */
    private static Difference between(Arcs left, Arcs right, NodeMatch match, KeyMeasure measure) {
        int[] same = sameNumbers(left, right, match);
        KeyMeasure.Tally tally = measure.tally();
        List<FirstPosition> first = new ArrayList<>(1);
        ArcSweep.forEach(left, right, (leftCell, rightCell, from, to) -> {
            if (same[right.ownerNumber(rightCell)] != left.ownerNumber(leftCell)) {
                tally.add(from, to);
                // A narrow hash never reaches some positions. They add nothing, and they are not the first.
                if (first.isEmpty() && !tally.share().isZero()) {
                    first.add(new FirstPosition(from, left.owner(leftCell), right.owner(rightCell)));
                }
            }
        });
        return new Difference(tally.share(), first.stream().findFirst());
    }

    /** For the number of each owner on the right that of the same node on the left, or -1. */
    private static int[] sameNumbers(Arcs left, Arcs right, NodeMatch match) {
        Map<String, Integer> numbers = new HashMap<>();
        left.nodes().forEach(node -> numbers.put(node.id(), numbers.size()));
        int[] same = new int[right.nodes().size() + 1];
        Arrays.fill(same, -1);
        for (int i = 0; i < right.nodes().size(); i++) {
            Integer number = match.idOf(right.nodes().get(i)).map(numbers::get).orElse(null);
            same[i] = number == null ? -1 : number;
        }
        same[right.nodes().size()] = left.nodes().size();
        return same;
    }

    private static Optional<FirstPosition> first(Placement left, Placement right, NodeMatch match) {
        List<Position> starts = new ArrayList<>();
        addStarts(left.ownership(), starts);
        addStarts(right.ownership(), starts);
        Collections.sort(starts);
        return starts.stream()
                .map(position -> new FirstPosition(position, left.ownerAt(position), right.ownerAt(position)))
                .filter(found -> !match.isSame(found.left, found.right))
                .findFirst();
    }

    private static void addStarts(Ownership ownership, List<Position> starts) {
        if (ownership instanceof Arcs arcs) {
            for (int cell = 0; cell < arcs.cells(); cell++) {
                starts.add(arcs.start(cell));
            }
        } else if (ownership instanceof Residues residues) {
            for (long residue = 0; residue < Math.min(MOST_RESIDUES, residues.modulus()); residue++) {
                starts.add(Position.of(residue));
            }
        }
    }
}
