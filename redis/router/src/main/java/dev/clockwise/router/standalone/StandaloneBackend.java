package dev.clockwise.router.standalone;

import dev.clockwise.Node;
import dev.clockwise.router.backend.AbstractBackend;
import dev.clockwise.router.backend.Command;
import dev.clockwise.router.backend.ReplicaReader;
import dev.clockwise.router.catalog.ScriptRegistry;
import dev.clockwise.router.connection.InternalCall;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.route.RoutePlanner;
import dev.clockwise.wire.command.ReplyAggregation;
import io.netty.buffer.ByteBuf;

/**
 * The backend for standalone Redis servers. It excludes the router's reserved keys from key counts, and forwards
 * scripts to nodes that are joining in a move. Not thread-safe.
 */
public class StandaloneBackend extends AbstractBackend {

    public StandaloneBackend(
            FleetLoop loop, RoutePlanner planner, ScriptRegistry scripts, ReplicaReader replicaReader) {
        super(loop, planner, scripts, replicaReader);
    }

    @Override
    protected void broadcast(Command command, ReplyJoiner joiner) {
        String name = command.spec().name();
        if (name.equals("dbsize") || name.equals("info")) {
            KeyCountCommands.send(command, this, plan(command), joiner);
            return;
        }
        if (command.spec().aggregation() == ReplyAggregation.FIRST
                && name.matches("script\\|(load|flush)|function\\|.*")) {
            table.sharedServers().representativesIn(table.joining()).forEach(node -> sendToJoiningNode(command, node));
        }
        super.broadcast(command, joiner);
    }

    /** Forwards a script or function command to a joining node. The client's reply does not wait for it. */
    private void sendToJoiningNode(Command command, Node node) {
        ByteBuf frame = command.request().frame().retainedDuplicate();
        loop.connectionTo(node, command.session().protocol())
                .send(new InternalCall(frame, reply -> {}, failure -> scripts.reloadLater(table, node)));
    }
}
