package dev.clockwise.mover.copy;

import static dev.clockwise.wire.reply.RespConversions.command;
import static dev.clockwise.wire.reply.RespConversions.toArgument;

import dev.clockwise.wire.reply.InfoReply;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Reads batches of queued keys from a source. While most keys are strings, it pipelines GETRANGE, which costs the server a fraction of the {@link KeySnapshot} script and cannot return a huge value. The script reads all other keys.
 *
 * <p>A pipeline is not atomic. That is safe because each key is marked clean before the pipeline is sent: a key that changes during the read becomes dirty and is copied again.
 */
final class BatchReader {
    /** The maximum total size of the values in a pipeline's replies. */
    private static final int MAX_PIPELINE_BYTES = 2 * BigKey.THRESHOLD_BYTES;

    /** Later expiries are left to the script, which caps them. Its numbers are exact only up to this value. */
    private static final long MAX_EXPIRY = 1L << 53;

    private static final long NO_EXPIRY = -1;
    private static final int BYTES_PER_MICRO = 600;
    private static final double MIN_STRING_SHARE = 0.75;
    private static final byte[] GETRANGE = toArgument("GETRANGE");
    private static final byte[] PEXPIRETIME = toArgument("PEXPIRETIME");
    private static final byte[] ZERO = toArgument(0);

    private final CopyConnection server;
    private final Deque<Key> queue;
    private final Consumer<Key> markClean;
    private boolean mostlyStrings;
    private long meanStringBytes;
    private boolean hasExpiringKeys;

    /** Set if the server rejects PEXPIRETIME, as Redis 6.2 does. */
    private boolean lacksExpireTime;

    /** The number of keys at the head of the queue that a pipeline could not read. */
    private int keysForScript;

    private int batchSize = 16;

    BatchReader(CopyConnection server, Deque<Key> queue, Consumer<Key> markClean) {
        this.server = server;
        this.queue = queue;
        this.markClean = markClean;
    }

    /** Returns the number of keys that fill a batch. */
    int batchSize() {
        return batchSize;
    }

    /** Reads keys from the head of the queue within a time budget, and removes the ones that it returns. The result may be empty. */
    CompletableFuture<List<KeySnapshot>> read(int micros, int maxKeys, boolean byElements) {
        if (mostlyStrings && keysForScript == 0 && !(hasExpiringKeys && lacksExpireTime)) {
            batchSize = (int) Math.min(
                    maxKeys,
                    1
                            + (long) micros
                                    * BYTES_PER_MICRO
                                    / ((hasExpiringKeys ? 2L : 1L) * BYTES_PER_MICRO + meanStringBytes));
            return readStrings(cleanHead(batchSize));
        }
        int limit = keysForScript > 0 ? keysForScript : 2 * batchSize + 16;
        List<Key> keys = cleanHead(Math.min(Math.min(maxKeys, limit), KeySnapshot.maxKeysFor(micros)));
        return (byElements
                        ? KeySnapshot.readElements(server, keys, micros)
                        : KeySnapshot.readValues(server, keys, micros))
                .thenApply(snapshots -> {
                    snapshots.forEach(snapshot -> queue.remove());
                    if (keysForScript > 0) {
                        keysForScript -= snapshots.size();
                    } else {
                        batchSize = snapshots.size();
                        recordMix(snapshots, snapshots.size());
                    }
                    return snapshots;
                });
    }

    private List<Key> cleanHead(int count) {
        List<Key> keys = KeySnapshot.first(queue, count);
        keys.forEach(markClean);
        return keys;
    }

    /** Reads the keys as strings. INFO comes first: if it shows that no key expires, the expiries need not be read. */
    private CompletableFuture<List<KeySnapshot>> readStrings(List<Key> keys) {
        int maxBytes = Math.min(BigKey.THRESHOLD_BYTES, MAX_PIPELINE_BYTES / keys.size());
        byte[] lastOffset = toArgument(maxBytes); // inclusive, so a longer string returns one byte too many
        List<byte[][]> commands = new ArrayList<>(1 + 2 * keys.size());
        commands.add(command("INFO", "keyspace"));
        for (Key key : keys) {
            commands.add(new byte[][] {GETRANGE, key.bytes(), ZERO, lastOffset});
            if (hasExpiringKeys) {
                commands.add(new byte[][] {PEXPIRETIME, key.bytes()});
            }
        }
        return server.pipeline(commands).thenApply(replies -> {
            boolean withExpiries = hasExpiringKeys;
            hasExpiringKeys =
                    !InfoReply.parse(replies.get(0).toString()).text("db0").contains(",expires=0,");
            return hasExpiringKeys && !withExpiries
                    ? List.of()
                    : takeStrings(keys, replies.listIterator(1), withExpiries, maxBytes);
        });
    }

    /** Returns the complete strings. Keys that are missing, empty, too long or of another type stay queued for the script. */
    private List<KeySnapshot> takeStrings(List<Key> keys, Iterator<Value> replies, boolean withExpiries, int maxBytes) {
        List<KeySnapshot> snapshots = new ArrayList<>(keys.size());
        keys.forEach(key -> queue.remove());
        for (Key key : keys) {
            Value value = replies.next();
            long expiry = withExpiries ? expiryOf(replies.next()) : NO_EXPIRY;
            if (value instanceof Value.Text text
                    && text.bytes().length > 0
                    && text.bytes().length <= maxBytes
                    && expiry >= NO_EXPIRY
                    && expiry <= MAX_EXPIRY) {
                snapshots.add(new KeySnapshot(key, KeySnapshot.STRING, expiry, text.bytes(), null, null));
            } else {
                queue.addFirst(key);
                keysForScript++;
            }
        }
        recordMix(snapshots, keys.size());
        return snapshots;
    }

    private long expiryOf(Value reply) {
        if (reply instanceof Value.Number number) {
            return number.number();
        }
        lacksExpireTime |= !reply.toString().contains("BUSY ");
        return Long.MIN_VALUE;
    }

    private void recordMix(List<KeySnapshot> snapshots, int keyCount) {
        int strings = 0;
        long bytes = 0;
        for (KeySnapshot snapshot : snapshots) {
            if (snapshot.type().equals(KeySnapshot.STRING) && snapshot.value().length > 0) {
                strings++;
                bytes += snapshot.value().length;
            }
        }
        mostlyStrings = strings >= MIN_STRING_SHARE * keyCount;
        meanStringBytes = bytes / Math.max(1, strings);
    }
}
