package dev.clockwise.server.admin.metrics;

import dev.clockwise.server.admin.status.FleetCollector;
import dev.clockwise.server.admin.status.ServedCluster;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.instrumentation.jvm.JvmBufferPoolMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmThreadsMetrics;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * Exposes router, JVM and process metrics to Prometheus. Holds no counters itself; each scrape reads those of the event
 * loops.
 */
public final class RouterMetrics implements MultiCollector {

    private final String version;
    private final List<ServedCluster> clusters;
    private final Map<String, FleetCollector> collectors;

    private final PrometheusRegistry registry = new PrometheusRegistry();

    public RouterMetrics(String version, List<ServedCluster> clusters, Map<String, FleetCollector> collectors) {
        this.collectors = collectors;
        this.version = version;
        this.clusters = clusters;
        registry.register(this);
        JvmMemoryMetrics.builder().register(registry);
        JvmBufferPoolMetrics.builder().register(registry);
        JvmGarbageCollectorMetrics.builder().register(registry);
        JvmThreadsMetrics.builder().register(registry);
        ProcessMetrics.builder().register(registry);
    }

    /** Returns all metrics in the Prometheus text format, version 0.0.4. */
    public String scrape() {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try {
            PrometheusTextFormatWriter.create().write(text, registry.scrape());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString(StandardCharsets.UTF_8);
    }

    @Override
    public MetricSnapshots collect() {
        try {
            return new MetricsScrape(version, ClusterScrape.of(clusters, collectors)).snapshots();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new MetricSnapshots();
        }
    }
}
