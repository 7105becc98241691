package dev.clockwise.router.replication;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** What the replication of one router has done. Thread-safe. */
public final class ReplicationMeter {

    final LongAdder keys = new LongAdder();
    final LongAdder bytes = new LongAdder();
    final LongAdder unconfirmed = new LongAdder();
    final LongAdder tooLarge = new LongAdder();
    final LongAdder failovers = new LongAdder();
    final LongAdder refills = new LongAdder();
    final LongAdder openBytes = new LongAdder();

    /** The last report of each node, by its id. */
    final Map<String, NodeScript.Report> reports = new ConcurrentHashMap<>();

    final ServerConditions conditions = new ServerConditions();

    volatile @Nullable String problem;

    /** So many keys of clients' commands were copied to their replicas. */
    public long copiedKeys() {
        return keys.sum();
    }

    /** The size of these keys. */
    public long copiedBytes() {
        return bytes.sum();
    }

    /** So many keys were written at their primary, and not confirmed by their replicas. */
    public long unconfirmedKeys() {
        return unconfirmed.sum();
    }

    /** So many commands were refused, because a key was too large. */
    public long tooLargeRefusals() {
        return tooLarge.sum();
    }

    /** So often this router has published a node as out of sync. */
    public long failovers() {
        return failovers.sum();
    }

    /** So many refills this router has completed. */
    public long refills() {
        return refills.sum();
    }

    /** About so many bytes are kept for keys that wait for their replicas. */
    public long openBytes() {
        return openBytes.sum();
    }

    /** So many hints a node keeps for another that is out of sync, as of the last second. */
    public long hints(String node) {
        NodeScript.Report report = reports.get(node);
        return report == null ? 0 : report.hints();
    }

    /** So many keys the refill of a joining node has brought, whichever router runs it, as of the last second. */
    public long refilled(String node) {
        NodeScript.Report report = reports.get(node);
        return report == null ? 0 : report.refilled();
    }

    /** Why a failover or a return does not go on, for people; null if nothing is known. */
    public @Nullable String problem() {
        return problem;
    }
}
