package dev.clockwise.router.route;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.fleet.Stages;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.protocol.Ask;
import dev.clockwise.wire.resp.Value;
import io.netty.util.concurrent.Ticker;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which keys of one node that is out were written at others. Remembers at most {@value #MOST_KEYS} keys of together
 * {@value #MOST_BYTES} bytes; from then on only at which nodes, so that the node must be flushed. Safe for any thread.
 */
final class StandInWrites {

    private static final Logger LOG = LoggerFactory.getLogger(StandIns.class);

    private static final int MOST_KEYS = 1 << 18;
    private static final int MOST_BYTES = 64 << 20;
    private static final int BATCH = 512;
    private static final byte[] UNLINK = "UNLINK".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] FLUSHALL = "FLUSHALL".getBytes(StandardCharsets.US_ASCII);

    private final Duration life;
    private final Ticker clock;
    /** By the id of the stand-in. */
    private final Map<String, Set<ByteBuffer>> keys = new HashMap<>();

    private int count;
    private long bytes;
    private boolean overflown;
    private boolean forgotten;
    /** Nobody stands in for the node before this time . */
    private long barredUntil;

    StandInWrites(Duration life, Ticker clock) {
        this.clock = clock;
        this.barredUntil = clock.nanoTime();
        this.life = life;
    }

    /** A key is about to be written at a stand-in. */
    synchronized void wrote(Node standIn, byte[] key) {
        forgotten = false;
        Set<ByteBuffer> there = keys.computeIfAbsent(standIn.id(), any -> new HashSet<>());
        if (!overflown && there.add(ByteBuffer.wrap(key))) {
            count++;
            bytes += key.length;
            if (count > MOST_KEYS || bytes > MOST_BYTES) {
                overflown = true;
                keys.values().forEach(Set::clear);
            }
        }
    }

    /** What was written at a stand-in by this or another: one of the two, which then knows of both. */
    StandInWrites plus(StandInWrites other, Node standIn) {
        StandInWrites all = isOverflown() ? this : other;
        (all == this ? other : this).writtenAt(standIn).forEach(key -> all.wrote(standIn, key));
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
        return mustWait(loop.table()) ? later() : delete(loop.to(standIn), written(Set.of(standIn.id())));
    }

    /** During the switch a mover would not see that a moving key is deleted. */
    private static boolean mustWait(RoutingTable table) {
        return table.isSwitching();
    }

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
    CompletableFuture<Void> forgetAll(FleetLoop loop, Node node) {
        if (mustWait(loop.table())) {
            return later();
        }
        NodeConnection connection = loop.to(node);
        boolean flush = isOverflown();
        CompletableFuture<?> deleted =
                flush ? Ask.send(connection, FLUSHALL) : delete(connection, written(allStandIns()));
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
            calls.add(Ask.send(connection, words.toArray(new byte[0][])));
        }
        return Stages.all(calls);
    }
}
