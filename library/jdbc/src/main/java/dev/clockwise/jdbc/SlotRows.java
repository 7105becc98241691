package dev.clockwise.jdbc;

import dev.clockwise.hash.HashFunction;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads, copies and deletes the rows of a batch of slots, in chunks of bounded size. Not thread-safe. */
final class SlotRows {

    /** Even after escaping, a chunk fits the buffer of MariaDB's driver, whose next size is 16 MiB. */
    private static final int MAX_CHUNK_BYTES = 1 << 18;

    /** Stays below the drivers' limit on the parameters of a statement. */
    private static final int MAX_CHUNK_VALUES = 16_000;

    /** The number of rows, and a sum of their hashes, which does not depend on their order. */
    record Checksum(long rows, long sum) {
        static final Checksum EMPTY = new Checksum(0, 0);

        Checksum plus(Checksum other) {
            return new Checksum(rows + other.rows, sum + other.sum);
        }
    }

    @FunctionalInterface
    interface ChunkConsumer {
        void accept(List<@Nullable Object[]> rows) throws SQLException;
    }

    @FunctionalInterface
    interface Step {
        void run() throws SQLException;
    }

    private final Table table;
    private final List<Column> columns;
    private final List<Integer> slots;
    private final int chunkRows;

    SlotRows(Table table, List<Integer> slots, SlotSizes sizes) {
        this.table = table;
        this.slots = slots;
        columns = table.comparedColumns();
        chunkRows = (int) Math.max(
                1, Math.min(MAX_CHUNK_VALUES / columns.size(), MAX_CHUNK_BYTES / (sizes.largestRowBytes(table) + 1)));
    }

    /**
     * Passes the rows to a consumer, and returns their checksum.
     *
     * @param lock whether to lock each row, so that no other transaction can change it afterward
     */
    Checksum read(Transaction transaction, boolean lock, ChunkConsumer consumer) throws SQLException {
        Dialect dialect = transaction.dialect();
        String sql = columns.stream().map(dialect::readExpression).collect(Collectors.joining(", ", "SELECT ", ""))
                + table.fromSlots(dialect, slots)
                + (lock ? " FOR UPDATE" : "");
        Checksum checksum = Checksum.EMPTY;
        try (Transaction.Cursor cursor = transaction.open(sql, chunkRows)) {
            List<@Nullable Object[]> chunk = cursor.next(chunkRows, this::values);
            while (!chunk.isEmpty()) {
                checksum = checksum.plus(new Checksum(
                        chunk.size(), chunk.stream().mapToLong(SlotRows::hash).sum()));
                consumer.accept(chunk);
                chunk = chunk.size() < chunkRows ? List.of() : cursor.next(chunkRows, this::values);
            }
        }
        return checksum;
    }

    private @Nullable Object[] values(ResultSet row) throws SQLException {
        @Nullable Object[] values = new Object[columns.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = columns.get(i).isBinary() ? row.getBytes(i + 1) : row.getString(i + 1);
        }
        return values;
    }

    private static long hash(@Nullable Object[] row) {
        long hash = 0;
        for (Object value : row) {
            byte[] bytes = value instanceof String text ? text.getBytes(StandardCharsets.UTF_8) : (byte[]) value;
            // Mixing after each value makes the sum change when two rows exchange a value.
            hash = (hash + (bytes == null ? 1 : HashFunction.XXH3_64.number(bytes, 0, bytes.length)))
                    * 0x9e3779b97f4a7c15L;
            hash ^= hash >>> 29;
        }
        return hash;
    }

    /** Stops inserts into the slots, whose foreign key checks need these rows. */
    static void lockPresence(Transaction transaction, List<Integer> slots) throws SQLException {
        transaction.query(
                "SELECT slot" + transaction.dialect().fromSlots("clockwise_present_slot", "slot", slots)
                        + " FOR UPDATE",
                row -> row.getInt(1));
    }

    /** Deletes the slots' rows, children first, and then their presence. Returns the number of deleted rows. */
    static long delete(Transaction transaction, Catalog catalog, List<Integer> slots, Step afterTable)
            throws SQLException {
        long rows = 0;
        for (int i = catalog.tables().size() - 1; i >= 0; i--) {
            rows += transaction.update(catalog.tables().get(i).deleteSlots(transaction.dialect(), slots));
            afterTable.run();
        }
        transaction.update(transaction.dialect().deleteSlots("clockwise_present_slot", "slot", slots));
        return rows;
    }
}
