package dev.clockwise.mover.value;

import static dev.clockwise.mover.server.AsyncLoops.concurrently;
import static dev.clockwise.mover.server.AsyncLoops.repeatWhile;

import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.mover.key.Digest;
import dev.clockwise.mover.key.Key;
import dev.clockwise.mover.server.AbortSignal;
import dev.clockwise.mover.server.CopyConnection;
import dev.clockwise.mover.throttle.BatchSizer;
import dev.clockwise.mover.throttle.Throttle;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A summary of a key's value that can be compared across servers.
 *
 * @param type the type as {@code TYPE} reports it; empty if the value was too big for {@link #readByDump}
 * @param expires whether the key has an expiry
 * @param digest a digest of the value
 */
public record ValueDigest(String type, boolean expires, long digest) {

    private static final int BATCH_MICROS = BatchSizer.initialBatchMicros(Throttle.DEFAULT);

    private static final ValueDigest ABSENT = new ValueDigest("none", false, 0);

    /** Returns whether the key does not exist. */
    public boolean isAbsent() {
        return type.equals(ABSENT.type);
    }

    /**
     * Returns whether all digests are equal and none was skipped as too big. For digests from {@link #readByElements},
     * module values are compared only by type and by whether they expire.
     */
    public static boolean allEqual(List<ValueDigest> digests) {
        return digests.stream().allMatch(item -> !item.type.isEmpty() && item.equals(digests.get(0)));
    }

    /**
     * Digests keys by their {@code DUMP}, which is fast but may differ for equal collections. Must be called in the
     * event loop.
     */
    public static CompletableFuture<List<ValueDigest>> readByDump(AsyncNodeClient client, List<byte[]> keys) {
        CopyConnection server = new CopyConnection(client, new AbortSignal());
        Deque<Key> remaining = new ArrayDeque<>(keys.stream().map(Key::new).toList());
        List<ValueDigest> found = new ArrayList<>();
        return repeatWhile(
                        () -> !remaining.isEmpty(),
                        () -> KeySnapshot.readValues(
                                        server,
                                        KeySnapshot.first(remaining, KeySnapshot.maxKeysFor(BATCH_MICROS)),
                                        BATCH_MICROS)
                                .thenAccept(snapshots -> snapshots.forEach(snapshot -> {
                                    remaining.remove();
                                    found.add(ofDump(snapshot));
                                })))
                .thenApply(ignored -> found);
    }

    private static ValueDigest ofDump(KeySnapshot snapshot) {
        Digest digest = new Digest();
        digest.add((Object) snapshot.value());
        return new ValueDigest(
                snapshot.bigKeyDetails() == null ? snapshot.type() : "", snapshot.expiry() >= 0, digest.sum());
    }

    /**
     * Digests keys by their elements, independent of encoding. Module values are not read. A hash whose fields have all
     * expired is absent, although TYPE and EXISTS report it until the server reclaims it. Must be called in the event
     * loop.
     */
    public static CompletableFuture<List<ValueDigest>> readByElements(AsyncNodeClient client, List<byte[]> keys) {
        CopyConnection server = new CopyConnection(client, new AbortSignal());
        List<CompletableFuture<ValueDigest>> all = keys.stream()
                .map(key -> KeySnapshot.readSize(server, new Key(key))
                        .thenCompose(snapshot -> ofElements(server, snapshot)))
                .toList();
        return concurrently(all, item -> item)
                .thenApply(ignored -> all.stream().map(CompletableFuture::join).toList());
    }

    private static CompletableFuture<ValueDigest> ofElements(CopyConnection server, KeySnapshot snapshot) {
        BigKey bigKey = snapshot.bigKeyDetails();
        boolean expires = snapshot.expiry() >= 0;
        if (bigKey == null || !ChunkReader.canRead(bigKey.type())) {
            return CompletableFuture.completedFuture(new ValueDigest(snapshot.type(), expires, 0));
        }
        ChunkReader reader = ChunkReader.ofElements(server, bigKey, 0);
        return repeatWhile(reader::hasMore, () -> reader.next(BATCH_MICROS))
                .thenApply(ignored ->
                        reader.isEmptyHash() ? ABSENT : new ValueDigest(bigKey.type(), expires, reader.digest()));
    }
}
