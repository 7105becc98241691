package dev.clockwise.cli.check;

import dev.clockwise.Node;
import dev.clockwise.hash.HashFunction;
import java.util.Arrays;

/** A key or prefix in a sketch. It keeps only a hash and the first bytes, so long keys cost no more. Immutable. */
final class SketchKey {

    /** The bytes that are kept to show: longer than most keys, and than all prefixes that are looked at. */
    static final int MOST_SHOWN = 128;

    private final long hash;
    private final int length;
    private final byte[] start;
    private final Node node;

    private SketchKey(long hash, int length, byte[] start, Node node) {
        this.hash = hash;
        this.length = length;
        this.start = start;
        this.node = node;
    }

    /** The key in a range of bytes, with the node that it is counted for; {@link Node#NONE} for all nodes. */
    static SketchKey of(byte[] bytes, int offset, int length, Node node) {
        byte[] start = Arrays.copyOfRange(bytes, offset, offset + Math.min(length, MOST_SHOWN));
        return new SketchKey(HashFunction.XXH3_64.number(bytes, offset, length), length, start, node);
    }

    /** This key, counted for a node. */
    SketchKey at(Node other) {
        return new SketchKey(hash, length, start, other);
    }

    long hash() {
        return hash;
    }

    byte[] start() {
        return start.clone();
    }

    boolean isCut() {
        return length > start.length;
    }

    boolean isPrefixOf(SketchKey other) {
        return other.length > length && !isCut() && Arrays.equals(start, 0, length, other.start, 0, length);
    }

    Node node() {
        return node;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SketchKey key
                && hash == key.hash
                && length == key.length
                && node.id().equals(key.node.id());
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(hash) + node.id().hashCode();
    }
}
