package dev.clockwise.mover.copy;

import static dev.clockwise.mover.server.AsyncLoops.done;
import static dev.clockwise.mover.server.AsyncLoops.repeatWhile;
import static dev.clockwise.mover.server.AsyncLoops.sequentially;

import dev.clockwise.mover.key.Key;
import dev.clockwise.mover.throttle.BatchSizer;
import dev.clockwise.mover.tracking.DirtyMemberTracker;
import dev.clockwise.mover.value.BigKey;
import dev.clockwise.mover.value.ChunkReader;
import dev.clockwise.mover.value.DirtyMemberReader;
import dev.clockwise.mover.value.HashWitnesses;
import dev.clockwise.mover.value.KeySnapshot;
import dev.clockwise.mover.value.KeyUsage;
import dev.clockwise.mover.value.StreamChunkReader;
import dev.clockwise.mover.value.WholeKeyReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies the big keys of one source database in chunks. A key is stale until it has a valid copy, and a chunked copy is
 * valid only if the key did not change while it was read.
 *
 * <p>A hash, set or sorted set that is seen to change is scanned once more while a {@link DirtyMemberTracker} tracks
 * it. Later passes copy only its dirty members. Its copy is valid after a pass during which the key did not change.
 *
 * <p>The expiry of a hash field is reported like a write, so such a pass may never happen. The last pass over a hash
 * with expiring fields runs in the hold, where no client can write, and ignores these reports. The key remains dirty,
 * so the pass counts for nothing if the hold is released, or was only the warm-up.
 */
final class BigKeyCopier {
    /** Number of copy attempts after which a key that keeps changing is not retried until its writes are paused. */
    private static final int MAX_UNPAUSED_ATTEMPTS = 2;

    /** The fixed cost of a pass over dirty members, in members. Fewer dirty members are left for the hold. */
    private static final int PASS_COST_MEMBERS = 200;

    /** Number of final passes, including the warm-up, that a tracked key may spoil by changing. */
    private static final int MAX_FAILED_FINISHES = 3;

    /** Number of copies in one pause after which a hash with expiring fields is left for the hold. */
    private static final int MAX_PAUSED_COPIES = 2;

    /** The relative cost of a field with an expiry, which needs its own HPEXPIREAT. */
    private static final int EXPIRING_FIELD_COST = 3;

    private static final String REPLACED = "it was emptied or replaced";

    private static final class Entry {
        BigKey bigKey;
        int attempts;
        int failedFinishes;
        int pausedCopies;
        long untrackedDigest;
        final HashWitnesses witnesses = new HashWitnesses();

        /** The LFU counter, which the first chunk of each full copy sets. Later chunks would reset an idle time. */
        @Nullable
        KeyUsage counter;

        boolean needsCounter;

        /** Whether the key waits for the hold, because a pause does not stop its changes. */
        boolean deferred;

        /** Whether the copy is valid until the current hold ends, even if the key is dirty. */
        boolean finished;

        Entry(BigKey bigKey) {
            this.bigKey = bigKey;
        }

        List<byte[][]> withCounter(List<byte[][]> chunk, Key key) {
            if (counter == null || !needsCounter || chunk.isEmpty()) {
                return chunk;
            }
            needsCounter = false;
            return counter.addTo(chunk, key);
        }

        boolean fieldsExpire() {
            return witnesses.fieldsExpire() && bigKey.type().equals("hash");
        }
    }

    private final CopySource source;
    private final DirtyMemberTracker members;
    private final BatchSizer batchSizer;
    private final Map<Key, Entry> entries = new LinkedHashMap<>();
    private final Set<Key> stale = new LinkedHashSet<>();
    private final Queue<BigKey> unreported = new ConcurrentLinkedQueue<>();
    private CompletableFuture<?> lastRead = done();

    /** Whether the running pass treats invalidations as field expiries. */
    private boolean ignoresChanges;

