package dev.clockwise.router.internal.command;

import dev.clockwise.Node;
import dev.clockwise.router.internal.backend.Backend;
import dev.clockwise.router.internal.catalog.CommandDiscovery;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.router.internal.route.KeyPolicy;
import dev.clockwise.router.internal.route.RefusedException;
import dev.clockwise.router.internal.route.RoutePlanner;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.Limits;
import dev.clockwise.wire.internal.ProtocolException;
import dev.clockwise.wire.internal.command.CommandKind;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.resp.Request;
import dev.clockwise.wire.internal.resp.RequestReader;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.function.Function;

/**
 * Checks whether a command that is still waiting for its connection is routed correctly under a new routing table.
 * Uncertain cases count as incorrect. Confined to one event loop.
 */
record RouteRevalidator(Function<RoutingTable, Backend> backends, CommandDiscovery discovery)
        implements FleetLoop.RouteValidator {

    @Override
    public boolean isStillValid(RoutingTable table, ByteBuf frame, Node node) {
        ByteBuf bytes = frame.duplicate();
        Request request = null;
        try {
            request = new RequestReader(Limits.DEFAULT).read(bytes);
            return request != null
                    && !bytes.isReadable()
                    && routesTo(backends.apply(table).planner(), request, node);
        } catch (ProtocolException | RefusedException unreadable) {
            return false;
        } finally {
            if (request != null) {
                request.release();
            }
        }
    }

    private boolean routesTo(RoutePlanner planner, Request request, Node node) {
        CommandSpec spec = discovery.table().find(request);
        // A write that needs replication must be planned again, because the older table may not have had replicas.
        // A script's call has the guard's rule under that table.
        if (spec == null || spec.runsScript() || planner.requiresReplication(spec)) {
            return false;
        }
        List<byte[]> keys = planner.keys().copyAll(spec, request);
        KeyPolicy.Use use = spec.kind() == CommandKind.READ ? KeyPolicy.Use.READ : KeyPolicy.Use.PINNED;
        return switch (spec.routingMode()) {
            case EVERY, SCAN -> false;
            case CHANNEL -> Endpoint.of(planner.channelNode(spec, request)).equals(Endpoint.of(node));
            default ->
                keys.isEmpty() ? !spec.isScript() : keys.stream().allMatch(key -> planner.serves(node, key, use));
        };
    }
}
