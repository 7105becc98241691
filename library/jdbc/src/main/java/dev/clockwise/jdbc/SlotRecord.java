package dev.clockwise.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What one database records about a slot: a row of {@code clockwise_slot}.
 *
 * @param peer this shard if it owns the slot, the source if the slot is incoming, and otherwise the last known owner
 * @param epoch rises with each attempt to hand the slot over
 * @param checksum of all rows of the handover if the slot is incoming, and otherwise 0
 */
record SlotRecord(State state, String peer, long epoch, long checksum) {

    static final String SELECT = "SELECT slot, state, peer, epoch, checksum FROM clockwise_slot";

    enum State {
        /** This database serves the slot. */
        OWNED,
        /** This database has a copy of the slot's rows, which is valid only if the source has given the slot up. */
        INCOMING,
        /** This database has no rows of the slot. */
        AWAY
    }

    SlotRecord(State state, String peer, long epoch) {
        this(state, peer, epoch, 0);
    }

    static SlotRecord of(ResultSet row) throws SQLException {
        return new SlotRecord(State.valueOf(row.getString(2)), row.getString(3), row.getLong(4), row.getLong(5));
    }

    /** Returns a query for some slots, in the order in which all processes lock them. */
    static String select(Collection<Integer> slots) {
        return SELECT + " WHERE slot IN (" + Transaction.literals(slots) + ") ORDER BY slot";
    }

    /** Runs a query that starts with {@link #SELECT}, and returns the records by slot. */
    static Map<Integer, SlotRecord> query(Transaction transaction, String sql) throws SQLException {
        return transaction.queryMap(sql, row -> row.getInt(1), SlotRecord::of);
    }

    /** Reads one slot's record with a locking clause. Returns null if that skips the row. */
    static @Nullable SlotRecord queryOne(Connection connection, int slot, String lock) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(SELECT + " WHERE slot = ?" + lock)) {
            statement.setInt(1, slot);
            try (ResultSet row = statement.executeQuery()) {
                return row.next() ? of(row) : null;
            }
        }
    }

    /** Returns the slots that have a matching record. */
    static List<Integer> slotsWhere(Map<Integer, SlotRecord> records, Predicate<SlotRecord> condition) {
        return records.entrySet().stream()
                .filter(entry -> condition.test(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Stores this record for the slots. */
    void write(Transaction transaction, Collection<Integer> slots) throws SQLException {
        transaction.update(
                "UPDATE clockwise_slot SET state = ?, peer = ?, epoch = ?, checksum = ? WHERE slot IN ("
                        + Transaction.literals(slots) + ")",
                state.name(),
                peer,
                epoch,
                checksum);
    }

    boolean isOwned() {
        return state == State.OWNED;
    }

    boolean isIncoming() {
        return state == State.INCOMING;
    }

    /** Returns the record that the source of this incoming slot has once it has given the slot up. */
    SlotRecord proofOfCommit(String target) {
        return new SlotRecord(State.AWAY, target, epoch);
    }
}
