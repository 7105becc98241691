package dev.clockwise.router.internal.channels;

import dev.clockwise.Node;
import dev.clockwise.router.internal.backend.Redirect;
import dev.clockwise.router.internal.error.ErrorReply;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.io.Backoff;
import dev.clockwise.router.internal.io.Futures;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.router.internal.route.KeyOwners;
import dev.clockwise.router.internal.route.Notifications;
import dev.clockwise.router.internal.route.PatternScope;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A Pub/Sub channel or pattern, with its subscribers and the nodes on which the router has subscribed to it. Confined
 * to one event loop.
 */
final class Topic {

    /** The kind of subscription, which determines the command and message names. */
    enum Kind {
        CHANNEL(""),
        PATTERN("p"),
        SHARD("s");

        private static final List<Kind> ALL = List.of(values());

        private final String prefix;
        private final String messageType;

        Kind(String prefix) {
            this.prefix = prefix;
            this.messageType = prefix + "message";
        }

        /** Returns the kind whose messages have this type, or null. */
        static @Nullable Kind ofMessageType(String type) {
            for (Kind kind : ALL) {
                if (kind.messageType.equals(type)) {
                    return kind;
                }
            }
            return null;
        }

        /** Returns the name of the subscribe command. */
        String subscribeCommand() {
            return prefix + "subscribe";
        }

        /** Returns the name of the unsubscribe command. */
        String unsubscribeCommand() {
            return prefix + "unsubscribe";
        }

        /** Returns the push message type. */
        String messageType() {
            return messageType;
        }
    }

    /** The state of the subscription on one node. */
    static final class NodeSubscription {
        private boolean confirmed;
        private boolean currentOwner = true;

        /** Whether the node will own the topic after the current move. */
        private boolean futureOwner;

        /** Whether the node has sent a message for this pattern. */
        private boolean hasMessages;
    }

    /** How long a new subscription waits for a newer topology, in addition to the wait for a failover. */
    private static final long REDIRECT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final Backoff RETRY_BACKOFF = Backoff.ofMillis(20, 250);

    private final SubscriptionHub hub;
    private final Kind kind;
    private final String name;
    private final Set<Subscriptions> subscribers = new LinkedHashSet<>();
    /** Cached array of the subscribers; null after a change. */
    private Subscriptions @Nullable [] subscriberSnapshot;

    /** Subscribe commands that are waiting for confirmation. */
    private final Set<PendingSubscribe> pendingSubscribes = new LinkedHashSet<>();

    private CompletableFuture<Void> ready = new CompletableFuture<>();
    private final Map<SubscriberConnection, NodeSubscription> nodeSubscriptions = new LinkedHashMap<>();
    /**
     * In Redis Cluster, the only connection whose messages are delivered. Every cluster node receives every message, so
     * other connections would deliver duplicates.
     */
    @Nullable
    SubscriberConnection source;

    private @Nullable MissingNodes missingNodes;

    /** The number of retries since the topic was last ready. */
    private int retryCount;

    private long firstRetryNanos;

    /** Whether a node's subscription has failed and will be retried. The topic is not ready without it. */
    private boolean retryScheduled;

    private boolean cleanupScheduled;

    /**
     * Set if a node lost ownership while the cleanup timer was already running. The timer is then restarted to give
     * that node the full grace period.
     */
    private boolean restartCleanupTimer;

    private boolean closed;

    /**
     * Creates a topic without subscribers.
     *
     * @param name the name, decoded as ISO-8859-1
     */
    Topic(SubscriptionHub hub, Kind kind, String name) {
        this.hub = hub;
        this.kind = kind;
        this.name = name;
    }

    Kind kind() {
        return kind;
    }

    String name() {
        return name;
    }

    /**
     * Returns whether the topic must be subscribed on every node. This applies to patterns and keyspace notification
     * channels.
     */
    boolean spansAllNodes() {
        return kind == Kind.PATTERN || (kind == Kind.CHANNEL && Notifications.isKeyspaceChannel(name));
    }

    /** Returns the subscribers in subscription order. */
    Subscriptions[] subscribers() {
        Subscriptions[] all = subscriberSnapshot;
        if (all == null) {
            all = subscribers.toArray(Subscriptions[]::new);
            subscriberSnapshot = all;
        }
        return all;
    }

    void add(Subscriptions subscriber) {
        subscribers.add(subscriber);
        subscriberSnapshot = null;
    }

    /**
     * Removes a subscriber. If it was the last one, the future completes when the nodes have confirmed the unsubscribe.
     */
    CompletableFuture<Void> remove(Subscriptions subscriber) {
        subscribers.remove(subscriber);
        subscriberSnapshot = null;
        return closeIfUnused();
    }

    /** Keeps the topic open for a pending subscribe command. */
    void addPending(PendingSubscribe request) {
        pendingSubscribes.add(request);
    }

