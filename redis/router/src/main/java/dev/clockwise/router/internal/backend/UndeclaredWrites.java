package dev.clockwise.router.internal.backend;

import java.util.ArrayList;
import java.util.List;

/** Collects the undeclared keys that the scripts of one command write, for replication. Confined to one event loop. */
public final class UndeclaredWrites {
    private final boolean replicaIsFull;
    private List<byte[]> keys = new ArrayList<>();

    /** Creates an empty collection. If a replica is full, a script is refused as it would be on a full server. */
    public UndeclaredWrites(boolean replicaIsFull) {
        this.replicaIsFull = replicaIsFull;
    }

    boolean replicaIsFull() {
        return replicaIsFull;
    }

    void addAll(List<byte[]> written) {
        keys.addAll(written);
    }

    /** Removes and returns the keys. A call's keys are added just before the call gets its reply. */
    public List<byte[]> drain() {
        List<byte[]> drained = keys;
        keys = new ArrayList<>();
        return drained;
    }
}
