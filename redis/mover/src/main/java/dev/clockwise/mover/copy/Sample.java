package dev.clockwise.mover.copy;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** Some keys of each type, with and without expiry, and one big key of each. The keys with the lowest lots stay. */
final class Sample {
    private final int perKind;
    private final Map<String, NavigableMap<Long, Key>> kinds = new LinkedHashMap<>();

    Sample(int perKind) {
        this.perKind = perKind;
    }

    void offer(Reading reading) {
        boolean big = reading.big() != null;
        String kind =
                big ? "big " + reading.type() : reading.expiry() < 0 ? reading.type() : "expiring " + reading.type();
        int most = big ? 1 : perKind;
        NavigableMap<Long, Key> chosen = kinds.computeIfAbsent(kind, first -> new TreeMap<>());
        long lot = reading.key().lot();
        if (chosen.size() < most || lot < chosen.lastKey()) {
            chosen.put(lot, reading.key());
            if (chosen.size() > most) {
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
