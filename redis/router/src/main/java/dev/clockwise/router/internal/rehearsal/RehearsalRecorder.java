package dev.clockwise.router.internal.rehearsal;

import dev.clockwise.router.internal.rehearsal.RehearsalRecord.Subject;
import dev.clockwise.router.internal.table.RoutingTable;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Collects a router's records until the {@link RehearsalWriter} takes them. Thread-safe. */
public final class RehearsalRecorder {
    private final Map<Key, RehearsalRecord> pending = new LinkedHashMap<>();
    private boolean overflow;

    private record Key(String settingsDigest, Subject subject) {}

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
    public synchronized void record(RehearsalSettings settings, Subject subject, Supplier<String> example) {
        Key key = new Key(settings.digest(), subject);
        RehearsalRecord old = pending.get(key);
        Instant now = Instant.ofEpochMilli(System.currentTimeMillis());
        if (old != null) {
            pending.put(key, new RehearsalRecord(subject, old.count() + 1, now, old.example()));
        } else if (pending.size() < RehearsalState.MAX_RECORDS) {
            pending.put(key, new RehearsalRecord(subject, 1, now, example.get()));
        } else {
            overflow = true;
        }
    }

    synchronized boolean isEmpty() {
        return pending.isEmpty();
    }

    /** Removes all records, and returns those that hold under the given settings. */
    synchronized Batch drain(RehearsalSettings settings) {
        List<RehearsalRecord> current = pending.entrySet().stream()
                .filter(entry -> entry.getKey().settingsDigest.equals(settings.digest()))
                .map(Map.Entry::getValue)
                .toList();
        Batch batch = new Batch(current, overflow);
        clear();
        return batch;
    }

    synchronized void clear() {
        pending.clear();
        overflow = false;
    }
}
