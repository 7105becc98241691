package dev.clockwise.jdbc;

import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * One attempt to move a batch of slots from their owner to another shard. If it fails or its process dies at any point,
 * {@link IncomingSlots#settle} leaves each slot with one owner. {@code specs/formats/sql-shards-v1.md} has the steps, and
 * {@code HandoverModelTest} checks them. Not thread-safe.
 */
final class Handover {

    /**
     * A finished handover.
     *
     * @param pause how long the slots could not be used
     */
    record Result(int slots, long rows, Duration pause) {}

    private final MovePlan plan;
    private final Transaction source;
    private final Transaction target;
    private final long lockTimeoutMillis;
    private List<Integer> slots;
    private long epoch;
    private long pauseStartNanos;

    private Handover(
            MovePlan plan, Transaction source, Transaction target, List<Integer> slots, long lockTimeoutMillis) {
        this.plan = plan;
        this.source = source;
        this.target = target;
        this.slots = slots.stream().sorted().toList();
        this.lockTimeoutMillis = lockTimeoutMillis;
    }

    /**
     * Moves those of the slots that the source still owns.
     *
     * @param lockTimeoutMillis how long to wait for running transactions, while new ones wait as well
     * @throws ConflictException if a lock was not granted in time, or another process interfered
     * @throws PauseExceededException if the copy took too long, and was rolled back
     */
    static Result run(MovePlan plan, Database from, Database to, List<Integer> slots, long lockTimeoutMillis)
            throws SQLException {
        // Both connections are taken before any lock, because waiting clients could use up a pool.
        try (Transaction target = to.beginWrite(plan.maxPause());
                Transaction source = from.beginWrite(plan.maxPause())) {
            return new Handover(plan, source, target, slots, lockTimeoutMillis).run();
        }
    }

    private Result run() throws SQLException {
        raiseEpoch();
        if (slots.isEmpty()) {
            return new Result(0, 0, Duration.ZERO);
        }
        requireCurrentPlan(source);
        requireCurrentPlan(target);
        prepareTarget();
        pauseStartNanos = System.nanoTime();
        lockSource();
        SlotRows.Checksum rows;
        try {
            rows = moveRows();
        } catch (ConflictException e) {
            checkPause(); // the database's statement timeout also enforces the limit
            throw e;
        }
        String targetId = target.database().id();
        SlotRecord copy =
                new SlotRecord(SlotRecord.State.INCOMING, source.database().id(), epoch, rows.sum());
        copy.write(target, slots);
        copy.proofOfCommit(targetId).write(source, slots);
        checkPause();
        target.commit();
        source.commit(); // the commit point
        new IncomingSlots(targetId, copy, slots).activate(target);
        return new Result(slots.size(), rows.rows(), pause());
    }

    /** Step 1. The committed epoch tells this attempt's copy from any other, whatever happens to the mover later. */
    private void raiseEpoch() throws SQLException {
        Map<Integer, SlotRecord> records = source.dialect().lockSlots(source, slots, lockTimeoutMillis);
        slots = SlotRecord.slotsWhere(records, SlotRecord::isOwned);
        epoch = records.values().stream().mapToLong(SlotRecord::epoch).max().orElseThrow() + 1;
        if (!slots.isEmpty()) {
            ownedAtSource().write(source, slots);
        }
        source.commit();
    }

    private SlotRecord ownedAtSource() {
        return new SlotRecord(SlotRecord.State.OWNED, source.database().id(), epoch);
    }

    /** Checks that neither the goal nor the schema has changed, and keeps both from changing. */
    private void requireCurrentPlan(Transaction transaction) throws SQLException {
        if (transaction.dialect().lockGeneration(transaction) != plan.goal().generation()) {
            throw new MovePlan.OutdatedException();
        }
        for (Table table : plan.catalog().tables()) {
            // Deletes nothing, but takes the table lock of a writer, which excludes schema changes.
            transaction.update(table.deleteSlots(transaction.dialect(), List.of(-1)));
        }
        if (Catalog.read(transaction, plan.catalog().names(), Map.of())
                .difference(plan.catalog())
                .isPresent()) {
            throw new ShardingException("the schema of " + transaction.database()
                    + " has changed during the resharding: run it again when all shards have the same schema");
        }
    }

    /** The start of step 3, which is done before the pause. An earlier copy has to be settled first. */
    private void prepareTarget() throws SQLException {
        Map<Integer, SlotRecord> records = SlotRecord.query(target, SlotRecord.select(slots) + " FOR UPDATE");
        if (records.values().stream()
                .anyMatch(record -> record.state() != SlotRecord.State.AWAY || record.epoch() >= epoch)) {
            throw new ConflictException("another mover has copied the slots to " + target.database());
        }
        target.update(slots.stream()
                .map(slot -> "(" + slot + ")")
                .collect(Collectors.joining(",", "INSERT INTO clockwise_present_slot VALUES ", "")));
    }

    /** Step 2. Transactions for other keys do not hold these slots' locks, so the rows are locked as well. */
    private void lockSource() throws SQLException {
        Map<Integer, SlotRecord> records = source.dialect().lockSlots(source, slots, lockTimeoutMillis);
        if (!records.values().stream().allMatch(ownedAtSource()::equals)) {
            throw new ConflictException("another mover has taken over slots of " + source.database());
        }
        SlotRows.lockPresence(source, slots);
    }

    /** Copies and compares each table, and then deletes the rows at the source. */
    private SlotRows.Checksum moveRows() throws SQLException {
        SlotRows.Checksum total = SlotRows.Checksum.EMPTY;
        for (Table table : plan.catalog().tables()) {
            SlotRows slotRows = new SlotRows(table, slots, plan.sizes());
            SlotRows.Checksum original = slotRows.read(
                    source,
                    true,
                    chunk -> write(table.name(), () -> target.dialect().insert(target, table, chunk)));
            if (!slotRows.read(target, false, chunk -> checkPause()).equals(original)) {
                throw new ShardingException("the copy of " + table.name() + " at " + target.database() + " differs from"
                        + " the rows at " + source.database() + ", which keeps them: check for values that the column's"
                        + " type no longer accepts, and for generated columns that depend on the session");
            }
            total = total.plus(original);
        }
        write(String.join(", ", plan.catalog().names()), () -> target.dialect().checkDeferredConstraints(target));
        // A cascade can make the count lower. Only a session without foreign key checks can make it higher.
        if (SlotRows.delete(source, plan.catalog(), slots, this::checkPause) > total.rows()) {
            throw new ConflictException("rows were inserted at " + source.database() + " without foreign key checks");
        }
        source.dialect().checkDeferredConstraints(source);
        return total;
    }

    /** Runs a statement at the target, and explains a violated constraint. */
    private void write(String tables, SlotRows.Step statement) throws SQLException {
        checkPause();
        try {
            statement.run();
        } catch (SQLException e) {
            if (!Transaction.isConstraintViolation(e)) {
                throw e;
            }
            throw new ShardingException(
                    "rows of " + tables + " cannot leave " + source.database() + ", which keeps them ("
                            + e.getMessage() + "): make unique values unique across shards, give all shards the same"
                            + " rows in unsharded tables, and run the resharding again",
                    e);
        }
    }

    private Duration pause() {
        return Duration.ofNanos(System.nanoTime() - pauseStartNanos);
    }

    private void checkPause() throws PauseExceededException {
        if (pause().compareTo(plan.maxPause()) > 0) {
            throw new PauseExceededException();
        }
    }

    /** The pause has reached its limit before the commit. */
    static final class PauseExceededException extends SQLTransientException {}
}
