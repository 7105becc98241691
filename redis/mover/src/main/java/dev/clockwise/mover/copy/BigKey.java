package dev.clockwise.mover.copy;

import static dev.clockwise.mover.copy.AsyncLoops.repeatWhile;

import dev.clockwise.inspect.client.AsyncNodeClient;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A key that would block its server if it were copied with one command. It is copied in chunks if its type allows that.
 *
 * @param key the key name
 * @param type the type as {@code TYPE} reports it
 * @param elements the number of fields, members or entries; 0 for a string
 * @param bytes the approximate memory usage
 * @param whole whether chunking would lose data, so that the key must be copied with one command that blocks both
 *     servers
 */
@SuppressWarnings("ArrayRecordComponent") // the array is never modified or compared
public record BigKey(byte[] key, String type, long elements, long bytes, boolean whole) {
    /** The element count above which a key is big. */
    public static final int THRESHOLD_ELEMENTS = 2_000;

    /** The size above which a key is big. */
    public static final int THRESHOLD_BYTES = 256 * 1024;

    /** Maximum size of a key that is copied whole. The DUMP of a larger key may exceed the reply timeout. */
    private static final int MAX_WHOLE_BYTES = 128 << 20;

    private static final long NANOS_PER_ELEMENT = 3_000;

    /**
     * Estimated cost of DUMP and RESTORE per byte of memory. Measured at 6 to 36 ns for arrays, streams and vector
     * sets.
     */
    private static final long NANOS_PER_WHOLE_BYTE = 40;

    /** Creates a big key that is copied whole only if its type cannot be read in chunks. */
    public BigKey(byte[] key, String type, long elements, long bytes) {
        this(key, type, elements, bytes, !ChunkReader.canRead(type));
    }

    /** Returns the big keys among the given keys, without reading values and in batches of the default size. */
    public static CompletableFuture<List<BigKey>> findAmong(AsyncNodeClient client, List<byte[]> keys) {
        Deque<Key> remaining = new ArrayDeque<>(keys.stream().map(Key::new).toList());
        List<BigKey> big = new ArrayList<>();
        CopyConnection server = new CopyConnection(client, new AbortSignal());
        int micros = BatchSizer.initialBatchMicros(Throttle.DEFAULT);
        return repeatWhile(
                        () -> !remaining.isEmpty(),
                        () -> KeySnapshot.readSizes(
                                        server, KeySnapshot.first(remaining, KeySnapshot.maxKeysFor(micros)), micros)
                                .thenAccept(snapshots -> snapshots.forEach(snapshot -> {
                                    remaining.remove();
                                    if (snapshot.bigKeyDetails() != null) {
                                        big.add(snapshot.bigKeyDetails());
                                    }
                                })))
                .thenApply(ignored -> big);
    }

    /** Returns the estimated copy time on a fast network. */
    public Duration copyTime() {
        return CopyProgress.estimate(1, bytes)
                .plusNanos(elements * NANOS_PER_ELEMENT + (whole ? bytes * NANOS_PER_WHOLE_BYTE : 0));
    }

    /** Returns an error message if the key is too large to be copied. */
    public Optional<String> sizeError() {
        return whole && bytes > MAX_WHOLE_BYTES
                ? Optional.of("the key \"" + name() + "\" has " + bytes + " bytes, and this " + type
                        + " can only be copied whole; the limit is " + MAX_WHOLE_BYTES + ": split or delete it")
                : Optional.empty();
    }

    /** Returns the key name, escaped and truncated for display. */
    public String name() {
        return new Key(key).toString();
    }
}
