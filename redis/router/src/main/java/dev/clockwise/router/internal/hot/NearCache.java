package dev.clockwise.router.internal.hot;

import dev.clockwise.Node;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.io.ServerText;
import dev.clockwise.router.internal.route.KeyOwners;
import dev.clockwise.router.internal.route.KeyPolicy;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.router.internal.table.TableWatcher;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches read replies for a few hot keys inside the router, shared by all event loops. One {@link TrackingConnection}
 * per node receives invalidations. Any new routing table clears the cache, which covers resharding and failovers.
 *
 * <p>Public methods are thread-safe; all others run in the control loop.
 */
public final class NearCache implements TableWatcher {

    public static final int MAX_KEYS = 64;

    static final int MAX_REPLY_BYTES = 256 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(NearCache.class);

    private static final int MAX_QUERIES_PER_KEY = 256;

    /** Approximate memory per cached reply, excluding its bytes. */
    private static final int ENTRY_OVERHEAD_BYTES = 160;

    private static final int HEARTBEATS_PER_LEASE = 5;
    private static final int BACKOFF_RESET_LEASES = 5;
    private static final long BYPASS_NANOS = TimeUnit.SECONDS.toNanos(10);

    final long leaseNanos;
    final NearCacheMeter meter = new NearCacheMeter();

    private final FleetLoop loop;
    private final KeyPolicy policy;
    private final long maxBytes;
    private final Map<String, TrackingConnection> trackers = new LinkedHashMap<>();

    /** The backoff state of a node whose tracker has failed. */
    private record Retry(long atNanos, long waitNanos) {}

    private final Map<String, Retry> retries = new HashMap<>();

    private volatile HotKeySet keys = HotKeySet.EMPTY;
    private RoutingTable table;
    private boolean heartbeatRunning;

    /** Creates the cache. The caller must register it as a watcher of the control loop. */
    public NearCache(FleetLoop controlLoop, RoutingTable table, KeyPolicy policy, NearCacheOptions options) {
        this.loop = controlLoop;
        this.table = table;
        this.policy = policy;
        this.leaseNanos = options.lease().toNanos();
        this.maxBytes = options.bytes();
    }

    /** Replaces the set of cached keys with the first {@link #MAX_KEYS} of the given keys. */
    public void setKeys(List<byte[]> hotKeys) {
        loop.eventLoop().execute(() -> {
            HotKeySet before = keys;
            keys = before.withKeys(hotKeys.subList(0, Math.min(hotKeys.size(), MAX_KEYS)), loop.nanoTime());
            before.all().stream().filter(key -> keys.find(key.key) != key).forEach(this::detach);
            if (!heartbeatRunning) {
                heartbeat();
            }
        });
    }

    /** Returns the current set of hot keys. */
    public HotKeySet keys() {
        return keys;
    }

    /** Returns whether reads of this key are currently served from the cache. */
    public boolean isCaching(byte[] key) {
        HotKey found = keys.find(key);
        return found != null && found.tracker != null;
    }

    public NearCacheMeter meter() {
        return meter;
    }

    /** Returns whether a key is tracked under the given table, so that its reads can be cached. */
    public boolean tracks(HotKey key, RoutingTable routingTable) {
        TrackingConnection tracker = key.tracker;
        return tracker != null && tracker.table == routingTable;
    }

    /**
     * Returns the cached reply, or null if it is missing or may be stale. The reply must have been validated within the
     * lease (its maximum age), after {@code clientBarrierNanos}, and after the key's last write.
     */
    public @Nullable CachedReply find(HotKey key, CacheableRead query, long clientBarrierNanos, long nowNanos) {
        TrackingConnection tracker = key.tracker;
        if (tracker == null) {
            return null;
        }
        long validatedAtNanos = tracker.validatedAtNanos;
        CachedReply reply = key.replies.get(query);
        boolean valid = reply != null
                && validatedAtNanos - key.readBarrierNanos(clientBarrierNanos) > 0
                && nowNanos - validatedAtNanos < leaseNanos
                && reply.isValidAt(nowNanos);
        if (valid) {
            meter.hits.increment();
        }
        return valid ? reply : null;
    }

    /**
     * Requests a cache fill. The callback runs in the control loop, and receives null if the read should go to the
     * node.
     */
    public void requestFill(
            HotKey key, CacheableRead query, long clientBarrierNanos, Consumer<@Nullable CachedReply> callback) {
        long readBarrierNanos = key.readBarrierNanos(clientBarrierNanos);
        loop.eventLoop().execute(() -> {
            TrackingConnection tracker = key.tracker;
            if (tracker == null) {
                callback.accept(null);
            } else {
                tracker.requestFill(new TrackingConnection.FillRequest(key, query, readBarrierNanos, callback));
            }
        });
    }

    /**
     * Returns whether a newly fetched reply is still fresh enough for the read that waited for it, and if so counts a
     * cache hit.
     */
    public boolean tryUseFill(CachedReply filled, long nowNanos) {
        boolean valid = filled.isValidAt(nowNanos);
        if (valid) {
            meter.hits.increment();
        }
        return valid;
    }

