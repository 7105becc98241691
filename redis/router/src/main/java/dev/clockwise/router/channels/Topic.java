package dev.clockwise.router.channels;

import dev.clockwise.router.backend.Redirect;
import dev.clockwise.router.fleet.Stages;
import dev.clockwise.router.route.Notifications;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What clients of one event loop listen to under a name: a channel, or the channels of a pattern; and the nodes that
 * send its messages. Used in that loop.
 */
final class Topic {

    /** What is listened to, with the words of its commands and messages. */
    enum Kind {
        CHANNEL(""),
        PATTERN("p"),
        SHARD("s");

        private final String prefix;

        Kind(String prefix) {
            this.prefix = prefix;
        }

        /** The command that begins to listen. */
        String subscribe() {
            return prefix + "subscribe";
        }

        /** The command that ends it. */
        String unsubscribe() {
            return prefix + "unsubscribe";
        }

        /** The word that begins a message. */
        String message() {
            return prefix + "message";
        }
    }

    /** That one node sends the messages. */
    static final class Place {
        private boolean confirmed;
        private boolean home = true;

        /** A move will make it a home. */
        private boolean coming;
    }

    private static final int MAX_REDIRECTS = 100;

    private final SubscriptionHub hub;
    private final Kind kind;
    private final String name;
    private final Set<Subscriptions> listeners = new LinkedHashSet<>();
    /** Those in their order, until they change. */
    private Subscriptions @Nullable [] listed;

    /** Requests to listen that are not answered yet. */
    private final Set<PendingSubscribe> requests = new LinkedHashSet<>();

    private CompletableFuture<Void> ready = new CompletableFuture<>();
    private final Map<SubscriberConnection, Place> places = new LinkedHashMap<>();
    /** In a Redis Cluster every node has each message. They are taken from this one, for as long as the topic lasts. */
    @Nullable
    SubscriberConnection source;

    private int redirects;
    private boolean leavingLater;

    /** A node stopped being a home while the timer ran. It must get its full time too. */
    private boolean leftMeanwhile;

    private boolean over;

    /**
     * A topic that nobody listens to yet.
     *
     * @param name a character for each byte
     */
    Topic(SubscriptionHub hub, Kind kind, String name) {
        this.hub = hub;
        this.kind = kind;
        this.name = name;
    }

    Kind kind() {
        return kind;
    }

    /** Its name, a character for each byte. */
    String name() {
        return name;
    }

    /** Whether every node may send its messages. Only such a topic can carry keyspace notifications. */
    boolean isAtEveryNode() {
        return kind == Kind.PATTERN || (kind == Kind.CHANNEL && Notifications.isChannel(name));
    }

    /** Those who listen, in the order in which they came. */
    Subscriptions[] listeners() {
        Subscriptions[] all = listed;
        if (all == null) {
            all = listeners.toArray(Subscriptions[]::new);
            listed = all;
        }
        return all;
    }

    void add(Subscriptions listener) {
        listeners.add(listener);
        listed = null;
    }

    /** Lets go of a listener. The result is done when the nodes know, if they need to. */
    CompletableFuture<Void> remove(Subscriptions listener) {
        listeners.remove(listener);
        listed = null;
        return release();
    }

    /** A request to listen keeps the topic, until it lets go. */
    void hold(PendingSubscribe request) {
        requests.add(request);
    }

    void letGo(PendingSubscribe request) {
        requests.remove(request);
        CompletableFuture<?> unused = release();
    }

    /** Is done when its messages come from all the nodes that they should come from. */
    CompletableFuture<Void> whenReady() {
        return isReady() ? CompletableFuture.completedFuture(null) : ready;
    }

    private boolean isReady() {
        boolean any = false;
        for (Place place : places.values()) {
            if (place.home && !place.confirmed) {
                return false;
            }
            any |= place.home;
        }
        return any;
    }

