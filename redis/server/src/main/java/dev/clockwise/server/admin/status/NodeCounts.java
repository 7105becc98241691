package dev.clockwise.server.admin.status;

import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.node.NodeMeter;
import dev.clockwise.router.internal.node.NodeMeter.Outcome;
import dev.clockwise.wire.internal.command.CommandKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * The request counters of one node, summed over all event loops.
 *
 * @param node the node id
 * @param meters the node's meter from each event loop
 */
public record NodeCounts(String node, List<NodeMeter> meters) {

    /** Returns the counters of each node, sorted by id. */
    public static List<NodeCounts> of(Fleet fleet) {
        SortedMap<String, List<NodeMeter>> byNode = new TreeMap<>();
        for (FleetLoop loop : fleet.loops()) {
            for (NodeMeter meter : loop.meters()) {
                byNode.computeIfAbsent(meter.nodeId(), id -> new ArrayList<>()).add(meter);
            }
        }
        return byNode.entrySet().stream()
                .map(entry -> new NodeCounts(entry.getKey(), entry.getValue()))
                .toList();
    }

    public long requests(CommandKind kind, Outcome outcome) {
        return sum(meter -> meter.calls(kind, outcome));
    }

    /** Returns the number of requests routed to this node by key, regardless of outcome. */
    public long keyedRequests() {
        long total = 0;
        for (CommandKind kind : EnumSet.complementOf(EnumSet.of(CommandKind.KEYLESS))) {
            for (Outcome outcome : Outcome.values()) {
                total += requests(kind, outcome);
            }
        }
        return total;
    }

    /** Returns the number of requests that got an error or no reply. */
    long failures() {
        long total = 0;
        for (CommandKind kind : CommandKind.values()) {
            for (Outcome outcome : EnumSet.complementOf(EnumSet.of(Outcome.ANSWERED))) {
                total += requests(kind, outcome);
            }
        }
        return total;
    }

    /** Returns the number of replies in each latency bucket. */
    public long[] latencyBuckets() {
        long[] counts = new long[NodeMeter.BUCKETS + 1];
        Arrays.setAll(counts, bucket -> sum(meter -> meter.bucketCount(bucket)));
        return counts;
    }

    public long sentBytes() {
        return sum(NodeMeter::sentBytes);
    }

    public long receivedBytes() {
        return sum(NodeMeter::receivedBytes);
    }

    public long totalLatencyNanos() {
        return sum(NodeMeter::totalLatencyNanos);
    }

    private long sum(ToLongFunction<NodeMeter> counter) {
        long total = 0;
        for (NodeMeter meter : meters) { // a stream would cost more than the sum, for each counter of each node
            total += counter.applyAsLong(meter);
        }
        return total;
    }
}
