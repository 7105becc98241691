package dev.clockwise.movement;

import dev.clockwise.CopyMovement;
import dev.clockwise.CopyMovement.CopyArc;
import dev.clockwise.CopyMovement.NodeCopies;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.placement.Arcs;
import dev.clockwise.placement.KeyMeasure;
import dev.clockwise.placement.KeyMeasure.Tally;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Compares the preference lists of two placements, arc by arc. */
public final class CopySweep {

    private record NodeTallies(Node node, Tally created, Tally kept, Tally dropped) {}

    private final KeyMeasure measure;
    private final Topology after;
    private final Map<String, NodeTallies> talliesById = new HashMap<>();
    private final List<CopyArc> changed = new ArrayList<>();

    private CopySweep(Placement after) {
        this.measure = KeyMeasure.of(after.keyHash());
        this.after = after.topology();
    }

    /** Computes the movement of copies. Both placements must consist of arcs and use the same key hash. */
    public static CopyMovement of(Placement before, int copiesBefore, Placement after, int copiesAfter) {
        Arcs arcsBefore = (Arcs) before.ownership();
        Arcs arcsAfter = (Arcs) after.ownership();
        CopySweep sweep = new CopySweep(after);
        ArcSweep.forEach(
                arcsBefore,
                arcsAfter,
                (cellBefore, cellAfter, from, to) -> sweep.add(new CopyArc(
                        from,
                        to,
                        arcsBefore.owners(cellBefore, copiesBefore),
                        arcsAfter.owners(cellAfter, copiesAfter))));
        List<NodeCopies> nodes = sweep.talliesById.values().stream()
                .sorted(Comparator.comparing(tallies -> tallies.node.id(), Node.ID_ORDER))
                .map(tallies -> new NodeCopies(
                        tallies.node, tallies.created.share(), tallies.kept.share(), tallies.dropped.share()))
                .toList();
        return new CopyMovement(copiesAfter, nodes, List.copyOf(sweep.changed));
    }

    private void add(CopyArc arc) {
        List<String> idsBefore = arc.before().stream().map(Node::id).toList();
        List<String> idsAfter = arc.after().stream().map(Node::id).toList();
        for (Node node : arc.before()) {
            count(arc, idsAfter.contains(node.id()) ? talliesFor(node).kept : talliesFor(node).dropped);
        }
        for (Node node : arc.after()) {
            if (!idsBefore.contains(node.id())) {
                count(arc, talliesFor(node).created);
            }
        }
        CopyArc last = changed.isEmpty() ? null : changed.get(changed.size() - 1);
        if (last != null && canMerge(last, arc)) {
            changed.set(changed.size() - 1, new CopyArc(last.from(), arc.to(), arc.before(), arc.after()));
        } else if (!idsBefore.equals(idsAfter)) {
            changed.add(arc);
        }
    }

    private static boolean canMerge(CopyArc last, CopyArc arc) {
        return last.before().equals(arc.before())
                && last.after().equals(arc.after())
                && last.to()
                        .toBigInteger()
                        .add(BigInteger.ONE)
                        .equals(arc.from().toBigInteger());
    }

    private NodeTallies talliesFor(Node node) {
        return talliesById.computeIfAbsent(
                node.id(),
                id -> new NodeTallies(after.node(id).orElse(node), measure.tally(), measure.tally(), measure.tally()));
    }

    private static void count(CopyArc arc, Tally tally) {
        tally.add(arc.from(), arc.to());
    }
}
