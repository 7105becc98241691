package dev.clockwise.cli.check;

import dev.clockwise.Node;
import dev.clockwise.hash.HashFunction;
import java.util.Arrays;

/**
 * A key or prefix stored in a frequent-items sketch. Retains only a hash and the leading bytes, so memory use is
 * bounded for long keys. Immutable.
 */
final class SketchKey {

    /** Number of leading bytes retained for display. Covers most keys and all analyzed prefixes. */
    static final int MAX_RETAINED_BYTES = 128;

    private final long hash;
    private final int length;
    private final byte[] leadingBytes;
    private final Node node;

    private SketchKey(long hash, int length, byte[] leadingBytes, Node node) {
        this.hash = hash;
        this.length = length;
        this.leadingBytes = leadingBytes;
        this.node = node;
    }

    /**
     * Creates a sketch key from a byte range. {@code node} is the node to count it for, or {@link Node#NONE} to count
     * across all nodes.
     */
    static SketchKey of(byte[] bytes, int offset, int length, Node node) {
        byte[] leadingBytes = Arrays.copyOfRange(bytes, offset, offset + Math.min(length, MAX_RETAINED_BYTES));
        return new SketchKey(HashFunction.XXH3_64.number(bytes, offset, length), length, leadingBytes, node);
    }

    SketchKey withNode(Node other) {
        return new SketchKey(hash, length, leadingBytes, other);
    }

    long hash() {
        return hash;
    }

    byte[] leadingBytes() {
        return leadingBytes.clone();
    }

    boolean isTruncated() {
        return length > leadingBytes.length;
    }

    boolean isPrefixOf(SketchKey other) {
        return other.length > length
                && !isTruncated()
                && Arrays.equals(leadingBytes, 0, length, other.leadingBytes, 0, length);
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
