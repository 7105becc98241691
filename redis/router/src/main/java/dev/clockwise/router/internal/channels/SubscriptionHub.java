package dev.clockwise.router.internal.channels;

import dev.clockwise.Node;
import dev.clockwise.router.internal.backend.Backend;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.io.Futures;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.router.internal.route.KeyOwners;
import dev.clockwise.router.internal.route.Notifications;
import dev.clockwise.router.internal.route.RoutePlanner;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.router.internal.table.TableWatcher;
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
 * Keeps Pub/Sub subscriptions on one connection per server. Each subscriber has a dedicated hub, so that the nodes count
 * it. Their parent is the event loop's hub, which all clients use instead if subscriptions are shared.
 *
 * <p>A channel is assigned to a node in the same way as a key. Patterns and keyspace notification channels are
 * subscribed on every node. Each topic and each subscriber costs a few hundred bytes. Confined to one event loop.
 */
public final class SubscriptionHub implements TableWatcher {

    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionHub.class);

    /**
     * Grace period before a channel is unsubscribed on its previous owner. Routers that have not seen the topology
     * change yet still publish to that node.
     */
    private static final long UNSUBSCRIBE_DELAY_SECONDS = 10;

    private final FleetLoop loop;
    private final Function<RoutingTable, Backend> backends;
    private final SubscribeBarrier barrier;
    private final FanOut fanOut;
    private final Map<Topic.Kind, Map<String, Topic>> topics = new EnumMap<>(Topic.Kind.class);

    /**
     * The connections, keyed by server address rather than node id, because two connections to one server would deliver
     * each message twice.
     */
    private final Map<String, SubscriberConnection> connections = new HashMap<>();

    /** Caches server addresses to avoid parsing one per message. */
    private final Map<Endpoint, String> serverAddresses = new HashMap<>();

    /** Preserves message order while channels move between nodes; null if the topology has not changed recently. */
    private @Nullable ChannelHandover handover;

    private int changeCount;

    /** Whether a move was in progress in the last routing table. */
    private boolean moving;

    /** The event loop's shared hub if this hub is dedicated to one client; otherwise null. */
    private final @Nullable SubscriptionHub parent;

    /** The dedicated hubs that have topics. This hub forwards routing table changes to them. */
    private final Set<SubscriptionHub> children = new LinkedHashSet<>();

    /** Creates the shared hub of an event loop. */
    public SubscriptionHub(FleetLoop loop, Function<RoutingTable, Backend> backends, SubscribeBarrier barrier) {
        this(loop, backends, barrier, new FanOut(loop), null);
        loop.watch(this);
    }

    /** Creates a hub with its own connections, so that the nodes count its client as a separate subscriber. */
    SubscriptionHub createDedicated() {
        return new SubscriptionHub(loop, backends, barrier, fanOut, this);
    }

    private SubscriptionHub(
            FleetLoop loop,
            Function<RoutingTable, Backend> backends,
            SubscribeBarrier barrier,
            FanOut fanOut,
            @Nullable SubscriptionHub parent) {
        this.parent = parent;
        this.loop = loop;
        this.backends = backends;
        this.barrier = barrier;
        this.fanOut = fanOut;
        for (Topic.Kind kind : Topic.Kind.values()) {
            topics.put(kind, new HashMap<>());
        }
    }

    FleetLoop loop() {
        return loop;
    }

    SubscribeBarrier barrier() {
        return barrier;
    }

    Backend backend() {
        return backends.apply(loop.adoptedTable());
    }

    private Map<String, Topic> topicsOf(Topic.Kind kind) {
        return topics.getOrDefault(kind, Map.of());
    }

    /** Returns the topic with this name, creating it if necessary. */
    Topic getOrCreateTopic(Topic.Kind kind, String name) {
        if (parent != null && parent.children.add(this)) {
            catchUp(parent);
        }
        return topicsOf(kind).computeIfAbsent(name, unused -> new Topic(this, kind, name));
    }

    /** Copies the parent's handover state. A dedicated hub receives no table changes while it has no topics. */
    private void catchUp(SubscriptionHub parentHub) {
        moving = parentHub.moving;
        List.copyOf(connections.values()).forEach(connection -> connection.onTableChanged(loop.table()));
        if (handover != null) {
            handover.finish();
        }
        handover = parentHub.handover == null ? null : parentHub.handover.copyFor(this);
        if (handover != null) {
            scheduleHandoverEnd();
        }
    }

    boolean isDedicated() {
        return parent != null;
    }

    /** Removes a topic that has no subscribers left. */
    void remove(Topic topic) {
        topicsOf(topic.kind()).remove(topic.name(), topic);
        if (parent != null && topics.values().stream().allMatch(Map::isEmpty)) {
            parent.children.remove(this);
        }
    }

    /** Removes a connection that is being closed. */
    void remove(SubscriberConnection connection) {
        connections.values().remove(connection);
    }

    /** Subscribes to a topic on every node that can deliver its messages. */
    void subscribeOnOwners(RoutingTable table, Topic topic) {
        SubscriberConnection source = topic.source;
        if (source != null && !table.afterMove().receivesBroadcasts(source.node())) {
            if (table.broadcastsMessages()) {
                source.abort(); // disconnects the subscribers that depend on it
            }
            topic.source = null;
        }
        if (topic.isClosed()) {
            return;
        }
        List<SubscriberConnection> ownerConnections = connectionsFor(table, topic);
        if (ownerConnections.isEmpty()) {
            topic.fail(RoutePlanner.NO_OWNER_ERROR, true);
        } else {
            topic.setOwners(ownerConnections, table.isMoving() ? connectionsFor(table.afterMove(), topic) : List.of());
        }
    }

    /** Refreshes the topology after a failed subscription, and retries it after a delay. */
    void scheduleResubscribe(Topic topic, Node from, long delayNanos) {
        backend().redirects().refreshTopology(from);
        loop.schedule(delayNanos, () -> {
            if (!topic.isClosed()) {
                subscribeOnOwners(loop.table(), topic);
            }
        });
    }

    /**
     * Returns whether a node that refuses a new connection may be a former primary of a cluster. That is the case while
     * its older connections still work, as they do when it loads the data of its successor.
     */
    boolean mayHaveBeenDemoted(Node node) {
        return backend().redirects().mayRetry() && loop.outageOf(node) == null;
    }

    /** Returns how long a subscription may wait for a failover. */
    long failoverWaitNanos() {
        return backend().redirects().failoverWait().toNanos();
    }

    private SubscriberConnection connectionTo(RoutingTable table, Node node) {
        return connections.computeIfAbsent(
                serverAddress(node), unused -> new SubscriberConnection(this, loop, node, table.broadcastsMessages()));
    }

    /** Returns the connections on which a topic must be subscribed. In Redis Cluster, all nodes receive every message, so one node is chosen as the topic's source. The source stays fixed, because switching would lose or duplicate messages. */
    private List<SubscriberConnection> connectionsFor(RoutingTable table, Topic topic) {
        Set<SubscriberConnection> found = new LinkedHashSet<>();
        if (table.broadcastsMessages()) {
            if (topic.source == null) {
                topic.source = connectionTo(
                        table, KeyOwners.ownerOf(table, topic.name().getBytes(StandardCharsets.ISO_8859_1)));
            }
            found.add(topic.source);
        }
        if (!table.broadcastsMessages() || topic.spansAllNodes()) {
            ownersOf(table, topic).forEach(node -> found.add(connectionTo(table, node)));
        }
        return List.copyOf(found);
    }

    private String serverAddress(Node node) {
        return serverAddresses.computeIfAbsent(Endpoint.of(node), unused -> MovingKeys.server(node));
    }

    private static List<Node> ownersOf(RoutingTable table, Topic topic) {
        if (topic.spansAllNodes()) {
            return table.serving();
        }
        Node owner = KeyOwners.ownerOf(table, topic.name().getBytes(StandardCharsets.ISO_8859_1));
        return owner.isNone() ? List.of() : List.of(owner);
    }

    private List<Topic> allTopics() {
        List<Topic> all = new ArrayList<>();
        topics.values().forEach(byName -> all.addAll(byName.values()));
        return all;
    }

    @Override
    public CompletableFuture<Void> prepare(RoutingTable next) {
        if (handover != null) {
            handover.finish();
        }
        handover = new ChannelHandover(this, loop.table());
        scheduleHandoverEnd();
        List<CompletableFuture<?>> replies = new ArrayList<>();
        for (RoutingTable table : next.isMoving() ? List.of(next, next.afterMove()) : List.of(next)) {
            for (Topic topic : allTopics()) {
                connectionsFor(table, topic).forEach(connection -> replies.add(topic.presubscribe(connection)));
            }
        }
        List.copyOf(children).forEach(child -> replies.add(child.prepare(next)));
        return Futures.allOf(replies);
    }

    /** Ends the handover after the grace period, unless a move is still in progress. */
    private void scheduleHandoverEnd() {
        int change = ++changeCount;
        afterGracePeriod(() -> {
            if (change == changeCount && handover != null && !moving) {
                handover.finish();
                handover = null;
            }
        });
    }

    @Override
    public void onTableChanged(RoutingTable table) {
        List.copyOf(children).forEach(child -> child.onTableChanged(table));
        serverAddresses.clear();
        List.copyOf(connections.values()).forEach(connection -> connection.onTableChanged(table));
        boolean wasMoving = moving;
        moving = table.isMoving();
        if (wasMoving && !moving) {
            scheduleHandoverEnd();
        }
        if (!(wasMoving && table.isSwitching())) {
            allTopics().stream().filter(topic -> !topic.isClosed()).forEach(topic -> subscribeOnOwners(table, topic));
        }
    }

    /** Runs a task once messages published under the previous topology have had time to arrive. */
    void afterGracePeriod(Runnable task) {
        Future<?> unused = loop.eventLoop().schedule(task, UNSUBSCRIBE_DELAY_SECONDS, TimeUnit.SECONDS);
    }

    /** Returns the existing connection to a node, or null. */
    @Nullable
    SubscriberConnection findConnection(Node node) {
        return node.isNone() ? null : connections.get(serverAddress(node));
    }

    /** Handles an incoming message. The caller retains ownership of the buffer. */
    void onMessage(SubscriberConnection from, PushMessage message, ByteBuf bytes) {
        Topic pattern = message.type().equals(Topic.Kind.PATTERN.messageType()) ? topicOf(message) : null;
        if (pattern != null) {
            pattern.onMessageFrom(from);
        }
        if ((!from.isClusterMember() || shouldDeliverBroadcast(from, message, bytes))
                && (handover == null || !handover.tryHold(from, message, bytes))) {
            deliver(message, bytes);
        }
    }

    /**
     * Deduplicates broadcast messages: accepts only notifications from primaries, and messages from the topic's source
     * connection.
     */
    private boolean shouldDeliverBroadcast(SubscriberConnection from, PushMessage message, ByteBuf bytes) {
        if (message.isChannelMessage() && Notifications.isKeyspaceChannel(message.channel(bytes))) {
            return loop.table().has(Endpoint.of(from.node()));
        }
        Topic topic = topicOf(message);
        return topic != null && topic.source == from;
    }

    private @Nullable Topic topicOf(PushMessage message) {
        Topic.Kind kind = Topic.Kind.ofMessageType(message.type());
        return kind == null ? null : topicsOf(kind).get(message.name());
    }

    /** Delivers a message to all its subscribers. The caller must release the buffer, and must not read it again. */
    void deliver(PushMessage message, ByteBuf bytes) {
        Topic topic = topicOf(message);
        if (topic != null) {
            fanOut.deliver(topic.subscribers(), bytes);
        }
    }

    /** Disconnects the subscribers of a dropped message, which is the only way to signal the gap. */
    void onMessageDropped(Node node, List<Topic> affected) {
        LOG.warn(
                "a Pub/Sub message from node {} exceeds the limit of {} bytes, or fits neither in memory nor in the spool: disconnecting its subscribers; publish smaller messages, or raise -Xmx or spool.size",
                node.quotedId(),
                loop.memory().maxReplyBytes());
        RouterError error = ErrorPrefix.TOOLARGE
                .error("the router had no room for a Pub/Sub message")
                .withRemedy("publish smaller messages, or raise -Xmx or spool.size");
        affected.forEach(topic ->
                List.of(topic.subscribers()).forEach(subscriber -> subscriber.disconnect(topic.kind(), error)));
    }

    /** Reports a lost connection to its topics, whose subscribers may miss messages. */
    void onConnectionLost(SubscriberConnection connection, Node node, List<Topic> affected, String reason) {
        remove(connection);
        if (!affected.isEmpty()) {
            LOG.warn(
                    "lost the Pub/Sub connection to node {} ({}), which had {} channels and patterns",
                    node.quotedId(),
                    reason,
                    affected.size());
        }
        RouterError error = ErrorPrefix.NODEDOWN
                .error("node " + node.quotedId() + " is down")
                .withDetail(reason, ": its messages may be missed")
                .withOutage(true);
        affected.forEach(topic -> topic.onConnectionLost(connection, error));
    }
}
