package dev.clockwise.cli.keys;

import java.util.List;

/** The separator between the key and the owner in a row of an owners file. */
enum OwnerRowFormat {
    TSV('\t', "a tab"),
    CSV(',', "a comma"),
    /** CSV as spreadsheets save it where the comma is the decimal separator. */
    SEMICOLON_CSV(';', "a semicolon");

    private final char separator;
    private final String description;

    OwnerRowFormat(char separator, String description) {
        this.separator = separator;
        this.description = description;
    }

    /** Returns TSV if any line has tab-separated cells, and otherwise the format that finds two cells in more lines. */
    static OwnerRowFormat of(List<String> lines) {
        if (TSV.countRows(lines) > 0 || lines.stream().noneMatch(line -> line.contains(",") || line.contains(";"))) {
            return TSV;
        }
        return SEMICOLON_CSV.countRows(lines) >= Math.max(1, CSV.countRows(lines)) ? SEMICOLON_CSV : CSV;
    }

    private long countRows(List<String> lines) {
        return lines.stream().filter(line -> split(line).size() == 2).count();
    }

    /** Returns the key and the owner without their quotes, or else the line as one cell. Ignores empty last columns. */
    List<String> split(String line) {
        int end = line.length();
        while (end > 0 && line.charAt(end - 1) == separator) {
            end--;
        }
        String row = line.substring(0, end);
        if (this == TSV) {
            // Programs write quotes as part of a key. A spreadsheet that quotes all text also quotes the owner.
            List<String> cells = splitAtLastTab(row);
            return cells.size() == 2 && isQuoted(cells.get(1).strip())
                    ? List.of(unquote(cells.get(0)), unquote(cells.get(1).strip()))
                    : cells;
        }
        int keyEnd = endOfCell(row, 0);
        return keyEnd < end && endOfCell(row, keyEnd + 1) == end
                ? List.of(
                        unquote(row.substring(0, keyEnd)),
                        unquote(row.substring(keyEnd + 1).strip()))
                : List.of(row);
    }

    static List<String> splitAtLastTab(String line) {
        int tab = line.lastIndexOf('\t');
        return tab < 0 ? List.of(line) : List.of(line.substring(0, tab), line.substring(tab + 1));
    }

    /** Returns the index of the next separator outside quotes, the row's length, or more if a quote is not closed. */
    private int endOfCell(String row, int start) {
        boolean mayQuote = row.startsWith("\"", start) || row.startsWith(" \"", start);
        boolean inQuotes = false;
        for (int i = start; i < row.length(); i++) {
            inQuotes ^= mayQuote && row.charAt(i) == '"';
            if (!inQuotes && row.charAt(i) == separator) {
                return i;
            }
        }
        return row.length() + (inQuotes ? 1 : 0);
    }

    private static boolean isQuoted(String cell) {
        return cell.length() > 1 && cell.startsWith("\"") && cell.endsWith("\"");
    }

    private static String unquote(String cell) {
        return isQuoted(cell) ? cell.substring(1, cell.length() - 1).replace("\"\"", "\"") : cell;
    }

    @Override
    public String toString() {
        return description;
    }
}
