package dev.clockwise.server.admin.metrics;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.function.Consumer;

/** Factory methods for Prometheus metric families. */
final class MetricFamilies {

    private MetricFamilies() {}

    /** Receives samples. Labels are passed as alternating names and values. */
    interface ValueSink {

        /** Adds a sample. */
        void put(double value, String... labels);

        /** Adds an integer sample, which is exact up to 2^53. */
        default void put(long value, String... labels) {
            put((double) value, labels);
        }
    }

    /** Receives histogram samples. */
    interface HistogramSink {

        /** Adds a histogram. The last bucket is unbounded, and {@code sum} is the sum of all observations. */
        void put(double[] bounds, long[] counts, double sum, String... labels);
    }

    /** Builds a gauge. */
    static GaugeSnapshot gauge(String name, String help, Consumer<ValueSink> values) {
        GaugeSnapshot.Builder family = GaugeSnapshot.builder().name(name).help(help);
        values.accept((value, labels) -> family.dataPoint(GaugeDataPointSnapshot.builder()
                .value(value)
                .labels(Labels.of(labels))
                .build()));
        return family.build();
    }

    /** Builds a counter. The exposed name gets the suffix {@code _total}. */
    static CounterSnapshot counter(String name, String help, Consumer<ValueSink> values) {
        CounterSnapshot.Builder family = CounterSnapshot.builder().name(name).help(help);
        values.accept((value, labels) -> family.dataPoint(CounterDataPointSnapshot.builder()
                .value(value)
                .labels(Labels.of(labels))
                .build()));
        return family.build();
    }

    /** Builds a histogram. */
    static HistogramSnapshot histogram(String name, String help, Consumer<HistogramSink> histograms) {
        HistogramSnapshot.Builder family =
                HistogramSnapshot.builder().name(name).help(help);
        histograms.accept((bounds, counts, sum, labels) -> family.dataPoint(HistogramDataPointSnapshot.builder()
                .classicHistogramBuckets(ClassicHistogramBuckets.of(bounds, counts))
                .sum(sum)
                .labels(Labels.of(labels))
                .build()));
        return family.build();
    }
}
