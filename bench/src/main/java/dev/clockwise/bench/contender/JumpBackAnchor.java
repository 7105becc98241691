package dev.clockwise.bench.contender;

import com.dynatrace.hash4j.consistent.ConsistentBucketSetHasher;
import com.dynatrace.hash4j.consistent.ConsistentHashing;
import com.dynatrace.hash4j.random.PseudoRandomGeneratorProvider;
import dev.clockwise.Node;
import java.nio.charset.StandardCharsets;

/** JumpBackAnchorHash from hash4j, which allows any bucket to be removed. Changes are made in place. */
class JumpBackAnchor extends HashBasedContender {

    private final Members<Node> members;
    private final Node[] nodes;
    private final ConsistentBucketSetHasher hasher =
            ConsistentHashing.jumpBackAnchorHash(PseudoRandomGeneratorProvider.splitMix64_V1());
    private Runnable undo = () -> {};

    JumpBackAnchor(int nodes) {
        this(Members.of(nodes, Ids::node));
    }

    private JumpBackAnchor(Members<Node> members) {
        this.members = members;
        this.nodes = members.afterJoin().toArray(new Node[0]);
        for (int i = 0; i < nodes.length - 1; i++) {
            hasher.addBucket();
        }
    }

    @Override
    public Object ownerOfHash(long hash) {
        return nodes[hasher.getBucket(hash)];
    }

    @Override
    public Contender rebuild() {
        return new JumpBackAnchor(members);
    }

    @Override
    public Contender addNode() {
        int added = hasher.addBucket();
        undo = () -> hasher.removeBucket(added);
        return this;
    }

    @Override
    public Contender removeNode() {
        hasher.removeBucket(Members.middleIndex(members.nodes().size()));
        undo = hasher::addBucket;
        return this;
    }

    @Override
    public void undo() {
        undo.run();
        undo = () -> {};
    }

    @Override
    public Object structure() {
        return hasher;
    }

    /** JumpBackAnchorHash with the encoder of {@code HashRing}. */
    static final class OnBytes extends JumpBackAnchor {
        OnBytes(int nodes) {
            super(nodes);
        }

        @Override
        public Object owner(String key) {
            return owner(key.getBytes(StandardCharsets.UTF_8));
        }
    }
}
