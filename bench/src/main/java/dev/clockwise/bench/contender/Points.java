package dev.clockwise.bench.contender;

import dev.clockwise.Node;
import dev.clockwise.hash.HashFunction;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Computes the points (virtual nodes) of Clockwise's default ring, for the baseline implementations in this module. */
public final class Points {

    public static final int PER_NODE = 160;

    private Points() {}

    /** Returns a node's points, converted with {@link #flipSignBit}. */
    static long[] of(Node node) {
        byte[] id = node.id().getBytes(StandardCharsets.UTF_8);
        ByteBuffer label = ByteBuffer.allocate(id.length + Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        label.put(id);
        long[] points = new long[PER_NODE];
        for (int i = 0; i < points.length; i++) {
            label.putInt(id.length, i);
            points[i] = flipSignBit(HashFunction.XXH3_64.number(label.array(), 0, label.capacity()));
        }
        return points;
    }

    /** Flips the sign bit, so that signed comparison gives the unsigned order. */
    public static long flipSignBit(long position) {
        return position ^ Long.MIN_VALUE;
    }

    /** A ring point and the index of its node. */
    public record Point(long position, int node) implements Comparable<Point> {
        @Override
        public int compareTo(Point other) {
            return Long.compare(position, other.position);
        }
    }

    /** Returns the points of all nodes, sorted by position. */
    public static List<Point> sorted(List<Node> nodes) {
        List<Point> points = new ArrayList<>(PER_NODE * nodes.size());
        for (int i = 0; i < nodes.size(); i++) {
            for (long position : of(nodes.get(i))) {
                points.add(new Point(position, i));
            }
        }
        Collections.sort(points);
        return points;
    }
}
