package dev.clockwise.router.internal.channels;

import dev.clockwise.router.internal.route.KeyOwners;
import dev.clockwise.router.internal.route.Notifications;
import dev.clockwise.router.internal.spool.SpooledBuffer;
import dev.clockwise.router.internal.table.RoutingTable;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/**
 * Preserves message order while a Pub/Sub channel moves to another node. A message from the new node is held until the
 * old node answers a PING, because all earlier messages from the old node arrive before its PONG. Confined to one event
 * loop.
 */
final class ChannelHandover {
    /** Above this backlog the old node is assumed to be unresponsive, and messages are delivered without waiting. */
    private static final int MAX_HELD_BYTES = 1 << 20;

    private record HeldMessage(PushMessage message, ByteBuf bytes, CompletableFuture<?> pong) {}

    private final SubscriptionHub hub;
    private final RoutingTable previousTable;
    private final ArrayDeque<HeldMessage> held = new ArrayDeque<>();
    private long heldBytes;
    private boolean finished;

    ChannelHandover(SubscriptionHub hub, RoutingTable previousTable) {
        this.hub = hub;
        this.previousTable = previousTable;
    }

    /** Returns a new handover that handles the same topology change for another hub. */
    ChannelHandover copyFor(SubscriptionHub other) {
        return new ChannelHandover(other, previousTable);
    }

    /** Holds a copy of the message if it must be delivered later, and returns whether it did. */
    boolean tryHold(SubscriberConnection from, PushMessage message, ByteBuf bytes) {
        if (finished) {
            return false;
        }
        String channel = message.channel(bytes);
        SubscriberConnection oldConnection =
                hub.findConnection(KeyOwners.ownerOf(previousTable, channel.getBytes(StandardCharsets.ISO_8859_1)));
        if (oldConnection == from || Notifications.isKeyspaceChannel(channel)) {
            return false;
        }
        if (heldBytes > MAX_HELD_BYTES) {
            finish();
            return false;
        }
        CompletableFuture<?> pong =
                oldConnection == null ? CompletableFuture.completedFuture(null) : oldConnection.ping();
        held.add(new HeldMessage(
                message, SpooledBuffer.in(bytes) == null ? bytes.copy() : bytes.retainedDuplicate(), pong));
        heldBytes += bytes.readableBytes();
        CompletableFuture<?> unused = pong.whenComplete((reply, error) -> deliverReady());
        return true;
    }

    /** Delivers all held messages and stops holding new ones. */
    void finish() {
        finished = true;
        deliverReady();
    }

    private void deliverReady() {
        while (!held.isEmpty() && (finished || held.getFirst().pong().isDone())) {
            HeldMessage next = held.remove();
            heldBytes -= next.bytes().readableBytes();
            try {
                hub.deliver(next.message(), next.bytes());
            } finally {
                next.bytes().release();
            }
        }
    }
}
