package dev.clockwise.cli.trial;

import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints the results of {@code bench/move} as Markdown tables. */
final class ResultTables {

    private ResultTables() {}

    static <T> double median(List<T> runs, ToDoubleFunction<T> figure) {
        double[] all = runs.stream().mapToDouble(figure).sorted().toArray();
        return (all[(all.length - 1) / 2] + all[all.length / 2]) / 2;
    }

    static <T> String spread(List<T> runs, ToDoubleFunction<T> figure) {
        var all = runs.stream().mapToDouble(figure).summaryStatistics();
        return cell(median(runs, figure)) + " (" + cell(all.getMin()) + " to " + cell(all.getMax()) + ")";
    }

    static void head(String title, String text, String columns) {
        System.out.println("\n## " + title + "\n\n" + text + "\n\n| " + columns + " |\n|"
                + columns.replaceAll("[^|]+", "---") + "|");
    }

    static void row(Object... cells) {
        System.out.println(Stream.of(cells).map(ResultTables::cell).collect(Collectors.joining(" | ", "| ", " |")));
    }

    static String cell(Object value) {
        if (value instanceof Double figure) {
            return String.format(Locale.ROOT, "%,.2f", figure);
        }
        return value instanceof Number count ? String.format(Locale.ROOT, "%,d", count.longValue()) : value.toString();
    }
}
