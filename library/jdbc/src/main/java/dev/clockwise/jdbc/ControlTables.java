package dev.clockwise.jdbc;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Defines and initializes the control tables of a database. {@code specs/formats/sql-shards-v1.md} specifies them. */
final class ControlTables {

    static final int FORMAT = 1;

    private ControlTables() {}

    /** Returns the statement that creates each control table, by name. */
    static Map<String, String> definitions(Dialect dialect) {
        Map<String, String> tables = new TreeMap<>(Map.of(
                "clockwise_shard",
                "id INT PRIMARY KEY CHECK (id = 1), format INT NOT NULL, fleet_id VARCHAR(36) NOT NULL,"
                        + " shard_id VARCHAR(64) NOT NULL, slot_function VARCHAR(16) NOT NULL, slot_count INT NOT NULL,"
                        + " key_type VARCHAR(16) NOT NULL, generation BIGINT NOT NULL, goal " + dialect.largeTextType()
                        + " NOT NULL, flushes BIGINT NOT NULL",
                "clockwise_slot",
                "slot SMALLINT PRIMARY KEY, state VARCHAR(8) NOT NULL, peer VARCHAR(64) NOT NULL, epoch BIGINT NOT NULL,"
                        + " checksum BIGINT NOT NULL",
                "clockwise_present_slot",
                "slot SMALLINT PRIMARY KEY"));
        tables.replaceAll((name, columns) -> "CREATE TABLE " + name + " (" + columns + ")" + dialect.tableOptions());
        return tables;
    }

    /** Reads the generation of the stored goal, with a locking clause. */
    static long generation(Transaction transaction, String lock) throws SQLException {
        return transaction
                .query("SELECT generation FROM clockwise_shard" + lock, row -> row.getLong(1))
                .get(0);
    }

    /**
     * Writes a row, so that the commit makes everything durable that the transaction has read. MariaDB shows another
     * transaction's changes before its log has been flushed, and a crash can then undo them.
     */
    static void forceFlush(Transaction transaction) throws SQLException {
        transaction.update("UPDATE clockwise_shard SET flushes = flushes + 1");
    }

    /**
     * Makes a database a shard. The foreign keys refuse this if it has a row of a slot that it will not own.
     *
     * @param owners the owner of each slot
     * @throws ConflictException if another process was first
     */
    static void initialize(Database database, String fleetId, SlotFunction function, List<String> owners)
            throws SQLException {
        try (Transaction transaction = database.beginWrite(Duration.ofMinutes(1))) {
            try {
                transaction.update(
                        "INSERT INTO clockwise_shard VALUES (1, ?, ?, ?, ?, ?, ?, 0, '', 0)",
                        FORMAT,
                        fleetId,
                        database.id(),
                        function.kind().name(),
                        function.slotCount(),
                        function.keyType().name());
            } catch (SQLException e) {
                throw Transaction.isConstraintViolation(e)
                        ? new ConflictException(database + " is a shard already", e)
                        : e;
            }
            List<@Nullable Object> values = new ArrayList<>();
            StringJoiner rows = new StringJoiner(",", "INSERT INTO clockwise_slot VALUES ", "");
            for (int slot = 0; slot < owners.size(); slot++) {
                boolean isOwned = owners.get(slot).equals(database.id());
                rows.add("(" + slot + ", '" + (isOwned ? SlotRecord.State.OWNED : SlotRecord.State.AWAY)
                        + "', ?, 0, 0)");
                values.add(owners.get(slot));
            }
            transaction.update(rows.toString(), values.toArray());
            transaction.update("DELETE FROM clockwise_present_slot"
                    + " WHERE slot IN (SELECT slot FROM clockwise_slot WHERE state = 'AWAY')");
            transaction.update("INSERT INTO clockwise_present_slot SELECT slot FROM clockwise_slot"
                    + " WHERE state = 'OWNED' AND slot NOT IN (SELECT slot FROM clockwise_present_slot)");
            transaction.commit();
        }
    }
}
