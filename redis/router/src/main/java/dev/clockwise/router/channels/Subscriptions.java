package dev.clockwise.router.channels;

import dev.clockwise.router.client.ClientSession;
import dev.clockwise.router.client.PendingReply;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.fleet.Stages;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.command.Treatment;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.RespWriter;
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
 * What one client listens to, and what it is given of that. A client that does not take its messages is closed: once
 * {@value #MOST_UNREAD} bytes of them wait, or {@value #MUCH_UNREAD} for {@value #PATIENCE_SECONDS} seconds, as Redis
 * does by default. Used in the session's event loop.
 */
public final class Subscriptions {

    private static final Logger LOG = LoggerFactory.getLogger(Subscriptions.class);

    static final long MOST_UNREAD = 32 << 20;
    static final long MUCH_UNREAD = 8 << 20;
    static final long PATIENCE_SECONDS = 60;

    /** About what a topic costs beside its name, in bytes. */
    private static final int TOPIC_OVERHEAD = 512;

    private final ClientSession session;

    private final Map<Topic.Kind, Map<String, Topic>> topics = new EnumMap<>(Topic.Kind.class);
    /** Whether it shares no connection to a node with other clients. */
    private final boolean alone;

    private @Nullable SubscriptionHub own;

    private long bytes;
    private boolean slow;
    private long slowSince;

    /** A client that listens to nothing yet.  */
    public Subscriptions(ClientSession session, boolean alone) {
        this.alone = alone;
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

    /** Serves SUBSCRIBE, UNSUBSCRIBE, or one of their forms for patterns and shards. */
    public void serve(
            SubscriptionHub hub, RoutingTable table, CommandSpec spec, Request request, PendingReply pending) {
        session.awaitReplies();
        List<String> names = IntStream.range(1, request.arguments())
                .mapToObj(i -> request.argument(i).toString(StandardCharsets.ISO_8859_1))
                .toList();
        for (Topic.Kind kind : Topic.Kind.values()) {
            if (spec.name().equals(kind.subscribe())) {
                if (alone && own == null) {
                    own = hub.forOneClient();
                }
                new PendingSubscribe(this, pending).start(own == null ? hub : own, table, kind, names);
            } else if (spec.name().equals(kind.unsubscribe())) {
                leave(kind, names.isEmpty() ? List.copyOf(of(kind).keySet()) : names, pending);
            }
        }
    }

    private Map<String, Topic> of(Topic.Kind kind) {
        return topics.getOrDefault(kind, Map.of());
    }

    /** What the client counts: channels and patterns together, those of shards apart. */
    private int count(Topic.Kind kind) {
        return kind == Topic.Kind.SHARD
                ? of(kind).size()
                : of(Topic.Kind.CHANNEL).size() + of(Topic.Kind.PATTERN).size();
    }

    /** Listens to a topic, from now on. */
    void add(Topic topic) {
        if (topics.computeIfAbsent(topic.kind(), kind -> new LinkedHashMap<>()).put(topic.name(), topic) == null) {
            bytes += topic.name().length() + TOPIC_OVERHEAD;
        }
        topic.add(this);
    }

    /** The reply waits for the nodes. So whoever counts receivers afterwards does not count this client. */
    private void leave(Topic.Kind kind, List<String> names, PendingReply pending) {
        List<CompletableFuture<Void>> reported = new ArrayList<>();
        ByteBuf confirmations = protocol().write(out -> {
            for (String name : names) {
                Topic topic = topics.containsKey(kind) ? of(kind).remove(name) : null;
                if (topic != null) {
                    bytes -= name.length() + TOPIC_OVERHEAD;
                    reported.add(topic.remove(this));
                }
                confirm(out, kind, kind.unsubscribe(), name);
            }
            if (names.isEmpty()) {
                confirm(out, kind, kind.unsubscribe(), null);
            }
        });
        CompletableFuture<?> unused =
                Stages.all(reported).whenComplete((done, problem) -> pending.complete(confirmations));
    }

    /** Stops listening to everything. {@code then} runs when the nodes have answered, or never will. */
    public void leaveAll(Runnable then) {
        List<Topic> all = new ArrayList<>();
        topics.values().forEach(each -> all.addAll(each.values()));
        topics.clear();
        bytes = 0;
        CompletableFuture<?> unused = Stages.all(
                        all.stream().map(topic -> topic.remove(this)).toList())
                .whenComplete((done, problem) -> then.run());
    }

    /**
     * Something was missed or will be, so that the client is to begin anew: it is closed, at once if it does not take
     * what it was given.
     */
    void cut() {
        leaveAll(() -> {});
        boolean takes = session.sink().isWritable();
        session.end();
        if (!takes) {
            session.sink().abort();
        }
    }

    /** Informs the client what it listens to now, or no longer. */
    void confirm(RespWriter out, Topic.Kind kind, String word, @Nullable String name) {
        out.push(3).blob(word);
        if (name == null) {
            out.nothing();
        } else {
            out.blob(name.getBytes(StandardCharsets.ISO_8859_1));
        }
        out.integer(count(kind));
    }

    /** About how many bytes its topics hold. */
    public long bytes() {
        return bytes;
    }

    /** Whether the client listens to anything. */
    public boolean areAny() {
        return topics.values().stream().anyMatch(each -> !each.isEmpty());
    }

    /** Whether the client can distinguish messages from replies by their order only, so that most commands are refused. */
    public boolean isConfined() {
        return !topics.isEmpty() && protocol() == RedisProtocol.RESP2 && areAny();
    }

    /** Why a command is refused while the client listens; empty if it is not. */
    public String refusal(CommandSpec spec) {
        if (!isConfined() || spec.treatment() == Treatment.SUBSCRIBE) {
            return "";
        }
        return switch (spec.name()) {
            case "ping", "quit", "reset" -> "";
            default ->
                "ERR Can't execute '" + spec.name() + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET"
                        + " are allowed in this context";
        };
    }

    /** Gives the client a message, which this owns. */
    void deliver(ByteBuf message) {
        if (session.isEnding()) {
            message.release();
            return;
        }
        session.sink().message(message);
        session.memory().count();
        long unread = session.sink().unread();
        if (unread > MOST_UNREAD || isSlow(unread)) {
            LOG.warn(
                    "client {} at {} is closed: it does not take the messages that it listens to ({} bytes wait)",
                    session.id(),
                    session.sink().remoteAddress(),
                    unread);
            leaveAll(() -> {});
            session.sink().abort();
        }
    }

    private boolean isSlow(long unread) {
        if (unread <= MUCH_UNREAD) {
            slow = false;
            return false;
        }
        if (!slow) {
            slow = true;
            slowSince = session.loop().nanoTime();
        }
        return session.loop().nanoTime() - slowSince > TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    }
}