    BigKeyCopier(CopySource source, DirtyMemberTracker members) {
        this.source = source;
        this.members = members;
        this.batchSizer = source.newBatchSizer();
    }

    void add(Key key, BigKey bigKey, @Nullable KeyUsage usage) {
        WholeKeyReader.requireFits(bigKey);
        if (!isBig(key)) {
            unreported.add(bigKey);
        }
        Entry big = entries.computeIfAbsent(key, unused -> new Entry(bigKey));
        if (!usesSameCopyMethod(bigKey, big.bigKey)) {
            members.abandon(key, REPLACED);
        }
        if (members.canTrack(key, bigKey.type())) {
            members.connect();
        }
        big.bigKey = bigKey;
        big.counter = usage != null && usage.metric() == KeyUsage.Metric.FREQ ? usage : null;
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
        members.abandon(key, REPLACED);
        return entries.remove(key) != null;
    }

    boolean isBig(Key key) {
        return entries.containsKey(key);
    }

    boolean isStale(Key key) {
        return stale.contains(key);
    }

    /** Returns why a key's members are no longer tracked. Thread-safe. */
    Optional<String> fullCopyReason(Key key) {
        return members.abandonReason(key);
    }

    /** Returns whether a big key still needs to be copied, and is not deferred. */
    boolean isPending(Key key) {
        Entry big = entries.get(key);
        return big != null && source.needsCopy(key) && !big.deferred && !big.finished;
    }

    List<BigKey> pending() {
        return remainingParts((key, big) -> isPending(key));
    }

    /** Returns the hashes that only {@link #finishTracked} can copy. */
    List<BigKey> deferred() {
        return remainingParts((key, big) -> big.deferred);
    }

    /** Returns the matching keys. The size of a tracked key is that of its dirty members. */
    private List<BigKey> remainingParts(BiPredicate<Key, Entry> filter) {
        List<BigKey> parts = new ArrayList<>();
        entries.forEach((key, big) -> {
            if (filter.test(key, big)) {
                BigKey all = big.fieldsExpire()
                        ? new BigKey(
                                key.bytes(), "hash", EXPIRING_FIELD_COST * big.bigKey.elements(), big.bigKey.bytes())
                        : big.bigKey;
                BigKey part = members.isTracked(key) ? dirtyPart(big.bigKey, members.dirtyCount(key)) : all;
                parts.add(part.withDatabase(source.database()));
            }
        });
        return parts;
    }

    private static BigKey dirtyPart(BigKey big, long count) {
        long bytes = Math.min(big.bytes(), big.bytes() / Math.max(1, big.elements()) * count);
        return new BigKey(big.key(), big.type(), PASS_COST_MEMBERS + count, bytes);
    }

    /** Copies the stale keys that have not used up their attempts. */
    CompletableFuture<Void> copyWithinAttemptLimit() {
        return forEach(
                stale,
                (key, big) -> big.attempts < MAX_UNPAUSED_ATTEMPTS ? copy(key, big, members.isTracked(key)) : done());
    }

    /** Starts tracking the collections that have changed, and copies what can be copied while clients write. */
    CompletableFuture<Void> catchUp() {
        entries.values().forEach(big -> {
            big.finished = false;
            big.pausedCopies = 0;
        });
        return trackChanged()
                .thenCompose(ignored -> copyWithinAttemptLimit())
                .thenCompose(ignored -> trackChanged()) // other keys may have changed during a long copy
                .thenCompose(ignored ->
                        forEach(entries.keySet(), (key, big) -> reduceDirtyMembers(key, big, Integer.MAX_VALUE)));
    }

    private CompletableFuture<Void> trackChanged() {
        return forEach(
                entries.keySet(),
                (key, big) -> big.attempts > 0 && source.needsCopy(key) && members.canTrack(key, big.bigKey.type())
                        ? members.track(key)
                                .thenCompose(ignored -> members.isTracked(key) ? copy(key, big, false) : done())
                        : done());
    }

