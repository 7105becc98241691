package dev.clockwise.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The contents of one shard's {@link ControlTables}, as they were read. */
record ShardRecord(String fleetId, SlotFunction function, Goal goal, List<SlotRecord> slots) {

    /** The SQL states for a table that does not exist. */
    private static final Set<String> NO_TABLE = Set.of("42P01", "42S02", "42S03", "42S04");

    /** Reads a database's record, and checks its shard ID. Returns empty if the database is not a shard. */
    static Optional<ShardRecord> read(Database database) throws SQLException {
        try (Transaction transaction = database.beginRead()) {
            List<Integer> formats = transaction.query("SELECT format FROM clockwise_shard", row -> row.getInt(1));
            if (formats.isEmpty()) {
                return Optional.empty();
            }
            if (formats.get(0) != ControlTables.FORMAT) {
                throw new ShardingException(database + " has control tables of format " + formats.get(0)
                        + ", but this release reads format " + ControlTables.FORMAT + ": upgrade clockwise-jdbc");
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
}
