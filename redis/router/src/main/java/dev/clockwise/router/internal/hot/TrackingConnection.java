package dev.clockwise.router.internal.hot;

import dev.clockwise.Node;
import dev.clockwise.router.internal.backend.Redirect;
import dev.clockwise.router.internal.connection.InternalCall;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.connection.PushListener;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.internal.resp.RequestReader;
import dev.clockwise.wire.internal.resp.ValueParser;
import dev.clockwise.wire.resp.Value;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The near cache's CLIENT TRACKING connection to one node, valid for one routing table. It sends cache fills and
 * heartbeats, one batch at a time. Redis sends an invalidation before any later reply, so a completed batch proves that
 * all cached replies were current when the batch was sent. Confined to the control loop.
 */
final class TrackingConnection implements PushListener {

    /**
     * A read that is waiting for a cache fill. Only a fill sent after {@code readBarrierNanos} can answer it. The
     * callback receives null if the read must go to the node.
     */
    record FillRequest(
            HotKey key, CacheableRead query, long readBarrierNanos, Consumer<@Nullable CachedReply> callback) {}

    private record Fill(HotKey key, CacheableRead query) {}

    final RoutingTable table;
    final Node node;

    /** When the last completed batch was sent. Readers must load this before they load a cached reply. */
    volatile long validatedAtNanos;

    private final NearCache cache;
    private final FleetLoop loop;
    private final NodeConnection connection;
    private List<FillRequest> fillRequests = new ArrayList<>();

    private int pendingReplies;

    private long sentAtNanos;
    private boolean ready;
    private boolean closed;

    TrackingConnection(NearCache cache, FleetLoop loop, RoutingTable table, Node node) {
        this.cache = cache;
        this.loop = loop;
        this.table = table;
        this.node = node;
        this.validatedAtNanos = loop.nanoTime() - cache.leaseNanos;
        this.connection = loop.connections().openExclusive(node, RedisProtocol.RESP3);
        connection.setPushListener(this);
    }

    /** Connects and enables tracking, then notifies the cache of success or failure. */
    void start() {
        CompletableFuture<?> unused = connection
                .client()
                .execute("CLIENT", "TRACKING", "ON")
                .whenComplete((done, error) -> {
                    if (error != null) {
                        fail(
                                NodeClient.CommandFailure.of(error).isErrorReply()
                                        ? NodeClient.CommandFailure.of(error).error()
                                        : null);
                    } else if (!closed) {
                        ready = true;
                        cache.onTrackerReady();
                    }
                });
    }

    boolean isReady() {
        return ready;
    }

    void requestFill(FillRequest request) {
        if (closed) {
            request.callback().accept(null);
            return;
        }
        fillRequests.add(request);
        if (pendingReplies == 0) {
            fill();
        }
    }

    /**
     * Sends TOUCH as a heartbeat; called five times per lease (the maximum age of a cached reply). TOUCH also keeps the
     * node from evicting keys whose reads are served from the cache.
     */
    void heartbeat(List<HotKey> keys) {
        if (pendingReplies > 0 && loop.nanoTime() - sentAtNanos >= cache.leaseNanos / 2) {
            fail(null);
        } else if (pendingReplies == 0 && ready) {
            sentAtNanos = loop.nanoTime();
            if (table.isCluster()) {
                pendingReplies = keys.size();
                keys.forEach(key -> touch(List.of(key)));
            } else {
                pendingReplies = 1;
                touch(keys);
            }
        }
    }

    private void touch(List<HotKey> keys) {
        byte[][] arguments = Stream.concat(
                        Stream.of(RespConversions.toArgument("TOUCH")),
                        keys.stream().map(hotKey -> hotKey.key))
                .toArray(byte[][]::new);
        send(RequestReader.encodeRequest(ByteBufAllocator.DEFAULT, arguments).frame(), reply -> {
            if (RedisProtocol.isError(reply)) {
                fail(
                        Redirect.parse(reply) == null
                                ? reply.toString(StandardCharsets.UTF_8).substring(1)
                                : null);
            }
        });
    }

