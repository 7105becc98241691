package dev.clockwise.cli.terminal;

import dev.clockwise.topology.json.Json;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Rows of cells under headings, columns aligned: numbers to the right, text to the left. Not thread-safe.
 */
public final class Table {

    private static final int WIDEST_CELL = 40;
    private static final int GAP = 2;

    private final List<String> headings;
    private final List<List<String>> rows = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /** A heading that starts with {@code >} is aligned to the right. A last column without a heading holds bars. */
    public Table(String... headings) {
        this.headings = List.of(headings);
    }

    /** Adds a row. Its cells are escaped here, because that changes their width. */
    public void row(String... cells) {
        rows.add(Stream.of(cells).map(Wording::plain).toList());
    }

    /** Adds a line below the rows, unless it is empty. */
    public Table note(String note) {
        if (!note.isEmpty()) {
            notes.add(note);
        }
        return this;
    }

    /** Writes the table for a page, as fields of the object that is open. Bars have no heading and are left out. */
    public void write(Json json) {
        List<Integer> columns = IntStream.range(0, headings.size())
                .filter(c -> !heading(c).isEmpty())
                .boxed()
                .toList();
        json.objects(
                        "columns",
                        columns,
                        c -> json.text("heading", heading(c))
                                .flag("right", isRight(c))
                                .array("cells", rows, row -> json.text(row.get(c))))
                .array("notes", notes, json::text);
    }

    /** How many characters the widest line takes. */
    int width() {
        return IntStream.of(widths()).map(width -> width + GAP).sum() - GAP;
    }

    public void print(Terminal terminal) {
        int columns = headings.size();
        int[] widths = widths();
        List<String> names = new ArrayList<>();
        for (int c = 0; c < columns; c++) {
            names.add(heading(c));
        }
        terminal.line(Styled.dim(line(names, widths)));
        for (List<String> row : rows) {
            String line = line(row, widths);
            String bar = heading(columns - 1).isEmpty() ? row.get(columns - 1) : "";
            terminal.line(line.substring(0, line.length() - bar.length()), Styled.bar(bar));
        }
        notes.forEach(terminal::line);
    }

    private int[] widths() {
        int columns = headings.size();
        int[] widths = new int[columns];
        for (int c = 0; c < columns; c++) {
            widths[c] = width(heading(c));
            for (List<String> row : rows) {
                widths[c] = Math.max(widths[c], Math.min(WIDEST_CELL, width(row.get(c))));
            }
        }
        return widths;
    }

    private String heading(int column) {
        return isRight(column) ? headings.get(column).substring(1) : headings.get(column);
    }

    private boolean isRight(int column) {
        return headings.get(column).startsWith(">");
    }

    private String line(List<String> cells, int[] widths) {
        StringBuilder line = new StringBuilder();
        for (int c = 0; c < cells.size(); c++) {
            boolean last = c == cells.size() - 1;
            String cell = last ? cells.get(c) : Wording.cut(cells.get(c), Math.max(widths[c], 1));
            String pad = " ".repeat(Math.max(0, widths[c] - width(cell)));
            line.append(isRight(c) ? pad + cell : last ? cell : cell + pad);
            line.append(last ? "" : " ".repeat(GAP));
        }
        return line.toString().stripTrailing();
    }

    private static int width(String text) {
        return text.codePointCount(0, text.length());
    }
}
