package dev.clockwise.server.admin.metrics;

import dev.clockwise.inspect.MoveReport;
import dev.clockwise.router.health.Health;
import dev.clockwise.router.internal.error.Reason;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.node.NodeMeter;
import dev.clockwise.router.internal.rejection.RejectionMeter.Series;
import dev.clockwise.router.internal.replication.ReplicationMeter;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.server.admin.status.EventLoopSample;
import dev.clockwise.server.admin.status.FleetCollector;
import dev.clockwise.server.admin.status.NodeCounts;
import dev.clockwise.server.admin.status.NodeSnapshot;
import dev.clockwise.server.admin.status.ReplicaSnapshot;
import dev.clockwise.server.admin.status.ServedCluster;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * A snapshot of one fleet, taken for a metrics scrape.
 *
 * @param loopSamples the sample from each event loop
 * @param nodes the state of each node
 * @param counts the request counters of each node
 * @param hotKeys the hot key statistics
 */
record ClusterScrape(
        ServedCluster cluster,
        RoutingTable table,
        Health health,
        List<EventLoopSample> loopSamples,
        List<NodeSnapshot> nodes,
        List<NodeCounts> counts,
        HotKeyScrape hotKeys,
        Optional<MoveReport> slotMove) {

    /** Takes snapshots of all fleets, querying their event loops concurrently. */
    static List<ClusterScrape> of(List<ServedCluster> clusters, Map<String, FleetCollector> collectors)
            throws InterruptedException {
        List<List<EventLoopSample>> loopSamples = EventLoopSample.collect(
                clusters.stream().map(ServedCluster::fleet).toList());
        List<ClusterScrape> scrapes = new ArrayList<>();
        for (int i = 0; i < clusters.size(); i++) {
            ServedCluster cluster = clusters.get(i);
            Fleet fleet = cluster.fleet();
            RoutingTable table = fleet.table();
            scrapes.add(new ClusterScrape(
                    cluster,
                    table,
                    cluster.monitor().health(),
                    loopSamples.get(i),
                    NodeSnapshot.of(cluster, table, loopSamples.get(i)),
                    NodeCounts.of(fleet),
                    HotKeyScrape.of(cluster),
                    Objects.requireNonNull(collectors.get(cluster.name())).slotMove(table)));
        }
        return scrapes;
    }

    ReplicationMeter replicationMeter() {
        return cluster.router().replicationMeter();
    }

    /** Passes the id and replication state of each replicated node to {@code action}. */
    void forEachReplica(BiConsumer<String, ReplicaSnapshot> action) {
        for (NodeSnapshot state : nodes) {
            ReplicaSnapshot replica = state.replica();
            if (replica != null) {
                action.accept(state.node().id(), replica);
            }
        }
    }

    void emitRejections(MetricFamilies.ValueSink out) {
        for (Series series : cluster.listener().clients().meter().rejections().all()) {
            out.put(series.count(), "reason", series.reason().label(), "command", series.command());
        }
    }

    void emitRejectionWarnings(MetricFamilies.ValueSink out) {
        List<Reason> recent =
                cluster.recentRejections().stream().map(Series::reason).toList();
        Arrays.stream(Reason.values())
                .filter(Reason::isWarning)
                .forEach(reason -> out.put(recent.contains(reason) ? 1 : 0, "reason", reason.label()));
    }

    /** Emits the latency histogram of each node. */
    void emitLatencies(MetricFamilies.HistogramSink out) {
        double[] boundsSeconds = new double[NodeMeter.BUCKETS + 1];
        Arrays.setAll(
                boundsSeconds,
                i -> i < NodeMeter.BUCKETS ? NodeMeter.bucketUpperBoundMicros(i) / 1e6 : Double.POSITIVE_INFINITY);
        for (NodeCounts node : counts) {
            withClusterLabel(out)
                    .put(
                            boundsSeconds.clone(),
                            node.latencyBuckets(),
                            node.totalLatencyNanos() / 1e9,
                            "node",
                            node.node());
        }
    }

    /** Returns a sink that adds the {@code cluster} label to each value. */
    MetricFamilies.ValueSink withClusterLabel(MetricFamilies.ValueSink values) {
        return (value, labels) -> values.put(value, prependClusterLabel(labels));
    }

    /** Returns a sink that adds the {@code cluster} label to each histogram. */
    MetricFamilies.HistogramSink withClusterLabel(MetricFamilies.HistogramSink histograms) {
        return (bounds, counts, sum, labels) -> histograms.put(bounds, counts, sum, prependClusterLabel(labels));
    }

    private String[] prependClusterLabel(String[] labels) {
        String[] allLabels = new String[labels.length + 2];
        allLabels[0] = "cluster";
        allLabels[1] = cluster.name();
        System.arraycopy(labels, 0, allLabels, 2, labels.length);
        return allLabels;
    }
}
