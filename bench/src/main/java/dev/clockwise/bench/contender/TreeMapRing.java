package dev.clockwise.bench.contender;

import dev.clockwise.Node;
import java.util.Map;
import java.util.TreeMap;

/** The textbook ring: a {@code TreeMap} from point to node. Changes are made in place. */
final class TreeMapRing extends HashBasedContender {

    private final Members<Node> members;
    private final TreeMap<Long, Node> tree = new TreeMap<>();
    private Runnable undo = () -> {};

    TreeMapRing(int nodes) {
        this(Members.of(nodes, Ids::node));
    }

    private TreeMapRing(Members<Node> members) {
        this.members = members;
        members.nodes().forEach(this::add);
    }

    private void add(Node node) {
        for (long point : Points.of(node)) {
            tree.put(point, node);
        }
    }

    private void remove(Node node) {
        for (long point : Points.of(node)) {
            tree.remove(point);
        }
    }

    @Override
    public Object ownerOfHash(long hash) {
        Map.Entry<Long, Node> entry = tree.ceilingEntry(Points.flipSignBit(hash));
        return (entry == null ? tree.firstEntry() : entry).getValue();
    }

    @Override
    public Contender rebuild() {
        return new TreeMapRing(members);
    }

    @Override
    public Contender addNode() {
        add(members.addedNode());
        undo = () -> remove(members.addedNode());
        return this;
    }

    @Override
    public Contender removeNode() {
        remove(members.removedNode());
        undo = () -> add(members.removedNode());
        return this;
    }

    @Override
    public void undo() {
        undo.run();
        undo = () -> {};
    }

    @Override
    public Object structure() {
        return tree;
    }

    @Override
    public Object[] nodes() {
        return members.afterJoin().toArray();
    }

    @Override
    public long pointCount() {
        return tree.size();
    }
}