    private void fill() {
        Set<Fill> fills = new LinkedHashSet<>();
        fillRequests.forEach(request -> fills.add(new Fill(request.key(), request.query())));
        sentAtNanos = loop.nanoTime();
        // A slot can leave a cluster node without an invalidation, so each batch checks that the keys are still on this
        // node.
        List<HotKey> checked = table.isCluster()
                ? cache.keys().all().stream().filter(key -> key.tracker == this).toList()
                : List.of();
        pendingReplies = 2 * fills.size() + checked.size();
        checked.forEach(key -> touch(List.of(key)));
        cache.meter.fills.add(fills.size());
        fills.forEach(fill -> new PendingFill(fill).send());
    }

    /** Reads a key's value and its time to live. */
    private final class PendingFill {

        private final Fill fill;
        private byte @Nullable [] reply;
        private long invalidationCount;

        PendingFill(Fill fill) {
            this.fill = fill;
        }

        void send() {
            HotKey key = fill.key();
            TrackingConnection.this.send(fill.query().frame(key.key), value -> {
                invalidationCount = key.invalidationCount;
                reply = RedisProtocol.isError(value) || value.readableBytes() > NearCache.MAX_REPLY_BYTES
                        ? null
                        : ByteBufUtil.getBytes(value);
            });
            TrackingConnection.this.send(
                    new CacheableRead("pttl", null).frame(key.key), ttlReply -> complete(ValueParser.parse(ttlReply)));
        }

        private void complete(Value ttlReply) {
            HotKey key = fill.key();
            if (reply == null || !(ttlReply instanceof Value.Number millis)) {
                cache.bypass(key);
                completeRequests(request -> request.key() == key, null);
                return;
            }
            long ttlNanos = millis.number() < 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis.number());
            // Cap the lifetime at the lease, because tracking misses some changes, such as SWAPDB, and reports the
            // expiry of a hash field late.
            CachedReply cachedReply = new CachedReply(reply, sentAtNanos, Math.min(ttlNanos, cache.leaseNanos));
            if (key.invalidationCount == invalidationCount && key.tracker == TrackingConnection.this) {
                cache.store(key, fill.query(), cachedReply);
            }
            completeRequests(
                    request -> request.key() == key
                            && request.query().equals(fill.query())
                            && sentAtNanos - request.readBarrierNanos() > 0,
                    cachedReply);
        }
    }

    private void completeRequests(Predicate<FillRequest> filter, @Nullable CachedReply cachedReply) {
        Map<Boolean, List<FillRequest>> parts = fillRequests.stream()
                .collect(Collectors.partitioningBy(filter, Collectors.toCollection(ArrayList::new)));
        fillRequests = Objects.requireNonNull(parts.get(false));
        Objects.requireNonNull(parts.get(true))
                .forEach(request -> request.callback().accept(cachedReply));
    }

    private void send(ByteBuf frame, Consumer<ByteBuf> callback) {
        connection.send(InternalCall.read(
                frame,
                reply -> {
                    if (pendingReplies == 1 && !RedisProtocol.isError(reply)) {
                        validatedAtNanos = sentAtNanos; // set first, so that resumed clients hit the cache
                    }
                    if (!closed) {
                        callback.accept(reply);
                    }
                    if (--pendingReplies == 0 && !fillRequests.isEmpty()) {
                        fill();
                    }
                },
                failure -> fail(null)));
    }

    @Override
    public boolean onPush(ByteBuf message) {
        try {
            List<Value> parts = ((Value.Values) ValueParser.parse(message)).values();
            if (parts.get(0).toString().equals("invalidate") && parts.get(1) instanceof Value.Values keys) {
                keys.values().forEach(key -> cache.invalidate(((Value.Text) key).bytes()));
            } else {
                cache.invalidateAll(); // a flush, or an invalidation that was dropped for lack of memory
            }
            return false;
        } finally {
            message.release();
        }
    }

    @Override
    public void onClosed(String reason) {
        fail(null);
    }

    /** Reports a failure. {@code errorReply} is the node's error, or null if the node sent none. */
    private void fail(@Nullable String errorReply) {
        if (!closed) {
            cache.onTrackerLost(this, errorReply);
        }
    }

    /** Closes the connection and sends waiting reads to the node. */
    void close() {
        closed = true;
        completeRequests(request -> true, null);
        loop.eventLoop().execute(connection::abort);
    }
}
