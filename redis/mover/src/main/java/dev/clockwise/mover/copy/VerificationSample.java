package dev.clockwise.mover.copy;

import dev.clockwise.mover.key.Key;
import dev.clockwise.mover.value.KeySnapshot;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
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
    private final Map<String, Stratum> persistent = new LinkedHashMap<>();
    private final Map<String, Stratum> expiring = new LinkedHashMap<>();
    private final Map<String, Stratum> big = new LinkedHashMap<>();

    /** The chosen keys of one kind, by their hashes. */
    private static final class Stratum {
        final NavigableMap<Long, Key> keys = new TreeMap<>();
        long maxHash = Long.MAX_VALUE;

        void offer(Key key, int limit) {
            long hash = key.sampleHash();
            if (hash <= maxHash) {
                keys.put(hash, key);
                if (keys.size() > limit) {
                    maxHash = keys.lastKey();
                    keys.remove(maxHash);
                }
            }
        }
    }

    VerificationSample(int perKind) {
        this.perKind = perKind;
    }

    void offer(KeySnapshot snapshot) {
        boolean isBig = snapshot.bigKeyDetails() != null;
        Map<String, Stratum> byType = isBig ? big : snapshot.expiry() < 0 ? persistent : expiring;
        byType.computeIfAbsent(snapshot.type(), type -> new Stratum()).offer(snapshot.key(), isBig ? 1 : perKind);
    }

    Set<Key> keys() {
        Set<Key> keys = new LinkedHashSet<>();
        for (Map<String, Stratum> byType : List.of(persistent, expiring, big)) {
            byType.values().forEach(stratum -> keys.addAll(stratum.keys.values()));
        }
        return keys;
    }
}
