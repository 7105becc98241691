package dev.clockwise.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The control tables of one shard, as they were read. {@code docs/formats/sql-shards-v1.md} specifies them. */
record ShardRecord(String fleetId, SlotFunction function, Goal goal, List<SlotRecord> slots) {

    private static final int FORMAT = 1;

    /** The SQL states for a table that does not exist. */
    private static final Set<String> NO_TABLE = Set.of("42P01", "42S02", "42S03", "42S04");

    /** Returns the statement that creates each control table, by name. */
    static Map<String, String> tableDefinitions(Dialect dialect) {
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

    /** Reads a database's record, and checks its shard ID. Returns empty if the database is not a shard. */
    static Optional<ShardRecord> read(Database database) throws SQLException {
        try (Transaction transaction = database.beginRead()) {
            List<Integer> formats = transaction.query("SELECT format FROM clockwise_shard", row -> row.getInt(1));
            if (formats.isEmpty()) {
                return Optional.empty();
            }
            if (formats.get(0) != FORMAT) {
                throw new ShardingException(database + " has control tables of format " + formats.get(0)
                        + ", but this release reads format " + FORMAT + ": upgrade clockwise-jdbc");
            }
            return Optional.of(read(transaction));
        } catch (SQLException e) {
            if (NO_TABLE.contains(String.valueOf(e.getSQLState()))) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static ShardRecord read(Transaction transaction) throws SQLException {
        Database database = transaction.database();
        // The goal is read first, so that the slots are not from before it was stored.
        String sql =
                "SELECT shard_id, fleet_id, slot_function, slot_count, key_type, generation, goal FROM clockwise_shard";
        Map.Entry<String, ShardRecord> stored = transaction
                .query(sql, row -> Map.entry(row.getString(1), withoutSlots(row)))
                .get(0);
        requireId(database, stored.getKey());
        ShardRecord shard = stored.getValue();
        // Most records are equal, and a large fleet has millions.
        Map<SlotRecord, SlotRecord> distinct = new HashMap<>();
        List<SlotRecord> slots = transaction.query(
                SlotRecord.SELECT + " ORDER BY slot",
                row -> distinct.computeIfAbsent(SlotRecord.of(row), first -> first));
        if (slots.size() != shard.function.slotCount()) {
            throw new ShardingException(database + ": clockwise_slot has " + slots.size() + " rows, but there are "
                    + shard.function.slotCount() + " slots: restore the whole database");
        }
        return new ShardRecord(shard.fleetId, shard.function, shard.goal, slots);
    }

    private static ShardRecord withoutSlots(ResultSet row) throws SQLException {
        SlotFunction function = new SlotFunction(
                SlotFunction.Kind.valueOf(row.getString(3)), row.getInt(4), KeyType.valueOf(row.getString(5)));
        String owners = row.getString(7);
        Goal goal = new Goal(row.getLong(6), owners.isEmpty() ? List.of() : List.of(owners.split(",", -1)));
        return new ShardRecord(row.getString(2), function, goal, List.of());
    }

    static void requireId(Database database, String storedId) throws ShardingException {
        if (!storedId.equals(database.id())) {
            throw new ShardingException("the DataSource of " + database + " leads to the shard " + storedId
                    + ", or to a copy of it: correct the configuration, and use an empty database for a new shard");
        }
    }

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
    static void create(Database database, String fleetId, SlotFunction function, List<String> owners)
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
