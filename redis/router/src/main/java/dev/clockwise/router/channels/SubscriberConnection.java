package dev.clockwise.router.channels;

import dev.clockwise.Node;
import dev.clockwise.router.backend.DedicatedConnection;
import dev.clockwise.router.backend.Redirect;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.router.node.PushListener;
import dev.clockwise.router.route.Notifications;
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
 * The one connection of an event loop to a node on which messages come for all its clients that listen. It is asked now
 * and then whether it is still there, for a node that is silent may have nothing to say or be gone; and it ends when it
 * breaks, for nobody knows then what was missed. Used in that loop.
 */
final class SubscriberConnection implements PushListener {

    private static final long CHECK_SECONDS = 5;

    private final SubscriptionHub hub;
    private final FleetLoop loop;
    private final DedicatedConnection connection;
    private final Set<Topic> topics = new LinkedHashSet<>();

    /** For each shard channel, how many SUNSUBSCRIBE have no reply yet. */
    private final Map<String, Integer> leaving = new HashMap<>();

    /** Null until a topic can carry keyspace notifications. */
    private @Nullable NotificationFilter notifications;

    private boolean over;

    SubscriberConnection(SubscriptionHub hub, FleetLoop loop, Node node) {
        this.hub = hub;
        this.loop = loop;
        this.connection = DedicatedConnection.forSubscriptions(loop, node, hub.isOfOneClient(), this);
        checkLater();
    }

    /** Asks the node for the messages of a topic. The topic hears the answer. */
    CompletableFuture<?> join(Topic topic, Topic.Place place) {
        topics.add(topic);
        if (notifications == null
                && topic.isAtEveryNode()
                && !hub.backend().planner().broadcastsMessages()) {
            notifications = new NotificationFilter(hub, loop, this, connection.node(), loop.table());
            // If this is refused, the filter does without announcements.
            CompletableFuture<?> unused = connection.sendControl("subscribe", Notifications.SWITCH_CHANNEL);
        }
        return ask(topic.kind().subscribe(), topic).whenComplete((answer, problem) -> {
            if (problem == null) {
                topic.confirmed(place);
            } else {
                NodeClient.Failed failed = NodeClient.Failed.of(problem);
                Redirect redirect = hub.backend().redirects().parse(failed.error());
                if (redirect != null && topic.redirected(this, place, redirect)) {
                    hub.placeAgain(topic, node());
                } else {
                    topic.failed(
                            this,
                            place,
                            redirect == null ? failed.error() : redirect.forClient(),
                            !failed.wasAnswered());
                }
            }
        });
    }

    /** Asks the node to send no more messages of a topic. */
    CompletableFuture<Value> leave(Topic topic) {
        topics.remove(topic);
        if (topic.kind() == Topic.Kind.SHARD) {
            leaving.merge(topic.name(), 1, Integer::sum);
            return ask(topic.kind().unsubscribe(), topic)
                    .whenComplete((answer, problem) ->
                            leaving.computeIfPresent(topic.name(), (name, count) -> count == 1 ? null : count - 1));
        }
        return notifications != null
                        && topic.name().equals(Notifications.SWITCH_CHANNEL)
                        && topic.kind() == Topic.Kind.CHANNEL
                ? ping()
                : ask(topic.kind().unsubscribe(), topic);
    }

    /** A topic has no messages from here. */
    void forget(Topic topic) {
        topics.remove(topic);
    }

    private CompletableFuture<Value> ask(String command, Topic topic) {
        return connection.sendControl(command, topic.name().getBytes(StandardCharsets.ISO_8859_1));
    }

    @Override
    public boolean pushed(ByteBuf bytes) {
        Message message = Message.of(bytes);
        if (message != null && message.word().equals("sunsubscribe") && !leaving.containsKey(message.name())) {
            bytes.release();
            ended(message.name());
            return false;
        }
        if (message != null && message.isAnswer()) {
            return true;
        }
        try {
            if (message != null && message.isDropped()) {
                hub.missed(
                        connection.node(),
                        topics.stream().filter(message::wasOf).toList());
            } else if (message != null && (notifications == null || !notifications.handles(message, bytes))) {
                hub.received(this, message, bytes);
            }
        } finally {
            bytes.release();
        }
        return false;
    }

    /**
     * A cluster's node has ended a subscription, because its slot has a new owner. With {@code wait=} it is renewed, which
     * the node accepts after a failover within its shard. Otherwise the subscribers are closed.
     */
    private void ended(String channel) {
        for (Topic topic : List.copyOf(topics)) {
            if (topic.kind() == Topic.Kind.SHARD && topic.name().equals(channel)) {
                if (hub.failoverRetries() > 0) {
                    topic.rejoin(this);
                } else {
                    topics.remove(topic);
                    topic.lost(this, "TRYAGAIN the slot of this channel has moved: subscribe again");
                }
            }
        }
    }

    /** The node at the other end. */
    Node node() {
        return connection.node();
    }

    @Override
    public void over(String why) {
        over = true;
        if (notifications != null) {
            notifications.close();
        }
        hub.lost(this, connection.node(), List.copyOf(topics), why);
    }

    /** The loop has a new table. */
    void changed(RoutingTable now) {
        if (notifications != null) {
            notifications.changed(now);
        }
    }

    /** Ends the connection, and so closes those who rely on it. */
    void abort() {
        connection.abort();
    }

    /** Is done when all has arrived that the node has sent until now. */
    CompletableFuture<Value> ping() {
        return connection.sendControl("PING");
    }

    private void checkLater() {
        loop.after(TimeUnit.SECONDS.toNanos(CHECK_SECONDS), this::check);
    }

    /** Ends the connection if it is not needed, or asks whether it is there. */
    private void check() {
        if (over) {
            return;
        }
        if (topics.isEmpty()) {
            hub.forget(this);
            connection.close();
            return;
        }
        checkLater();
        CompletableFuture<?> unused = ping();
    }
}
