package dev.clockwise.bench.contender;

import dev.clockwise.Node;
import dev.clockwise.bench.contender.Points.Point;
import java.util.Arrays;
import java.util.List;

/** A ring stored as a sorted array with binary search. Rebuilt on every change. */
final class SortedArrayRing extends HashBasedContender {

    private final Members<Node> members;
    private final Node[] nodes;
    private final long[] points;
    private final int[] owners;

    SortedArrayRing(int nodes) {
        this(Members.of(nodes, Ids::node));
    }

    private SortedArrayRing(Members<Node> members) {
        this(members, members.nodes());
    }

    private SortedArrayRing(Members<Node> members, List<Node> list) {
        this.members = members;
        this.nodes = list.toArray(new Node[0]);
        List<Point> sorted = Points.sorted(list);
        this.points = new long[sorted.size()];
        this.owners = new int[sorted.size()];
        for (int i = 0; i < points.length; i++) {
            points[i] = sorted.get(i).position();
            owners[i] = sorted.get(i).node();
        }
    }

    @Override
    public Object ownerOfHash(long hash) {
        int found = Arrays.binarySearch(points, Points.flipSignBit(hash));
        int index = found >= 0 ? found : -found - 1;
        return nodes[owners[index == points.length ? 0 : index]];
    }

    @Override
    public Contender rebuild() {
        return new SortedArrayRing(members);
    }

    @Override
    public Contender addNode() {
        return new SortedArrayRing(members, members.afterJoin());
    }

    @Override
    public Contender removeNode() {
        return new SortedArrayRing(members, members.afterLeave());
    }

    @Override
    public Object structure() {
        return new Object[] {points, owners};
    }

    @Override
    public long pointCount() {
        return points.length;
    }
}
