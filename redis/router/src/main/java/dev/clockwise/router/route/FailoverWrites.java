package dev.clockwise.router.route;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.fleet.Stages;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.wire.resp.Value;
import io.netty.util.concurrent.Ticker;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which keys of one node that is out were written at others. It remembers at most {@value #MOST_KEYS} keys and
 * {@value #MOST_BYTES} bytes, and the keys of all nodes take at most a quarter of the heap. Beyond that it knows only where
 * keys were written, so the node must be flushed. Thread-safe.
 */
final class FailoverWrites {

    private static final Logger LOG = LoggerFactory.getLogger(FailoverPolicy.class);

    private static final int MOST_KEYS = 1 << 18;
    private static final int MOST_BYTES = 64 << 20;
    private static final long MOST_OF_HEAP = Runtime.getRuntime().maxMemory() / 4;

    /** What the heap needs for a key beside its bytes. */
    private static final int OVERHEAD = 128;

    /** The sum over all nodes is checked after so many more bytes. */
    private static final int STEP = 64 << 10;

    /** Those of all clusters. They are held weakly, because nobody closes them. */
    private static final Set<FailoverWrites> ALL = Collections.newSetFromMap(new WeakHashMap<>());

    private static final int BATCH = 512;
    private static final byte[] UNLINK = "UNLINK".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] FLUSHALL = "FLUSHALL".getBytes(StandardCharsets.US_ASCII);

    private final Node node;
    private final Duration life;
    private final Ticker clock;
    /** By the id of the stand-in. */
    private final Map<String, Set<ByteBuffer>> keys = new HashMap<>();

    private int count;
    private long bytes;
    private volatile long heap;
    private boolean overflown;
    private boolean forgotten;
    /** Nobody stands in for the node before this time. */
    private long barredUntil;

    FailoverWrites(Node node, Duration life, Ticker clock) {
        this.node = node;
        this.clock = clock;
        this.barredUntil = clock.nanoTime();
        this.life = life;
        synchronized (ALL) {
            ALL.add(this);
        }
    }

    /** A key is about to be written at a stand-in. */
    void wrote(Node standIn, byte[] key) {
        remember(standIn, key, true);
    }

    /** A key is handed over from another record. Both count it for a moment, so the heap is not checked. */
    void owes(Node standIn, byte[] key) {
        remember(standIn, key, false);
    }

    private synchronized void remember(Node standIn, byte[] key, boolean isNew) {
        forgotten = false;
        Set<ByteBuffer> there = keys.computeIfAbsent(standIn.id(), any -> new HashSet<>());
        if (!overflown && there.add(ByteBuffer.wrap(key))) {
            count++;
            bytes += key.length;
            long before = heap;
            heap = bytes + (long) count * OVERHEAD;
            if (count > MOST_KEYS || bytes > MOST_BYTES || (isNew && heap / STEP > before / STEP && isHeapFull())) {
                LOG.warn(
                        "too many keys were written at stand-ins to remember them: node {} will be flushed before it"
                                + " serves again (see docs/limits.md)",
                        node.quotedId());
                overflown = true;
                keys.replaceAll((id, known) -> new HashSet<>());
                heap = 0;
            }
        }
    }

    private static boolean isHeapFull() {
        synchronized (ALL) {
            return ALL.stream().mapToLong(each -> each.heap).sum() > MOST_OF_HEAP;
        }
    }

    /** Nobody needs these keys any more, so they leave room for others at once. */
    void discard() {
        synchronized (ALL) {
            ALL.remove(this);
        }
    }

    /** What was written at a stand-in by this or another: one of the two, which then knows of both. */
    FailoverWrites plus(FailoverWrites other, Node standIn) {
        FailoverWrites all = isOverflown() ? this : other;
        (all == this ? other : this).writtenAt(standIn).forEach(key -> all.owes(standIn, key));
        return all;
    }

    /** Whether what stand-ins have of the node's keys may be stale, so that nobody may stand in for it. */
    synchronized boolean isBarred() {
        return clock.nanoTime() - barredUntil < 0;
    }

    /** If it is not known what was written: nobody stands in for the node until that has expired. */
    synchronized void barIfUnknown() {
        if (overflown) {
            barredUntil = clock.nanoTime() + life.toNanos();
        }
    }

    /** Whether all that was written is forgotten. */
    synchronized boolean isForgotten() {
        return forgotten && !isBarred();
    }

    synchronized boolean hasWritten(Node standIn) {
        return keys.containsKey(standIn.id());
    }

    /** The keys that were written at a stand-in, as far as they are remembered. */
    List<byte[]> writtenAt(Node standIn) {
        return written(Set.of(standIn.id()));
    }

    /** Deletes at a stand-in what was written there. */
    CompletableFuture<Void> forget(FleetLoop loop, Node standIn) {
        return loop.table().isSwitching() ? later() : delete(loop.to(standIn), written(Set.of(standIn.id())));
    }

    /** Deletes must wait during the switch, because a mover would not see them. */
    private static CompletableFuture<Void> later() {
        return CompletableFuture.failedFuture(new IllegalStateException("a move switches just now"));
    }

    /** Deletes the keys that have moved at their new owners. A stand-in that owns a key now must not forget it again. */
    void forgetMoved(FleetLoop loop, MovingKeys moved) {
        Map<Node, List<byte[]>> byOwner = new LinkedHashMap<>();
        for (byte[] key : written(allStandIns())) {
            if (moved.moves(key) && !moved.to(key).isNone()) {
                byOwner.computeIfAbsent(moved.to(key), any -> new ArrayList<>()).add(key);
                strike(moved.to(key), key);
            }
        }
        List<CompletableFuture<Void>> deleted = new ArrayList<>();
        byOwner.forEach((owner, its) -> deleted.add(delete(loop.to(owner), its)));
        boolean unknown = isOverflown();
        CompletableFuture<?> unused = Stages.all(deleted).whenComplete((done, problem) -> {
            if (unknown || problem != null) {
                LOG.warn("keys have moved while stand-ins served them, and not all could be deleted:"
                        + " their new owners may serve old values; flush those nodes");
            }
        });
    }

    private synchronized void strike(Node standIn, byte[] key) {
        Set<ByteBuffer> there = keys.get(standIn.id());
        if (there != null) {
            there.remove(ByteBuffer.wrap(key));
        }
    }

    /** Deletes at the node itself what was written anywhere, or all that it has if that is not known. */
    CompletableFuture<Void> forgetAll(FleetLoop loop, Node returning) {
        if (loop.table().isSwitching()) {
            return later();
        }
        NodeConnection connection = loop.to(returning);
        boolean flush = isOverflown();
        CompletableFuture<?> deleted =
                flush ? NodeClient.over(connection).ask(FLUSHALL) : delete(connection, written(allStandIns()));
        return deleted.thenRun(() -> over(flush));
    }

    private synchronized boolean isOverflown() {
        return overflown;
    }

    private synchronized Set<String> allStandIns() {
        return Set.copyOf(keys.keySet());
    }

    @SuppressWarnings("ByteBufferBackingArray") // each wraps an array of its own, whole
    private synchronized List<byte[]> written(Set<String> standIns) {
        List<byte[]> written = new ArrayList<>();
        standIns.forEach(id -> keys.getOrDefault(id, Set.of()).forEach(key -> written.add(key.array())));
        return written;
    }

    private synchronized void over(boolean flushed) {
        keys.clear();
        count = 0;
        bytes = 0;
        heap = 0;
        overflown = false;
        forgotten = true;
        if (flushed) {
            barredUntil = clock.nanoTime() + life.toNanos();
        }
    }

    private static CompletableFuture<Void> delete(NodeConnection connection, List<byte[]> keys) {
        List<CompletableFuture<Value>> calls = new ArrayList<>();
        for (int from = 0; from < keys.size(); from += BATCH) {
            List<byte[]> words = new ArrayList<>();
            words.add(UNLINK);
            words.addAll(keys.subList(from, Math.min(keys.size(), from + BATCH)));
            calls.add(NodeClient.over(connection).ask(words));
        }
        return Stages.all(calls);
    }
}
