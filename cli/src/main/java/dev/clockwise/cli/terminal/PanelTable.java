package dev.clockwise.cli.terminal;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * A wide table whose columns are grouped into panels. Panels are printed side by side as far as the terminal width
 * allows, and then continue in another table that repeats the row labels. Not thread-safe.
 *
 * @param <R> the row type
 */
public final class PanelTable<R> {

    /** A group of columns that are always printed together. */
    private static final class Panel<R> {
        private final List<String> headings = new ArrayList<>();
        private final List<Function<R, String>> cells = new ArrayList<>();
    }

    private final String heading;
    private final Function<R, String> rowLabel;
    private final List<Panel<R>> panels = new ArrayList<>();

    /** Creates a table with the given row label column. */
    public PanelTable(String heading, Function<R, String> rowLabel) {
        this.heading = heading;
        this.rowLabel = rowLabel;
    }

    /** Starts a new group of columns. */
    public PanelTable<R> startPanel() {
        panels.add(new Panel<>());
        return this;
    }

    /** Adds a column to the current panel. See {@link TextTable#TextTable} for the heading syntax. */
    public PanelTable<R> column(String columnHeading, Function<R, String> cell) {
        Panel<R> panel = panels.get(panels.size() - 1);
        panel.headings.add(columnHeading);
        panel.cells.add(cell);
        return this;
    }

    public void print(List<R> rows, Terminal terminal) {
        List<Panel<R>> group = new ArrayList<>();
        for (Panel<R> panel : panels) {
            List<Panel<R>> wider = new ArrayList<>(group);
            wider.add(panel);
            if (!group.isEmpty() && table(wider, rows).width() > terminal.columns()) {
                table(group, rows).print(terminal);
                terminal.println();
                group.clear();
            }
            group.add(panel);
        }
        table(group, rows).print(terminal);
    }

    private TextTable table(List<Panel<R>> group, List<R> rows) {
        List<String> headings = new ArrayList<>(List.of(heading));
        group.forEach(panel -> headings.addAll(panel.headings));
        TextTable table = new TextTable(headings.toArray(String[]::new));
        for (R row : rows) {
            List<String> cells = new ArrayList<>(List.of(rowLabel.apply(row)));
            group.forEach(panel -> panel.cells.forEach(cell -> cells.add(cell.apply(row))));
            table.addRow(cells.toArray(String[]::new));
        }
        return table;
    }
}
