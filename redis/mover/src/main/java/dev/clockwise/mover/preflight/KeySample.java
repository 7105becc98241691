package dev.clockwise.mover.preflight;

import dev.clockwise.mover.value.BigKey;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * A sample of a server's keys, used to estimate the size of a move. A full scan would take about as long as the move,
 * so the sample is extended only if small keys do not account for the server's memory, which suggests big keys. The
 * getters combine those of each {@link DatabaseSample}.
 */
record KeySample(List<DatabaseSample> databases) {

    private static final int DEFAULT_SAMPLE_KEYS = 1_000;
    private static final int BIG_KEY_SEARCH_KEYS = 1_000_000;
    private static final long MIN_UNEXPLAINED_BYTES = 8 << 20;

    /** Returns whether a database has more keys than the default sample covers. */
    boolean exceedsDefaultSample() {
        return databases.stream().anyMatch(database -> database.total() > DEFAULT_SAMPLE_KEYS);
    }

    /** Takes the sample. {@code bytes} is the server's dataset size. */
    void scan(long bytes, boolean allKeys) {
        double smallKeyBytes =
                databases.stream().mapToDouble(DatabaseSample::start).sum();
        boolean unexplained = bytes - smallKeyBytes > Math.max(MIN_UNEXPLAINED_BYTES, bytes / 10);
        long maxKeys = allKeys ? Long.MAX_VALUE : unexplained ? BIG_KEY_SEARCH_KEYS : DEFAULT_SAMPLE_KEYS;
        databases.forEach(database -> database.finish(maxKeys));
    }

    boolean isComplete() {
        return databases.stream().allMatch(DatabaseSample::isComplete);
    }

    List<BigKey> bigKeysToCopy() {
        return databases.stream()
                .flatMap(database -> database.bigKeysToCopy().stream())
                .toList();
    }

    List<BigKey> bigKeys() {
        return databases.stream()
                .flatMap(database -> database.bigKeys().stream())
                .toList();
    }

    long conflictingBytes() {
        return sum(DatabaseSample::conflictingBytes);
    }

    long unshardedKeys() {
        return sum(DatabaseSample::unshardedKeys);
    }

    long unshardedBytes() {
        return sum(DatabaseSample::unshardedBytes);
    }

    private long sum(ToLongFunction<DatabaseSample> amount) {
        return databases.stream().mapToLong(amount).sum();
    }
}
