package dev.clockwise.router.internal.standalone;

import dev.clockwise.Node;
import dev.clockwise.router.internal.backend.AbstractBackend;
import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.backend.ReplicaReader;
import dev.clockwise.router.internal.backend.ScriptServices;
import dev.clockwise.router.internal.connection.InternalCall;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.Reason;
import dev.clockwise.router.internal.fence.Fence;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.identity.RouterFlush;
import dev.clockwise.router.internal.io.Futures;
import dev.clockwise.router.internal.route.HeldException;
import dev.clockwise.router.internal.route.RefusedException;
import dev.clockwise.router.internal.route.RoutePlan;
import dev.clockwise.router.internal.route.RoutePlanner;
import dev.clockwise.wire.internal.command.CommandId;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.CommandTrait;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * The backend for standalone Redis servers. It excludes the router's reserved keys from key counts, and forwards
 * scripts to nodes that are joining in a move. Not thread-safe.
 */
public class StandaloneBackend extends AbstractBackend {

    private final Predicate<Node> isUnverified;

    /**
     * Creates the backend of one routing table.
     *
     * @param isUnverified whether a node is served although its server has keys of unknown origin
     */
    public StandaloneBackend(
            FleetLoop loop,
            RoutePlanner planner,
            ScriptServices scripts,
            ReplicaReader replicaReader,
            Predicate<Node> isUnverified) {
        super(loop, planner, scripts, replicaReader);
        this.isUnverified = isUnverified;
    }

    @Override
    protected void broadcast(Command command, ReplyJoiner joiner) {
        CommandSpec spec = command.spec();
        if (spec.id() == CommandId.DBSIZE || spec.id() == CommandId.INFO) {
            KeyCountCommands.send(command, this, plan(command), joiner);
            return;
        }
        if (spec.has(CommandTrait.FLUSHES)) {
            holdUntilConnected(command);
            table.active().forEach(this::requireVerified);
        }
        if (spec.id() == CommandId.FLUSHALL
                || (spec.id() == CommandId.FLUSHDB && command.session().database() == 0)) {
            flush(command, joiner);
            return;
        }
        if (spec.has(CommandTrait.CHANGES_SCRIPTS)) {
            table.sharedServers().representativesIn(table.joining()).forEach(node -> sendToJoiningNode(command, node));
        }
        super.broadcast(command, joiner);
    }

    /** Waits for the handshakes that are under way, because they may identify another server at a node's address. */
    private void holdUntilConnected(Command command) {
        List<CompletableFuture<Void>> attempts = planner().allNodes().stream()
                .map(command.session()::connection)
                .filter(connection -> !connection.isReady() && connection.immediateFailure() == null)
                .map(NodeConnection::connectNow)
                .toList();
        if (!attempts.isEmpty()) {
            CompletableFuture<?> unused =
                    Futures.allOf(attempts).thenRunAsync(command.client()::resume, loop.eventLoop());
            throw new HeldException();
        }
    }

    /** Refuses a flush that could delete another application's data. */
    private void requireVerified(Node node) {
        if (isUnverified.test(node)) {
            throw new RefusedException(ErrorPrefix.ERR
                    .error(
                            Reason.UNSUPPORTED,
                            "the server of node " + node.quotedId()
                                    + " has keys of unknown origin, so nothing was flushed")
                    .withRemedy("correct its address, or run clockwise accept if it is the right server"));
        }
    }

    /**
     * Sends a flush that includes database 0, and restores the fences in the background. The reply waits until the flush is
     * recorded, because an embedded router may be closed right afterward.
     */
    private void flush(Command command, ReplyJoiner joiner) {
        RoutePlan plan = plan(command).withFollowUp(node -> {
            NodeConnection database0 = loop.connections().shared(node);
            CompletableFuture<?> unused =
                    Fence.restoreAfterFlush(command.session().connection(node), database0);
            return flushed -> RouterFlush.record(flushed, database0);
        });
        sendPlan(command, plan, joiner);
    }

    /** Forwards a script or function command to a joining node. The client's reply does not wait for it. */
    private void sendToJoiningNode(Command command, Node node) {
        ByteBuf frame = command.request().frame().retainedDuplicate();
        loop.connections()
                .shared(node, command.session().protocol())
                .send(new InternalCall(frame, reply -> {}, failure -> scripts.reloadLater(table, node)));
    }
}
