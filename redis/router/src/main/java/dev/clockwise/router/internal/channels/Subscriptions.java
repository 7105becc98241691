package dev.clockwise.router.internal.channels;

import dev.clockwise.router.internal.client.ClientSession;
import dev.clockwise.router.internal.client.PendingReply;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.ErrorReply;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.io.Futures;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.CommandTrait;
import dev.clockwise.wire.internal.command.RoutingMode;
import dev.clockwise.wire.internal.resp.Request;
import dev.clockwise.wire.internal.resp.RespWriter;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Pub/Sub subscriptions of one client. As in Redis by default, a slow subscriber is disconnected when its output
 * buffer, including what is spooled, exceeds {@value #HARD_LIMIT_BYTES} bytes, or exceeds {@value #SOFT_LIMIT_BYTES} bytes for
 * {@value #SOFT_LIMIT_SECONDS} seconds. Confined to the session's event loop.
 */
public final class Subscriptions {

    private static final Logger LOG = LoggerFactory.getLogger(Subscriptions.class);

    static final long HARD_LIMIT_BYTES = 32 << 20;
    static final long SOFT_LIMIT_BYTES = 8 << 20;
    static final long SOFT_LIMIT_SECONDS = 60;

    /** Approximate memory per topic, excluding its name. */
    private static final int TOPIC_OVERHEAD_BYTES = 512;

    private final ClientSession session;

    private final Map<Topic.Kind, Map<String, Topic>> topics = new EnumMap<>(Topic.Kind.class);
    /** Whether this client has its own node connections. */
    private final boolean dedicated;

    private @Nullable SubscriptionHub dedicatedHub;

    private long bytes;
    private boolean slow;
    private long slowSinceNanos;

    public Subscriptions(ClientSession session, boolean dedicated) {
        this.dedicated = dedicated;
        this.session = session;
    }

    RedisProtocol protocol() {
        return session.protocol();
    }

    ClientSession session() {
        return session;
    }

    boolean isClosed() {
        return session.isClosed();
    }

    /** Handles SUBSCRIBE, UNSUBSCRIBE, and their pattern and shard variants. */
    public void serve(
            SubscriptionHub hub, RoutingTable table, CommandSpec spec, Request request, PendingReply pending) {
        session.suspendUntilReplied();
        List<String> names = IntStream.range(1, request.argumentCount())
                .mapToObj(i -> request.argument(i).toString(StandardCharsets.ISO_8859_1))
                .toList();
        Topic.Kind kind = switch (spec.id()) {
            case PSUBSCRIBE, PUNSUBSCRIBE -> Topic.Kind.PATTERN;
            case SSUBSCRIBE, SUNSUBSCRIBE -> Topic.Kind.SHARD;
            default -> Topic.Kind.CHANNEL;
        };
        if (spec.has(CommandTrait.UNSUBSCRIBES)) {
            unsubscribe(kind, names.isEmpty() ? List.copyOf(topicsOf(kind).keySet()) : names, pending);
            return;
        }
        if (dedicated && dedicatedHub == null) {
            dedicatedHub = hub.createDedicated();
        }
        new PendingSubscribe(this, pending).start(dedicatedHub == null ? hub : dedicatedHub, table, kind, names);
    }

    private Map<String, Topic> topicsOf(Topic.Kind kind) {
        return topics.getOrDefault(kind, Map.of());
    }

    /**
     * Returns the subscription count as Redis reports it: channels and patterns together, shard channels separately.
     */
    private int count(Topic.Kind kind) {
        return kind == Topic.Kind.SHARD
                ? topicsOf(kind).size()
                : topicsOf(Topic.Kind.CHANNEL).size()
                        + topicsOf(Topic.Kind.PATTERN).size();
    }

    void add(Topic topic) {
        if (topics.computeIfAbsent(topic.kind(), kind -> new LinkedHashMap<>()).put(topic.name(), topic) == null) {
            bytes += topic.name().length() + TOPIC_OVERHEAD_BYTES;
        }
        topic.add(this);
    }

    /** Unsubscribes, and replies only after the nodes confirm, so that a later PUBLISH does not count this client. */
    private void unsubscribe(Topic.Kind kind, List<String> names, PendingReply pending) {
        List<CompletableFuture<Void>> acks = new ArrayList<>();
        ByteBuf confirmations = protocol().encode(out -> {
            for (String name : names) {
                Topic topic = topics.containsKey(kind) ? topicsOf(kind).remove(name) : null;
                if (topic != null) {
                    bytes -= name.length() + TOPIC_OVERHEAD_BYTES;
                    acks.add(topic.remove(this));
                }
                writeConfirmation(out, kind, kind.unsubscribeCommand(), name);
            }
            if (names.isEmpty()) {
                writeConfirmation(out, kind, kind.unsubscribeCommand(), null);
            }
        });
        CompletableFuture<?> unused =
                Futures.allOf(acks).whenComplete((done, error) -> pending.complete(confirmations));
    }

    /** Removes all subscriptions. The callback runs after the nodes have replied or failed. */
    public void unsubscribeAll(Runnable callback) {
        List<Topic> all = new ArrayList<>();
        topics.values().forEach(byName -> all.addAll(byName.values()));
        topics.clear();
        bytes = 0;
        CompletableFuture<?> unused = Futures.allOf(
                        all.stream().map(topic -> topic.remove(this)).toList())
                .whenComplete((done, error) -> callback.run());
    }

    /**
     * Disconnects the client to signal that it has missed messages. Pending output is flushed unless the client has
     * stopped reading.
     */
    void disconnect() {
        unsubscribeAll(() -> {});
        boolean writable = session.sink().isWritable();
        session.closeGracefully();
        if (!writable) {
            session.sink().abort();
        }
    }

    /** Like {@link #disconnect()}, and counts the cause if it is an error of the router. */
    void disconnect(Topic.Kind kind, ErrorReply cause) {
        if (!session.isClosing() && cause instanceof RouterError error) {
            session.recordDisconnect(error.withCommand(kind.subscribeCommand()));
        }
        disconnect();
    }

    /** Writes a subscribe or unsubscribe confirmation. */
    void writeConfirmation(RespWriter out, Topic.Kind kind, String type, @Nullable String name) {
        out.push(3).bulkString(type);
        if (name == null) {
            out.nullValue();
        } else {
            out.bulkString(name.getBytes(StandardCharsets.ISO_8859_1));
        }
        out.integer(count(kind));
    }

    /** Returns the approximate memory used by the subscriptions. */
    public long bytes() {
        return bytes;
    }

    public boolean isSubscribed() {
        return topics.values().stream().anyMatch(byName -> !byName.isEmpty());
    }

    /** Returns whether the client is in RESP2 subscriber mode, in which most commands are rejected. */
    public boolean isInSubscriberMode() {
        return !topics.isEmpty() && protocol() == RedisProtocol.RESP2 && isSubscribed();
    }

    /** Returns the error for a command that subscriber mode forbids, or null. */
    public @Nullable RouterError checkAllowed(CommandSpec spec) {
        if (!isInSubscriberMode()
                || spec.routingMode() == RoutingMode.SUBSCRIBE
                || spec.has(CommandTrait.ALLOWED_WHILE_SUBSCRIBED)) {
            return null;
        }
        return ErrorPrefix.ERR.error("Can't execute '" + spec.name()
                + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET"
                + " are allowed in this context");
    }

    /** Writes a message to the client, taking ownership of the buffer. See {@link ClientSession#writeMessage}. */
    void deliver(ByteBuf message, boolean shared) {
        session.writeMessage(message, shared);
        long pendingBytes = session.sink().pendingBytes();
        if (pendingBytes > HARD_LIMIT_BYTES || isSlow(pendingBytes)) {
            LOG.warn(
                    "disconnecting client {} at {}: it is reading its Pub/Sub messages too slowly ({}"
                            + " bytes are pending)",
                    session.id(),
                    session.sink().remoteAddress(),
                    pendingBytes);
            session.recordUndeliveredReplies(
                    "it has exceeded the limit for subscribers; use a separate connection for Pub/Sub");
            unsubscribeAll(() -> {});
            session.sink().abort();
        }
    }

    private boolean isSlow(long pendingBytes) {
        if (pendingBytes <= SOFT_LIMIT_BYTES) {
            slow = false;
            return false;
        }
        if (!slow) {
            slow = true;
            slowSinceNanos = session.loop().nanoTime();
        }
        return session.loop().nanoTime() - slowSinceNanos > TimeUnit.SECONDS.toNanos(SOFT_LIMIT_SECONDS);
    }
}
