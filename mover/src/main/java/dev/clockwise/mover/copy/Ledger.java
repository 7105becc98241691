package dev.clockwise.mover.copy;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The moving keys that existed at a source when they were read last. If their names do not fit into memory, it covers only
 * a half of them, then a quarter, and so on.
 */
final class Ledger {
    private final long mostMemory;

    /** Whether the count at the targets has met each key. */
    private final Map<Key, Boolean> keys = new LinkedHashMap<>();

    private long memory;
    private int halvings;

    Ledger(long mostMemory) {
        this.mostMemory = mostMemory;
    }

    private boolean covers(Key key) {
        return halvings == 0 || Long.numberOfTrailingZeros(key.lot()) >= halvings;
    }

    void note(Reading reading) {
        Key key = reading.key();
        if (reading.isAbsent()) {
            memory -= keys.remove(key) == null ? 0 : key.memory();
        } else if (covers(key) && keys.put(key, false) == null) {
            memory += key.memory();
        }
        while (memory > mostMemory) {
            halvings++;
            keys.keySet().removeIf(each -> !covers(each));
            memory = keys.keySet().stream().mapToLong(Key::memory).sum();
        }
    }

    /** Ticks a key off. Returns false if it should be here and is not. */
    boolean meet(Key key) {
        return !covers(key) || keys.replace(key, true) != null;
    }

    /** The keys that were not met. The next count begins anew. */
    List<Key> takeUnmet() {
        List<Key> unmet = new ArrayList<>();
        for (Map.Entry<Key, Boolean> entry : keys.entrySet()) {
            if (!entry.setValue(false)) {
                unmet.add(entry.getKey());
            }
        }
        return unmet;
    }

    long count() {
        return (long) keys.size() << halvings;
    }

    Optional<List<byte[]>> all() {
        return halvings == 0
                ? Optional.of(keys.keySet().stream().map(Key::bytes).toList())
                : Optional.empty();
    }
}
