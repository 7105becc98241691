package dev.clockwise.router.channels;

import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.route.Notifications;
import dev.clockwise.router.route.Planner;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps the order of a channel's messages while it changes its node. A message from the new node waits for a PING to the old
 * node: all that was published there earlier arrives before the PONG. Used in one event loop.
 */
final class Handover {
    /** If more waits, the old node probably hangs. Then messages go on without waiting. */
    private static final int MOST_BYTES = 1 << 20;

    private record Held(Message message, ByteBuf bytes, CompletableFuture<?> pong) {}

    private final SubscriptionHub hub;
    private final RoutingTable before;
    private final ArrayDeque<Held> held = new ArrayDeque<>();
    private long heldBytes;
    private boolean over;

    Handover(SubscriptionHub hub, RoutingTable before) {
        this.hub = hub;
        this.before = before;
    }

    /** The same change for another hub. */
    Handover copyFor(SubscriptionHub other) {
        return new Handover(other, before);
    }

    /** Whether it keeps a copy of the message, to deliver it later. */
    boolean holds(SubscriberConnection from, Message message, ByteBuf bytes) {
        if (over) {
            return false;
        }
        String channel = message.channel(bytes);
        SubscriberConnection old = hub.feedOf(Planner.ownerOf(before, channel.getBytes(StandardCharsets.ISO_8859_1)));
        if (old == from || Notifications.isChannel(channel)) {
            return false;
        }
        if (heldBytes > MOST_BYTES) {
            end();
            return false;
        }
        CompletableFuture<?> pong = old == null ? CompletableFuture.completedFuture(null) : old.ping();
        held.add(new Held(message, bytes.copy(), pong));
        heldBytes += bytes.readableBytes();
        CompletableFuture<?> unused = pong.whenComplete((answer, problem) -> deliver());
        return true;
    }

    /** Delivers all that waits, and holds nothing more. */
    void end() {
        over = true;
        deliver();
    }

    private void deliver() {
        while (!held.isEmpty() && (over || held.getFirst().pong().isDone())) {
            Held next = held.remove();
            heldBytes -= next.bytes().readableBytes();
            try {
                hub.deliver(next.message(), next.bytes());
            } finally {
                next.bytes().release();
            }
        }
    }
}
