package dev.clockwise.router.internal.channels;

import dev.clockwise.Node;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.router.internal.route.KeyOwners;
import dev.clockwise.router.internal.route.Notifications;
import dev.clockwise.router.internal.table.RoutingTable;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards a server's keyspace notifications only for keys that the server owns, so that subscribers do not see the
 * writes and deletes of resharding. Confined to one event loop.
 *
 * <p>A new routing table can reach the router before or after the notifications around the cutover. The mover therefore
 * publishes a cutover announcement in the same message stream. Notifications before the announcement are filtered with
 * the old table, and those after it are deferred until the new table arrives.
 */
final class NotificationFilter {
    private static final Logger LOG = LoggerFactory.getLogger(NotificationFilter.class);

    private static final int MAX_WAITING_BYTES = 1 << 20;
    private static final long NO_VERSION = -1;

    @SuppressWarnings("ArrayRecordComponent")
    private record DeferredNotification(byte[] key, PushMessage message, ByteBuf bytes) {}

    private final SubscriptionHub hub;
    private final FleetLoop loop;
    private final SubscriberConnection connection;
    private final Node node;
    private final Queue<DeferredNotification> waiting = new ArrayDeque<>();
    private long waitingBytes;

    /** The routing table used for filtering. Around a cutover, it can lag behind the router's current table. */
    private RoutingTable table;

    /**
     * The topology version in the last cutover announcement. Reset to {@link #NO_VERSION} when a newer table arrives.
     */
    private long announcedVersion = NO_VERSION;

    /**
     * The topology version of the hold during which this filter was created, or {@link #NO_VERSION}. A filter created
     * during a hold may have missed the announcement.
     */
    private final long initialHoldVersion;

    NotificationFilter(
            SubscriptionHub hub, FleetLoop loop, SubscriberConnection connection, Node node, RoutingTable table) {
        this.hub = hub;
        this.loop = loop;
        this.connection = connection;
        this.node = node;
        this.table = table;
        this.initialHoldVersion = table.isSwitching() ? table.version() : NO_VERSION;
    }

    /**
     * Handles a notification or an announcement, and returns false for any other message. The caller retains ownership
     * of the buffer.
     */
    boolean tryHandle(PushMessage message, ByteBuf bytes) {
        if (!message.isChannelMessage()) {
            return false;
        }
        String channel = message.channel(bytes);
        if (channel.equals(Notifications.CUTOVER_CHANNEL)) {
            String version = new String(message.payload(bytes), StandardCharsets.ISO_8859_1);
            onAnnouncement(version.matches("[0-9]{1,19}") ? Long.parseUnsignedLong(version) : NO_VERSION);
            return true;
        }
        byte[] key = Notifications.keyOf(channel, () -> message.payload(bytes));
        if (key != null && !ReservedKeys.contains(key)) {
            onNotification(key, message, bytes);
        }
        return key != null;
    }

    private void onAnnouncement(long holdVersion) {
        RoutingTable current = loop.table();
        if (holdVersion < table.version()) {
            return;
        }
        if (holdVersion < current.version()) {
            table = current;
        } else if (current.isMoving()) {
            announcedVersion = holdVersion;
        }
    }

    private void onNotification(byte[] key, PushMessage message, ByteBuf bytes) {
        RoutingTable current = loop.table();
        if (announcedVersion != NO_VERSION && table.moves(key)) {
            enqueue(new DeferredNotification(key, message, bytes.copy()));
        } else if (table.version() != initialHoldVersion || !table.moves(key)) {
            deliverIfOwned(key, message, bytes, current);
        }
    }

    private void enqueue(DeferredNotification notification) {
        waiting.add(notification);
        waitingBytes += notification.bytes().readableBytes();
        if (waitingBytes > MAX_WAITING_BYTES) {
            LOG.warn(
                    "the keyspace notifications buffered for node {} during a cutover exceed {} bytes:"
                            + " check that this router can reach the topology store",
                    node.quotedId(),
                    MAX_WAITING_BYTES);
            connection.abort();
        }
    }

    /**
     * Delivers a notification if this server owns the key, or if the owner has been ejected, in which case this server
     * may be the key's fallback node.
     */
    private void deliverIfOwned(byte[] key, PushMessage message, ByteBuf bytes, RoutingTable current) {
        Node owner = KeyOwners.ownerOf(table, key);
        // A cluster primary has no keys of other nodes, and it can receive a slot before the router sees that.
        boolean clusterPrimary = table.broadcastsMessages() && current.has(Endpoint.of(node));
        if (clusterPrimary || hub.findConnection(owner) == connection || (current.isOut(owner) && !table.moves(key))) {
            hub.deliver(message, bytes);
        }
    }

    void onTableChanged(RoutingTable current) {
        if (announcedVersion != NO_VERSION) {
            table = current;
            if (current.version() > announcedVersion || !current.isMoving()) {
                announcedVersion = NO_VERSION;
                deliverWaiting();
            }
        } else if (table.isMoving() && !table.topology().equals(current.topology())) {
            // The announcement arrives before this PONG, unless the mover lacks permission to publish it.
            RoutingTable old = table;
            CompletableFuture<?> unused = connection.ping().whenComplete((pong, error) -> {
                RoutingTable latest = loop.table();
                table = table.version() == old.version() ? latest : table;
            });
        } else {
            table = current;
        }
    }

    private void deliverWaiting() {
        waitingBytes = 0;
        for (DeferredNotification next = waiting.poll(); next != null; next = waiting.poll()) {
            try {
                deliverIfOwned(next.key(), next.message(), next.bytes(), table);
            } finally {
                next.bytes().release();
            }
        }
    }

    /** Releases deferred notifications after the connection has closed. */
    void close() {
        waiting.forEach(deferred -> deferred.bytes().release());
        waiting.clear();
    }
}
