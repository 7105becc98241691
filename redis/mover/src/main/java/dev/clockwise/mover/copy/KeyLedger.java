package dev.clockwise.mover.copy;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The moving keys that existed on a source when they were last read. If the names do not fit in memory, the ledger
 * keeps a sample: half of the keys, then a quarter, and so on.
 */
final class KeyLedger {
    private static final class Entry {
        final long expiry;

        boolean seenOnTarget;

        Entry(long expiry) {
            this.expiry = expiry;
        }
    }

    private final long maxMemoryBytes;

    private final Map<Key, Entry> keys = new LinkedHashMap<>();

    private long memoryBytes;
    private int halvings;

    KeyLedger(long maxMemoryBytes) {
        this.maxMemoryBytes = maxMemoryBytes;
    }

    private boolean isInSample(Key key) {
        return halvings == 0 || Long.numberOfTrailingZeros(key.sampleHash()) >= halvings;
    }

    void record(KeySnapshot snapshot) {
        Key key = snapshot.key();
        if (snapshot.isAbsent()) {
            memoryBytes -= keys.remove(key) == null ? 0 : key.memoryBytes();
        } else if (isInSample(key) && keys.put(key, new Entry(snapshot.expiry())) == null) {
            memoryBytes += key.memoryBytes();
        }
        while (memoryBytes > maxMemoryBytes) {
            halvings++;
            keys.keySet().removeIf(tracked -> !isInSample(tracked));
            memoryBytes = keys.keySet().stream().mapToLong(Key::memoryBytes).sum();
        }
    }

    /**
     * Marks a key as found on its target. Returns false if the key is unexpected: sampling would have kept it, but it
     * was not recorded on the source.
     */
    boolean markSeen(Key key) {
        Entry entry = keys.get(key);
        if (entry != null) {
            entry.seenOnTarget = true;
        }
        return entry != null || !isInSample(key);
    }

    /** Returns the keys that were not found on their targets, and clears all marks. */
    List<Key> drainUnseen() {
        List<Key> unseen = new ArrayList<>();
        keys.forEach((key, entry) -> {
            if (!entry.seenOnTarget) {
                unseen.add(key);
            }
            entry.seenOnTarget = false;
        });
        return unseen;
    }

    /**
     * Passes each key that expires before the given time (by the source's clock) to a consumer, with its expiry.
     * Iterates over all keys.
     */
    void expiringBefore(long timeMillis, BiConsumer<Key, Long> consumer) {
        keys.forEach((key, entry) -> {
            if (entry.expiry >= 0 && entry.expiry < timeMillis) {
                consumer.accept(key, entry.expiry);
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