    /** Copies a key's dirty members for as long as each pass halves their number. */
    private CompletableFuture<Void> reduceDirtyMembers(Key key, Entry big, int previousCount) {
        int count = members.dirtyCount(key);
        return count < PASS_COST_MEMBERS || count > previousCount / 2
                ? done()
                : copy(key, big, true).thenCompose(ignored -> reduceDirtyMembers(key, big, count));
    }

    /** Copies the last dirty members of the tracked keys, and the deferred keys. The dirty set must be complete. */
    CompletableFuture<Void> finishTracked() {
        entries.forEach((key, big) -> big.finished = big.fieldsExpire() && !source.needsCopy(key));
        return forEach(
                entries.keySet(),
                (key, big) -> big.finished || !(big.deferred || (members.isTracked(key) && source.needsCopy(key)))
                        ? done()
                        : copyInHold(key, big).thenRun(() -> {
                            big.deferred &= big.finished;
                            if (isStale(key) && ++big.failedFinishes == MAX_FAILED_FINISHES) {
                                members.abandon(key, "it changed while the routers held its writes");
                            }
                        }));
    }

    /** Copies the remaining keys after {@link #finishTracked}. */
    CompletableFuture<Void> copyAll() {
        return forEach(entries.keySet(), (key, big) -> isPending(key) ? copyInHold(key, big) : done());
    }

    /** Copies the given paused keys if they are pending. */
    CompletableFuture<Void> copyChanged(Set<Key> keys) {
        return forEach(keys, (key, big) -> {
            big.finished = false;
            big.deferred |= isPending(key) && big.pausedCopies++ >= MAX_PAUSED_COPIES && big.fieldsExpire();
            return isPending(key) ? copy(key, big, members.isTracked(key)) : done();
        });
    }

    private CompletableFuture<Void> copyInHold(Key key, Entry big) {
        ignoresChanges = big.fieldsExpire();
        return copy(key, big, members.isTracked(key)).thenRun(() -> {
            big.finished = ignoresChanges && !isStale(key);
            ignoresChanges = false;
        });
    }

    private CompletableFuture<Void> forEach(Set<Key> keys, BiFunction<Key, Entry, CompletableFuture<Void>> step) {
        return sequentially(
                keys,
                key -> source.copyDirtyIfNearLimit().thenCompose(ignored -> {
                    Entry big = entries.get(key);
                    return big == null ? done() : step.apply(key, big);
                }));
    }

    /** Runs one pass. The key is marked clean first, so each write is either copied or makes it dirty again. */
    private CompletableFuture<Void> copy(Key key, Entry big, boolean dirtyMembersOnly) {
        big.attempts++;
        stale.add(key);
        source.dirtyTracker().markClean(key);
        return KeySnapshot.readSize(source.server(), key).thenCompose(snapshot -> {
            BigKey size = snapshot.bigKeyDetails();
            if (size == null || !usesSameCopyMethod(size, big.bigKey)) {
                members.abandon(key, REPLACED);
                source.dirtyTracker().markDirty(key);
                return done();
            }
            source.dirtyTracker().recordType(snapshot);
            long offset = source.clockSkew(source.targetOf(key)).offsetMillis();
            big.needsCounter = !dirtyMembersOnly;
            if (dirtyMembersOnly) {
                return members.drain(key)
                        .thenCompose(tracked -> tracked.isEmpty()
                                ? done()
                                : transfer(
                                        "PERSIST",
                                        big,
                                        snapshot,
                                        new DirtyMemberReader(source.server(), size, offset, tracked.get())));
            }
            big.witnesses.reset();
            ChunkReader reader = members.isTracked(key) || ignoresChanges
                    ? ChunkReader.ofChanging(source.server(), size, offset)
                    : ChunkReader.of(source.server(), size, offset);
            return transfer("UNLINK", big, snapshot, reader)
                    .thenRun(() -> big.untrackedDigest = reader.untrackedDigest());
        });
    }

