package dev.clockwise.bench.contender;

import dev.clockwise.HashRing;
import dev.clockwise.Node;

/** Looks up keys through a {@link HashRing} that has the topology of another Clockwise contender. */
final class HashRingContender implements Contender {

    private final ClockwiseContender source;
    private final HashRing<Node> ring;

    HashRingContender(ClockwiseContender source) {
        this.source = source;
        this.ring = HashRing.of(source.placement().topology(), node -> node);
    }

    @Override
    public Object owner(String key) {
        return ring.locate(key);
    }

    @Override
    public Contender rebuild() {
        return new HashRingContender(source);
    }

    @Override
    public Contender addNode() {
        return new HashRingContender(source.addNode());
    }

    @Override
    public Contender removeNode() {
        return new HashRingContender(source.removeNode());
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