    /** Its messages are to come from {@code homes}, and after a move from {@code coming}. Other nodes are left later. */
    void placeAt(List<SubscriberConnection> homes, List<SubscriberConnection> coming) {
        places.forEach((feed, place) -> {
            leftMeanwhile |= leavingLater && place.home && !homes.contains(feed);
            place.home = homes.contains(feed);
        });
        for (SubscriberConnection feed : homes) {
            if (!over && !places.containsKey(feed)) {
                Place place = new Place();
                places.put(feed, place);
                CompletableFuture<?> unused = feed.join(this, place);
            }
        }
        for (SubscriberConnection feed : coming) {
            CompletableFuture<?> unused = prepareAt(feed);
        }
        places.forEach((feed, place) -> place.coming = coming.contains(feed));
        settle();
    }

    /** Asks a node for the messages that it will send after a topology change. */
    CompletableFuture<?> prepareAt(SubscriberConnection feed) {
        if (over || places.containsKey(feed)) {
            return CompletableFuture.completedFuture(null);
        }
        Place place = new Place();
        place.home = false;
        places.put(feed, place);
        return feed.join(this, place);
    }

    void confirmed(Place place) {
        place.confirmed = true;
        redirects = 0;
        settle();
    }

    private void settle() {
        if (over || !isReady()) {
            return;
        }
        CompletableFuture<Void> awaited = ready;
        ready = new CompletableFuture<>();
        awaited.complete(null);
        if (!leavingLater && places.values().stream().anyMatch(place -> !place.home && !place.coming)) {
            leavingLater = true;
            hub.later(this::leaveOthers);
        }
    }

    /** Leaves the nodes whose topic this was, unless it has become theirs again. */
    private void leaveOthers() {
        if (leftMeanwhile) {
            leftMeanwhile = false;
            hub.later(this::leaveOthers);
            return;
        }
        leavingLater = false;
        if (over || !isReady()) {
            return;
        }
        places.entrySet().removeIf(entry -> {
            boolean needless = !entry.getValue().home && !entry.getValue().coming;
            if (needless) {
                CompletableFuture<?> unused = entry.getKey().leave(this);
            }
            return needless;
        });
    }

    /** A node has ended its connection: those who rely on it are let go. */
    void lost(SubscriberConnection feed, String error) {
        Place place = places.remove(feed);
        source = source == feed ? null : source;
        if (place != null && place.home) {
            fail(error, true);
        }
    }

    /** A node has refused it, or could not be asked. */
    void failed(SubscriberConnection feed, Place place, String error, boolean lost) {

        if (places.remove(feed, place)) {
            feed.forget(this);
            source = source == feed ? null : source;
            if (place.home) {
                fail(error, lost);
            }
        }
    }

    /** Subscribes again at a node that has ended the subscription. */
    void rejoin(SubscriberConnection feed) {
        places.remove(feed);
        placeAt(List.of(feed), List.of());
    }

    /** The node does not serve the slot of this shard channel now. Returns whether it should be placed again. */
    boolean redirected(SubscriberConnection feed, Place place, Redirect redirect) {
        // Existing subscribers do not follow a slot to another shard, because they may have missed messages.
        long maxMoves = listeners.isEmpty() ? MAX_REDIRECTS : 0;
        long limit = redirect.namesNode() ? maxMoves : hub.failoverRetries();
        if (++redirects > limit || !places.remove(feed, place)) {
            return false;
        }
        feed.forget(this);
        source = null;
        return true;
    }

    /** Whether nobody needs it any more. */
    boolean isOver() {
        return over;
    }

    /** There is no way to its messages: requests to listen get an error, and those who listen are let go. */
    void fail(String error, boolean lost) {
        for (PendingSubscribe request : List.copyOf(requests)) {
            request.failed(error, lost);
        }
        for (Subscriptions listener : listeners()) {
            listener.cut();
        }
    }

    /** Leaves all nodes if nobody needs it. */
    private CompletableFuture<Void> release() {
        if (over || !listeners.isEmpty() || !requests.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        over = true;
        hub.forget(this);

        List<SubscriberConnection> left = List.copyOf(places.keySet());
        places.clear();
        return Stages.all(left.stream().map(feed -> feed.leave(this)).toList());
    }
}
