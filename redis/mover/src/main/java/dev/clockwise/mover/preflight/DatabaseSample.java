package dev.clockwise.mover.preflight;

import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.mover.server.Participants;
import dev.clockwise.mover.value.BigKey;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.resp.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** The part of a {@link KeySample} that covers one database. */
final class DatabaseSample {

    private static final int MAX_MEASURED_KEYS = 500;

    private final BlockingNodeClient client;
    private final MovingKeys moving;
    private final String server;
    private final long total;

    /** The source servers. A replicated key is counted only on the first source in its preference list. */
    private final Set<String> sources;

    private final KeyGroup sharded = new KeyGroup();
    private final KeyGroup newlySharded = new KeyGroup();
    private final KeyGroup newlyUnsharded = new KeyGroup();
    private final KeyGroup unsharded = new KeyGroup();
    private final List<KeyGroup> groups = List.of(sharded, newlySharded, newlyUnsharded, unsharded);

    private final List<BigKey> bigKeys = new ArrayList<>();

    /** The search for big keys in the last page. It shares a round trip with the next command. */
    private CompletableFuture<List<BigKey>> pendingBigKeys = CompletableFuture.completedFuture(List.of());

    private long conflicting;
    private double meanSmallKeyBytes;

    /**
     * Sampled keys that move for the same reason. Each group has its own mean size, because it holds different data.
     */
    private static final class KeyGroup {

        /** The number of keys that move, by target server. */
        final Map<String, Long> countByTarget = new HashMap<>();

        final List<byte[]> keysToMeasure = new ArrayList<>();
        long count;
        double meanSmallKeyBytes;
    }

    /** Creates an empty sample for a database with {@code total} keys. */
    DatabaseSample(BlockingNodeClient client, MovingKeys moving, Participants participants, long total) {
        this.sources = participants.sources().stream().map(MovingKeys::server).collect(Collectors.toSet());
        this.client = client;
        this.moving = moving;
        this.server = MovingKeys.server(client.node());
        this.total = total;
    }

    long total() {
        return total;
    }

    /** Reads the first page, and returns the estimated memory of the database if all its keys are small. */
    double start() {
        client.disableTouch();
        List<byte[]> first = client.nextKeys();
        count(first);
        meanSmallKeyBytes = measureSmallKeys(first);
        return meanSmallKeyBytes * total;
    }

    private double measureSmallKeys(List<byte[]> keys) {
        return client.await("MEMORY", sizes(keys)).stream()
                .mapToLong(this::bytesOf)
                .filter(size -> size <= BigKey.THRESHOLD_BYTES)
                .average()
                .orElse(0);
    }

    /** Continues the scan up to about {@code maxKeys} keys. */
    void finish(long maxKeys) {
        while (client.hasMoreKeys(maxKeys)) {
            count(client.nextKeys());
        }
        bigKeys.addAll(client.await("EVAL", pendingBigKeys));
        List<KeyGroup> seen = groups.stream().filter(group -> group.count > 0).toList();
        seen.forEach(group ->
                group.meanSmallKeyBytes = seen.size() == 1 ? meanSmallKeyBytes : measureSmallKeys(group.keysToMeasure));
        if (!bigKeys.isEmpty()) {
            Duration roundTrip = BigKey.measureRoundTrip(System::nanoTime, () -> client.call("PING"));
            bigKeys.replaceAll(big -> big.withRoundTrip(roundTrip));
        }
    }

    private CompletableFuture<List<Value>> sizes(List<byte[]> keys) {
        return client.async()
                .pipeline(keys.stream()
                        .map(key -> RespConversions.command("MEMORY", "USAGE", key))
                        .toList());
    }

    private long bytesOf(Value size) {
        if (size instanceof Value.Error error) {
            throw client.async().toException("MEMORY", error.text());
        }
        return size instanceof Value.Number number ? number.number() : 0;
    }

