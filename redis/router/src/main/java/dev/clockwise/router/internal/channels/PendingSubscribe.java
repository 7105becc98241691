package dev.clockwise.router.internal.channels;

import dev.clockwise.router.internal.client.PendingReply;
import dev.clockwise.router.internal.error.ErrorReply;
import dev.clockwise.router.internal.io.Futures;
import dev.clockwise.router.internal.table.RoutingTable;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * A subscribe command that is waiting for the nodes to confirm. The command is all-or-nothing: if one node rejects it,
 * no subscription is added. The client receives its confirmations before the first message. Confined to one event loop.
 */
final class PendingSubscribe {

    private final Subscriptions subscriptions;
    private final PendingReply pending;

    /** The requested topics, in request order. */
    private final List<Topic> topics = new ArrayList<>();

    private final Set<Topic> retainedTopics = new LinkedHashSet<>();

    /** Completes when the command has been confirmed or has failed. */
    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    PendingSubscribe(Subscriptions subscriptions, PendingReply pending) {
        this.subscriptions = subscriptions;
        this.pending = pending;
    }

    /** Subscribes on the nodes to any topic that the hub is not subscribed to yet. */
    void start(SubscriptionHub hub, RoutingTable table, Topic.Kind kind, List<String> names) {
        names.forEach(name -> hub.barrier().add(kind, name, finished));
        for (String name : names) {
            Topic topic = hub.getOrCreateTopic(kind, name);
            topics.add(topic);
            if (retainedTopics.add(topic)) {
                topic.addPending(this);
                hub.subscribeOnOwners(table, topic);
            }
            if (finished.isDone()) {
                return;
            }
        }
        CompletableFuture<?> unused = Futures.allOf(
                        retainedTopics.stream().map(Topic::whenReady).toList())
                .thenRun(this::confirm);
    }

    private void confirm() {
        if (!finished.complete(null)) {
            return;
        }
        if (!subscriptions.isClosed()) {

            pending.complete(subscriptions.protocol().encode(out -> {
                for (Topic topic : topics) {
                    subscriptions.add(topic);
                    subscriptions.writeConfirmation(
                            out, topic.kind(), topic.kind().subscribeCommand(), topic.name());
                }
            }));
        }
        retainedTopics.forEach(topic -> topic.removePending(this));
    }

    /**
     * Fails the command. If the node connection was lost, also disconnects the client: a client that resubscribes
     * automatically may ignore an error and wait forever, whereas a disconnect makes it retry.
     */
    void fail(ErrorReply error, boolean nodeLost) {
        if (!finished.complete(null)) {
            return;
        }
        retainedTopics.forEach(topic -> topic.removePending(this));
        pending.completeWithError(error);
        if (nodeLost && !subscriptions.isClosed()) {
            subscriptions.disconnect();
        }
    }
}
