package dev.clockwise.cli.terminal;

import dev.clockwise.topology.internal.text.Formatting;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A text table with headings and aligned columns. Not thread-safe. */
public final class TextTable {

    private static final int MAX_COLUMN_WIDTH = 40;
    private static final int COLUMN_GAP = 2;

    /** East Asian characters other than their halfwidth forms, and emoji. They occupy two cells. */
    private static final Pattern WIDE = Pattern.compile("[\\p{IsHan}\\p{IsHangul}\\x{3000}-\\x{33ff}\\x{ff01}-\\x{ff60}"
            + "\\x{ffe0}-\\x{ffe6}\\x{1f300}-\\x{1faff}&&[^\\x{ff61}-\\x{ffdc}\\p{Mn}]]");

    private static final Pattern COMBINING = Pattern.compile("[\\p{Mn}\\p{Me}]");
    private static final char FIRST_COMBINING_MARK = 0x300;

    private final List<String> headings;
    private final List<List<String>> rows = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /**
     * Creates a table. Prefix a heading with {@code >} to right-align its column. If the last heading is empty, that
     * column is styled as a bar chart.
     */
    public TextTable(String... headings) {
        this.headings = List.of(headings);
    }

    /** Adds a row. Cells are escaped now, because escaping affects the column widths. */
    public void addRow(String... cells) {
        rows.add(Stream.of(cells).map(Formatting::escape).toList());
    }

    /** Adds a line below the table. Empty notes are ignored. */
    public TextTable addNote(String note) {
        if (!note.isEmpty()) {
            notes.add(note);
        }
        return this;
    }

    private record TableJson(String title, List<ColumnJson> columns, List<String> notes) {}

    private record ColumnJson(String heading, boolean right, List<String> cells) {}

    /** Returns the table for the HTML report, without the bar column. */
    public Record toJson(String title) {
        List<ColumnJson> columns = IntStream.range(0, headings.size())
                .filter(c -> !heading(c).isEmpty())
                .mapToObj(c -> new ColumnJson(
                        heading(c),
                        isRightAligned(c),
                        rows.stream().map(row -> row.get(c)).toList()))
                .toList();
        return new TableJson(title, columns, notes);
    }

    /** Returns the total width in terminal cells. */
    int width() {
        return IntStream.of(widths()).map(width -> width + COLUMN_GAP).sum() - COLUMN_GAP;
    }

    public void print(Terminal terminal) {
        int columns = headings.size();
        int[] widths = widths();
        List<String> names = new ArrayList<>();
        for (int c = 0; c < columns; c++) {
            names.add(heading(c));
        }
        terminal.println(Styled.dim(formatRow(names, widths)));
        for (List<String> row : rows) {
            String line = formatRow(row, widths);
            String bar = heading(columns - 1).isEmpty() ? row.get(columns - 1) : "";
            terminal.println(line.substring(0, line.length() - bar.length()), Styled.bar(bar));
        }
        notes.forEach(terminal::println);
    }

    private int[] widths() {
        int columns = headings.size();
        int[] widths = new int[columns];
        for (int c = 0; c < columns; c++) {
            widths[c] = width(heading(c));
            for (List<String> row : rows) {
                widths[c] = Math.max(widths[c], Math.min(MAX_COLUMN_WIDTH, width(row.get(c))));
            }
        }
        return widths;
    }

    private String heading(int column) {
        return isRightAligned(column) ? headings.get(column).substring(1) : headings.get(column);
    }

    private boolean isRightAligned(int column) {
        return headings.get(column).startsWith(">");
    }

    private String formatRow(List<String> cells, int[] widths) {
        StringBuilder line = new StringBuilder();
        for (int c = 0; c < cells.size(); c++) {
            boolean last = c == cells.size() - 1;
            String cell = last ? cells.get(c) : truncate(cells.get(c), Math.max(widths[c], 1));
            String pad = " ".repeat(Math.max(0, widths[c] - width(cell)));
            line.append(isRightAligned(c) ? pad + cell : last ? cell : cell + pad);
            line.append(last ? "" : " ".repeat(COLUMN_GAP));
        }
        return line.toString().stripTrailing();
    }

    /** Shortens text to the given number of terminal cells, ending it with an ellipsis. */
    private static String truncate(String text, int maxWidth) {
        String shortened = Formatting.truncate(text, maxWidth);
        for (int length = maxWidth - 1; width(shortened) > maxWidth; length--) {
            shortened = Formatting.truncate(text, length);
        }
        return shortened;
    }

    /** Returns the number of terminal cells that the text occupies. */
    public static int width(String text) {
        int width = text.codePointCount(0, text.length());
        return text.chars().allMatch(c -> c < FIRST_COMBINING_MARK)
                ? width
                : width
                        + (int) (WIDE.matcher(text).results().count()
                                - COMBINING.matcher(text).results().count());
    }
}