    /** Runs {@code prepareCommand} on the key at its target, and then writes the reader's chunks there. */
    private CompletableFuture<Void> transfer(
            String prepareCommand, Entry big, KeySnapshot snapshot, ChunkReader reader) {
        Key key = snapshot.key();
        CopyTarget target = source.targetOf(key);
        return source.connectionTo(target)
                .execute(prepareCommand, key)
                .thenCompose(unused -> source.scheduler()
                        .run(() -> startChunk(big, reader, target))
                        .exceptionallyCompose(error -> CompletableFuture.failedFuture(reader.translateFailure(error))))
                .thenCompose(ignored -> complete(big, snapshot, reader, target));
    }

    private static boolean usesSameCopyMethod(BigKey a, BigKey b) {
        return a.type().equals(b.type()) && a.whole() == b.whole();
    }

    private boolean hasChanged(Key key) {
        return !ignoresChanges && source.dirtyTracker().dirtyKeys().contains(key);
    }

    private boolean hasUnknownChanges(Key key) {
        return hasChanged(key) && !members.isTracked(key);
    }

    /** Starts copying the next chunk, if possible. Chunks are written in the order in which they were read. */
    private @Nullable CompletableFuture<?> startChunk(Entry big, ChunkReader reader, CopyTarget target) {
        if (!reader.hasMore()
                || hasUnknownChanges(reader.key())
                || !source.copyWindow().hasRoom()
                || !(lastRead.isDone() || reader.canPipeline())) {
            return null;
        }
        CompletableFuture<List<byte[][]>> read = source.scheduler().track(source.runBatch(batchSizer, reader::next));
        lastRead = read;
        return source.copyWindow().track(read.thenCompose(commands -> {
            commands.forEach(big.witnesses::record);
            long before = source.bytes();
            CompletableFuture<Void> written = hasUnknownChanges(reader.key())
                    ? done()
                    : source.write(
                            target,
                            big.withCounter(commands, reader.key()),
                            rejectedKey -> target.failUnsupported(rejectedKey, reader.type()));
            long bytes = source.bytes() - before;
            source.scheduler().deferUntil(source.throttle(0, bytes));
            return written.thenApply(ignored -> bytes);
        }));
    }

    /**
     * Verifies that the copy is intact, and sets its expiry. The expiry comes last, so that a partial copy cannot expire and
     * be recreated.
     */
    private CompletableFuture<Void> complete(Entry big, KeySnapshot original, ChunkReader reader, CopyTarget target) {
        Key key = original.key();
        CompletableFuture<Boolean> check = KeySnapshot.readSize(source.connectionTo(target), key)
                .thenApply(copy -> copy.length() == original.length());
        if (big.fieldsExpire()) {
            check = big.witnesses
                    .anyExistsAt(source.server(), key)
                    .thenCombine(big.witnesses.anyExistsAt(source.connectionTo(target), key), Boolean::logicalAnd)
                    .thenCombine(check, Boolean::logicalOr);
        }
        return source.dirtyTracker()
                .sync()
                .thenCombine(check, (pong, intact) -> intact)
                .thenCompose(intact -> {
                    if (reader.isInconsistent()) {
                        members.abandon(key, REPLACED);
                    }
                    if (reader.isInconsistent() || hasChanged(key)) {
                        source.dirtyTracker().markDirty(key);
                        return done();
                    }
                    if (!intact) {
                        members.abandon(
                                key,
                                big.fieldsExpire()
                                        ? "too many of its fields have changed or expired"
                                        : "its copy has a different length, as after an expiry or an eviction");
                        source.dirtyTracker().markDirty(key);
                        return target.verifyNoDataLoss();
                    }
                    stale.remove(key);
                    return original.expiry() < 0
                            ? done()
                            : source.connectionTo(target)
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
