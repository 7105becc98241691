package dev.clockwise.internal.movement;

import dev.clockwise.CopyMovement;
import dev.clockwise.CopyMovement.CopyArc;
import dev.clockwise.CopyMovement.NodeCopies;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Position;
import dev.clockwise.Topology;
import dev.clockwise.internal.placement.Arcs;
import dev.clockwise.internal.placement.KeyMeasure;
import dev.clockwise.internal.placement.KeyMeasure.Tally;
import dev.clockwise.internal.placement.Ownership;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Compares the preference lists of two placements, arc by arc. */
public final class CopySweep {

    private record NodeTotals(Tally created, Tally kept, Tally dropped) {}

    private final Arcs before;
    private final Arcs after;
    private final int[] newIndexes;
    private final KeyMeasure measure;

    /** The totals of each node that stores a copy: by new index, followed by those of the removed nodes by old index. */
    private final @Nullable NodeTotals[] totals;

    private final Intersections firstOfChangedArcs;
    private final Intersections lastOfChangedArcs;

    // The lists of this intersection and of the previous one. Old lists contain indexes into the totals.
    private final int[] listBefore;
    private final int[] listAfter;
    private final int[] previousListBefore;
    private final int[] previousListAfter;

    private CopySweep(Arcs before, int copiesBefore, Arcs after, int copiesAfter, KeyMeasure measure) {
        this.before = before;
        this.after = after;
        this.measure = measure;
        newIndexes = ArcList.newIndexes(before, after);
        totals = new NodeTotals[after.nodes().size() + before.nodes().size()];
        firstOfChangedArcs = new Intersections(before, after);
        lastOfChangedArcs = new Intersections(before, after);
        listBefore = new int[before.activeNodes().listSize(copiesBefore)];
        listAfter = new int[after.activeNodes().listSize(copiesAfter)];
        previousListBefore = listBefore.clone();
        previousListAfter = listAfter.clone();
    }

    /** Computes the movement of copies. Both placements must consist of arcs and use the same key hash. */
    public static CopyMovement of(Placement before, int copiesBefore, Placement after, int copiesAfter) {
        Arcs arcsBefore = (Arcs) Ownership.of(before);
        Arcs arcsAfter = (Arcs) Ownership.of(after);
        arcsBefore.prepareLists(copiesBefore, null);
        arcsAfter.prepareLists(copiesAfter, arcsBefore);
        CopySweep sweep = new CopySweep(
                arcsBefore,
                copiesBefore,
                arcsAfter,
                copiesAfter,
                KeyMeasure.of(after.advanced().keyHash()));
        ArcSweep.forEach(arcsBefore, arcsAfter, sweep::add);
        return new CopyMovement(
                copiesAfter, sweep.nodeCopies(after.topology()), sweep.changedArcs(copiesBefore, copiesAfter));
    }

    private void add(int cellBefore, int cellAfter) {
        Position from = ArcSweep.start(before, cellBefore, after, cellAfter);
        Position to = ArcSweep.end(before, cellBefore, after, cellAfter);
        readLists(cellBefore, cellAfter);
        for (int node : listBefore) {
            (contains(listAfter, node) ? totalsOf(node).kept : totalsOf(node).dropped).add(from, to);
        }
        if (Arrays.equals(listBefore, listAfter)) {
            return;
        }
        for (int node : listAfter) {
            if (!contains(listBefore, node)) {
                totalsOf(node).created.add(from, to);
            }
        }
        if (firstOfChangedArcs.size() > 0
                && Arrays.equals(listBefore, previousListBefore)
                && Arrays.equals(listAfter, previousListAfter)) {
            lastOfChangedArcs.replaceLast(cellBefore, cellAfter);
        } else {
            firstOfChangedArcs.add(cellBefore, cellAfter);
            lastOfChangedArcs.add(cellBefore, cellAfter);
        }
    }

    private void readLists(int cellBefore, int cellAfter) {
        System.arraycopy(listBefore, 0, previousListBefore, 0, listBefore.length);
        System.arraycopy(listAfter, 0, previousListAfter, 0, listAfter.length);
        before.writeOwnerNumbers(cellBefore, listBefore, listBefore.length);
        after.writeOwnerNumbers(cellAfter, listAfter, listAfter.length);
        for (int i = 0; i < listBefore.length; i++) {
            int newIndex = newIndexes[listBefore[i]];
            listBefore[i] = newIndex >= 0 ? newIndex : after.activeNodes().count() + listBefore[i];
        }
    }

    private static boolean contains(int[] list, int node) {
        for (int element : list) {
            if (element == node) {
                return true;
            }
        }
        return false;
    }

    private NodeTotals totalsOf(int node) {
        NodeTotals existing = totals[node];
        if (existing == null) {
            existing = new NodeTotals(measure.tally(), measure.tally(), measure.tally());
            totals[node] = existing;
        }
        return existing;
    }

    private List<NodeCopies> nodeCopies(Topology topologyAfter) {
        List<Node> nodes = new ArrayList<>(after.nodes());
        before.nodes().forEach(node -> nodes.add(topologyAfter.node(node.id()).orElse(node)));
        List<NodeCopies> copies = new ArrayList<>();
        for (int i = 0; i < totals.length; i++) {
            NodeTotals total = totals[i];
            if (total != null) {
                copies.add(
                        new NodeCopies(nodes.get(i), total.created.share(), total.kept.share(), total.dropped.share()));
            }
        }
        copies.sort(Comparator.comparing(node -> node.node().id(), Node.ID_ORDER));
        return List.copyOf(copies);
    }

    /** Returns a view that creates each arc on demand, because a large table has millions of them. */
    private List<CopyArc> changedArcs(int copiesBefore, int copiesAfter) {
        return new AbstractList<>() {
            @Override
            public CopyArc get(int index) {
                Objects.checkIndex(index, size());
                return new CopyArc(
                        firstOfChangedArcs.start(index),
                        lastOfChangedArcs.end(index),
                        before.owners(firstOfChangedArcs.cellBefore(index), copiesBefore),
                        after.owners(firstOfChangedArcs.cellAfter(index), copiesAfter));
            }

            @Override
            public int size() {
                return firstOfChangedArcs.size();
            }
        };
    }
}
