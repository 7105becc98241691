package dev.clockwise.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Collects measurements and summarizes them as mean, percentile and extreme value. Not thread-safe. */
final class Series {

    private final List<Double> values = new ArrayList<>();

    void add(double value) {
        values.add(value);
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
