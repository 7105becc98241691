package dev.clockwise.router.redis;

import dev.clockwise.router.client.PendingReply;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.MoveWaits;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.node.Pieces;
import dev.clockwise.router.route.HeldException;
import dev.clockwise.router.route.RefusedException;
import dev.clockwise.wire.resp.Request;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The commands that wait for the next table. A client has at most one here, and nothing behind it is read. So its order is
 * kept, it holds little memory, and no other client waits. Used in one event loop.
 */
final class HeldCommands {

    /** {@code again} serves the request. It may throw what the planner throws. */
    private record Held(
            Request request, PendingReply pending, Consumer<RoutingTable> again, long since, boolean forMove) {}

    private final FleetLoop loop;
    private final MoveWaits waits;

    /** The oldest is first. */
    private final Map<RedisClient, Held> held = new LinkedHashMap<>();

    HeldCommands(FleetLoop loop, MoveWaits waits) {
        this.loop = loop;
        this.waits = waits;
    }

    /** Keeps a request that could not be served by this table. The caller still releases its own reference. */
    void add(
            RedisClient client,
            RoutingTable table,
            Request request,
            PendingReply pending,
            Consumer<RoutingTable> again) {
        if (!client.isClosed()) {
            request.frame().retain();
            held.put(client, new Held(request, pending, again, loop.nanoTime(), table.holds()));
            pending.whenDropped(() -> left(client)); // a postponed read comes here again
            client.awaitReplies();
        }
    }

    /** Tries all again. One with earlier commands in flight is tried when those have ended. */
    void resumeAll() {
        for (RedisClient client : List.copyOf(held.keySet())) {
            resume(client);
        }
    }

    /** Tries the command of a client again, if it has one here. Earlier commands must have ended, or it could overtake them. */
    void resume(RedisClient client) {
        RoutingTable table = loop.table();
        Held command = client.inFlight() > 1 ? null : held.remove(client);
        if (command == null) {
            return;
        }
        if (command.request().frame().readableBytes() > Pieces.READ) {
            client.count(); // from here on the connection to its node holds it
        }
        try {
            command.again().accept(table);
        } catch (HeldException still) {
            boolean forMove = command.forMove() || table.holds();
            held.put(client, new Held(command.request(), command.pending(), command.again(), command.since(), forMove));
            return;
        } catch (RefusedException refused) {
            client.transaction().spoil();
            command.pending().error(refused.error());
        }
        command.request().release();
        if (command.forMove()) {
            waits.add(loop.nanoTime() - command.since());
        }
    }

    /** The same in a task of its own, for a caller that is still sending the client's replies. */
    void resumeSoon(RedisClient client) {
        if (held.containsKey(client)) {
            loop.loop().execute(() -> resume(client));
        }
    }

    /** How much memory is kept here for a client, in bytes. */
    long bytes(RedisClient client) {
        Held command = held.isEmpty() ? null : held.get(client);
        return command == null ? 0 : Pieces.weight(command.request().frame());
    }

    void left(RedisClient client) {
        Held command = held.remove(client);
        if (command != null) {
            command.request().release();
        }
    }
}
