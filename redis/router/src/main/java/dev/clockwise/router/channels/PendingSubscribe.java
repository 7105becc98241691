package dev.clockwise.router.channels;

import dev.clockwise.router.client.PendingReply;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.fleet.Stages;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * A client's request to listen, until all nodes that are concerned have agreed: then all of it holds, and the client has
 * its confirmations before the first message. If one does not agree, nothing of it holds. Used in one event loop.
 */
final class PendingSubscribe {

    private final Subscriptions subscriptions;
    private final PendingReply pending;

    /** What the request names, in its order. */
    private final List<Topic> topics = new ArrayList<>();

    private final Set<Topic> held = new LinkedHashSet<>();

    private boolean over;

    PendingSubscribe(Subscriptions subscriptions, PendingReply pending) {
        this.subscriptions = subscriptions;
        this.pending = pending;
    }

    /** Asks the nodes for what nobody here listens to yet. */
    void start(SubscriptionHub hub, RoutingTable table, Topic.Kind kind, List<String> names) {
        for (String name : names) {
            Topic topic = hub.topic(kind, name);
            topics.add(topic);
            if (held.add(topic)) {
                topic.hold(this);
                hub.place(table, topic);
            }
            if (over) {
                return;
            }
        }
        CompletableFuture<?> unused =
                Stages.all(held.stream().map(Topic::whenReady).toList()).thenRun(this::confirm);
    }

    private void confirm() {
        if (over) {
            return;
        }
        over = true;
        if (!subscriptions.isClosed()) {

            pending.complete(subscriptions.protocol().write(out -> {
                for (Topic topic : topics) {
                    subscriptions.add(topic);
                    subscriptions.confirm(out, topic.kind(), topic.kind().subscribe(), topic.name());
                }
            }));
        }
        held.forEach(topic -> topic.letGo(this));
    }

    /**
     * It cannot be. Where a node is gone the client is closed as well: one that subscribes again by itself may take no
     * notice of an error, and would wait for ever; after a connection was closed it begins anew.
     */
    void failed(String error, boolean lost) {
        if (over) {
            return;
        }
        over = true;
        held.forEach(topic -> topic.letGo(this));
        pending.error(error);
        if (lost && !subscriptions.isClosed()) {
            subscriptions.cut();
        }
    }
}
