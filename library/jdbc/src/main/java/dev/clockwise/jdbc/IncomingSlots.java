package dev.clockwise.jdbc;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * The slots of one handover whose copy is at the target, which does not own them yet. Any process may settle them.
 *
 * @param copy the target's record of each slot, which names the source and the epoch
 */
record IncomingSlots(String target, SlotRecord copy, List<Integer> slots) {

    /** How often a caller retries first, which leaves a live mover the time to finish its handover. */
    static final int RETRIES_BEFORE_SETTLING = 5;

    /** A large copy takes long to delete, but no transaction for a key waits for it. */
    private static final Duration DISCARD_TIMEOUT = Duration.ofMinutes(1);

    /** Groups the incoming slots among a shard's records by handover. Those without rows can share a group. */
    static List<IncomingSlots> among(String target, Map<Integer, SlotRecord> records) {
        return records.values().stream()
                .filter(SlotRecord::isIncoming)
                .distinct()
                .map(copy -> new IncomingSlots(target, copy, SlotRecord.slotsWhere(records, copy::equals)))
                .toList();
    }

    /**
     * Completes the handover if the source has committed it. Otherwise, makes sure that it never will, and deletes the
     * copy.
     *
     * @throws ConflictException if the mover still holds its locks
     */
    void settle(Fleet fleet) throws SQLException {
        if (!complete(fleet)) {
            discard(fleet.database(target));
        }
    }

    /** Activates the slots that the source has given up. Returns false if there is none, and never will be. */
    boolean complete(Fleet fleet) throws SQLException {
        if (!fleet.contains(copy.peer())) {
            // This throws unless a shard has the slots with a later epoch, as it does if the source has been removed.
            FleetState.read(fleet);
            return false;
        }
        Map<Integer, SlotRecord> atSource;
        try (Transaction source = fleet.database(copy.peer()).beginWrite()) {
            ControlTables.forceFlush(source);
            source.update(
                    "UPDATE clockwise_slot SET epoch = epoch + 1 WHERE state = 'OWNED' AND epoch = ? AND slot IN ("
                            + Transaction.literals(slots) + ")",
                    copy.epoch());
            atSource = SlotRecord.query(source, SlotRecord.select(slots));
            source.commit();
        }
        if (atSource.values().stream().anyMatch(record -> record.epoch() < copy.epoch())) {
            throw new ShardingException(copy.peer() + " has no record of handing slots over to " + target
                    + ", so a database was swapped or restored: call Shards.status to find out which");
        }
        List<Integer> committed = SlotRecord.slotsWhere(atSource, copy.proofOfCommit(target)::equals);
        if (!committed.isEmpty()) {
            try (Transaction transaction = fleet.database(target).beginWrite()) {
                new IncomingSlots(target, copy, committed).activate(transaction);
            }
        }
        return !committed.isEmpty();
    }

    /** Step 5 of a handover: makes the target the owner, once the source is known to have given the slots up. */
    void activate(Transaction transaction) throws SQLException {
        transaction.update(
                "UPDATE clockwise_slot SET state = 'OWNED', peer = ?, checksum = 0 WHERE state = 'INCOMING' AND epoch = ?"
                        + " AND slot IN (" + Transaction.literals(slots) + ")",
                target,
                copy.epoch());
        transaction.commit();
    }

    private void discard(Database database) throws SQLException {
        try (Transaction transaction = database.beginWrite(DISCARD_TIMEOUT)) {
            Map<Integer, SlotRecord> current = SlotRecord.query(transaction, SlotRecord.select(slots) + " FOR UPDATE");
            if (!current.values().stream().allMatch(copy::equals)) {
                return; // another process was first
            }
            Catalog catalog = Catalog.read(transaction, Catalog.shardedTables(transaction), Map.of());
            requireUnchanged(transaction, catalog);
            SlotRows.delete(transaction, catalog, slots, () -> {});
            new SlotRecord(SlotRecord.State.AWAY, copy.peer(), copy.epoch()).write(transaction, slots);
            transaction.commit();
        }
    }

    /** A transaction for another key, or a client that bypasses this library, can have written to the copy. */
    private void requireUnchanged(Transaction transaction, Catalog catalog) throws SQLException {
        SlotRows.lockPresence(transaction, slots);
        SlotSizes sizes = new SlotSizes();
        sizes.measure(transaction, catalog, slots);
        SlotRows.Checksum checksum = SlotRows.Checksum.EMPTY;
        for (Table table : catalog.tables()) {
            checksum = checksum.plus(new SlotRows(table, slots, sizes).read(transaction, true, chunk -> {}));
        }
        if (checksum.rows() > 0 && checksum.sum() != copy.checksum()) {
            List<String> childrenFirst = new ArrayList<>(catalog.names());
            Collections.reverse(childrenFirst);
            throw new ShardingException(target + " has a copy from an interrupted handover, which something has changed"
                    + " since: save those changes, and delete the rows of " + String.join(", then ", childrenFirst)
                    + " at "
                    + target + " WHERE clockwise_slot IN (" + Transaction.literals(slots)
                    + "); another shard serves them");
        }
    }
}
