package dev.clockwise.router.rehearsal;

import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.rehearsal.RehearsalRecord.Id;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Collects a router's records until the {@link RehearsalWriter} takes them. Thread-safe. */
public final class RehearsalRecorder {
    private final Map<Id, RehearsalRecord> pending = new LinkedHashMap<>();
    private boolean overflow;

    /**
     * The records since the last {@link #drain}.
     *
     * @param overflow whether some did not fit
     */
    record Batch(List<RehearsalRecord> records, boolean overflow) {}

    /** Returns whether a fleet rehearses: it has one active standalone node, without built-in replication. */
    public static boolean isRehearsing(RoutingTable table) {
        return table.active().size() == 1 && !table.isCluster() && table.membership() == null;
    }

    /** Counts one call. The example must not contain values or whole keys. */
    public synchronized void record(Id id, Supplier<String> example) {
        RehearsalRecord old = pending.get(id);
        Instant now = Instant.ofEpochMilli(System.currentTimeMillis());
        if (old != null) {
            pending.put(id, new RehearsalRecord(id, old.count() + 1, now, old.example()));
        } else if (pending.size() < RehearsalState.MAX_RECORDS) {
            pending.put(id, new RehearsalRecord(id, 1, now, example.get()));
        } else {
            overflow = true;
        }
    }

    synchronized boolean isEmpty() {
        return pending.isEmpty();
    }

    synchronized Batch drain() {
        Batch batch = new Batch(List.copyOf(pending.values()), overflow);
        pending.clear();
        overflow = false;
        return batch;
    }
}
