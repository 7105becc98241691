package dev.clockwise.mover.copy;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * A stratified sample of keys to verify: several of each type with and without an expiry, and one big key of each type.
 * The keys with the lowest hashes are kept.
 */
final class VerificationSample {
    private final int perKind;
    private final Map<String, NavigableMap<Long, Key>> kinds = new LinkedHashMap<>();

    VerificationSample(int perKind) {
        this.perKind = perKind;
    }

    void offer(KeySnapshot snapshot) {
        boolean big = snapshot.bigKeyDetails() != null;
        String kind = big
                ? "big " + snapshot.type()
                : snapshot.expiry() < 0 ? snapshot.type() : "expiring " + snapshot.type();
        int limit = big ? 1 : perKind;
        NavigableMap<Long, Key> chosen = kinds.computeIfAbsent(kind, unused -> new TreeMap<>());
        long hash = snapshot.key().sampleHash();
        if (chosen.size() < limit || hash < chosen.lastKey()) {
            chosen.put(hash, snapshot.key());
            if (chosen.size() > limit) {
                chosen.pollLastEntry();
            }
        }
    }

    Set<Key> keys() {
        Set<Key> keys = new LinkedHashSet<>();
        kinds.values().forEach(chosen -> keys.addAll(chosen.values()));
        return keys;
    }
}
