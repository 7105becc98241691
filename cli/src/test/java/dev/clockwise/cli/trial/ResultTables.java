package dev.clockwise.cli.trial;

import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints the results of {@code bench/move} as Markdown tables. */
final class ResultTables {

    private ResultTables() {}

    static <T> double median(List<T> runs, ToDoubleFunction<T> metric) {
        double[] sorted = runs.stream().mapToDouble(metric).sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    static <T> String medianAndRange(List<T> runs, ToDoubleFunction<T> metric) {
        var statistics = runs.stream().mapToDouble(metric).summaryStatistics();
        return formatCell(median(runs, metric)) + " (" + formatCell(statistics.getMin()) + " to "
                + formatCell(statistics.getMax()) + ")";
    }

    static void printHeader(String title, String description, String columns) {
        System.out.println("\n## " + title + "\n\n" + description + "\n\n| " + columns + " |\n|"
                + columns.replaceAll("[^|]+", "---") + "|");
    }

    static void printRow(Object... cells) {
        System.out.println(
                Stream.of(cells).map(ResultTables::formatCell).collect(Collectors.joining(" | ", "| ", " |")));
    }

    static String formatCell(Object value) {
        if (value instanceof Double decimal) {
            return String.format(Locale.ROOT, "%,.2f", decimal);
        }
        return value instanceof Number count ? String.format(Locale.ROOT, "%,d", count.longValue()) : value.toString();
    }
}
