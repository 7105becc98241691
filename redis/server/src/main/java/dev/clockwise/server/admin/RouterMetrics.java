package dev.clockwise.server.admin;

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
import java.util.Map;

/**
 * Exposes router, JVM and process metrics to Prometheus. Holds no counters itself; each scrape reads those of the event
 * loops.
 */
final class RouterMetrics implements MultiCollector {

    private final AdminContext context;
    private final Map<String, FleetCollector> collectors;

    private final PrometheusRegistry registry = new PrometheusRegistry();

    RouterMetrics(AdminContext context, Map<String, FleetCollector> collectors) {
        this.collectors = collectors;
        this.context = context;
        registry.register(this);
        JvmMemoryMetrics.builder().register(registry);
        JvmBufferPoolMetrics.builder().register(registry);
        JvmGarbageCollectorMetrics.builder().register(registry);
        JvmThreadsMetrics.builder().register(registry);
        ProcessMetrics.builder().register(registry);
    }

    /** Returns all metrics in the Prometheus text format, version 0.0.4. */
    String scrape() {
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
            return new MetricsScrape(context.version(), ClusterScrape.of(context.clusters(), collectors)).snapshots();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new MetricSnapshots();
        }
    }
}
