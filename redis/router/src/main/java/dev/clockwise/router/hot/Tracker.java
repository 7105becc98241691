package dev.clockwise.router.hot;

import dev.clockwise.Node;
import dev.clockwise.router.backend.Redirect;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.OwnCall;
import dev.clockwise.router.node.PushListener;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.RequestReader;
import dev.clockwise.wire.resp.Value;
import dev.clockwise.wire.resp.ValueParser;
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
 * The tracking connection to one node, under one table. It carries nothing but fills and beats, one round at a time. The node
 * sends an invalidation before any later reply. So an answered round proves that all kept answers were current when it was
 * sent. Used in the control loop.
 */
final class Tracker implements PushListener {

    /** A read that waits for a fill which was sent after a time. It gets null if it should go to the node. */
    record Demand(HotKey key, Query query, long after, Consumer<@Nullable Answer> then) {}

    private record Fill(HotKey key, Query query) {}

    final RoutingTable table;
    final Node node;

    /** When the last answered round was sent, in nanoseconds. Read it before an answer. */
    volatile long confirmedAt;

    private final NearCache cache;
    private final FleetLoop loop;
    private final NodeConnection connection;
    private List<Demand> demands = new ArrayList<>();

    /** So many replies of the present round are missing. */
    private int open;

    private long sentAt;
    private boolean ready;
    private boolean closed;

    Tracker(NearCache cache, FleetLoop loop, RoutingTable table, Node node) {
        this.cache = cache;
        this.loop = loop;
        this.table = table;
        this.node = node;
        this.confirmedAt = loop.nanoTime() - cache.leaseNanos;
        this.connection = loop.exclusive(node, RedisProtocol.RESP3);
        connection.listenUnderFence(this);
    }

    /** Connects. The cache hears when it is ready, or has failed. */
    void start() {
        CompletableFuture<?> unused = NodeClient.over(connection)
                .ask("CLIENT", "TRACKING", "ON")
                .whenComplete((done, problem) -> {
                    if (problem != null) {
                        fail(
                                NodeClient.Failed.of(problem).wasAnswered()
                                        ? NodeClient.Failed.of(problem).error()
                                        : null);
                    } else if (!closed) {
                        ready = true;
                        cache.ready();
                    }
                });
    }

    boolean isReady() {
        return ready;
    }

    void demand(Demand demand) {
        if (closed) {
            demand.then().accept(null);
            return;
        }
        demands.add(demand);
        if (open == 0) {
            fill();
        }
    }

    /** Runs every fifth of the lease. TOUCH keeps the node from evicting keys whose reads it no longer sees. */
    void beat(List<HotKey> keys) {
        if (open > 0 && loop.nanoTime() - sentAt >= cache.leaseNanos / 2) {
            fail(null);
        } else if (open == 0 && ready) {
            sentAt = loop.nanoTime();
            if (table.isCluster()) {
                open = keys.size();
                keys.forEach(key -> touch(List.of(key)));
            } else {
                open = 1;
                touch(keys);
            }
        }
    }

    private void touch(List<HotKey> keys) {
        byte[][] words = Stream.concat(
                        Stream.of(Words.word("TOUCH")), keys.stream().map(each -> each.key))
                .toArray(byte[][]::new);
        send(RequestReader.request(ByteBufAllocator.DEFAULT, words).frame(), reply -> {
            if (RedisProtocol.isError(reply)) {
                fail(
                        Redirect.in(reply) == null
                                ? reply.toString(StandardCharsets.UTF_8).substring(1)
                                : null);
            }
        });
    }

    private void fill() {
        Set<Fill> fills = new LinkedHashSet<>();
        demands.forEach(demand -> fills.add(new Fill(demand.key(), demand.query())));
        sentAt = loop.nanoTime();
        // A slot can leave a cluster's node without an invalidation. So each round asks whether its keys are still
        // there.
        List<HotKey> checked = table.isCluster()
                ? cache.keys().all().stream().filter(key -> key.tracker == this).toList()
                : List.of();
        open = 2 * fills.size() + checked.size();
        checked.forEach(key -> touch(List.of(key)));
        cache.meter.fills.add(fills.size());
        fills.forEach(fill -> new Filling(fill).send());
    }

    /** The read of a key, and of its time left. */
    private final class Filling {

        private final Fill fill;
        private byte @Nullable [] reply;
        private long drops;

        Filling(Fill fill) {
            this.fill = fill;
        }

        void send() {
            HotKey key = fill.key();
            Tracker.this.send(fill.query().frame(key.key), value -> {
                drops = key.drops;
                reply = RedisProtocol.isError(value) || value.readableBytes() > NearCache.LARGEST_ANSWER
                        ? null
                        : ByteBufUtil.getBytes(value);
            });
            Tracker.this.send(new Query("pttl", null).frame(key.key), left -> done(ValueParser.parse(left)));
        }

        private void done(Value left) {
            HotKey key = fill.key();
            if (reply == null || !(left instanceof Value.Number millis)) {
                cache.bypass(key);
                serve(demand -> demand.key() == key, null);
                return;
            }
            long life = millis.number() < 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis.number());
            // Tracking misses some changes, such as SWAPDB, and reports the expiry of a hash field late.
            Answer answer = new Answer(reply, sentAt, Math.min(life, cache.leaseNanos));
            if (key.drops == drops && key.tracker == Tracker.this) {
                cache.store(key, fill.query(), answer);
            }
            serve(
                    demand -> demand.key() == key && demand.query().equals(fill.query()) && sentAt - demand.after() > 0,
                    answer);
        }
    }

    private void serve(Predicate<Demand> which, @Nullable Answer answer) {
        Map<Boolean, List<Demand>> parts =
                demands.stream().collect(Collectors.partitioningBy(which, Collectors.toCollection(ArrayList::new)));
        demands = Objects.requireNonNull(parts.get(false));
        Objects.requireNonNull(parts.get(true)).forEach(demand -> demand.then().accept(answer));
    }

    private void send(ByteBuf frame, Consumer<ByteBuf> then) {
        connection.send(OwnCall.read(
                frame,
                reply -> {
                    if (open == 1 && !RedisProtocol.isError(reply)) {
                        confirmedAt = sentAt; // before the waiting reads go on, so that those behind them find it
                    }
                    if (!closed) {
                        then.accept(reply);
                    }
                    if (--open == 0 && !demands.isEmpty()) {
                        fill();
                    }
                },
                failure -> fail(null)));
    }

    @Override
    public boolean pushed(ByteBuf message) {
        try {
            List<Value> parts = ((Value.Values) ValueParser.parse(message)).values();
            if (parts.get(0).toString().equals("invalidate") && parts.get(1) instanceof Value.Values keys) {
                keys.values().forEach(key -> cache.invalidate(((Value.Text) key).bytes()));
            } else {
                cache.invalidateAll(); // a flush, or a message that the router had no room for
            }
            return false;
        } finally {
            message.release();
        }
    }

    @Override
    public void over(String why) {
        fail(null);
    }

    /** {@code refusal} is the node's error, if it has given one. */
    private void fail(@Nullable String refusal) {
        if (!closed) {
            cache.lost(this, refusal);
        }
    }

    /** The waiting reads go to the node. */
    void close() {
        closed = true;
        serve(demand -> true, null);
        loop.loop().execute(connection::abort);
    }
}
