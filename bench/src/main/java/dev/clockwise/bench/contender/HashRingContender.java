package dev.clockwise.bench.contender;

import dev.clockwise.HashRing;
import dev.clockwise.Node;
import java.util.UUID;

/** A {@link HashRing} that starts with the topology of another Clockwise contender. Changes are made in place. */
final class HashRingContender implements Contender {

    private final ClockwiseContender source;
    private final HashRing<Node> ring;
    private Runnable undo = () -> {};

    HashRingContender(ClockwiseContender source) {
        this.source = source;
        this.ring = HashRing.of(source.placement().topology(), node -> node);
    }

    @Override
    public Object owner(String key) {
        return ring.locate(key);
    }

    @Override
    public Object owner(long key) {
        return ring.locate(key);
    }

    @Override
    public Object owner(UUID key) {
        return ring.locate(key);
    }

    @Override
    public Contender rebuild() {
        return new HashRingContender(source);
    }

    @Override
    public Contender addNode() {
        Node node = source.members.addedNode();
        ring.put(node, node);
        undo = () -> ring.remove(node.id());
        return this;
    }

    @Override
    public Contender removeNode() {
        Node node = source.members.removedNode();
        ring.remove(node.id());
        undo = () -> ring.put(node, node);
        return this;
    }

    @Override
    public void undo() {
        undo.run();
        undo = () -> {};
    }

    @Override
    public Object structure() {
        return ring;
    }

    @Override
    public Object[] nodes() {
        return source.nodes();
    }
}
