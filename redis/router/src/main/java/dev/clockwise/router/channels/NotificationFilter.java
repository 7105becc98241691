package dev.clockwise.router.channels;

import dev.clockwise.Node;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.route.Notifications;
import dev.clockwise.router.route.Planner;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes one server's keyspace notifications on only if that server owns the key. So subscribers see nothing of a mover's
 * writes and deletes. Used in one event loop.
 *
 * <p>A router learns of a switch earlier or later than the notifications around it arrive. So the mover's announcement in
 * the message stream decides. Notifications before it are judged by the old table. Those behind it wait for the new table.
 */
final class NotificationFilter {
    private static final Logger LOG = LoggerFactory.getLogger(NotificationFilter.class);

    private static final int MOST_WAITING_BYTES = 1 << 20;
    private static final long NONE = -1;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Waiting(byte[] key, Message message, ByteBuf bytes) {}

    private final SubscriptionHub hub;
    private final FleetLoop loop;
    private final SubscriberConnection feed;
    private final Node node;
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private long waitingBytes;

    /** The table under which the next notification was caused. */
    private RoutingTable table;

    /** The version of the hold whose switch was announced, until a later table arrives. */
    private long announced = NONE;

    /** The version of the hold in which this filter started. It may have missed that announcement. */
    private final long startedIn;

    NotificationFilter(SubscriptionHub hub, FleetLoop loop, SubscriberConnection feed, Node node, RoutingTable table) {
        this.hub = hub;
        this.loop = loop;
        this.feed = feed;
        this.node = node;
        this.table = table;
        this.startedIn = table.isSwitching() ? table.version() : NONE;
    }

    /** Handles a notification or an announcement, and returns false for any other message. The bytes stay the caller's. */
    boolean handles(Message message, ByteBuf bytes) {
        if (!message.isPublished()) {
            return false;
        }
        String channel = message.channel(bytes);
        if (channel.equals(Notifications.SWITCH_CHANNEL)) {
            String version = new String(message.payload(bytes), StandardCharsets.ISO_8859_1);
            onAnnouncement(version.matches("[0-9]{1,19}") ? Long.parseUnsignedLong(version) : NONE);
            return true;
        }
        byte[] key = Notifications.keyOf(channel, () -> message.payload(bytes));
        if (key != null && !ReservedKeys.has(key)) {
            onNotification(key, message, bytes);
        }
        return key != null;
    }

    private void onAnnouncement(long hold) {
        RoutingTable now = loop.table();
        if (hold < table.version()) {
            return;
        }
        if (hold < now.version()) {
            table = now;
        } else if (now.isMoving()) {
            announced = hold;
        }
    }

    private void onNotification(byte[] key, Message message, ByteBuf bytes) {
        RoutingTable now = loop.table();
        if (announced != NONE && table.moves(key)) {
            enqueue(new Waiting(key, message, bytes.copy()));
        } else if (table.version() != startedIn || !table.moves(key)) {
            deliverIfOwned(key, message, bytes, now);
        }
    }

    private void enqueue(Waiting notification) {
        waiting.add(notification);
        waitingBytes += notification.bytes().readableBytes();
        if (waitingBytes > MOST_WAITING_BYTES) {
            LOG.warn(
                    "keyspace notifications of node {} wait for the end of a move, and exceed {} bytes: check that this"
                            + " router reaches the store",
                    node.quotedId(),
                    MOST_WAITING_BYTES);
            feed.abort();
        }
    }

    /** While an owner is out, another node serves its keys. */
    private void deliverIfOwned(byte[] key, Message message, ByteBuf bytes, RoutingTable now) {
        Node owner = Planner.ownerOf(table, key);
        if (hub.feedOf(owner) == feed || (now.isOut(owner) && !table.moves(key))) {
            hub.deliver(message, bytes);
        }
    }

    /** The loop has a new table. */
    void changed(RoutingTable now) {
        if (announced != NONE) {
            table = now;
            if (now.version() > announced || !now.isMoving()) {
                announced = NONE;
                deliverWaiting();
            }
        } else if (table.isMoving() && !table.topology().equals(now.topology())) {
            // The announcement arrives before this PONG, unless the mover may not publish.
            RoutingTable old = table;
            CompletableFuture<?> unused = feed.ping().whenComplete((pong, problem) -> {
                RoutingTable latest = loop.table();
                table = table.version() == old.version() ? latest : table;
            });
        } else {
            table = now;
        }
    }

    private void deliverWaiting() {
        waitingBytes = 0;
        for (Waiting next = waiting.poll(); next != null; next = waiting.poll()) {
            try {
                deliverIfOwned(next.key(), next.message(), next.bytes(), table);
            } finally {
                next.bytes().release();
            }
        }
    }

    /** The connection has ended. */
    void close() {
        waiting.forEach(each -> each.bytes().release());
        waiting.clear();
    }
}
