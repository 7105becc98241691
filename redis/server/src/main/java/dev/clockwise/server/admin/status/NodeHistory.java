package dev.clockwise.server.admin.status;

import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.internal.liveness.NodeStatus;
import dev.clockwise.router.internal.node.NodeMeter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the recent command rate, error rate and latency of each node by sampling the router's counters. Thread-safe.
 */
public final class NodeHistory {

    /** The averaging window for current statistics and for each history point. One sample is taken per second. */
    static final int WINDOW_SECONDS = 10;

    /** Number of history points to keep, which covers 15 minutes. */
    static final int MAX_HISTORY_POINTS = 90;

    /**
     * The recent traffic of one node.
     *
     * @param commands the number of keyed commands in the window
     * @param p99Millis an upper bound on the 99th percentile latency; null if there were no replies
     * @param history commands per second, oldest first
     * @param since when the node last went up or down
     */
    public record TrafficStats(
            long commands,
            double rate,
            double errorRate,
            @Nullable Double p99Millis,
            List<Long> history,
            Instant since) {}

    @SuppressWarnings("ArrayRecordComponent") // samples are never compared, so an array component is safe
    private record Sample(long nanos, long commands, long failures, long[] latencyBuckets) {}

    private static final class Series {
        final Deque<Sample> samples = new ArrayDeque<>();
        final Deque<Long> history = new ArrayDeque<>();
        boolean up = true;
        Instant since = Instant.now();
    }

    private final Fleet fleet;
    private final Map<String, Series> seriesByNode = new HashMap<>();
    private long epoch = -1;
    private long sampleCount;

    NodeHistory(Fleet fleet) {
        this.fleet = fleet;
        sample(System.nanoTime());
    }

    synchronized void sample(long nanos) {
        Map<String, NodeCounts> counts =
                NodeCounts.of(fleet).stream().collect(Collectors.toMap(NodeCounts::node, entry -> entry));
        List<NodeStatus> statuses = fleet.statuses();
        Set<String> ids = statuses.stream().map(status -> status.node().id()).collect(Collectors.toSet());
        seriesByNode.keySet().retainAll(ids);
        // Restart the window after a topology change, because earlier samples do not reflect the new shares.
        long currentEpoch = fleet.table().topology().epoch();
        boolean epochChanged = currentEpoch != epoch;
        epoch = currentEpoch;
        boolean addHistoryPoint = ++sampleCount % WINDOW_SECONDS == 0;
        for (NodeStatus status : statuses) {
            Series series = seriesFor(status);
            NodeCounts nodeCounts = counts.getOrDefault(status.node().id(), new NodeCounts("", List.of()));
            Sample sample =
                    new Sample(nanos, nodeCounts.keyedRequests(), nodeCounts.failures(), nodeCounts.latencyBuckets());
            series.samples.add(sample);
            if (addHistoryPoint) {
                series.history.add(Math.round(computeStats(series).rate()));
            }
            while (series.samples.size() > (epochChanged ? 1 : WINDOW_SECONDS + 1)
                    || series.samples.getFirst().commands() > sample.commands()) {
                series.samples.remove();
            }
            if (series.history.size() > MAX_HISTORY_POINTS) {
                series.history.remove();
            }
        }
    }

    private Series seriesFor(NodeStatus status) {
        Series series = seriesByNode.computeIfAbsent(status.node().id(), id -> new Series());
        boolean up = status.state() == NodeState.UP || status.state() == NodeState.DRAINED;
        if (up != series.up) {
            series.up = up;
            series.since = Instant.now();
        }
        return series;
    }

    /** Returns the statistics of a node. The rates are zero right after a topology change. */
    synchronized TrafficStats statsOf(NodeStatus status) {
        Series series = seriesFor(status);
        return epoch == fleet.table().topology().epoch() && !series.samples.isEmpty()
                ? computeStats(series)
                : new TrafficStats(0, 0, 0, null, List.copyOf(series.history), since(series));
    }

    private static Instant since(Series series) {
        return series.since.truncatedTo(ChronoUnit.SECONDS);
    }

    private static TrafficStats computeStats(Series series) {
        Sample first = series.samples.getFirst();
        Sample last = series.samples.getLast();
        double seconds = Math.max(1, last.nanos() - first.nanos()) / 1e9;
        long commands = Math.max(0, last.commands() - first.commands());
        return new TrafficStats(
                commands,
                commands / seconds,
                Math.max(0, last.failures() - first.failures()) / seconds,
                p99Millis(first.latencyBuckets(), last.latencyBuckets()),
                List.copyOf(series.history),
                since(series));
    }

    private static @Nullable Double p99Millis(long[] before, long[] after) {
        long total = 0;
        for (int i = 0; i < after.length; i++) {
            total += after[i] - before[i];
        }
        long cumulative = 0;
        for (int i = 0; i < after.length && total > 0; i++) {
            cumulative += after[i] - before[i];
            if (100 * cumulative >= 99 * total) {
                return NodeMeter.bucketUpperBoundMicros(i) / 1e3;
            }
        }
        return null;
    }
}
