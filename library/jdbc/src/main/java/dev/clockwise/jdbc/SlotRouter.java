package dev.clockwise.jdbc;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * This process's cache of the owner of each slot. It is only a hint, because each transaction checks the owner's own
 * record. Thread-safe.
 */
final class SlotRouter {

    private final Fleet fleet;
    private final SlotFunction function;
    private final AtomicReferenceArray<Database> owners;
    private final ReentrantLock searchLock = new ReentrantLock();

    SlotRouter(Fleet fleet) throws SQLException {
        this.fleet = fleet;
        FleetState state = FleetState.read(fleet);
        function = state.function();
        owners = new AtomicReferenceArray<>(function.slotCount());
        update(state);
    }

    Fleet fleet() {
        return fleet;
    }

    SlotFunction function() {
        return function;
    }

    Database owner(int slot) {
        return owners.get(slot);
    }

    /** Returns each shard that owns a slot, in the order of their IDs. */
    List<Database> owners() {
        Map<String, Database> distinct = new TreeMap<>();
        for (int slot = 0; slot < owners.length(); slot++) {
            distinct.put(owner(slot).id(), owner(slot));
        }
        return List.copyOf(distinct.values());
    }

    private void update(FleetState state) throws ShardingException {
        for (int slot = 0; slot < owners.length(); slot++) {
            owners.set(slot, fleet.database(state.owners().get(slot)));
        }
    }

    /** Follows the record of a shard that no longer has a slot. */
    void redirect(int slot, SlotRecord away) throws SQLException {
        if (fleet.contains(away.peer())) {
            owners.set(slot, fleet.database(away.peer()));
        } else {
            search(slot);
        }
    }

    /**
     * Finds a slot's owner when the shards' records do not lead to it.
     *
     * @throws ShardingException if this process has no data source for it, or a database was restored
     */
    void search(int slot) throws SQLException {
        if (!askOthers(slot, null)) {
            update(FleetState.read(fleet));
        }
    }

    /** Asks every shard but one whether it owns a slot, and learns all slots of the one that does. */
    private boolean askOthers(int slot, @Nullable Database unreachable) {
        for (Database database : fleet.databases()) {
            if (!database.equals(unreachable)
                    && !ownedSlots(database, " AND slot = " + slot).isEmpty()) {
                ownedSlots(database, "").forEach(owned -> owners.set(owned, database));
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether another shard has taken over a slot from one that cannot be reached. One thread asks at a time,
     * because the failure may be a pool's timeout under overload.
     */
    boolean hasLeft(int slot, Database unreachable) {
        try {
            if (!searchLock.tryLock(1, TimeUnit.SECONDS)) {
                return false;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        try {
            return !owner(slot).equals(unreachable) || askOthers(slot, unreachable);
        } finally {
            searchLock.unlock();
        }
    }

    /** Returns whether other shards have taken over all slots of one that cannot be reached. */
    boolean isReplaced(Database unreachable) {
        return IntStream.range(0, owners.length()).allMatch(slot -> hasLeft(slot, unreachable));
    }

    private static Set<Integer> ownedSlots(Database database, String condition) {
        try (Transaction transaction = database.beginRead()) {
            return SlotRecord.query(transaction, SlotRecord.SELECT + " WHERE state = 'OWNED'" + condition)
                    .keySet();
        } catch (SQLException e) {
            return Set.of(); // it may be a former or future shard; the caller fails if no other has the slot
        }
    }
}
