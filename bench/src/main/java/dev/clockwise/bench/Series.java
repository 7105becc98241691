package dev.clockwise.bench;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** Collects measurements and summarizes them as mean, percentile and extreme value. Not thread-safe. */
public final class Series {

    private final List<Double> values = new ArrayList<>();

    public void add(double value) {
        values.add(value);
    }

    public double median() {
        List<Double> sorted = values.stream().sorted().toList();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }

    public double min() {
        return Collections.min(values);
    }

    public double max() {
        return Collections.max(values);
    }

    /** Returns the ratio of each measurement to the one at the same position in another series. */
    public Series dividedBy(Series baseline) {
        Series ratios = new Series();
        for (int i = 0; i < values.size(); i++) {
            ratios.add(values.get(i) / baseline.values.get(i));
        }
        return ratios;
    }

    double mean() {
        return values.stream().mapToDouble(Double::doubleValue).average().orElse(0);
    }

    /** Formats the mean, 95th percentile and maximum. */
    String summarizeUpperTail() {
        return format(95, values.size() - 1);
    }

    /** Formats the mean, 5th percentile and minimum. */
    String summarizeLowerTail() {
        return format(5, 0);
    }

    private String format(int percentile, int worstIndex) {
        if (values.isEmpty()) {
            return "-";
        }
        List<Double> sorted = values.stream().sorted().toList();
        double percentileValue = sorted.get(Math.min(sorted.size() - 1, sorted.size() * percentile / 100));
        return String.format(Locale.ROOT, "%.4f / %.4f / %.4f", mean(), percentileValue, sorted.get(worstIndex));
    }

    @Override
    public String toString() {
        return summarizeUpperTail();
    }
}
