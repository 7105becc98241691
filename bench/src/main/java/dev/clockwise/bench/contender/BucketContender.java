package dev.clockwise.bench.contender;

import com.dynatrace.hash4j.consistent.ConsistentBucketHasher;
import com.dynatrace.hash4j.consistent.ConsistentHashing;
import com.google.common.hash.Hashing;
import dev.clockwise.Node;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Base class for jump-style algorithms, which map a hash and a bucket count to a bucket. They have no data structure,
 * and only the last node can be removed.
 */
abstract class BucketContender extends HashBasedContender {

    private final List<Node> allNodes;
    private final Node[] nodes;

    private BucketContender(List<Node> allNodes, int count) {
        this.allNodes = allNodes;
        this.nodes = allNodes.subList(0, count).toArray(new Node[0]);
    }

    abstract int bucket(long hash, int count);

    abstract BucketContender withCount(List<Node> allNodes, int count);

    /** Guava's {@code consistentHash}. */
    static final class Guava extends BucketContender {
        Guava(int nodes) {
            this(Members.of(nodes, Ids::node).afterJoin(), nodes);
        }

        private Guava(List<Node> allNodes, int count) {
            super(allNodes, count);
        }

        @Override
        int bucket(long hash, int count) {
            return Hashing.consistentHash(hash, count);
        }

        @Override
        public Object owner(long key) {
            return ownerOfHash(key);
        }

        @Override
        BucketContender withCount(List<Node> allNodes, int count) {
            return new Guava(allNodes, count);
        }
    }

    /** JumpBackHash from hash4j, in its fastest variant. */
    static class JumpBack extends BucketContender {
        private final ConsistentBucketHasher hasher = ConsistentHashing.jumpBackHashSplitMix64();

        JumpBack(int nodes) {
            this(Members.of(nodes, Ids::node).afterJoin(), nodes);
        }

        private JumpBack(List<Node> allNodes, int count) {
            super(allNodes, count);
        }

        @Override
        int bucket(long hash, int count) {
            return hasher.getBucket(hash, count);
        }

        @Override
        BucketContender withCount(List<Node> allNodes, int count) {
            return new JumpBack(allNodes, count);
        }
    }

    @Override
    public final Object ownerOfHash(long hash) {
        return nodes[bucket(hash, nodes.length)];
    }

    @Override
    public Contender rebuild() {
        return withCount(allNodes, nodes.length);
    }

    @Override
    public Contender addNode() {
        return withCount(allNodes, nodes.length + 1);
    }

    @Override
    public Contender removeNode() {
        return withCount(allNodes, nodes.length - 1);
    }

    @Override
    public Object structure() {
        return new Object[0];
    }

    /** JumpBackHash with the encoder of {@code HashRing}. */
    static final class JumpBackOnBytes extends JumpBack {
        JumpBackOnBytes(int nodes) {
            super(nodes);
        }

        @Override
        public Object owner(String key) {
            return owner(key.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** JumpBackHash that hashes a string's characters, without encoding them. A string and its bytes get different owners. */
    static final class JumpBackOnChars extends JumpBack {
        JumpBackOnChars(int nodes) {
            super(nodes);
        }

        private JumpBackOnChars(List<Node> allNodes, int count) {
            super(allNodes, count);
        }

        @Override
        public Object owner(String key) {
            return ownerOfHash(com.dynatrace.hash4j.hashing.Hashing.xxh3_64().hashCharsToLong(key));
        }

        @Override
        BucketContender withCount(List<Node> allNodes, int count) {
            return new JumpBackOnChars(allNodes, count);
        }
    }
}
