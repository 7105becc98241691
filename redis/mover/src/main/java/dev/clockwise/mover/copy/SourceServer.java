package dev.clockwise.mover.copy;

import static dev.clockwise.mover.server.AsyncLoops.concurrently;

import dev.clockwise.Node;
import dev.clockwise.mover.key.Key;
import dev.clockwise.mover.server.ClockSkew;
import dev.clockwise.mover.server.CopyConnection;
import dev.clockwise.mover.server.UnservedKeys;
import dev.clockwise.mover.tracking.InvalidationFeed;
import dev.clockwise.mover.value.KeyUsage;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.wire.internal.reply.EvictionScope;
import dev.clockwise.wire.internal.resp.PackedStrings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A source server, with the connections that its databases share. A {@link CopySource} copies each database. Confined
 * to the event loop.
 */
final class SourceServer {

    /** The part of the memory that is divided by the databases' initial sizes. The rest is divided evenly. */
    private static final double MEMORY_SHARE_BY_SIZE = 0.9;

    private final CopySource.Shared shared;
    private final String address;
    private final int databaseCount;
    private final CopyConnection connection;
    private final InvalidationFeed invalidations;
    private final Map<CopyTarget, ClockSkew> clockSkews = new LinkedHashMap<>();
    private final List<CopySource> databases = new ArrayList<>();

    private Map<Integer, Long> initialKeyCounts = Map.of();
    private boolean cache;
    private KeyUsage.@Nullable Metric usageMetric;

    SourceServer(CopySource.Shared shared, Node node) {
        this.shared = shared;
        this.address = MovingKeys.server(node);
        this.databaseCount = shared.moving().before().topology().databases();
        this.connection = new CopyConnection(shared.clientFactory().newClient(node), shared.abortSignal());
        this.invalidations = new InvalidationFeed(
                shared.clientFactory(), node, shared.abortSignal(), this::isMovingOut, shared.memoryPerSet());
    }

    /**
     * Returns whether a key moves away from this server. Returns false for a key that this server does not own, because
     * the owner has the current value.
     */
    boolean isMovingOut(byte[] key) {
        return shared.moving().leaves(key, address);
    }

    /** Returns the keys of a page that are {@linkplain #isMovingOut moving out}. */
    List<Key> movingOut(PackedStrings page) {
        PackedStrings names = shared.locator().leaving(address, page);
        List<Key> keys = new ArrayList<>(names.size());
        for (int i = 0; i < names.size(); i++) {
            keys.add(new Key(names.copyOf(i)));
        }
        return keys;
    }

    /** Starts tracking writes, and reads the server's key counts, eviction policy and clock. */
    CompletableFuture<Void> open() {
        connection.keepAlive(shared.clientFactory());
        return invalidations
                .start(shared.clientFactory())
                .thenCompose(unused -> readKeyCounts().thenAcceptBoth(connection.info("memory"), (keys, memory) -> {
                    initialKeyCounts = keys;
                    cache = EvictionScope.of(memory) == EvictionScope.ALL_KEYS;
                    usageMetric = KeyUsage.Metric.of(memory).orElse(null);
                }))
                .thenCompose(known -> concurrently(
                        shared.targets().values(),
                        target -> ClockSkew.between(connection, target.connection(0))
                                .thenAccept(skew -> clockSkews.put(target, skew))));
    }

    /** Reads the key count of each database in use. Fails if the move would leave keys behind in another database. */
    CompletableFuture<SortedMap<Integer, Long>> readKeyCounts() {
        return UnservedKeys.requireNone(connection.client(), databaseCount)
                .thenApply(info -> info.databasesInUse(databaseCount));
    }

    /** Starts tracking the writes to a database. Earlier writes are found by its scan. */
    CopySource addDatabase(int database) {
        double bySize = (initialKeyCounts.getOrDefault(database, 0L) + 1.0) / (initialKeyCount() + databaseCount);
        double share = MEMORY_SHARE_BY_SIZE * bySize + (1 - MEMORY_SHARE_BY_SIZE) / databaseCount;
        CopySource source = new CopySource(
                shared,
                this,
                connection.inDatabase(database),
                invalidations.newTracker(),
                (long) (share * shared.memoryPerSet()),
                shared.memoryPerSet() / 4 / Math.max(initialKeyCounts.size(), databases.size() + 1));
        databases.add(source);
        return source;
    }

    private long initialKeyCount() {
        return initialKeyCounts.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the estimated number of moving keys that have not been read yet. */
    long unreadKeyCount() {
        return sum(CopySource::unreadKeyCount) + (long) (sum(CopySource::movingKeysFound) * remainingScanRatio());
    }

    /** Returns the ratio of unscanned to scanned keys. */
    double remainingScanRatio() {
        long unscanned = sum(source -> source.scan().hasMore()
                ? Math.max(
                        0,
                        initialKeyCounts.getOrDefault(source.database(), 0L)
                                - source.scan().scannedKeys())
                : 0);
        return (double) unscanned / Math.max(1, sum(source -> source.scan().scannedKeys()));
    }

    private long sum(ToLongFunction<CopySource> count) {
        return databases.stream().mapToLong(count).sum();
    }

    ClockSkew clockSkew(CopyTarget target) {
        return Objects.requireNonNull(clockSkews.get(target));
    }

    /** Returns whether the server is a cache: it has a memory limit and an {@code allkeys-*} eviction policy. */
    boolean isCache() {
        return cache;
    }

    /** Returns the metric by which the server evicts, if any. */
    KeyUsage.@Nullable Metric usageMetric() {
        return usageMetric;
    }

    /** Closes the connections. Thread-safe. */
    void close() {
        connection.client().close();
        invalidations.close();
    }
}
