package dev.clockwise.router.hot;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.fleet.TableWatcher;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.route.KeyPolicy;
import dev.clockwise.router.route.Planner;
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
 * Keeps the replies to reads of a few hot keys, for all event loops of a router. Each node that has such a key gets one {@link
 * Tracker}. Any new table empties the cache: so do a hold, a failover and a change of owner. Its public methods are thread-safe.
 * The rest runs in the control loop.
 */
public final class NearCache implements TableWatcher {

    /** It keeps at most so many keys. */
    public static final int MOST_KEYS = 64;

    static final int LARGEST_ANSWER = 256 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(NearCache.class);

    private static final int MOST_QUERIES = 256;

    /** About what an answer costs beside its bytes. */
    private static final int OVERHEAD = 160;

    private static final int BEATS_PER_LEASE = 5;
    private static final int STEADY_LEASES = 5;
    private static final long BYPASS_NANOS = TimeUnit.SECONDS.toNanos(10);

    final long leaseNanos;
    final NearCacheMeter meter = new NearCacheMeter();

    private final FleetLoop loop;
    private final KeyPolicy policy;
    private final long mostBytes;
    private final Map<String, Tracker> trackers = new LinkedHashMap<>();

    /** When a node whose tracker has failed may get another, and how long it waits for that. */
    private record Retry(long at, long waitNanos) {}

    private final Map<String, Retry> retries = new HashMap<>();

    private volatile HotKeySet keys = HotKeySet.EMPTY;
    private RoutingTable table;
    private boolean beating;

    /** It must also be made to watch the control loop. */
    public NearCache(FleetLoop controlLoop, RoutingTable table, KeyPolicy policy, NearCacheOptions options) {
        this.loop = controlLoop;
        this.table = table;
        this.policy = policy;
        this.leaseNanos = options.lease().toNanos();
        this.mostBytes = options.bytes();
    }

    /** From now on it caches these keys, or the first {@link #MOST_KEYS} of them, and releases all others. */
    public void keep(List<byte[]> wanted) {
        loop.loop().execute(() -> {
            HotKeySet before = keys;
            keys = before.then(wanted.subList(0, Math.min(wanted.size(), MOST_KEYS)), loop.nanoTime());
            before.all().stream().filter(key -> keys.find(key.key) != key).forEach(this::detach);
            if (!beating) {
                beat();
            }
        });
    }

    /** The keys that it is given now. */
    public HotKeySet keys() {
        return keys;
    }

    /** Whether it answers reads of this key now. */
    public boolean isCaching(byte[] key) {
        HotKey found = keys.find(key);
        return found != null && found.tracker != null;
    }

    /** What it has done. */
    public NearCacheMeter meter() {
        return meter;
    }

    /** Whether reads of a key under this table can be answered here, at once or after a fill. */
    public boolean tracks(HotKey key, RoutingTable under) {
        Tracker tracker = key.tracker;
        return tracker != null && tracker.table == under;
    }

    /** The kept answer, if it was confirmed after the client's mark and the key's, and within the lease. Else null. */
    public @Nullable Answer find(HotKey key, Query query, long mark, long now) {
        Tracker tracker = key.tracker;
        if (tracker == null) {
            return null;
        }
        long confirmedAt = tracker.confirmedAt;
        Answer answer = key.answers.get(query);
        boolean good = answer != null
                && confirmedAt - key.oldest(mark) > 0
                && now - confirmedAt < leaseNanos
                && answer.livesAt(now);
        if (good) {
            meter.hits.increment();
        }
        return good ? answer : null;
    }

    /** Asks for a fill. {@code then} runs in the control loop, with null if the read should go to the node. */
    public void demand(HotKey key, Query query, long mark, Consumer<@Nullable Answer> then) {
        long after = key.oldest(mark);
        loop.loop().execute(() -> {
            Tracker tracker = key.tracker;
            if (tracker == null) {
                then.accept(null);
            } else {
                tracker.demand(new Tracker.Demand(key, query, after, then));
            }
        });
    }

    /** Whether the answer of a fill may still be given to the read that has waited for it. */
    public boolean accepts(Answer filled, long now) {
        boolean good = filled.livesAt(now);
        if (good) {
            meter.hits.increment();
        }
        return good;
    }

