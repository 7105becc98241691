package dev.clockwise.router.internal.channels;

import dev.clockwise.Node;
import dev.clockwise.router.internal.backend.Backend;
import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.client.RelayedCall;
import dev.clockwise.router.internal.route.KeyOwners;
import dev.clockwise.router.internal.route.Notifications;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.resp.Request;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Sends PUBSUB NUMSUB and SHARDNUMSUB to a single node if that has all subscribers, so that they need no other. */
public final class SubscriberCounts {

    private SubscriberCounts() {}

    /** Returns the channels of a request if one node has all their subscribers, or else an empty list. */
    public static List<byte[]> channelsOnOneNode(RoutingTable table, Request request) {
        List<byte[]> channels = new ArrayList<>();
        for (int i = 2; i < request.argumentCount(); i++) {
            byte[] channel = ByteBufUtil.getBytes(request.argument(i));
            channels.add(channel);
            Node owner = KeyOwners.ownerOf(table, channel);
            if (table.broadcastsMessages()
                    || Notifications.isKeyspaceChannel(new String(channel, StandardCharsets.ISO_8859_1))
                    || owner.isNone()
                    || !owner.equals(KeyOwners.ownerOf(table, channels.get(0)))) {
                return List.of();
            }
        }
        return channels;
    }

    /** Sends a command, or returns false if it must go to every node. */
    public static boolean trySend(Command command, Backend backend) {
        RoutingTable table = backend.planner().table();
        List<byte[]> channels = channelsOnOneNode(table, command.request());
        if (!channels.isEmpty()) {
            backend.sendRead(
                    command,
                    KeyOwners.ownerOf(table, channels.get(0)),
                    new RelayedCall(command.pending(), command.request().frame().retainedDuplicate(), true));
        }
        return !channels.isEmpty();
    }
}
