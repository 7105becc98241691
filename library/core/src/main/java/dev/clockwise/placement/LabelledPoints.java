package dev.clockwise.placement;

import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.RefusedNodeException;
import dev.clockwise.Topology;
import dev.clockwise.hash.PositionHash;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Points made from labels: the label of a node's {@code i}th point is hashed, and one digest gives one point or
 * several.
 *
 * @param hash how a label becomes the first of its points
 * @param perLabel how many points one label gives, by consecutive cuts of its digest
 * @param label how labels are spelled
 * @param points how many points a unit of weight has, or a node on average, as {@code count} says
 * @param count how weights become numbers of points
 */
record LabelledPoints(PositionHash hash, int perLabel, LabelTemplate label, int points, PointCount count)
        implements PointRule {

    /** So many labels are written, then hashed. */
    private static final int LABELS_AHEAD = 16;

    private static final LabelTemplate NATIVE_LABEL = LabelTemplate.parse("{id}{i:le32}");

    LabelledPoints {
        RingRule.requireCount("points", points);
        int room = (hash.function().digestBytes() - hash.cut().offset())
                / hash.cut().bytes();
        if (perLabel < 1 || perLabel > room) {
            throw new IllegalArgumentException("pointsPerLabel must be from 1 to " + room + ", as many cuts of "
                    + hash.cut().bytes() + " bytes as a digest of " + hash.function() + " has (was " + perLabel + ")");
        }
        if (!label.isNumbered() && points > perLabel) {
            throw new IllegalArgumentException(
                    "points must be at most pointsPerLabel (" + perLabel + ") where the label \"" + label
                            + "\" has no {i}, or a node's points coincide (was " + points + ")");
        }
    }

    /** The labels of the native ring under a hash. */
    static LabelledPoints of(PositionHash hash) {
        return new LabelledPoints(hash, 1, NATIVE_LABEL, RingRule.DEFAULT_POINTS, WeightCount.PER_WEIGHT);
    }

    /** These points with the space and the sign of a key hash. */
    LabelledPoints inSpaceOf(PositionHash keys) {
        PositionHash moved = PositionHash.of(hash.function(), hash.cut(), keys.space());
        return new LabelledPoints(moved.withSigned(keys.isSigned()), perLabel, label, points, count);
    }

    /** What fingerprints cover; the usual count is left out, as it was before there were others. */
    @Override
    public String canonical() {
        return "points=" + points + " label=" + label + " hash=" + hash + " per-label=" + perLabel
                + (count == WeightCount.PER_WEIGHT ? "" : " count=" + count);
    }

    @Override
    public Maker maker(Topology topology) {
        List<Node> active = topology.nodes().stream().filter(Node::isActive).toList();
        BigDecimal total = active.stream().map(Node::weight).reduce(BigDecimal.ZERO, BigDecimal::add);
        return new LabelMaker(label.speller(topology), new PointCount.Totals(points, perLabel, total, active.size()));
    }

    /** Makes points from labels, which it spells one after the other. */
    private final class LabelMaker implements Maker {
        private final LabelTemplate.Speller speller;
        private final PointCount.Totals totals;
        private final Map<BigDecimal, Long> counts = new HashMap<>();

        LabelMaker(LabelTemplate.Speller speller, PointCount.Totals totals) {
            this.speller = speller;
            this.totals = totals;
        }

        @Override
        public long count(Node node) {
            long points = counts.computeIfAbsent(node.weight(), weight -> count.of(totals, weight));
            if (label.canLack()) {
                LabelWriter unused = speller.writer(node, 1); // refuses a node that lacks what it asks for
            }
            if (points > perLabel && !label.isNumbered()) {
                throw new RefusedNodeException(
                        node,
                        RefusedNodeException.WEIGHT,
                        "node " + node.quotedId() + " would have " + points
                                + " points in one place, for the label \"" + label
                                + "\" has no {i}: number the labels, or lower its weight; nothing was built");
            }
            return points;
        }

        @Override
        public void make(Node node, int points, Consumer<Position> into) {
            LabelWriter writer = speller.writer(node, LABELS_AHEAD);
            int labels = (points + perLabel - 1) / perLabel;
            int[] lengths = new int[LABELS_AHEAD];
            for (int from = 0; from < labels; from += LABELS_AHEAD) {
                int to = Math.min(labels, from + LABELS_AHEAD);
                for (int i = from; i < to; i++) {
                    lengths[i - from] = writer.write(i, i - from);
                }
                for (int i = from; i < to; i++) {
                    int done = i * perLabel;
                    int cuts = Math.min(perLabel, points - done);
                    int start = writer.start(i - from);
                    hash.positions(writer.bytes(), start, lengths[i - from], cuts, into);
                }
            }
        }

        @Override
        public String name(Node node, int index) {
            String text = speller.display(node, index / perLabel);
            return perLabel == 1 ? text : text + " cut " + index % perLabel;
        }
    }
}