    @Override
    public void changed(RoutingTable now) {
        table = now;
        retries.clear();
        List.copyOf(trackers.values()).forEach(this::close);
    }

    private void beat() {
        beating = !keys.isEmpty() && !loop.isClosed();
        if (beating) {
            loop.table(); // lets this hear of a new one
            loop.after(leaseNanos / BEATS_PER_LEASE, this::beat);
        }
        Map<Tracker, List<HotKey>> tracked = attach();
        for (Tracker tracker : List.copyOf(trackers.values())) {
            List<HotKey> its = tracked.get(tracker);
            if (its == null) {
                close(tracker);
            } else {
                tracker.beat(its);
            }
        }
    }

    /** Gives each key the tracker of its node, once that is ready. Returns the keys of each tracker. */
    private Map<Tracker, List<HotKey>> attach() {
        Map<Tracker, List<HotKey>> tracked = new HashMap<>();
        long now = loop.nanoTime();
        for (HotKey key : loop.isClosed() ? List.<HotKey>of() : keys.all()) {
            Node node = Planner.server(table, policy, key.key, KeyPolicy.Use.READ);
            Retry retry = retries.get(node.id());
            if (node.isNone() || now - key.bypassedUntil < 0 || (retry != null && now - retry.at() < 0)) {
                continue;
            }
            Tracker tracker = trackers.get(node.id());
            if (tracker == null) {
                tracker = new Tracker(this, loop, table, node);
                trackers.put(node.id(), tracker);
                tracker.start();
            }
            key.tracker = tracker.isReady() ? tracker : null;
            tracked.computeIfAbsent(tracker, none -> new ArrayList<>()).add(key);
        }
        return tracked;
    }

    void ready() {
        attach();
    }

    void lost(Tracker tracker, @Nullable String refusal) {
        long now = loop.nanoTime();
        Retry last = retries.get(tracker.node.id());
        // The wait doubles while trackers fail within a few leases.
        long before = last == null || now - last.at() > STEADY_LEASES * leaseNanos ? 0 : last.waitNanos();
        boolean refused = refusal != null && !refusal.startsWith("BUSY ");
        long wait = refused ? BYPASS_NANOS : Math.min(BYPASS_NANOS, Math.max(leaseNanos, 2 * before));
        if (wait == BYPASS_NANOS && before < BYPASS_NANOS) {
            LOG.warn(
                    "the near cache cannot track keys at node {}, so their reads go to the node: {}",
                    tracker.node.quotedId(),
                    refused
                            ? "allow CLIENT TRACKING and TOUCH there (" + Failure.shown(String.valueOf(refusal)) + ")"
                            : "it does not answer within half a lease; raise the lease");
        }
        retries.put(tracker.node.id(), new Retry(now + wait, wait));
        close(tracker);
        meter.resets.increment();
    }

    private void close(Tracker tracker) {
        trackers.remove(tracker.node.id(), tracker);
        keys.all().stream().filter(key -> key.tracker == tracker).forEach(this::detach);
        tracker.close();
    }

    private void detach(HotKey key) {
        key.tracker = null;
        drop(key);
    }

    private void drop(HotKey key) {
        key.answers.clear();
        key.drops++;
        meter.bytes.addAndGet(-key.bytes);
        key.bytes = 0;
    }

    void invalidate(byte[] name) {
        HotKey key = keys.find(name);
        if (key != null) {
            meter.invalidations.increment();
            drop(key);
        }
    }

    void invalidateAll() {
        keys.all().forEach(this::drop);
    }

    /** Reads of this key go to its node for a while. Else each would first wait for a fill in vain. */
    void bypass(HotKey key) {
        key.bypassedUntil = loop.nanoTime() + BYPASS_NANOS;
        detach(key);
    }

    void store(HotKey key, Query query, Answer answer) {
        Answer old = key.answers.get(query);
        long more = old == null ? (long) answer.bytes() + query.bytes() + OVERHEAD : answer.bytes() - old.bytes();
        if (meter.bytes.get() + more > mostBytes || (old == null && key.answers.size() == MOST_QUERIES)) {
            bypass(key);
            return;
        }
        key.answers.put(query, answer);
        key.bytes += more;
        meter.bytes.addAndGet(more);
    }
}