    void removePending(PendingSubscribe request) {
        pendingSubscribes.remove(request);
        CompletableFuture<?> unused = closeIfUnused();
    }

    /** Returns a future that completes when all current owners have confirmed the subscription. */
    CompletableFuture<Void> whenReady() {
        return isReady() ? CompletableFuture.completedFuture(null) : ready;
    }

    private boolean isReady() {
        boolean hasOwner = false;
        for (NodeSubscription subscription : nodeSubscriptions.values()) {
            if (subscription.currentOwner && !subscription.confirmed) {
                return false;
            }
            hasOwner |= subscription.currentOwner;
        }
        return hasOwner && !retryScheduled;
    }

    /**
     * Subscribes on the current owners and on the owners after the move. Other nodes are unsubscribed after a grace
     * period.
     */
    void setOwners(List<SubscriberConnection> owners, List<SubscriberConnection> futureOwners) {
        retryScheduled = false;
        nodeSubscriptions.forEach((connection, subscription) -> {
            restartCleanupTimer |= cleanupScheduled && subscription.currentOwner && !owners.contains(connection);
            subscription.currentOwner = owners.contains(connection);
        });
        for (SubscriberConnection connection : owners) {
            if (!closed && !nodeSubscriptions.containsKey(connection)) {
                NodeSubscription subscription = new NodeSubscription();
                nodeSubscriptions.put(connection, subscription);
                CompletableFuture<?> unused = connection.subscribe(this, subscription);
            }
        }
        for (SubscriberConnection connection : futureOwners) {
            CompletableFuture<?> unused = presubscribe(connection);
        }
        nodeSubscriptions.forEach(
                (connection, subscription) -> subscription.futureOwner = futureOwners.contains(connection));
        completeIfReady();
    }

    /** Subscribes in advance on a node that will own the topic after a topology change. */
    CompletableFuture<?> presubscribe(SubscriberConnection connection) {
        if (closed || nodeSubscriptions.containsKey(connection)) {
            return CompletableFuture.completedFuture(null);
        }
        NodeSubscription subscription = new NodeSubscription();
        subscription.currentOwner = false;
        nodeSubscriptions.put(connection, subscription);
        return connection.subscribe(this, subscription);
    }

    void onMessageFrom(SubscriberConnection connection) {
        NodeSubscription subscription = nodeSubscriptions.get(connection);
        if (subscription != null) {
            subscription.hasMessages = true;
        }
    }

    void onConfirmed(NodeSubscription subscription) {
        subscription.confirmed = true;
        completeIfReady();
    }

    private void completeIfReady() {
        if (closed || !isReady()) {
            return;
        }
        retryCount = 0;
        CompletableFuture<Void> awaited = ready;
        ready = new CompletableFuture<>();
        awaited.complete(null);
        if (!cleanupScheduled
                && nodeSubscriptions.values().stream()
                        .anyMatch(subscription -> !subscription.currentOwner && !subscription.futureOwner)) {
            cleanupScheduled = true;
            hub.afterGracePeriod(this::unsubscribeFormerOwners);
        }
    }

    private void unsubscribeFormerOwners() {
        if (restartCleanupTimer) {
            restartCleanupTimer = false;
            hub.afterGracePeriod(this::unsubscribeFormerOwners);
            return;
        }
        cleanupScheduled = false;
        if (closed || !isReady()) {
            return;
        }
        nodeSubscriptions.entrySet().removeIf(entry -> {
            boolean formerOwner = !entry.getValue().currentOwner && !entry.getValue().futureOwner;
            if (formerOwner) {
                CompletableFuture<?> unused = entry.getKey().unsubscribe(this);
            }
            return formerOwner;
        });
    }

    /** Called when a connection closes, or its node cancels the subscription. */
    void onConnectionLost(SubscriberConnection connection, ErrorReply error) {
        NodeSubscription subscription = nodeSubscriptions.remove(connection);
        if (subscription != null) {
            onSubscriptionLost(connection, subscription, error, true);
        }
    }

    /** Fails the topic if the node was a current owner, unless other nodes still deliver messages for it. */
    private void onSubscriptionLost(
            SubscriberConnection connection, NodeSubscription subscription, ErrorReply error, boolean nodeLost) {
        boolean wasSource = source == connection;
        source = wasSource ? null : source;
        if (!subscription.currentOwner) {
            return;
        }
        if (!isOutage(error) || wasSource || !canContinueWithout(connection.node())) {
            fail(error, nodeLost);
            return;
        }
        if (missingNodes == null) {
            missingNodes = new MissingNodes(hub.loop(), this::isClosed);
        }
        missingNodes.add(connection.node(), () -> onNodeReturned(connection.node(), subscription.hasMessages, error));
        completeIfReady();
    }

