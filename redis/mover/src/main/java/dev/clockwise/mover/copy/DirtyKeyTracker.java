package dev.clockwise.mover.copy;

import static dev.clockwise.wire.reply.RespConversions.bytesOf;
import static dev.clockwise.wire.reply.RespConversions.listOf;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Tracks the moving keys that were modified on a source after they were read, using CLIENT TRACKING.
 *
 * <p>Redis sends no invalidation when a stream's consumer groups or idempotency (IDMP) state change, so the tracker
 * also watches the server's call counters for those commands.
 */
final class DirtyKeyTracker {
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
    private final Predicate<byte[]> isMoving;
    private final long maxMemoryBytes;
    private final Set<Key> dirty = new LinkedHashSet<>();

    /** The moving streams, each mapped to whether it has consumer groups. */
    private final Map<Key, Boolean> streams = new LinkedHashMap<>();

    private Map<String, String> counters = new TreeMap<>();
    private long memoryBytes;

    DirtyKeyTracker(
            NodeClientFactory clientFactory,
            Node node,
            AbortSignal abortSignal,
            Predicate<byte[]> isMoving,
            long maxMemoryBytes) {

        this.isMoving = isMoving;
        this.maxMemoryBytes = maxMemoryBytes;
        this.tracking = openTracking(clientFactory, node, abortSignal, this::onInvalidate);
    }

    /**
     * Opens a connection that receives invalidations. A flush of the server or the loss of the connection aborts the
     * copy.
     */
    static CopyConnection openTracking(
            NodeClientFactory clientFactory, Node node, AbortSignal abortSignal, Consumer<byte[]> onInvalidate) {
        Consumer<Value> onPush = push -> {
            List<Value> parts = listOf(push);
            if (!parts.get(0).toString().equals("invalidate")) {
                return;
            }
            if (parts.get(1) instanceof Value.Values keys) {
                keys.values().forEach(key -> onInvalidate.accept(bytesOf(key)));
            } else {
                abortSignal.abort(MoveException.retryable(AsyncNodeClient.describe(node) + " was flushed"));
            }
        };
        Runnable onConnectionLost = () -> abortSignal.abort(
                MoveException.retryable("the tracking connection to " + AsyncNodeClient.describe(node) + " was lost"));
        return new CopyConnection(clientFactory.newTrackingClient(node, onPush, onConnectionLost), abortSignal);
    }

    CompletableFuture<?> start(NodeClientFactory clientFactory) {
        tracking.keepAlive(clientFactory);
        return tracking.execute("CLIENT", "TRACKING", "ON", "BCAST").thenCompose(unused -> readCounters());
    }

    private void onInvalidate(byte[] key) {
        if (!ReservedKeys.contains(key) && isMoving.test(key)) {
            markDirty(new Key(key));
        }
    }

    void markDirty(Key key) {
        if (memoryBytes <= maxMemoryBytes && dirty.add(key)) {
            accountMemory(key);
        }
    }

    private void accountMemory(Key key) {
        memoryBytes += key.memoryBytes();
        if (memoryBytes > maxMemoryBytes) {
            tracking.abortSignal()
                    .abort(new MoveException(
                            "the names of changed keys and streams at " + tracking + " need more than " + maxMemoryBytes
                                    + " bytes: give the mover more memory (-Xmx), or move when clients write less"));
        }
    }

    /** Marks a key as clean. Call this before reading the key, so that a concurrent write marks it dirty again. */
    void markClean(Key key) {
        if (dirty.remove(key)) {
            memoryBytes -= key.memoryBytes();
        }
    }

    /** Records whether a key is a stream. */
    void recordType(KeySnapshot snapshot) {
        if (snapshot.type().startsWith(KeySnapshot.STREAM)) {
            if (streams.put(snapshot.key(), snapshot.type().equals(KeySnapshot.STREAM_WITH_GROUPS)) == null) {
                accountMemory(snapshot.key());
            }
        } else if (streams.remove(snapshot.key()) != null) {
            memoryBytes -= snapshot.key().memoryBytes();
        }
    }

    /** Returns the live set of dirty keys, which callers must not modify. */
    Set<Key> dirtyKeys() {
        return dirty;
    }

    /** Returns whether dirty keys should be copied before other work, to free memory. */
    boolean isNearMemoryLimit() {
        return memoryBytes > maxMemoryBytes / 2 && !dirty.isEmpty();
    }

    /** Returns a future that completes when the invalidations for all previously acknowledged writes have arrived. */
    CompletableFuture<?> sync() {
        return tracking.execute("PING");
    }

    /** Returns the streams that may have changed without an invalidation since the last call. */
    CompletableFuture<List<Key>> possiblyChangedStreams() {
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

    private CompletableFuture<Void> readCounters() {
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

    void close() {
        tracking.client().close();
    }
}
