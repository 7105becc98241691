package dev.clockwise.mover.copy;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * The moving keys that existed on a source when they were last read. If the names do not fit in memory, the ledger
 * keeps a sample: half of the keys, then a quarter, and so on.
 */
final class KeyLedger {
    /** The expiry of a key that has been deleted since it was recorded. */
    private static final long DELETED = -2;

    /** The most memory per key, excluding its name. */
    private static final int OVERHEAD_BYTES = 40;

    private static final long MAX_MEMORY_BYTES = 1 << 30;

    private final long maxMemoryBytes;
    private final BitSet seenOnTarget = new BitSet();
    private KeyTable keys = new KeyTable();

    /** The expiry of each key, by its index in {@link #keys}. */
    private long[] expiries = new long[16];

    private int liveKeys;
    private int halvings;

    KeyLedger(long maxMemoryBytes) {
        this.maxMemoryBytes = Math.min(maxMemoryBytes, MAX_MEMORY_BYTES);
    }

    private boolean isInSample(Key key) {
        return halvings == 0 || Long.numberOfTrailingZeros(key.sampleHash()) >= halvings;
    }

    void record(KeySnapshot snapshot) {
        Key key = snapshot.key();
        if (snapshot.isAbsent()) {
            int index = indexOf(key);
            if (index != KeyTable.NOT_FOUND) {
                expiries[index] = DELETED;
                liveKeys--;
            }
        } else if (isInSample(key)) {
            put(key, Math.max(-1, snapshot.expiry()));
        }
        while (keys.nameBytes() * 3L / 2 + (long) keys.size() * OVERHEAD_BYTES > maxMemoryBytes) {
            shrink();
        }
    }

    private int indexOf(Key key) {
        int index = keys.indexOf(key.bytes());
        return index == KeyTable.NOT_FOUND || expiries[index] == DELETED ? KeyTable.NOT_FOUND : index;
    }

    private void put(Key key, long expiry) {
        int sizeBefore = keys.size();
        int index = keys.add(key.bytes());
        if (index == expiries.length) {
            expiries = Arrays.copyOf(expiries, index + index / 2);
        }
        if (index == sizeBefore || expiries[index] == DELETED) {
            liveKeys++;
        }
        expiries[index] = expiry;
    }

    /** Drops the deleted keys. Unless they are a quarter of all keys, also halves the sample. */
    private void shrink() {
        if (liveKeys > keys.size() * 0.75) {
            halvings++;
        }
        KeyTable old = keys;
        keys = new KeyTable();
        liveKeys = 0;
        for (int i = 0; i < old.size(); i++) {
            Key key = new Key(old.name(i));
            if (expiries[i] != DELETED && isInSample(key)) {
                put(key, expiries[i]); // the new index is at most i
            }
        }
    }

    private IntStream liveIndexes() {
        return IntStream.range(0, keys.size()).filter(index -> expiries[index] != DELETED);
    }

    /**
     * Marks a key as found on its target. Returns false if the key is unexpected: sampling would have kept it, but it
     * was not recorded on the source.
     */
    boolean markSeen(Key key) {
        int index = indexOf(key);
        if (index != KeyTable.NOT_FOUND) {
            seenOnTarget.set(index);
        }
        return index != KeyTable.NOT_FOUND || !isInSample(key);
    }

    /** Returns the keys that were not found on their targets, and clears all marks. */
    List<Key> drainUnseen() {
        List<Key> unseen = liveIndexes()
                .filter(index -> !seenOnTarget.get(index))
                .mapToObj(index -> new Key(keys.name(index)))
                .toList();
        seenOnTarget.clear();
        return unseen;
    }

    /**
     * Passes each key that expires before the given time (by the source's clock) to a consumer, with its expiry.
     * Iterates over all keys.
     */
    void expiringBefore(long timeMillis, BiConsumer<Key, Long> consumer) {
        for (int i = 0; i < keys.size(); i++) {
            if (expiries[i] >= 0 && expiries[i] < timeMillis) {
                consumer.accept(new Key(keys.name(i)), expiries[i]);
            }
        }
    }

    long count() {
        return (long) liveKeys << halvings;
    }

    Optional<List<byte[]>> all() {
        if (halvings > 0) {
            return Optional.empty();
        }
        int[] indexes = liveIndexes().toArray();
        return Optional.of(new AbstractList<>() {
            @Override
            public byte[] get(int i) {
                return keys.name(indexes[i]);
            }

            @Override
            public int size() {
                return indexes.length;
            }
        });
    }
}
