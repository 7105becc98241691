package dev.clockwise.mover.copy;

import static dev.clockwise.mover.server.AsyncLoops.concurrently;
import static dev.clockwise.mover.server.AsyncLoops.done;
import static dev.clockwise.mover.server.AsyncLoops.sequentially;

import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.key.Key;
import dev.clockwise.mover.key.KeyLocator;
import dev.clockwise.mover.key.KeyScanner;
import dev.clockwise.mover.server.AbortSignal;
import dev.clockwise.mover.server.ClockSkew;
import dev.clockwise.mover.server.CopyConnection;
import dev.clockwise.mover.throttle.BatchSizer;
import dev.clockwise.mover.throttle.CopyRateLimiter;
import dev.clockwise.mover.throttle.Throttle;
import dev.clockwise.mover.tracking.DirtyKeyTracker;
import dev.clockwise.mover.tracking.DirtyMemberTracker;
import dev.clockwise.mover.tracking.ExpiryTracker;
import dev.clockwise.mover.tracking.KeyLedger;
import dev.clockwise.mover.value.BatchReader;
import dev.clockwise.mover.value.KeySnapshot;
import dev.clockwise.router.internal.batch.BatchScheduler;
import dev.clockwise.router.internal.batch.CopyWindow;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.wire.internal.resp.PackedStrings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Copies the moving keys of one database of a {@link SourceServer}. A key that is modified during the copy is dirty,
 * and must be copied again.
 *
 * <p>Several batches are in flight. They are read on one connection and written in the order of the replies, so an
 * older value never overwrites a newer one.
 */
final class CopySource {
    private static final int SAMPLE_KEYS = 64;
    private static final int FINAL_SAMPLE_KEYS = 4;

    /** The state that all sources of a copy share. {@code memoryPerSet} limits each set of key names, in bytes. */
    record Shared(
            NodeClientFactory clientFactory,
            MovingKeys moving,
            KeyLocator locator,
            Map<String, CopyTarget> targets,
            Throttle throttle,
            CopyRateLimiter rateLimiter,
            AbortSignal abortSignal,
            int sourceCount,
            long memoryPerSet,
            Runnable onProgress) {}

    private final Shared shared;
    private final SourceServer sourceServer;
    private final CopyConnection server;
    private final DirtyKeyTracker dirtyTracker;
    private final DirtyMemberTracker dirtyMembers;
    private final BatchScheduler scheduler;
    private final CopyWindow copyWindow;
    private final KeyScanner scan;
    private final BatchSizer batchSizer;
    private final BatchReader reader;
    private final KeyLedger ledger;
    private final ExpiryTracker expiries;
    private final BigKeyCopier bigKeys;

    private VerificationSample sample = new VerificationSample(SAMPLE_KEYS);

    /** Whether collections are read element by element. Set once a target has rejected this server's DUMP format. */
    private boolean byElements;

    private int minBatchMicros;

    private long movingKeysFound;
    private long keysBeingRead;
    private long expiringHashesRead;
    private long bytes;

    CopySource(
            Shared shared,
            SourceServer sourceServer,
            CopyConnection server,
            DirtyKeyTracker dirtyTracker,
            long ledgerBytes,
            long dirtyMemberBytes) {
        this.shared = shared;
        this.sourceServer = sourceServer;
        this.server = server;
        this.dirtyTracker = dirtyTracker;
        this.dirtyMembers =
                new DirtyMemberTracker(shared.clientFactory(), server.client().node(), dirtyMemberBytes);
        this.scheduler = BatchSizer.newScheduler(shared.clientFactory(), shared.throttle());
        this.copyWindow = new CopyWindow(
                shared.clientFactory()::nanoTime,
                shared.sourceCount(),
                2); // one batch is read while another is written
        this.scan = newScan();
        this.batchSizer = newBatchSizer();
        this.reader = new BatchReader(server, sourceServer.usageMetric(), dirtyTracker::markClean);
        this.ledger = new KeyLedger(ledgerBytes);
        this.expiries = new ExpiryTracker(server, ledger);
        this.bigKeys = new BigKeyCopier(this, dirtyMembers);
    }

    KeyScanner newScan() {
        return new KeyScanner(server, scheduler, shared.throttle());
    }

    BatchSizer newBatchSizer() {
        return new BatchSizer(server, shared.throttle());
    }

    int database() {
        return server.database();
    }

