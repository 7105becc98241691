package dev.clockwise.jdbc;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One snapshot of each shard, such that every slot is in exactly one. Handovers go on meanwhile, because the snapshots
 * take no locks. Not thread-safe.
 */
final class FleetSnapshot implements AutoCloseable {

    private final List<Transaction> transactions = new ArrayList<>();

    /** The transactions at shards that own a slot. An outdated router also names shards that have lost all of theirs. */
    private final List<Transaction> atOwners = new ArrayList<>();

    private final List<IncomingSlots> incoming = new ArrayList<>();
    private final BitSet owned = new BitSet();
    private boolean hasDuplicate;

    private FleetSnapshot() {}

    /** Runs the work in each snapshot, and returns the results in the order of the shard IDs. */
    static <T extends @Nullable Object> List<T> query(SlotRouter router, Duration timeout, TransactionWork<T> work)
            throws SQLException {
        Backoff backoff = new Backoff(timeout);
        while (true) {
            FleetSnapshot snapshot = new FleetSnapshot();
            int slotCount = router.function().slotCount();
            try (snapshot) {
                snapshot.take(router);
                if (snapshot.incoming.isEmpty()
                        && !snapshot.hasDuplicate
                        && snapshot.owned.cardinality() == slotCount) {
                    return snapshot.run(work);
                }
            }
            try {
                if (backoff.retries() >= IncomingSlots.RETRIES_BEFORE_SETTLING) {
                    for (IncomingSlots slots : snapshot.incoming) {
                        slots.settle(router.fleet());
                    }
                }
                int missing = snapshot.owned.nextClearBit(0);
                if (missing < slotCount) {
                    router.search(missing);
                } else if (snapshot.hasDuplicate && backoff.retries() >= IncomingSlots.RETRIES_BEFORE_SETTLING) {
                    FleetState.read(router.fleet()); // throws if a database was restored
                }
            } catch (ConflictException ignored) {
                // A mover is still at work.
            }
            backoff.pause("slots kept moving between the shards; the query has not run, so try again");
        }
    }

    private void take(SlotRouter router) throws SQLException {
        List<Database> owners = router.owners();
        for (Database database : owners) {
            try {
                transactions.add(database.beginSnapshot());
            } catch (SQLException e) {
                close(); // asking the others needs their connections
                if (!router.isReplaced(database)) {
                    throw e;
                }
                take(router);
                return;
            }
        }
        // A transaction's first query takes its snapshot. Quick ones leave the least time for a handover in between.
        for (Transaction transaction : transactions) {
            String id = transaction
                    .query("SELECT shard_id FROM clockwise_shard", row -> row.getString(1))
                    .get(0);
            ShardRecord.requireId(transaction.database(), id);
        }
        for (Transaction transaction : transactions) {
            Map<Integer, SlotRecord> records =
                    SlotRecord.query(transaction, SlotRecord.SELECT + " WHERE state <> 'AWAY'");
            incoming.addAll(IncomingSlots.among(transaction.database().id(), records));
            if (records.values().stream().anyMatch(SlotRecord::isOwned)) {
                atOwners.add(transaction);
            }
            for (int slot : SlotRecord.slotsWhere(records, SlotRecord::isOwned)) {
                hasDuplicate |= owned.get(slot);
                owned.set(slot);
            }
        }
    }

    private <T extends @Nullable Object> List<T> run(TransactionWork<T> work) throws SQLException {
        List<T> results = new ArrayList<>();
        for (Transaction transaction : atOwners) {
            results.add(work.run(transaction.connection()));
            transaction.commit();
        }
        return Collections.unmodifiableList(results);
    }

    @Override
    public void close() {
        for (Transaction transaction : transactions) {
            transaction.close();
        }
        transactions.clear();
    }
}
