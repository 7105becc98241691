package dev.clockwise.router.standalone;

import dev.clockwise.Node;
import dev.clockwise.router.backend.AbstractBackend;
import dev.clockwise.router.backend.Command;
import dev.clockwise.router.catalog.Scripts;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.node.OwnCall;
import dev.clockwise.router.route.Planner;
import dev.clockwise.wire.command.Gather;
import io.netty.buffer.ByteBuf;

/** The backend for independent servers. They store the router's reserved keys, and may receive keys in a move. Not thread-safe. */
public class StandaloneBackend extends AbstractBackend {

    public StandaloneBackend(FleetLoop loop, Planner planner, Scripts scripts) {
        super(loop, planner, scripts);
    }

    @Override
    protected void broadcast(Command command, ReplyJoiner joiner) {
        String name = command.spec().name();
        if (name.equals("dbsize") || name.equals("info")) {
            KeyCounts.send(command, this, plan(command), joiner);
            return;
        }
        if (command.spec().gather() == Gather.FIRST && name.matches("script\\|(load|flush)|function\\|.*")) {
            table.joining().forEach(node -> sendToJoiningNode(command, node));
        }
        super.broadcast(command, joiner);
    }

    /** The client's reply does not depend on a node that serves nothing yet. */
    private void sendToJoiningNode(Command command, Node node) {
        ByteBuf frame = command.request().frame().retainedDuplicate();
        command.session()
                .connection(node)
                .send(new OwnCall(frame, reply -> {}, failure -> scripts.reloadLater(table, node)));
    }
}