    private static boolean isOutage(ErrorReply error) {
        return error instanceof RouterError own && own.isOutage();
    }

    private boolean canContinueWithout(Node node) {
        PatternScope scope = scope();
        Node addressed =
                scope == null ? Node.NONE : KeyOwners.ownerOf(hub.loop().adoptedTable(), scope.key());
        return spansAllNodes()
                && nodeSubscriptions.values().stream().anyMatch(subscription -> subscription.currentOwner)
                && (addressed.isNone() || !MovingKeys.server(addressed).equals(MovingKeys.server(node)));
    }

    private @Nullable PatternScope scope() {
        return kind == Kind.PATTERN
                ? PatternScope.ofChannels(
                        hub.loop().adoptedTable().placement(), name.getBytes(StandardCharsets.ISO_8859_1))
                : null;
    }

    /**
     * Disconnects the subscribers if they may have missed messages of a node, or else subscribes there again. If only a
     * channel that follows its hash tag could match, they are kept when the node shows that it had no messages at all,
     * because a needless disconnect can cost a Celery worker a job.
     */
    private void onNodeReturned(Node node, boolean hadMessages, ErrorReply cause) {
        PatternScope scope = scope();
        if (scope == null || hadMessages) {
            fail(cause, true);
            return;
        }
        hub.subscribeOnOwners(hub.loop().adoptedTable(), this);
        if (scope.isCertain()) {
            return;
        }
        SubscriberConnection restored = hub.findConnection(node);
        CompletableFuture<Boolean> mayHaveMissed =
                restored == null ? CompletableFuture.completedFuture(true) : restored.mayHavePublished();
        CompletableFuture<?> unused = mayHaveMissed.thenAccept(missed -> {
            if (missed) {
                fail(cause, true);
            }
        });
    }

    /** Called when a node rejects the subscription or cannot be reached. */
    void onSubscribeFailed(
            SubscriberConnection connection, NodeSubscription subscription, ErrorReply error, boolean nodeLost) {

        if (nodeSubscriptions.remove(connection, subscription)) {
            connection.removeTopic(this);
            onSubscriptionLost(connection, subscription, error, nodeLost);
        }
    }

    /** Subscribes again on a node that has canceled the subscription. */
    void resubscribe(SubscriberConnection connection) {
        nodeSubscriptions.remove(connection);
        setOwners(List.of(connection), List.of());
    }

    /** Schedules another attempt after a redirect or an outage. Returns false if the subscription must fail instead. */
    boolean tryRetry(
            SubscriberConnection connection,
            NodeSubscription subscription,
            @Nullable Redirect redirect,
            ErrorReply error) {
        long nowNanos = hub.loop().nanoTime();
        firstRetryNanos = retryCount == 0 ? nowNanos : firstRetryNanos;
        if (nowNanos - firstRetryNanos >= retryTimeoutNanos(connection.node(), redirect, error)
                || !nodeSubscriptions.remove(connection, subscription)) {
            return false;
        }
        connection.removeTopic(this);
        source = source == connection ? null : source;
        if (!retryScheduled) {
            retryScheduled = true;
            hub.scheduleResubscribe(this, connection.node(), RETRY_BACKOFF.delayNanos(++retryCount));
        }
        return true;
    }

    private long retryTimeoutNanos(Node node, @Nullable Redirect redirect, ErrorReply error) {
        if (redirect != null && !redirect.hasTarget()) {
            return hub.failoverWaitNanos();
        }
        // Existing subscribers may have missed messages, which only a disconnect can signal.
        boolean mayHaveNewOwner = redirect != null || (isOutage(error) && hub.mayHaveBeenDemoted(node));
        return mayHaveNewOwner && subscribers.isEmpty() ? hub.failoverWaitNanos() + REDIRECT_TIMEOUT_NANOS : 0;
    }

    boolean isClosed() {
        return closed;
    }

    /** Fails the pending subscribe commands and disconnects the existing subscribers. */
    void fail(ErrorReply error, boolean nodeLost) {
        for (PendingSubscribe request : List.copyOf(pendingSubscribes)) {
            request.fail(error, nodeLost);
        }
        for (Subscriptions subscriber : subscribers()) {
            subscriber.disconnect(kind, error);
        }
    }

    /** Unsubscribes on all nodes if no subscriber or pending command is left. */
    private CompletableFuture<Void> closeIfUnused() {
        if (closed || !subscribers.isEmpty() || !pendingSubscribes.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        closed = true;
        hub.remove(this);

        List<SubscriberConnection> connections = List.copyOf(nodeSubscriptions.keySet());
        nodeSubscriptions.clear();
        return Futures.allOf(connections.stream()
                .map(connection -> connection.unsubscribe(this))
                .toList());
    }
}
