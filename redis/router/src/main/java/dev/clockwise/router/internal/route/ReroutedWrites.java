package dev.clockwise.router.internal.route;

import dev.clockwise.Node;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.fence.Fence;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.identity.RouterFlush;
import dev.clockwise.router.internal.io.Futures;
import dev.clockwise.router.internal.node.DisconnectReason;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.wire.resp.Value;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records which keys of an ejected node were written to fallback nodes. It tracks at most {@value #MAX_KEYS} keys and
 * {@value #MAX_BYTES} bytes, and all instances together use at most a quarter of the heap. After an overflow, the node
 * must be flushed when it recovers. Thread-safe.
 */
final class ReroutedWrites {

    private static final Logger LOG = LoggerFactory.getLogger(ReroutePolicy.class);

    private static final int MAX_KEYS = 1 << 18;
    private static final int MAX_BYTES = 64 << 20;
    private static final long MAX_TOTAL_HEAP_BYTES = Runtime.getRuntime().maxMemory() / 4;

    /** Approximate heap usage per key, excluding its bytes. */
    private static final int KEY_OVERHEAD_BYTES = 128;

    private static final int HEAP_CHECK_INTERVAL_BYTES = 64 << 10;

    /** All instances in the process. The references are weak because instances are not always discarded explicitly. */
    private static final Set<ReroutedWrites> INSTANCES = Collections.newSetFromMap(new WeakHashMap<>());

    private static final int DELETE_BATCH_SIZE = 512;
    private static final byte[] UNLINK = "UNLINK".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] FLUSHALL = "FLUSHALL".getBytes(StandardCharsets.US_ASCII);

    private final Node node;
    private final Duration fallbackTtl;
    private final LongSupplier nanoClock;
    /** The written keys by fallback node id. */
    private final Map<String, Set<ByteBuffer>> keys = new HashMap<>();

    private int count;
    private long bytes;
    private volatile long heapBytes;
    private boolean overflowed;
    private boolean cleared;
    private long rerouteBlockedUntilNanos;

    ReroutedWrites(Node node, Duration fallbackTtl, LongSupplier nanoClock) {
        this.node = node;
        this.nanoClock = nanoClock;
        this.rerouteBlockedUntilNanos = nanoClock.getAsLong();
        this.fallbackTtl = fallbackTtl;
        synchronized (INSTANCES) {
            INSTANCES.add(this);
        }
    }

    /** Records a key that is about to be written to a fallback. */
    void recordWrite(Node fallback, byte[] key) {
        add(fallback, key, true);
    }

    /**
     * Records a key transferred from another instance. The heap limit is not checked, because both briefly count the
     * key.
     */
    void recordDeferred(Node fallback, byte[] key) {
        add(fallback, key, false);
    }

    private synchronized void add(Node fallback, byte[] key, boolean isNew) {
        cleared = false;
        Set<ByteBuffer> fallbackKeys = keys.computeIfAbsent(fallback.id(), unused -> new HashSet<>());
        if (!overflowed && fallbackKeys.add(ByteBuffer.wrap(key))) {
            count++;
            bytes += key.length;
            long before = heapBytes;
            heapBytes = bytes + (long) count * KEY_OVERHEAD_BYTES;
            if (count > MAX_KEYS
                    || bytes > MAX_BYTES
                    || (isNew
                            && heapBytes / HEAP_CHECK_INTERVAL_BYTES > before / HEAP_CHECK_INTERVAL_BYTES
                            && isHeapFull())) {
                LOG.warn(
                        "too many keys were written to fallback nodes to track them: node {} will be"
                                + " flushed before it serves again (see docs/reference/limits.md)",
                        node.quotedId());
                overflowed = true;
                keys.replaceAll((id, known) -> new HashSet<>());
                heapBytes = 0;
            }
        }
    }

    private static boolean isHeapFull() {
        synchronized (INSTANCES) {
            return INSTANCES.stream().mapToLong(instance -> instance.heapBytes).sum() > MAX_TOTAL_HEAP_BYTES;
        }
    }

    /** Stops counting this instance toward the shared heap limit. */
    void discard() {
        synchronized (INSTANCES) {
            INSTANCES.remove(this);
        }
    }

    /** Merges the keys that two instances recorded for a fallback, and returns the instance that holds the result. */
    ReroutedWrites merge(ReroutedWrites other, Node fallback) {
        ReroutedWrites merged = hasOverflowed() ? this : other;
        (merged == this ? other : this).keysWrittenTo(fallback).forEach(key -> merged.recordDeferred(fallback, key));
        return merged;
    }

    /** Returns whether rerouting is blocked because the fallbacks may have stale keys. */
    synchronized boolean isRerouteBlocked() {
        return nanoClock.getAsLong() - rerouteBlockedUntilNanos < 0;
    }

    /** After an overflow, blocks rerouting until the untracked keys have expired. */
    synchronized void blockRerouteIfOverflowed() {
        if (overflowed) {
            rerouteBlockedUntilNanos = nanoClock.getAsLong() + fallbackTtl.toNanos();
        }
    }

    /** Returns whether all rerouted keys have been deleted or have expired. */
    synchronized boolean isCleared() {
        return cleared && !isRerouteBlocked();
    }

    synchronized boolean hasWrittenTo(Node fallback) {
        return keys.containsKey(fallback.id());
    }

    /** Returns the tracked keys of a fallback. */
    List<byte[]> keysWrittenTo(Node fallback) {
        return trackedKeys(Set.of(fallback.id()));
    }

    /** Deletes the keys that were written to a fallback. */
    CompletableFuture<Void> deleteOnFallback(FleetLoop loop, Node fallback) {
        return loop.table().isSwitching()
                ? cutoverInProgress()
                : delete(loop.connections().shared(fallback), trackedKeys(Set.of(fallback.id())));
    }

    /**
     * Returns a failed future for a delete that is attempted during a cutover, because the mover would not see that
     * delete.
     */
    private static CompletableFuture<Void> cutoverInProgress() {
        return CompletableFuture.failedFuture(new IllegalStateException("a resharding cutover is in progress"));
    }

    /**
     * Deletes moved keys on their new owners. If the new owner is the fallback, the key is untracked so that it is not
     * deleted again.
     */
    void deleteMoved(FleetLoop loop, MovingKeys moved) {
        Map<Node, List<byte[]>> byOwner = new LinkedHashMap<>();
        for (byte[] key : trackedKeys(allFallbackIds())) {
            if (moved.moves(key) && !moved.to(key).isNone()) {
                byOwner.computeIfAbsent(moved.to(key), absent -> new ArrayList<>())
                        .add(key);
                remove(moved.to(key), key);
            }
        }
        List<CompletableFuture<Void>> deleted = new ArrayList<>();
        byOwner.forEach(
                (owner, ownerKeys) -> deleted.add(delete(loop.connections().shared(owner), ownerKeys)));
        boolean hasUntrackedKeys = hasOverflowed();
        CompletableFuture<?> unused = Futures.allOf(deleted).whenComplete((done, error) -> {
            if (hasUntrackedKeys || error != null) {
                LOG.warn("some keys that were rerouted to fallback nodes have since been moved and could not be"
                        + " deleted, so their new owners may serve stale values: flush the new owners");
            }
        });
    }

    private synchronized void remove(Node fallback, byte[] key) {
        Set<ByteBuffer> fallbackKeys = keys.get(fallback.id());
        if (fallbackKeys != null) {
            fallbackKeys.remove(ByteBuffer.wrap(key));
        }
    }

    /** Deletes all rerouted keys on the returning node, or flushes it after an overflow. */
    CompletableFuture<Void> deleteOnOwner(Fleet fleet, Node returning) {
        FleetLoop loop = fleet.controlLoop();
        if (loop.table().isSwitching()) {
            return cutoverInProgress();
        }
        NodeConnection connection = loop.connections().shared(returning);
        boolean flush = hasOverflowed();
        if (flush && !fleet.identities().isTrusted(connection)) {
            // The connection predates the overflow. The next handshake rejects the server, and reports why.
            String reason = "the server must be verified before it is flushed";
            connection.drop(DisconnectReason.ofUnusable(reason));
            return CompletableFuture.failedFuture(new IllegalStateException(reason));
        }
        CompletableFuture<?> deleted = flush
                ? CompletableFuture.allOf(
                        Fence.restoreAfterFlush(connection, connection),
                        connection.client().execute(FLUSHALL),
                        RouterFlush.record(connection, connection))
                : delete(connection, trackedKeys(allFallbackIds()));
        return deleted.thenRun(() -> clear(flush));
    }

    synchronized boolean hasOverflowed() {
        return overflowed;
    }

    private synchronized Set<String> allFallbackIds() {
        return Set.copyOf(keys.keySet());
    }

    @SuppressWarnings("ByteBufferBackingArray") // each buffer wraps its entire backing array
    private synchronized List<byte[]> trackedKeys(Set<String> fallbackIds) {
        List<byte[]> written = new ArrayList<>();
        fallbackIds.forEach(id -> keys.getOrDefault(id, Set.of()).forEach(key -> written.add(key.array())));
        return written;
    }

    private synchronized void clear(boolean flushed) {
        keys.clear();
        count = 0;
        bytes = 0;
        heapBytes = 0;
        overflowed = false;
        cleared = true;
        if (flushed) {
            rerouteBlockedUntilNanos = nanoClock.getAsLong() + fallbackTtl.toNanos();
        }
    }

    private static CompletableFuture<Void> delete(NodeConnection connection, List<byte[]> keys) {
        List<CompletableFuture<Value>> calls = new ArrayList<>();
        for (int from = 0; from < keys.size(); from += DELETE_BATCH_SIZE) {
            List<byte[]> arguments = new ArrayList<>();
            arguments.add(UNLINK);
            arguments.addAll(keys.subList(from, Math.min(keys.size(), from + DELETE_BATCH_SIZE)));
            calls.add(connection.client().execute(arguments));
        }
        return Futures.allOf(calls);
    }
}
