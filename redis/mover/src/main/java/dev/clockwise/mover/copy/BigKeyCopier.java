package dev.clockwise.mover.copy;

import static dev.clockwise.mover.copy.AsyncLoops.done;
import static dev.clockwise.mover.copy.AsyncLoops.repeatWhile;
import static dev.clockwise.mover.copy.AsyncLoops.sequentially;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * Copies the big keys of one source in chunks. A key is stale until it has a valid copy, and a chunked copy is valid
 * only if the key did not change while it was read.
 */
final class BigKeyCopier {
    /** Number of copy attempts after which a key that keeps changing is not retried until its writes are paused. */
    private static final int MAX_UNPAUSED_ATTEMPTS = 2;

    private static final class Entry {
        BigKey bigKey;
        int attempts;
        long untrackedDigest;

        Entry(BigKey bigKey) {
            this.bigKey = bigKey;
        }
    }

    private final CopySource source;
    private final BatchSizer batchSizer;
    private final Map<Key, Entry> entries = new LinkedHashMap<>();
    private final Set<Key> stale = new LinkedHashSet<>();
    private final Queue<BigKey> unreported = new ConcurrentLinkedQueue<>();

    BigKeyCopier(CopySource source) {
        this.source = source;
        this.batchSizer = source.newBatchSizer();
    }

    void add(Key key, BigKey bigKey) {
        WholeKeyReader.requireFits(bigKey);
        if (!isBig(key)) {
            unreported.add(bigKey);
        }
        entries.computeIfAbsent(key, unused -> new Entry(bigKey)).bigKey = bigKey;
        stale.add(key);
    }

    /** Passes the big keys found since the last call to a consumer. Thread-safe. */
    void drainUnreported(Consumer<BigKey> consumer) {
        for (BigKey big = unreported.poll(); big != null; big = unreported.poll()) {
            consumer.accept(big);
        }
    }

    /** Stops tracking a key that is now small or missing, and returns whether it was tracked as big. */
    boolean remove(Key key) {
        stale.remove(key);
        return entries.remove(key) != null;
    }

    boolean isBig(Key key) {
        return entries.containsKey(key);
    }

    boolean isStale(Key key) {
        return stale.contains(key);
    }

    /** Returns the big keys that still need to be copied. */
    List<BigKey> pending() {
        List<BigKey> pending = new ArrayList<>();
        entries.forEach((key, big) -> {
            if (source.needsCopy(key)) {
                pending.add(big.bigKey);
            }
        });
        return pending;
    }

    /** Copies the stale keys that have not used up their attempts. */
    CompletableFuture<Void> copyWithinAttemptLimit() {
        return copyStale(MAX_UNPAUSED_ATTEMPTS);
    }

    CompletableFuture<Void> copyAll() {
        return copyStale(Integer.MAX_VALUE);
    }

    /** Copies the given keys if they are stale or have been modified since they were copied. */
    CompletableFuture<Void> copyChanged(Set<Key> keys) {
        return sequentially(
                keys,
                key -> source.copyDirtyIfNearLimit().thenCompose(ignored -> {
                    Entry big = entries.get(key);
                    if (big == null || !source.needsCopy(key)) {
                        return done();
                    }
                    stale.add(key);
                    return copy(key, big);
                }));
    }

    private CompletableFuture<Void> copyStale(int maxAttempts) {
        return sequentially(
                stale,
                key -> source.copyDirtyIfNearLimit().thenCompose(ignored -> {
                    Entry big = entries.get(key);
                    return big == null || big.attempts >= maxAttempts ? done() : copy(key, big);
                }));
    }

    private CompletableFuture<Void> copy(Key key, Entry big) {
        big.attempts++;
        source.dirtyTracker().markClean(key);
        return KeySnapshot.readSize(source.server(), key).thenCompose(snapshot -> {
            if (snapshot.bigKeyDetails() == null || !usesSameCopyMethod(snapshot.bigKeyDetails(), big.bigKey)) {
                source.dirtyTracker().markDirty(key);
                return done();
            }
            source.dirtyTracker().recordType(snapshot);
            CopyTarget target = source.targetOf(key);
            ChunkReader reader = ChunkReader.of(
                    source.server(),
                    snapshot.bigKeyDetails(),
                    source.clockSkew(target).offsetMillis());
            return target.server()
                    .execute("UNLINK", key)
                    .thenCompose(unused ->
                            repeatWhile(() -> reader.hasMore() && !hasChanged(key), () -> copyChunk(reader, target)))
                    .thenCompose(ignored -> complete(snapshot, reader, target))
                    .thenRun(() -> big.untrackedDigest = reader.untrackedDigest());
        });
    }

    private static boolean usesSameCopyMethod(BigKey a, BigKey b) {
        return a.type().equals(b.type()) && a.whole() == b.whole();
    }

    private boolean hasChanged(Key key) {
        return source.dirtyTracker().dirtyKeys().contains(key);
    }

    private CompletableFuture<Void> copyChunk(ChunkReader reader, CopyTarget target) {
        long before = source.bytes();
        return source.runBatch(batchSizer, reader::next)
                .thenCompose(commands -> hasChanged(reader.key)
                        ? done()
                        : source.write(
                                target, commands, rejectedKey -> target.failUnsupported(rejectedKey, reader.type())))
                .exceptionallyCompose(error -> CompletableFuture.failedFuture(reader.translateFailure(error)))
                .thenCompose(written -> source.throttle(0, source.bytes() - before));
    }

    /**
     * Verifies the copy's length and sets its expiry. The expiry comes last, so that a partial copy cannot expire and
     * be recreated.
     */
    private CompletableFuture<Void> complete(KeySnapshot original, ChunkReader reader, CopyTarget target) {
        Key key = original.key();
        return source.dirtyTracker()
                .sync()
                .thenCombine(KeySnapshot.readSize(target.server(), key), (pong, copy) -> copy)
                .thenCompose(copy -> {
                    if (reader.isInconsistent() || hasChanged(key)) {
                        source.dirtyTracker().markDirty(key);
                        return done();
                    }
                    if (copy.length() != original.length()) {
                        // Fields may have expired, or the copy was evicted. The key remains stale.
                        source.dirtyTracker().markDirty(key);
                        return target.verifyNoDataLoss();
                    }
                    stale.remove(key);
                    return original.expiry() < 0
                            ? done()
                            : target.server()
                                    .execute(
                                            "PEXPIREAT",
                                            key,
                                            original.expiry()
                                                    + source.clockSkew(target).offsetMillis())
                                    .thenRun(() -> {});
                });
    }

    /**
     * Handles a possible change to a stream's consumer groups. A small stream is recopied; a big one only if the digest
     * of its groups has changed.
     */
    CompletableFuture<Void> recheckConsumerGroups(Key key) {
        Entry big = entries.get(key);
        if (big == null || source.needsCopy(key)) {
            source.dirtyTracker().markDirty(key);
            return done();
        }
        ChunkReader groups = StreamChunkReader.groupsOnly(source.server(), big.bigKey);
        return repeatWhile(groups::hasMore, () -> source.runBatch(batchSizer, groups::next))
                .thenCompose(ignored -> KeySnapshot.readSize(source.server(), key))
                .thenAccept(current -> {
                    // The stream may have gained features that require a whole copy, which the digest does not cover.
                    boolean sameMethod =
                            current.bigKeyDetails() != null && usesSameCopyMethod(current.bigKeyDetails(), big.bigKey);
                    if (!sameMethod || groups.isInconsistent() || groups.untrackedDigest() != big.untrackedDigest) {
                        source.dirtyTracker().markDirty(key);
                    }
                });
    }
}
