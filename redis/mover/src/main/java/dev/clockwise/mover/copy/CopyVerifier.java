package dev.clockwise.mover.copy;

import static dev.clockwise.mover.server.AsyncLoops.concurrently;
import static dev.clockwise.mover.server.AsyncLoops.done;
import static dev.clockwise.mover.server.AsyncLoops.repeatWhile;

import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.key.Key;
import dev.clockwise.mover.server.ClockSkew;
import dev.clockwise.mover.throttle.BatchSizer;
import dev.clockwise.mover.value.BigKey;
import dev.clockwise.mover.value.ChunkReader;
import dev.clockwise.mover.value.KeySnapshot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Compares the keys of one source with their copies while clients are writing. A mismatch is an error only if the key
 * has not been modified since it was copied, is not about to expire, and was not evicted.
 */
final class CopyVerifier {
    /** A cluster member runs one script per key, so the time budget does not limit its batch. */
    private static final int CLUSTER_BATCH_KEYS = 16;

    private static final int MAX_BATCHES_IN_FLIGHT = 8;

    /** A mismatch. {@code expiry} is the earliest expiry of the key or its fields, by the source's clock. */
    private record Suspect(CopyTarget target, Key key, String difference, long expiry, boolean missing) {}

    private final CopySource source;
    private final BatchSizer batchSizer;
    private final List<Suspect> suspects = new ArrayList<>();
    private final Map<CopyTarget, Deque<Key>> byTarget = new LinkedHashMap<>();
    private int batchesInFlight;
    private long compared;

    CopyVerifier(CopySource source) {
        this.source = source;
        this.batchSizer = source.newBatchSizer();
    }

    /** Compares the keys and returns how many were compared. The future fails on a confirmed mismatch. */
    CompletableFuture<Long> compare(Collection<Key> keys) {
        for (Key key : keys) {
            if (!source.needsCopy(key)) {
                byTarget.computeIfAbsent(source.targetOf(key), unused -> new ArrayDeque<>())
                        .add(key);
            }
        }
        return source.scheduler()
                .run(this::startBatch)
                .thenCompose(ignored -> confirmSuspects())
                .thenApply(ignored -> compared);
    }

    private @Nullable CompletableFuture<?> startBatch() {
        for (Map.Entry<CopyTarget, Deque<Key>> entry : byTarget.entrySet()) {
            if (!entry.getValue().isEmpty() && batchesInFlight < MAX_BATCHES_IN_FLIGHT) {
                batchesInFlight++;
                return source.runBatch(batchSizer, micros -> compareBatch(entry.getKey(), entry.getValue(), micros))
                        .thenRun(() -> batchesInFlight--);
            }
        }
        return null;
    }

    private CompletableFuture<Void> compareBatch(CopyTarget target, Deque<Key> remaining, int micros) {
        List<Key> keys = KeySnapshot.take(
                remaining,
                source.connectionTo(target).client().isClusterMember()
                        ? CLUSTER_BATCH_KEYS
                        : KeySnapshot.maxKeysFor(micros));
        CompletableFuture<List<KeySnapshot>> atSource =
                source.scheduler().track(KeySnapshot.readValues(source.server(), keys, micros));
        CompletableFuture<List<KeySnapshot>> atTarget =
                KeySnapshot.readValues(source.connectionTo(target), keys, micros);
        return atSource.thenCompose(originals -> atTarget.thenCompose(copies -> {
            int read = Math.min(originals.size(), copies.size());
            remaining.addAll(keys.subList(read, keys.size()));
            Iterator<KeySnapshot> copy = copies.iterator();
            CompletableFuture<Void> checked =
                    concurrently(originals.subList(0, read), original -> compareKey(target, original, copy.next()));
            source.scheduler().deferUntil(checked); // comparing elements needs further reads
            return checked;
        }));
    }

    private CompletableFuture<Void> compareKey(CopyTarget target, KeySnapshot original, KeySnapshot copy) {
        compared++;
        Key key = original.key();
        ClockSkew skew = source.clockSkew(target);
        long sourceExpiry = original.expiry() < 0 ? Long.MAX_VALUE : original.expiry();
        long targetExpiry = copy.expiry() < 0 ? Long.MAX_VALUE : copy.expiry() - skew.offsetMillis();
        long expiry = original.isAbsent() ? targetExpiry : sourceExpiry;
        if (copy.isAbsent() && original.type().equals("hash")) { // its last field may have expired
            return compareDigests(target, new BigKey(key.bytes(), "hash", 0, 0), expiry);
        } else if (!original.type().equals(copy.type())) {
            String difference =
                    copy.isAbsent() ? "is missing" : original.isAbsent() ? "should not exist" : "has a different type";
            suspects.add(new Suspect(target, key, difference, expiry, copy.isAbsent()));
        } else if (Math.abs(sourceExpiry - targetExpiry) > skew.toleranceMillis()) {
            suspects.add(new Suspect(target, key, "has a different expiry", Long.MAX_VALUE, false));
        } else if (original.bigKeyDetails() != null
                || copy.bigKeyDetails() != null
                || !Arrays.equals(original.value(), copy.value())) {
            // Equal collections can have different dumps.
            return KeySnapshot.readSize(source.server(), key)
                    .thenCompose(current -> current.bigKeyDetails() != null
                                    && ChunkReader.canRead(
                                            current.bigKeyDetails().type())
                            ? compareDigests(target, current.bigKeyDetails(), expiry)
                            : done());
        }
        return done();
    }

    private CompletableFuture<Void> compareDigests(CopyTarget target, BigKey bigKey, long expiry) {
        Key key = new Key(bigKey.key());
        ChunkReader original = ChunkReader.ofElements(source.server(), bigKey, 0);
        ChunkReader copy = ChunkReader.ofElements(source.connectionTo(target), bigKey, 0);
        return concurrently(
                        List.of(original, copy),
                        reader -> repeatWhile(
                                () -> reader.hasMore() && !source.needsCopy(key),
                                () -> reader.next(batchSizer.sizeMicros())))
                .thenCompose(ignored -> {
                    if (original.isInconsistent() || copy.isInconsistent()) {
                        source.dirtyTracker().markDirty(key);
                    }
                    if (original.digest() == copy.digest()) {
                        return done();
                    }
                    long earliest = Math.min(expiry, Math.min(original.firstExpiry(), copy.firstExpiry()));
                    return KeySnapshot.readSize(source.connectionTo(target), key)
                            .thenAccept(current -> suspects.add(new Suspect(
                                    target,
                                    key,
                                    current.isAbsent() ? "is missing" : "has a different value",
                                    earliest,
                                    current.isAbsent())));
                });
    }

    private CompletableFuture<Void> confirmSuspects() {
        if (suspects.isEmpty()) {
            return done();
        }
        return source.syncDirtyKeys()
                .thenCompose(complete -> concurrently(byTarget.keySet(), CopyTarget::verifyNoDataLoss))
                .thenCompose(unused -> source.server().timeMillis())
                .thenAccept(now -> {
                    suspects.removeIf(suspect -> source.needsCopy(suspect.key())
                            || suspect.expiry()
                                    <= now + source.clockSkew(suspect.target()).toleranceMillis()
                            || (suspect.missing() && suspect.target().evicted() > 0));
                    if (!suspects.isEmpty()) {
                        Suspect first = suspects.get(0);
                        throw new MoveException("the copy differs from " + source.server() + ": the key \""
                                + first.key() + "\" "
                                + first.difference()
                                + " at " + source.connectionTo(first.target()) + " (differences: " + suspects.size()
                                + "); check that no client writes there without a router");
                    }
                });
    }
}
