package dev.clockwise.jdbc;

import java.sql.SQLException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** How much data some slots have, and how long their handover is expected to take. Not thread-safe. */
final class SlotSizes {

    /* Typical rates for copying, comparing and deleting. A handover also enforces the pause limit as it runs. */
    private static final long NANOS_PER_ROW = 40_000;
    private static final long NANOS_PER_BYTE = 40;

    /** The rows of one table in one slot. The byte counts leave out small columns. */
    private record Size(int slot, long rows, long bytes, long largestRowBytes) {}

    private final BitSet measured = new BitSet();
    private final long[] rows = new long[SlotFunction.MAX_SLOTS];
    private final long[] nanos = new long[SlotFunction.MAX_SLOTS];
    private final Map<String, Long> largestRowBytes = new HashMap<>();

    /** Counts a table's rows in each slot that has some. */
    static Map<Integer, Long> countRows(Transaction transaction, String table) throws SQLException {
        return transaction.queryMap(
                "SELECT clockwise_slot, COUNT(*) FROM " + transaction.dialect().quoteTable(table)
                        + " GROUP BY clockwise_slot",
                row -> row.getInt(1),
                row -> row.getLong(2));
    }

    boolean isMeasured(int slot) {
        return measured.get(slot);
    }

    void measure(Transaction transaction, Catalog catalog, List<Integer> slots) throws SQLException {
        Dialect dialect = transaction.dialect();
        for (Table table : catalog.tables()) {
            String bytes = table.comparedColumns().stream()
                    .filter(Column::canBeLarge)
                    .map(column -> " + COALESCE(OCTET_LENGTH(" + dialect.readExpression(column) + "), 0)")
                    .collect(Collectors.joining("", "0", ""));
            String sql = "SELECT clockwise_slot, COUNT(*), SUM(" + bytes + "), MAX(" + bytes + ")"
                    + table.fromSlots(dialect, slots) + " GROUP BY clockwise_slot";
            for (Size size : transaction.query(
                    sql, row -> new Size(row.getInt(1), row.getLong(2), row.getLong(3), row.getLong(4)))) {
                rows[size.slot()] += size.rows();
                nanos[size.slot()] += size.rows() * NANOS_PER_ROW + size.bytes() * NANOS_PER_BYTE;
                largestRowBytes.merge(table.name(), size.largestRowBytes(), Math::max);
            }
        }
        slots.forEach(measured::set);
    }

    long rows(int slot) {
        return rows[slot];
    }

    long expectedNanos(int slot) {
        return nanos[slot];
    }

    long largestRowBytes(Table table) {
        return largestRowBytes.getOrDefault(table.name(), 0L);
    }
}