    private void count(List<byte[]> keys) {
        List<byte[]> candidates = new ArrayList<>();
        for (byte[] key : keys) {
            List<String> targets = targets(key);
            if (isSource(key)) {
                KeyGroup group = groupOf(key);
                if (group.count++ < MAX_MEASURED_KEYS) {
                    group.keysToMeasure.add(key);
                }
                targets.forEach(target -> group.countByTarget.merge(target, 1L, Long::sum));
                if (!targets.isEmpty() || moving.copiesAfter() > 1 || isUnshardedAfter(key)) {
                    candidates.add(key);
                }
            } else if (targets.contains(server)) {
                conflicting++;
            }
        }
        bigKeys.addAll(client.await("EVAL", pendingBigKeys));
        pendingBigKeys = BigKey.findAmong(client.async(), candidates);
    }

    private KeyGroup groupOf(byte[] key) {
        if (InternalPlacement.of(moving.before()).isSharded(key, 0, key.length)) {
            return isUnshardedAfter(key) ? newlyUnsharded : sharded;
        }
        return isUnshardedAfter(key) ? unsharded : newlySharded;
    }

    private boolean isUnshardedAfter(byte[] key) {
        return !InternalPlacement.of(moving.after()).isSharded(key, 0, key.length);
    }

    private boolean isSource(byte[] key) {
        return moving.fromServers(key).stream()
                .filter(sources::contains)
                .limit(1)
                .anyMatch(server::equals);
    }

    /** Returns the servers that gain a key. */
    private List<String> targets(byte[] key) {
        List<String> currentServers = moving.fromServers(key);
        return moving.toServers(key).stream()
                .filter(candidate -> !currentServers.contains(candidate))
                .toList();
    }

    /** Returns whether all keys were scanned. If not, the counts are estimates. */
    boolean isComplete() {
        return client.isScanComplete();
    }

    /** Returns the sampled big keys that the move copies. */
    List<BigKey> bigKeysToCopy() {
        return bigKeys.stream().filter(key -> !targets(key.key()).isEmpty()).toList();
    }

    /** Returns the sampled big keys that the move copies or that are replicated after it. */
    List<BigKey> bigKeys() {
        return moving.copiesAfter() > 1 ? bigKeys : bigKeysToCopy();
    }

    /** Returns the memory of the keys that would move to this server but already exist on it, which the move frees. */
    long conflictingBytes() {
        return Math.round(extrapolate(conflicting) * meanSmallKeyBytes);
    }

    /** Returns the servers that gain any of the sampled keys. */
    Set<String> targetServers() {
        return groups.stream()
                .flatMap(group -> group.countByTarget.keySet().stream())
                .collect(Collectors.toSet());
    }

    long keysTo(String target) {
        return extrapolate(groups.stream().mapToLong(countTo(target)).sum());
    }

    long bytesTo(String target) {
        return estimateBytes(groups, countTo(target), key -> targets(key).contains(target));
    }

    private static ToLongFunction<KeyGroup> countTo(String target) {
        return group -> group.countByTarget.getOrDefault(target, 0L);
    }

    /** Returns the number of this server's keys that are unsharded after the move. */
    long unshardedKeys() {
        return extrapolate(unsharded.count + newlyUnsharded.count);
    }

    long unshardedBytes() {
        return estimateBytes(List.of(unsharded, newlyUnsharded), group -> group.count, this::isUnshardedAfter);
    }

    private long estimateBytes(
            List<KeyGroup> included, ToLongFunction<KeyGroup> count, Predicate<byte[]> includesBigKey) {
        return Math.round(included.stream()
                        .mapToDouble(group -> extrapolate(count.applyAsLong(group)) * group.meanSmallKeyBytes)
                        .sum())
                + bigKeys.stream()
                        .filter(key -> includesBigKey.test(key.key()))
                        .mapToLong(BigKey::bytes)
                        .sum();
    }

    private long extrapolate(long seen) {
        return isComplete() || seen == 0 ? seen : Math.round((double) seen * total / client.scannedKeys());
    }
}
