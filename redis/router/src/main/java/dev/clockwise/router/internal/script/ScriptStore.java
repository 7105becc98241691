package dev.clockwise.router.internal.script;

import dev.clockwise.Node;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.io.Futures;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.script.StoredFields.Body;
import dev.clockwise.router.internal.script.StoredFields.Unguarded;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.router.internal.table.TableWatcher;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the bodies of scripts at the first few servers, where restarted and other routers find them. Each router has all
 * stored scripts in memory, and so restores them after a server was flushed or replaced. Thread-safe; the work runs in
 * one event loop.
 */
public final class ScriptStore implements TableWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(ScriptStore.class);

    private static final int MAX_SERVERS = 3;
    private static final int MAX_SCRIPTS = 512;
    private static final int MAX_BYTES = 2 << 20;
    private static final int MAX_SCRIPT_BYTES = 512 << 10;

    /** A script that was only sent with EVAL is stored while all scripts together stay within this part of the limits. */
    private static final int ONE_OFF_DIVISOR = 8;

    /** More than the servers keep together, so that only the SHAs which they have dropped can exceed it. */
    private static final int MAX_REGISTERED_COPIES = 8192;

    private static final int MAX_UNGUARDED = 32;
    private static final int UNGUARDED_DAYS = 30;
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final String COPY_PREFIX = "script ";

    private final FleetLoop loop;
    private final ScriptCache cache;
    private final Map<String, Script> scripts = new ConcurrentHashMap<>();
    private final Map<String, byte[]> registeredCopies = new ConcurrentHashMap<>();
    private final Map<String, Long> unguardedDays = new ConcurrentHashMap<>();
    private Map<String, Body> bodies = Map.of();

    /** The latest synchronization, and the one that has not started yet. They never fail. */
    private CompletableFuture<Void> latest = CompletableFuture.completedFuture(null);

    private @Nullable CompletableFuture<Void> next;
    private boolean clearRequested;
    private volatile boolean timerSet;
    private volatile long fullInHour;

    /** The fields of the hash at one server. */
    private record Listing(NodeClient client, String key, List<String> fields) {}

    public ScriptStore(FleetLoop loop, ScriptCache cache) {
        this.loop = loop;
        this.cache = cache;
    }

    /** Returns false for a Redis Cluster, where the reserved key would belong to a single slot. */
    public static boolean isUsedFor(RoutingTable table) {
        return !table.isCluster();
    }

    public @Nullable Script find(String sha) {
        return scripts.get(sha);
    }

    /** Returns the SHA of the copy that a router has loaded for replication, for a script whose body is not stored. */
    public byte @Nullable [] findRegisteredCopy(String sha) {
        return registeredCopies.get(sha);
    }

    /** Returns whether scripts in use have reached a limit, so that a new one will not be stored. */
    public boolean isFull() {
        return fullInHour == thisHour();
    }

    /** Stores the name of a function or script that has run without the guard. */
    public void recordUnguarded(String name) {
        addUnguarded(new Unguarded(name, today()));
        synchronizeSoon();
    }

    private void addUnguarded(Unguarded call) {
        if (unguardedDays.size() < MAX_UNGUARDED || unguardedDays.containsKey(call.name())) {
            unguardedDays.merge(call.name(), call.day(), Math::max);
        }
    }

    @Override
    public void onTableChanged(RoutingTable table) {
        CompletableFuture<?> unused = synchronize();
    }

    @Override
    public void onConnected(Node node) {
        CompletableFuture<?> unused = synchronize();
    }

    /** Synchronizes within a second. */
    public void synchronizeSoon() {
        if (!timerSet && !loop.isClosed()) {
            timerSet = true;
            loop.schedule(INTERVAL_NANOS, () -> {
                timerSet = false;
                CompletableFuture<?> unused = synchronize();
            });
        }
    }

    /** Forgets the stored scripts, and deletes them from the servers. */
    public synchronized CompletableFuture<Void> clear() {
        clearRequested = true;
        return synchronize();
    }

    /** Exchanges scripts with the servers. The result completes after an attempt that has started after this call. */
    public synchronized CompletableFuture<Void> synchronize() {
        if (next == null) {
            latest = latest.thenComposeAsync(done -> start(), loop.eventLoop()).exceptionally(failure -> null);
            next = latest;
        }
        return next;
    }

    private CompletableFuture<Void> start() {
        boolean clears;
        synchronized (this) {
            next = null;
            clears = clearRequested;
            clearRequested = false;
        }
        if (clears) {
            bodies = Map.of();
            scripts.clear();
            registeredCopies.clear();
            unguardedDays.clear();
            fullInHour = 0;
        }
        RoutingTable table = loop.table();
        if (!isUsedFor(table) || loop.isClosed()) {
            return CompletableFuture.completedFuture(null);
        }
        String key = StoredFields.key(table.membership() != null);
        List<Listing> listings = new ArrayList<>();
        return Futures.allOf(table.oneNodePerServer().stream()
                        .map(loop.connections()::shared)
                        .filter(NodeConnection::isReady)
                        .limit(MAX_SERVERS)
                        .map(connection -> list(connection.client(), key, listings::add))
                        .toList())
                .thenCompose(listed -> clears ? CompletableFuture.completedFuture(null) : read(listings))
                .thenCompose(
                        read -> Futures.allOf(listings.stream().map(this::write).toList()))
                .whenComplete((done, failure) -> {
                    if (!bodies.isEmpty() || !unguardedDays.isEmpty()) {
                        synchronizeSoon();
                    }
                });
    }

    /** Skips a server that fails. */
    private static CompletableFuture<Void> list(NodeClient client, String key, Consumer<Listing> result) {
        return client.execute("HKEYS", key)
                .thenAccept(reply -> result.accept(new Listing(
                        client,
                        key,
                        RespConversions.listOf(reply).stream()
                                .map(Value::toString)
                                .toList())))
                .exceptionally(failure -> null);
    }

    /** Selects the scripts to keep from those of this router and of the servers, and fetches the missing ones. */
    private CompletableFuture<Void> read(List<Listing> listings) {
        Map<String, Body> candidates = new HashMap<>(bodies);
        long nowMillis = System.currentTimeMillis();
        cache.forEachAccepted(nowMillis, (script, lastUseMillis) -> {
            scripts.putIfAbsent(script.sha(), script);
            Body body = new Body(
                    script.sha(), script.body().length, TimeUnit.MILLISECONDS.toHours(lastUseMillis), nowMillis);
            candidates.merge(script.sha(), body, Body::merge);
        });
        for (Listing listing : listings) {
            Body.parseAll(listing.fields()).forEach(body -> candidates.merge(body.sha(), body, Body::merge));
            Unguarded.parseAll(listing.fields()).forEach(this::addUnguarded);
        }
        bodies = select(candidates);
        scripts.keySet().retainAll(bodies.keySet());
        unguardedDays
                .entrySet()
                .removeIf(call -> call.getValue() < today() - UNGUARDED_DAYS
                        || bodies.containsKey(call.getKey().replace(COPY_PREFIX, "")));

        if (registeredCopies.size() > MAX_REGISTERED_COPIES) {
            registeredCopies.clear();
        }
        Map<String, CompletableFuture<?>> fetches = new HashMap<>();
        for (Listing listing : listings) {
            Body.parseAll(listing.fields())
                    .filter(body -> bodies.containsKey(body.sha()) && !scripts.containsKey(body.sha()))
                    .forEach(body ->
                            fetches.computeIfAbsent(body.sha(), sha -> fetch(listing, body.field(), this::add)));
            for (String field : listing.fields()) {
                String sha = field.startsWith(COPY_PREFIX) ? field.substring(COPY_PREFIX.length()) : null;
                if (sha != null && !bodies.containsKey(sha) && !registeredCopies.containsKey(sha)) {
                    fetches.computeIfAbsent(
                            sha, absent -> fetch(listing, field, copy -> registeredCopies.put(sha, copy)));
                }
            }
        }
        return Futures.allOf(List.copyOf(fetches.values()));
    }

    private Map<String, Body> select(Map<String, Body> candidates) {
        Map<String, Body> selected = new LinkedHashMap<>();
        long bytes = 0;
        for (Body body : candidates.values().stream()
                .filter(body -> body.bytes() <= MAX_SCRIPT_BYTES)
                .sorted(Body.BY_PRIORITY)
                .toList()) {
            bytes += body.bytes();
            int divisor = body.hour() == 0 ? ONE_OFF_DIVISOR : 1;
            if (selected.size() >= MAX_SCRIPTS / divisor || bytes > MAX_BYTES / divisor) {
                if (body.hour() == thisHour() && !isFull()) {
                    fullInHour = thisHour();
                    LOG.warn(
                            "clients use more than {} scripts or {} bytes of them, so other routers will not find the newest:"
                                    + " pass values as arguments instead of generating scripts",
                            MAX_SCRIPTS,
                            MAX_BYTES);
                }
                break;
            }
            selected.put(body.sha(), body);
        }
        return selected;
    }

    private static CompletableFuture<?> fetch(Listing listing, String field, Consumer<byte[]> result) {
        return listing.client().execute("HGET", listing.key(), field).thenAccept(reply -> {
            if (reply instanceof Value.Text text) {
                result.accept(text.bytes());
            }
        });
    }

    private void add(byte[] body) {
        Script script = new Script(body);
        script.markAccepted();
        scripts.putIfAbsent(script.sha(), script);
    }

    /** Makes a server's fields equal to this router's. A full server keeps the fields that it has. */
    private CompletableFuture<?> write(Listing listing) {
        Map<String, Object> wanted = new LinkedHashMap<>();
        unguardedDays.forEach((name, day) -> wanted.put(new Unguarded(name, day).field(), ""));
        for (Body body : bodies.values()) {
            Script script = scripts.get(body.sha());
            if (script != null) {
                wanted.put(body.field(), script.body());
            }
        }
        List<String> obsolete = listing.fields().stream()
                .filter(field -> StoredFields.isOurs(field) && !wanted.containsKey(field))
                .toList();
        wanted.keySet().removeAll(Set.copyOf(listing.fields()));
        NodeClient client = listing.client();
        return Futures.allOf(wanted.entrySet().stream()
                        .map(field -> client.execute("HSET", listing.key(), field.getKey(), field.getValue()))
                        .toList())
                .thenCompose(written -> obsolete.isEmpty()
                        ? CompletableFuture.completedFuture(null)
                        : client.execute("HDEL", listing.key(), obsolete));
    }

    private static long thisHour() {
        return TimeUnit.MILLISECONDS.toHours(System.currentTimeMillis());
    }

    private static long today() {
        return TimeUnit.MILLISECONDS.toDays(System.currentTimeMillis());
    }
}
