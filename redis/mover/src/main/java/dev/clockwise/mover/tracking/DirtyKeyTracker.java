package dev.clockwise.mover.tracking;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.clockwise.mover.key.Key;
import dev.clockwise.mover.server.CopyConnection;
import dev.clockwise.mover.value.KeySnapshot;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Tracks the moving keys of one source database that may have been modified after they were read.
 *
 * <p>Redis sends no invalidation when a stream's consumer groups or idempotency (IDMP) state change, so the tracker
 * also watches the server's call counters for those commands.
 */
public final class DirtyKeyTracker {
    private static final List<String> STREAM_COMMAND_STATS =
            List.of("cmdstat_xgroup", "cmdstat_xsetid", "cmdstat_xcfgset", "cmdstat_xidmprecord");
    private static final List<String> GROUP_COMMAND_STATS = List.of(
            "cmdstat_xreadgroup",
            "cmdstat_xack",
            "cmdstat_xnack",
            "cmdstat_xclaim",
            "cmdstat_xautoclaim",
            "cmdstat_xdelex");

    private final CopyConnection tracking;
    private final InvalidationFeed feed;
    private final Set<Key> dirty = new LinkedHashSet<>();

    /** The moving streams, each mapped to whether it has consumer groups. */
    private final Map<Key, Boolean> streams = new LinkedHashMap<>();

    private Map<String, String> counters = new TreeMap<>();

    DirtyKeyTracker(InvalidationFeed feed, CopyConnection tracking) {
        this.feed = feed;
        this.tracking = tracking;
    }

    public void markDirty(Key key) {
        if (!feed.exceedsMemoryLimit() && dirty.add(key)) {
            feed.reserveMemory(key);
        }
    }

    /** Marks a key as clean. Call this before reading the key, so that a concurrent write marks it dirty again. */
    public void markClean(Key key) {
        if (dirty.remove(key)) {
            feed.releaseMemory(key);
        }
    }

    /** Records whether a key is a stream. */
    public void recordType(KeySnapshot snapshot) {
        if (snapshot.type().startsWith(KeySnapshot.STREAM)) {
            if (streams.put(snapshot.key(), snapshot.type().equals(KeySnapshot.STREAM_WITH_GROUPS)) == null) {
                feed.reserveMemory(snapshot.key());
            }
        } else if (streams.remove(snapshot.key()) != null) {
            feed.releaseMemory(snapshot.key());
        }
    }

    /** Returns the live set of dirty keys, which callers must not modify. */
    public Set<Key> dirtyKeys() {
        return dirty;
    }

    /** Returns whether dirty keys should be copied before other work, to free memory. */
    public boolean isNearMemoryLimit() {
        return feed.isNearMemoryLimit() && !dirty.isEmpty();
    }

    /** Returns a future that completes when the invalidations for all previously acknowledged writes have arrived. */
    public CompletableFuture<?> sync() {
        return tracking.execute("PING");
    }

    /** Returns the streams that may have changed without an invalidation since the last call. */
    public CompletableFuture<List<Key>> possiblyChangedStreams() {
        if (streams.isEmpty()) {
            return completedFuture(List.of());
        }
        List<String> streamCounters = countersWithPrefix(STREAM_COMMAND_STATS);
        List<String> groupCounters = countersWithPrefix(GROUP_COMMAND_STATS);
        return readCounters().thenApply(unused -> {
            boolean all = !streamCounters.equals(countersWithPrefix(STREAM_COMMAND_STATS));
            if (!all && groupCounters.equals(countersWithPrefix(GROUP_COMMAND_STATS))) {
                return List.of();
            }
            return streams.entrySet().stream()
                    .filter(stream -> all || stream.getValue())
                    .map(Map.Entry::getKey)
                    .toList();
        });
    }

    /** Reads the call counters. Call this before the first stream is read. */
    public CompletableFuture<Void> readCounters() {
        return tracking.info("commandstats").thenAccept(info -> counters = new TreeMap<>(info.fields()));
    }

    private List<String> countersWithPrefix(List<String> prefixes) {
        List<String> found = new ArrayList<>();
        counters.forEach((name, calls) -> {
            for (String prefix : prefixes) {
                if (name.startsWith(prefix)) {
                    found.add(calls);
                }
            }
        });
        return found;
    }
}
