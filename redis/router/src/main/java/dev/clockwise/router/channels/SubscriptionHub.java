package dev.clockwise.router.channels;

import dev.clockwise.Node;
import dev.clockwise.router.backend.Backend;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.fleet.Stages;
import dev.clockwise.router.fleet.TableWatcher;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.router.route.Notifications;
import dev.clockwise.router.route.Planner;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.Future;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the clients of an event loop listen to, and the connections on which that comes: one to each server, for all clients, or for one that must be counted. A channel belongs to the node of its position as a key does; patterns, and the channels on which nodes report
 * their own keys, are listened to at every node. Used in that loop.
 *
 * <p>Memory: some hundred bytes for each name and for each client that listens to it.
 */
public final class SubscriptionHub implements TableWatcher {

    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionHub.class);

    /**
     * So long a node is still listened to whose channel has gone to another: other routers may know of that later, and
     * each message is sent to one node only.
     */
    private static final long LEAVE_AFTER_SECONDS = 10;

    private static final long REDIRECT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final FleetLoop loop;
    private final Function<RoutingTable, Backend> backends;
    private final FanOut fanOut;
    private final Map<Topic.Kind, Map<String, Topic>> topics = new EnumMap<>(Topic.Kind.class);

    /** By server, whatever the id of its node is. A second connection there would bring each message twice. */
    private final Map<String, SubscriberConnection> feeds = new HashMap<>();

    /** The servers of nodes, so that no address is parsed for each message. */
    private final Map<Endpoint, String> servers = new HashMap<>();

    private @Nullable Handover handover;
    private int changes;

    /** Whether the last table was one of a move. */
    private boolean moving;

    /** The loop's hub, if this one serves a single client. */
    private final @Nullable SubscriptionHub parent;

    /** The hubs of single clients that have topics. They hear of tables from this one. */
    private final Set<SubscriptionHub> children = new LinkedHashSet<>();

    /** The hub of one event loop. */
    public SubscriptionHub(FleetLoop loop, Function<RoutingTable, Backend> backends) {
        this(loop, backends, new FanOut(loop), null);
        loop.watch(this);
    }

    /** A hub with connections of its own, so that the nodes count its client. */
    SubscriptionHub forOneClient() {
        return new SubscriptionHub(loop, backends, fanOut, this);
    }

    private SubscriptionHub(
            FleetLoop loop, Function<RoutingTable, Backend> backends, FanOut fanOut, @Nullable SubscriptionHub parent) {
        this.parent = parent;
        this.loop = loop;
        this.backends = backends;
        this.fanOut = fanOut;
        for (Topic.Kind kind : Topic.Kind.values()) {
            topics.put(kind, new HashMap<>());
        }
    }

    Backend backend() {
        return backends.apply(loop.adoptedTable());
    }

    private Map<String, Topic> of(Topic.Kind kind) {
        return topics.getOrDefault(kind, Map.of());
    }

    /** The topic of this name, which may be new. */
    Topic topic(Topic.Kind kind, String name) {
        if (parent != null && parent.children.add(this)) {
            catchUp(parent);
        }
        return of(kind).computeIfAbsent(name, absent -> new Topic(this, kind, name));
    }

    /** Takes over the state of a change, which a hub without topics does not follow. */
    private void catchUp(SubscriptionHub with) {
        moving = with.moving;
        List.copyOf(feeds.values()).forEach(feed -> feed.changed(loop.table()));
        if (handover != null) {
            handover.end();
        }
        handover = with.handover == null ? null : with.handover.copyFor(this);
        if (handover != null) {
            endHandoverLater();
        }
    }

    /** Whether it serves a single client. */
    boolean isOfOneClient() {
        return parent != null;
    }

    /** Nobody needs a topic. */
    void forget(Topic topic) {
        of(topic.kind()).remove(topic.name(), topic);
        if (parent != null && topics.values().stream().allMatch(Map::isEmpty)) {
            parent.children.remove(this);
        }
    }

    /** A connection ends because nobody needs it. */
    void forget(SubscriberConnection feed) {
        feeds.values().remove(feed);
    }

    /** Sees to it that the messages of a topic come from the nodes where they are sent. */
    void place(RoutingTable table, Topic topic) {
        if (backend().planner().broadcastsMessages()) {
            placeAtOneSource(table, topic);
            return;
        }
        List<SubscriberConnection> homes = feeds(table, topic);
        if (homes.isEmpty()) {
            topic.fail(Planner.NO_OWNER, true);
        } else {
            topic.placeAt(homes, table.isMoving() ? feeds(table.afterMove(), topic) : List.of());
        }
    }

    /** A broadcast topic does not follow its owner, because a change of source would lose or repeat messages. */
    private void placeAtOneSource(RoutingTable table, Topic topic) {
        SubscriberConnection source = topic.source;
        if (source == null) {
            source = feed(Planner.ownerOf(table, topic.name().getBytes(StandardCharsets.ISO_8859_1)));
            topic.source = source;
        } else if (!backend().planner().isMessageSource(source.node())) {
            source.abort();
            return;
        }
        Set<SubscriberConnection> homes = new LinkedHashSet<>(List.of(source));
        if (topic.isAtEveryNode()) {
            homes.addAll(feeds(table, topic));
        }
        topic.placeAt(List.copyOf(homes), List.of());
    }

    /** A node has redirected a subscription. It is placed again when the table may have caught up. */
    void placeAgain(Topic topic, Node from) {
        backend().redirects().refreshTopology(from);
        loop.after(REDIRECT_NANOS, () -> {
            if (!topic.isOver()) {
                place(loop.table(), topic);
            }
        });
    }

    /** Returns how often a topic can be placed again within the wait for a failover. */
    long failoverRetries() {
        return backend().redirects().failoverWait().toNanos() / REDIRECT_NANOS;
    }

    private SubscriberConnection feed(Node node) {
        return feeds.computeIfAbsent(server(node), absent -> new SubscriberConnection(this, loop, node));
    }

    private List<SubscriberConnection> feeds(RoutingTable table, Topic topic) {
        List<SubscriberConnection> found = new ArrayList<>();
        for (Node node : homes(table, topic)) {
            found.add(feed(node));
        }
        return found;
    }

    private String server(Node node) {
        return servers.computeIfAbsent(Endpoint.of(node), absent -> MovingKeys.server(node));
    }

    private static List<Node> homes(RoutingTable table, Topic topic) {
        if (topic.isAtEveryNode()) {
            return table.serving();
        }
        Node owner = Planner.ownerOf(table, topic.name().getBytes(StandardCharsets.ISO_8859_1));
        return owner.isNone() ? List.of() : List.of(owner);
    }

    private List<Topic> all() {
        List<Topic> all = new ArrayList<>();
        topics.values().forEach(each -> all.addAll(each.values()));
        return all;
    }

    @Override
    public CompletableFuture<Void> prepare(RoutingTable next) {
        if (handover != null) {
            handover.end();
        }
        handover = new Handover(this, loop.table());
        endHandoverLater();
        List<CompletableFuture<?>> answers = new ArrayList<>();
        for (RoutingTable table : next.isMoving() ? List.of(next, next.afterMove()) : List.of(next)) {
            for (Topic topic : all()) {
                feeds(table, topic).forEach(feed -> answers.add(topic.prepareAt(feed)));
            }
        }
        List.copyOf(children).forEach(child -> answers.add(child.prepare(next)));
        return Stages.all(answers);
    }

    /** It lasts through a move, however long that takes. */
    private void endHandoverLater() {
        int change = ++changes;
        later(() -> {
            if (change == changes && handover != null && !moving) {
                handover.end();
                handover = null;
            }
        });
    }

    @Override
    public void changed(RoutingTable now) {
        List.copyOf(children).forEach(child -> child.changed(now));
        servers.clear();
        List.copyOf(feeds.values()).forEach(feed -> feed.changed(now));
        boolean wasMoving = moving;
        moving = now.isMoving();
        if (wasMoving && !moving) {
            endHandoverLater();
        }
        if (!(wasMoving && now.isSwitching())) {
            all().stream().filter(topic -> !topic.isOver()).forEach(topic -> place(now, topic));
        }
    }

    /** Runs something once what was sent to a node by an older topology has arrived. */
    void later(Runnable leave) {
        Future<?> unused = loop.loop().schedule(leave, LEAVE_AFTER_SECONDS, TimeUnit.SECONDS);
    }

    /** The connection to a node, if there is one. */
    @Nullable
    SubscriberConnection feedOf(Node node) {
        return node.isNone() ? null : feeds.get(server(node));
    }

    /** A message has arrived. Its bytes stay the caller's. */
    void received(SubscriberConnection from, Message message, ByteBuf bytes) {
        if (backend().planner().broadcastsMessages()
                ? isOriginal(from, message, bytes)
                : handover == null || !handover.holds(from, message, bytes)) {
            deliver(message, bytes);
        }
    }

    /** Whether this copy of a broadcast message counts: a notification from a primary, or a message from its topic's source. */
    private boolean isOriginal(SubscriberConnection from, Message message, ByteBuf bytes) {
        if (message.isPublished() && Notifications.isChannel(message.channel(bytes))) {
            return loop.table().has(Endpoint.of(from.node()));
        }
        Topic topic = topicOf(message);
        return topic != null && topic.source == from;
    }

    private @Nullable Topic topicOf(Message message) {
        for (Topic.Kind kind : Topic.Kind.values()) {
            if (kind.message().equals(message.word())) {
                return of(kind).get(message.name());
            }
        }
        return null;
    }

    /** Gives a message of a node, which stays as it is, to all who listen. */
    void deliver(Message message, ByteBuf bytes) {
        Topic topic = topicOf(message);
        if (topic != null) {
            fanOut.deliver(topic.listeners(), bytes);
        }
    }

    /** A message of these topics was dropped. Their listeners are closed, because nothing else notifies them. */
    void missed(Node node, List<Topic> missed) {
        LOG.warn(
                "the router has no room for a message of node {} (one may have {} bytes): its subscribers are closed; publish less, or raise -Xmx",
                node.quotedId(),
                loop.memory().largestReply());
        missed.forEach(topic -> List.of(topic.listeners()).forEach(Subscriptions::cut));
    }

    /** A connection is over: whoever relied on it has missed something, and is let go. */
    void lost(SubscriberConnection feed, Node node, List<Topic> relied, String why) {
        forget(feed);
        if (!relied.isEmpty()) {
            LOG.warn(
                    "the messages of node {} are lost ({}): clients that listen to its {} channels and patterns are closed",
                    node.quotedId(),
                    why,
                    relied.size());
        }
        String error = "NODEDOWN node " + node.quotedId() + " is down (" + why + "): nothing was subscribed";
        relied.forEach(topic -> topic.lost(feed, error));
    }
}