    boolean isMovingOut(byte[] key) {
        return sourceServer.isMovingOut(key);
    }

    List<Key> movingOut(PackedStrings page) {
        return sourceServer.movingOut(page);
    }

    /** Returns the same database on a target. */
    CopyConnection connectionTo(CopyTarget target) {
        return target.connection(database());
    }

    CopyTarget targetOf(Key key) {
        return targetAt(shared.moving().toServer(key.bytes()), key);
    }

    private CopyTarget targetAt(String address, Key key) {
        CopyTarget target = shared.targets().get(address);
        if (target == null) {
            throw new MoveException("no node of this move receives the key \"" + key + "\"");
        }
        return target;
    }

    ClockSkew clockSkew(CopyTarget target) {
        return sourceServer.clockSkew(target);
    }

    /** Copies every moving key once. Dirty keys are deferred unless they approach the memory limit. */
    CompletableFuture<Void> copyAll() {
        return scheduler.run(() -> reader.hasFullBatch() || !scan.hasMore() ? startBatch() : startPage());
    }

    private @Nullable CompletableFuture<?> startPage() {
        CompletableFuture<?> page = scan.startPage(this::onScanned);
        if (page != null && dirtyTracker.isNearMemoryLimit()) {
            dirtyTracker.dirtyKeys().forEach(reader::add);
        }
        shared.onProgress().run();
        return page;
    }

    private void onScanned(PackedStrings page) {
        List<Key> keys = movingOut(page);
        movingKeysFound += keys.size();
        keys.forEach(reader::add);
    }

    /** Copies the small keys that are currently dirty. */
    CompletableFuture<Void> copyDirty() {
        dirtyTracker.dirtyKeys().forEach(reader::add);
        return scheduler.run(this::startBatch);
    }

    CompletableFuture<Void> copyDirtyIfNearLimit() {
        return dirtyTracker.isNearMemoryLimit() ? copyDirty() : done();
    }

    private @Nullable CompletableFuture<?> startBatch() {
        if (reader.queuedKeys() == 0 || !copyWindow.hasRoom()) {
            return null;
        }
        boolean readByElements = byElements;
        int maxKeys = shared.rateLimiter().limitBatch(Integer.MAX_VALUE);
        int queuedBefore = reader.queuedKeys();
        CompletableFuture<List<KeySnapshot>> read =
                scheduler.track(runBatch(batchSizer, micros -> reader.read(micros, maxKeys, readByElements)));
        int batchKeys = queuedBefore - reader.queuedKeys();
        keysBeingRead += batchKeys;
        return copyWindow.track(read.thenCompose(snapshots -> {
            keysBeingRead -= batchKeys;
            long before = bytes;
            CompletableFuture<Void> written = store(snapshots, readByElements);
            long sentBytes = bytes - before;
            scheduler.deferUntil(throttle(snapshots.size(), sentBytes));
            return written.thenApply(ignored -> sentBytes);
        }));
    }