    @Override
    public void onTableChanged(RoutingTable newTable) {
        table = newTable;
        retries.clear();
        List.copyOf(trackers.values()).forEach(this::close);
    }

    private void heartbeat() {
        heartbeatRunning = !keys.isEmpty() && !loop.isClosed();
        if (heartbeatRunning) {
            loop.table(); // adopts a new table, if there is one
            loop.schedule(leaseNanos / HEARTBEATS_PER_LEASE, this::heartbeat);
        }
        Map<TrackingConnection, List<HotKey>> tracked = attachTrackers();
        for (TrackingConnection tracker : List.copyOf(trackers.values())) {
            List<HotKey> trackedKeys = tracked.get(tracker);
            if (trackedKeys == null) {
                close(tracker);
            } else {
                tracker.heartbeat(trackedKeys);
            }
        }
    }

    /** Assigns each key to its node's tracker once the tracker is ready, and returns the keys by tracker. */
    private Map<TrackingConnection, List<HotKey>> attachTrackers() {
        Map<TrackingConnection, List<HotKey>> tracked = new HashMap<>();
        long nowNanos = loop.nanoTime();
        for (HotKey key : loop.isClosed() ? List.<HotKey>of() : keys.all()) {
            Node node = KeyOwners.servingNode(table, policy, key.key, KeyPolicy.Use.READ);
            Retry retry = retries.get(node.id());
            if (node.isNone()
                    || nowNanos - key.bypassedUntilNanos < 0
                    || (retry != null && nowNanos - retry.atNanos() < 0)) {
                continue;
            }
            TrackingConnection tracker = trackers.get(node.id());
            if (tracker == null) {
                tracker = new TrackingConnection(this, loop, table, node);
                trackers.put(node.id(), tracker);
                tracker.start();
            }
            key.tracker = tracker.isReady() ? tracker : null;
            tracked.computeIfAbsent(tracker, unused -> new ArrayList<>()).add(key);
        }
        return tracked;
    }

    void onTrackerReady() {
        attachTrackers();
    }

    void onTrackerLost(TrackingConnection tracker, @Nullable String errorReply) {
        long nowNanos = loop.nanoTime();
        Retry last = retries.get(tracker.node.id());
        // Double the retry delay if the tracker has failed again within a few lease periods.
        long previousWaitNanos =
                last == null || nowNanos - last.atNanos() > BACKOFF_RESET_LEASES * leaseNanos ? 0 : last.waitNanos();
        boolean rejected = errorReply != null && !errorReply.startsWith("BUSY ");
        long waitNanos = rejected ? BYPASS_NANOS : Math.min(BYPASS_NANOS, Math.max(leaseNanos, 2 * previousWaitNanos));
        if (waitNanos == BYPASS_NANOS && previousWaitNanos < BYPASS_NANOS) {
            LOG.warn(
                    "the near cache cannot track keys on node {}, so reads of those keys are not cached: {}",
                    tracker.node.quotedId(),
                    rejected
                            ? "allow CLIENT TRACKING and TOUCH on that node ("
                                    + ServerText.sanitize(String.valueOf(errorReply)) + ")"
                            : "the node did not reply within half of the near cache lease; raise the lease");
        }
        retries.put(tracker.node.id(), new Retry(nowNanos + waitNanos, waitNanos));
        close(tracker);
        meter.resets.increment();
    }

    private void close(TrackingConnection tracker) {
        trackers.remove(tracker.node.id(), tracker);
        keys.all().stream().filter(key -> key.tracker == tracker).forEach(this::detach);
        tracker.close();
    }

    private void detach(HotKey key) {
        key.tracker = null;
        clear(key);
    }

    private void clear(HotKey key) {
        key.replies.clear();
        key.invalidationCount++;
        meter.bytes.addAndGet(-key.bytes);
        key.bytes = 0;
    }

    void invalidate(byte[] name) {
        HotKey key = keys.find(name);
        if (key != null) {
            meter.invalidations.increment();
            clear(key);
        }
    }

    void invalidateAll() {
        keys.all().forEach(this::clear);
    }

    /**
     * Sends reads of a key directly to its node for a while, so that they do not wait for fills that cannot be cached.
     */
    void bypass(HotKey key) {
        key.bypassedUntilNanos = loop.nanoTime() + BYPASS_NANOS;
        detach(key);
    }

    void store(HotKey key, CacheableRead query, CachedReply reply) {
        CachedReply old = key.replies.get(query);
        long addedBytes =
                old == null ? (long) reply.bytes() + query.bytes() + ENTRY_OVERHEAD_BYTES : reply.bytes() - old.bytes();
        if (meter.bytes.get() + addedBytes > maxBytes || (old == null && key.replies.size() == MAX_QUERIES_PER_KEY)) {
            bypass(key);
            return;
        }
        key.replies.put(query, reply);
        key.bytes += addedBytes;
        meter.bytes.addAndGet(addedBytes);
    }
}
