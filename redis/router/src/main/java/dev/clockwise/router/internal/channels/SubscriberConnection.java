package dev.clockwise.router.internal.channels;

import dev.clockwise.Node;
import dev.clockwise.router.internal.backend.DedicatedConnection;
import dev.clockwise.router.internal.backend.Redirect;
import dev.clockwise.router.internal.connection.PushListener;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.ErrorReply;
import dev.clockwise.router.internal.error.Remedy;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.route.Notifications;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.resp.Value;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A Pub/Sub connection to one node, shared by the subscribers of one {@link SubscriptionHub}. It sends a periodic PING
 * to distinguish a quiet node from a dead one. It never reconnects, because messages may have been missed. Confined to
 * one event loop.
 */
final class SubscriberConnection implements PushListener {

    private static final long PING_INTERVAL_SECONDS = 5;

    private final SubscriptionHub hub;
    private final FleetLoop loop;
    private final DedicatedConnection connection;
    private final boolean clusterMember;
    private final Set<Topic> topics = new LinkedHashSet<>();

    /** The number of unanswered SUNSUBSCRIBE commands per shard channel. */
    private final Map<String, Integer> pendingUnsubscribes = new HashMap<>();

    /** Filters keyspace notifications. Null until this connection subscribes to a topic that can carry them. */
    private @Nullable NotificationFilter notifications;

    private final PushParser parser = new PushParser();
    private boolean closed;

    SubscriberConnection(SubscriptionHub hub, FleetLoop loop, Node node, boolean clusterMember) {
        this.clusterMember = clusterMember;
        this.hub = hub;
        this.loop = loop;
        this.connection = DedicatedConnection.forSubscriptions(loop, node, hub.isDedicated(), this);
        scheduleCheck();
    }

    /** Subscribes to a topic on the node, and reports the result to the topic. */
    CompletableFuture<?> subscribe(Topic topic, Topic.NodeSubscription subscription) {
        topics.add(topic);
        if (notifications == null
                && topic.spansAllNodes()
                && !(clusterMember && loop.adoptedTable().broadcastsMessages())) {
            notifications = new NotificationFilter(hub, loop, this, connection.node(), loop.table());
            // If the node rejects this, the filter works without cutover announcements.
            CompletableFuture<?> unused = connection.sendControl("subscribe", Notifications.CUTOVER_CHANNEL);
        }
        return send(topic.kind().subscribeCommand(), topic).whenComplete((reply, error) -> {
            if (error == null) {
                topic.onConfirmed(subscription);
            } else {
                onSubscribeFailed(topic, subscription, NodeClient.CommandFailure.of(error));
            }
        });
    }

    private void onSubscribeFailed(Topic topic, Topic.NodeSubscription subscription, NodeClient.CommandFailure failed) {
        Redirect redirect = hub.backend().redirects().parse(failed.error());
        ErrorReply error = redirect == null ? failed.clientError() : redirect.clientError();
        if (!topic.tryRetry(this, subscription, redirect, error)) {
            topic.onSubscribeFailed(this, subscription, error, !failed.isErrorReply());
        }
    }

    /** Unsubscribes from a topic on the node. */
    CompletableFuture<Value> unsubscribe(Topic topic) {
        topics.remove(topic);
        if (topic.kind() == Topic.Kind.SHARD) {
            pendingUnsubscribes.merge(topic.name(), 1, Integer::sum);
            return send(topic.kind().unsubscribeCommand(), topic)
                    .whenComplete((reply, error) -> pendingUnsubscribes.computeIfPresent(
                            topic.name(), (name, count) -> count == 1 ? null : count - 1));
        }
        return notifications != null
                        && topic.name().equals(Notifications.CUTOVER_CHANNEL)
                        && topic.kind() == Topic.Kind.CHANNEL
                ? ping()
                : send(topic.kind().unsubscribeCommand(), topic);
    }

    /** Removes a topic without sending a command. */
    void removeTopic(Topic topic) {
        topics.remove(topic);
    }

    private CompletableFuture<Value> send(String command, Topic topic) {
        return connection.sendControl(command, topic.name().getBytes(StandardCharsets.ISO_8859_1));
    }

    @Override
    public boolean onPush(ByteBuf bytes) {
        PushMessage message = parser.parse(bytes);
        if (message != null
                && message.type().equals("sunsubscribe")
                && !pendingUnsubscribes.containsKey(message.name())) {
            bytes.release();
            onServerUnsubscribe(message.name());
            return false;
        }
        if (message != null && message.isConfirmation()) {
            return true;
        }
        try {
            if (message != null && message.isDropped()) {
                hub.onMessageDropped(
                        connection.node(),
                        topics.stream().filter(message::matchesDropped).toList());
            } else if (message != null && (notifications == null || !notifications.tryHandle(message, bytes))) {

                hub.onMessage(this, message, bytes);
            }
        } finally {
            bytes.release();
        }
        return false;
    }

    /**
     * Called when a cluster node cancels a shard subscription because the slot has a new owner. If the cluster URI has
     * {@code wait=}, resubscribes, which succeeds after a failover within the shard. Otherwise disconnects the
     * subscribers.
     */
    private void onServerUnsubscribe(String channel) {
        for (Topic topic : List.copyOf(topics)) {
            if (topic.kind() == Topic.Kind.SHARD && topic.name().equals(channel)) {
                if (hub.failoverWaitNanos() > 0) {
                    topic.resubscribe(this);
                } else {
                    topics.remove(topic);
                    topic.onConnectionLost(
                            this,
                            ErrorPrefix.TRYAGAIN
                                    .error("the slot of this channel has moved")
                                    .withRemedy(Remedy.afterColon("subscribe again")));
                }
            }
        }
    }

    /** Asks whether the server has executed a PUBLISH since it started. A missing answer counts as yes. */
    CompletableFuture<Boolean> mayHavePublished() {
        return connection
                .sendControl("INFO", "commandstats")
                .handle((stats, error) -> error != null
                        || !stats.toString().contains("cmdstat_")
                        || stats.toString().contains("cmdstat_publish:"));
    }

    boolean isClusterMember() {
        return clusterMember;
    }

    Node node() {
        return connection.node();
    }

    @Override
    public void onClosed(String reason) {
        closed = true;
        if (notifications != null) {
            notifications.close();
        }
        hub.onConnectionLost(this, connection.node(), List.copyOf(topics), reason);
    }

    void onTableChanged(RoutingTable table) {
        if (notifications != null) {
            notifications.onTableChanged(table);
        }
    }

    /** Closes the connection, which disconnects its subscribers. */
    void abort() {
        connection.abort();
    }

    /** Sends PING. The future completes after every message that the node sent earlier has arrived. */
    CompletableFuture<Value> ping() {
        return connection.sendControl("PING");
    }

    private void scheduleCheck() {
        loop.schedule(TimeUnit.SECONDS.toNanos(PING_INTERVAL_SECONDS), this::pingOrCloseIfIdle);
    }

    private void pingOrCloseIfIdle() {
        if (closed) {
            return;
        }
        if (topics.isEmpty()) {
            hub.remove(this);
            connection.close();
            return;
        }
        scheduleCheck();
        CompletableFuture<?> unused = ping();
    }
}
