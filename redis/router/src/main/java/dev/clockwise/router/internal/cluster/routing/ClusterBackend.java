package dev.clockwise.router.internal.cluster.routing;

import dev.clockwise.Node;
import dev.clockwise.router.internal.backend.AbstractBackend;
import dev.clockwise.router.internal.backend.ClientContext;
import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.backend.DedicatedConnection;
import dev.clockwise.router.internal.backend.RedirectPolicy;
import dev.clockwise.router.internal.backend.ReplicaReader;
import dev.clockwise.router.internal.backend.ScriptServices;
import dev.clockwise.router.internal.backend.TransactionPart;
import dev.clockwise.router.internal.catalog.ScriptPolicy;
import dev.clockwise.router.internal.connection.Call;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.command.CommandId;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.CommandTrait;
import dev.clockwise.wire.internal.command.ReplyAggregation;
import dev.clockwise.wire.internal.resp.ValueParser;
import dev.clockwise.wire.resp.Value;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/** The backend for Redis Cluster. Clients see neither redirects nor cluster mode. Not thread-safe. */
public final class ClusterBackend extends AbstractBackend {

    /**
     * Skips copying functions to a promoted replica. It already has its primary's functions, and a copy would race with
     * FUNCTION LOAD.
     */
    public static final ScriptPolicy SCRIPT_POLICY = new ScriptPolicy() {
        @Override
        public boolean inheritsFunctions(RoutingTable previous, RoutingTable current, Node node) {
            return current.isActive(node) && !previous.uses(node);
        }
    };

    private final ClusterRedirects redirects;
    private final Function<ClientContext, ClusterCallTracker> newCallTracker;

    public ClusterBackend(FleetLoop loop, ClusterPlanner planner, ScriptServices scripts, ReplicaReader replicaReader) {
        super(loop, planner, scripts, replicaReader);
        this.redirects = new ClusterRedirects(loop, Objects.requireNonNull(table.cluster()));
        this.newCallTracker = client -> new ClusterCallTracker(client, redirects, this);
    }

    @Override
    public RedirectPolicy redirects() {
        return redirects;
    }

    /**
     * Returns true for commands that address whole shards, such as SCAN, because they could otherwise overtake a
     * redirected command.
     */
    @Override
    public boolean requiresEmptyPipeline(CommandSpec spec) {
        return ClusterCallTracker.isOrderedWithAllKeys(spec);
    }

    @Override
    protected void writeToNode(Command command, Node node, Call call) {
        if (command.spec().aggregation() == ReplyAggregation.INFO
                || command.spec().has(CommandTrait.SKIPS_UNREACHABLE_NODES)) {
            super.writeToNode(command, node, call); // does not wait for a failover
        } else {
            command.client()
                    .attachment(ClusterCallTracker.class, newCallTracker)
                    .send(planner(), command, node, call);
        }
    }

    @Override
    protected void broadcast(Command command, ReplyJoiner joiner) {
        if (command.spec().id() == CommandId.INFO) {
            super.broadcast(
                    command,
                    (spec, plan, replies, client) -> asStandalone(client, joiner.join(spec, plan, replies, client)));
        } else {
            super.broadcast(command, joiner);
        }
    }

    private static ByteBuf asStandalone(ClientContext client, ByteBuf reply) {
        if (!(ValueParser.parse(reply) instanceof Value.Text info)) {
            return reply;
        }
        reply.release();
        return client.encode(out -> out.verbatim(info.toString()
                .replace("_mode:cluster", "_mode:standalone")
                .replace("cluster_enabled:1", "cluster_enabled:0")));
    }

    @Override
    public void sendBlocking(Command command, DedicatedConnection connection, Call call) {
        redirects.sendAskingIfNeeded(command, transport(connection));
        super.sendBlocking(command, connection, call);
    }

    @Override
    public void sendTransaction(Command exec, List<TransactionPart> parts) {
        TransactionPart part = parts.get(0); // a cluster's transactions are never split
        DedicatedConnection dedicated = part.connection();
        if (dedicated != null) {
            redirects.sendAskingIfNeeded(exec, transport(dedicated));
        }
        super.sendTransaction(exec, parts);
    }
}