    private CompletableFuture<Void> store(List<KeySnapshot> snapshots, boolean readByElements) {

        PackedStrings names =
                PackedStrings.of(snapshots, snapshot -> snapshot.key().bytes());
        ledger.record(snapshots, names);
        List<CompletableFuture<?>> writes = new ArrayList<>();
        shared.locator().forEachTarget(names, (address, indexes) -> {
            List<KeySnapshot> group = new ArrayList<>(indexes.length);
            for (int index : indexes) {
                group.add(snapshots.get(index));
            }
            writes.add(storeAt(targetAt(address, group.get(0).key()), group, readByElements));
        });
        return CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Void> storeAt(CopyTarget target, List<KeySnapshot> snapshots, boolean readByElements) {
        List<KeySnapshot> small = new ArrayList<>(snapshots.size());
        List<Key> shrunk = new ArrayList<>();
        for (KeySnapshot snapshot : snapshots) {
            track(snapshot);
            if (snapshot.bigKeyDetails() != null) {
                bigKeys.add(snapshot.key(), snapshot.bigKeyDetails(), snapshot.usage());
            } else {
                if (bigKeys.remove(snapshot.key())) {
                    shrunk.add(snapshot.key());
                }
                small.add(snapshot);
            }
        }
        // Overwriting a big value would block the target, so UNLINK first frees it in the background.
        return CompletableFuture.allOf(
                concurrently(shrunk, key -> connectionTo(target).execute("UNLINK", key)),
                small.isEmpty() ? done() : writeSmall(target, small, readByElements));
    }

    private void track(KeySnapshot snapshot) {
        dirtyTracker.recordType(snapshot);
        expiries.record(snapshot);
        sample.offer(snapshot);
        expiringHashesRead += snapshot.hasExpiringFields() ? 1 : 0;
    }

    /**
     * Writes small keys. A key whose DUMP is rejected is requeued to be read by elements; if that was already tried,
     * the move fails.
     */
    private CompletableFuture<Void> writeSmall(CopyTarget target, List<KeySnapshot> snapshots, boolean readByElements) {
        return write(target, CopyTarget.commands(snapshots, clockSkew(target).offsetMillis()), rejectedKey -> {
            if (readByElements) {
                snapshots.stream()
                        .filter(item -> item.key().equals(rejectedKey))
                        .forEach(item -> target.failUnsupported(rejectedKey, item.type()));
            }
            byElements = true;
            reader.add(rejectedKey);
        });
    }

    CompletableFuture<Void> write(CopyTarget target, List<byte[][]> commands, Consumer<Key> onDumpRejected) {
        long before = bytes;
        for (byte[][] arguments : commands) {
            for (byte[] item : arguments) {
                bytes += item.length;
            }
        }
        return target.write(database(), commands, bytes - before, onDumpRejected);
    }

    /** Reports progress and waits for the rate limiter. */
    CompletableFuture<Void> throttle(long keys, long sentBytes) {
        shared.onProgress().run();
        return shared.rateLimiter().acquire(keys, sentBytes);
    }

    /** Runs a batch with the sizer's current time budget, or with the minimum budget if that is larger. */
    <T> CompletableFuture<T> runBatch(BatchSizer sizer, IntFunction<CompletableFuture<T>> batch) {
        if (copyWindow.isCongested()) {
            sizer.shrink();
        }
        return minBatchMicros > sizer.sizeMicros() ? batch.apply(minBatchMicros) : sizer.runBatch(batch);
    }

    /** Sets the minimum time budget per batch, in microseconds. 0 means no minimum. */
    void setMinBatchMicros(int micros) {
        minBatchMicros = micros;
    }

    /** Brings the dirty key set up to date, and returns the number of streams that had to be rechecked. */
    CompletableFuture<Integer> syncDirtyKeys() {
        return dirtyTracker
                .sync()
                .thenCombine(dirtyTracker.possiblyChangedStreams(), (pong, streams) -> streams)
                .thenCompose(streams ->
                        sequentially(streams, bigKeys::recheckConsumerGroups).thenApply(ignored -> streams.size()));
    }

    CompletableFuture<Void> markExpiredDirty(boolean duringCutover) {
        return expiries.drainExpired(duringCutover, dirtyTracker::markDirty);
    }

    /** Returns whether a key's copy is known to be out of date. */
    boolean needsCopy(Key key) {
        return dirtyTracker.dirtyKeys().contains(key) || bigKeys.isStale(key);
    }

    /** Starts a small new sample of the keys copied from now on. */
    void resetSample() {
        sample = new VerificationSample(FINAL_SAMPLE_KEYS);
    }

    /** Returns the number of keys that a running scan has found, but that have not been read yet. */
    long unreadKeyCount() {
        return scan.hasMore() ? reader.queuedKeys() + keysBeingRead : 0;
    }

    long expiringHashesRead() {
        return expiringHashesRead;
    }

    long movingKeysFound() {
        return movingKeysFound;
    }

    KeyScanner scan() {
        return scan;
    }

    /** Returns the number of small keys that need to be copied, excluding unread ones. */
    long dirtyCount() {
        return Math.max(dirtyTracker.dirtyKeys().size(), scan.hasMore() ? 0 : reader.queuedKeys());
    }

    CopyConnection server() {
        return server;
    }

    CopyWindow copyWindow() {
        return copyWindow;
    }

    BatchScheduler scheduler() {
        return scheduler;
    }

    DirtyKeyTracker dirtyTracker() {
        return dirtyTracker;
    }

    KeyLedger ledger() {
        return ledger;
    }

    BigKeyCopier bigKeys() {
        return bigKeys;
    }

    VerificationSample sample() {
        return sample;
    }

    long bytes() {
        return bytes;
    }

    void close() {

        dirtyMembers.close();
    }
}
