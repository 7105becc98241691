package dev.clockwise.mover.copy;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The moving keys that existed at a source when they were read last. If their names do not fit into memory, it covers only
 * a half of them, then a quarter, and so on.
 */
final class Ledger {
    private static final class Entry {
        final long expiry;

        /** Whether the count at the targets has met the key. */
        boolean met;

        Entry(long expiry) {
            this.expiry = expiry;
        }
    }

    private final long mostMemory;

    private final Map<Key, Entry> keys = new LinkedHashMap<>();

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
        } else if (covers(key) && keys.put(key, new Entry(reading.expiry())) == null) {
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
        Entry entry = keys.get(key);
        if (entry != null) {
            entry.met = true;
        }
        return entry != null || !covers(key);
    }

    /** The keys that were not met. The next count begins anew. */
    List<Key> takeUnmet() {
        List<Key> unmet = new ArrayList<>();
        keys.forEach((key, entry) -> {
            if (!entry.met) {
                unmet.add(key);
            }
            entry.met = false;
        });
        return unmet;
    }

    /** The keys that expire before a time of the source's clock, with their expiries. O(keys). */
    void expiringBefore(long time, BiConsumer<Key, Long> each) {
        keys.forEach((key, entry) -> {
            if (entry.expiry >= 0 && entry.expiry < time) {
                each.accept(key, entry.expiry);
            }
        });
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
