package dev.clockwise.server.admin;

import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.node.NodeMeter;
import dev.clockwise.router.node.NodeMeter.Outcome;
import dev.clockwise.wire.command.CommandKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * What all event loops together counted of a node's calls.
 *
 * @param node the node's id
 * @param meters that of each loop
 */
record NodeCounts(String node, List<NodeMeter> meters) {

    private static final double[] BOUNDS = bounds();

    private static double[] bounds() {
        double[] bounds = new double[NodeMeter.BUCKETS + 1];
        for (int i = 0; i < NodeMeter.BUCKETS; i++) {
            bounds[i] = NodeMeter.bound(i) / 1e6;
        }
        bounds[NodeMeter.BUCKETS] = Double.POSITIVE_INFINITY;
        return bounds;
    }

    /** The counts of a router, by node. */
    static List<NodeCounts> of(Fleet fleet) {
        SortedMap<String, List<NodeMeter>> byNode = new TreeMap<>();
        for (FleetLoop loop : fleet.loops()) {
            for (NodeMeter meter : loop.meters()) {
                byNode.computeIfAbsent(meter.node(), any -> new ArrayList<>()).add(meter);
            }
        }
        return byNode.entrySet().stream()
                .map(each -> new NodeCounts(each.getKey(), each.getValue()))
                .toList();
    }

    long calls(CommandKind kind, Outcome outcome) {
        return sum(meter -> meter.calls(kind, outcome));
    }

    /** The calls that came to this node because of a key, whatever became of them. */
    long callsWithKeys() {
        long calls = 0;
        for (CommandKind kind : EnumSet.complementOf(EnumSet.of(CommandKind.KEYLESS))) {
            for (Outcome outcome : Outcome.values()) {
                calls += calls(kind, outcome);
            }
        }
        return calls;
    }

    /** The calls that got an error or no reply. */
    long failures() {
        long calls = 0;
        for (CommandKind kind : CommandKind.values()) {
            for (Outcome outcome : EnumSet.complementOf(EnumSet.of(Outcome.ANSWERED))) {
                calls += calls(kind, outcome);
            }
        }
        return calls;
    }

    /** How many replies fell into each bucket of times. */
    long[] replies() {
        long[] counts = new long[NodeMeter.BUCKETS + 1];
        Arrays.setAll(counts, bucket -> sum(meter -> meter.replies(bucket)));
        return counts;
    }

    long sentBytes() {
        return sum(NodeMeter::sentBytes);
    }

    long receivedBytes() {
        return sum(NodeMeter::receivedBytes);
    }

    void times(Family.Histograms histograms) {
        histograms.put(BOUNDS.clone(), replies(), sum(NodeMeter::nanos) / 1e9, "node", node);
    }

    private long sum(ToLongFunction<NodeMeter> number) {
        return meters.stream().mapToLong(number).sum();
    }
}
