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

    private record Sum(Node node, Tally created, Tally kept, Tally dropped) {}

    private final KeyMeasure measure;
    private final Topology after;
    private final Map<String, Sum> sums = new HashMap<>();
    private final List<CopyArc> changed = new ArrayList<>();

    private CopySweep(Placement after) {
        this.measure = KeyMeasure.of(after.keyHash());
        this.after = after.topology();
    }

    /** The copies that move. Both placements must have arcs, and the same key hash. */
    public static CopyMovement of(Placement before, int copiesBefore, Placement after, int copies) {
        Arcs was = (Arcs) before.ownership();
        Arcs is = (Arcs) after.ownership();
        CopySweep sweep = new CopySweep(after);
        ArcSweep.forEach(
                was,
                is,
                (cellBefore, cellAfter, from, to) -> sweep.add(
                        new CopyArc(from, to, was.owners(cellBefore, copiesBefore), is.owners(cellAfter, copies))));
        List<NodeCopies> nodes = sweep.sums.values().stream()
                .sorted(Comparator.comparing(sum -> sum.node.id(), Node.ID_ORDER))
                .map(sum -> new NodeCopies(sum.node, sum.created.share(), sum.kept.share(), sum.dropped.share()))
                .toList();
        return new CopyMovement(copies, nodes, List.copyOf(sweep.changed));
    }

    private void add(CopyArc arc) {
        List<String> was = arc.before().stream().map(Node::id).toList();
        List<String> is = arc.after().stream().map(Node::id).toList();
        for (Node node : arc.before()) {
            count(arc, is.contains(node.id()) ? sum(node).kept : sum(node).dropped);
        }
        for (Node node : arc.after()) {
            if (!was.contains(node.id())) {
                count(arc, sum(node).created);
            }
        }
        CopyArc last = changed.isEmpty() ? null : changed.get(changed.size() - 1);
        if (last != null && continues(last, arc)) {
            changed.set(changed.size() - 1, new CopyArc(last.from(), arc.to(), arc.before(), arc.after()));
        } else if (!was.equals(is)) {
            changed.add(arc);
        }
    }

    private static boolean continues(CopyArc last, CopyArc arc) {
        return last.before().equals(arc.before())
                && last.after().equals(arc.after())
                && last.to()
                        .toBigInteger()
                        .add(BigInteger.ONE)
                        .equals(arc.from().toBigInteger());
    }

    private Sum sum(Node node) {
        return sums.computeIfAbsent(
                node.id(),
                id -> new Sum(after.node(id).orElse(node), measure.tally(), measure.tally(), measure.tally()));
    }

    private static void count(CopyArc arc, Tally tally) {
        tally.add(arc.from(), arc.to());
    }
}
