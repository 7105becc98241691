package dev.clockwise.router.internal.command.outage;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Sharding;
import dev.clockwise.router.internal.channels.SubscriberCounts;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.route.KeyOwners;
import dev.clockwise.router.internal.route.KeyPolicy;
import dev.clockwise.router.internal.route.Notifications;
import dev.clockwise.router.internal.route.PatternScope;
import dev.clockwise.router.internal.route.Route;
import dev.clockwise.router.internal.route.RoutePlanner;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.RoutingMode;
import dev.clockwise.wire.internal.resp.Request;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes without which a command cannot run.
 *
 * @param names the keys or channels that the command addresses, or a key that is placed like them
 */
record CommandScope(Kind kind, List<byte[]> names) {
    private static final CommandScope NO_NODE = new CommandScope(Kind.KEYS, List.of());
    private static final CommandScope ANY_NODE = new CommandScope(Kind.ANY_NODE, List.of());
    private static final CommandScope ALL_NODES = new CommandScope(Kind.ALL_NODES, List.of());

    enum Kind {
        /** The node that serves each key. */
        KEYS,
        /** The owner of each channel. */
        CHANNELS,
        ANY_NODE,
        ALL_NODES
    }

    /** Returns the scope of a request with a valid number of arguments. EXEC takes that of the given keys. */
    static CommandScope of(RoutePlanner planner, CommandSpec spec, Request request, List<byte[]> transactionKeys) {
        return switch (spec.id()) {
            case EXEC -> transactionKeys.isEmpty() ? ANY_NODE : new CommandScope(Kind.KEYS, transactionKeys);
            case INFO, SCRIPT_LOAD -> ANY_NODE;
            case SCAN, KEYS -> ofListing(PatternScope.of(planner.table().placement(), spec, request));
            case SUBSCRIBE, SSUBSCRIBE -> ofSubscription(planner.table().placement(), request, false);
            case PSUBSCRIBE -> ofSubscription(planner.table().placement(), request, true);
            case PUBSUB_NUMSUB, PUBSUB_SHARDNUMSUB -> {
                List<byte[]> channels = SubscriberCounts.channelsOnOneNode(planner.table(), request);
                yield channels.isEmpty() ? ALL_NODES : new CommandScope(Kind.CHANNELS, channels);
            }
            default ->
                switch (spec.routingMode()) {
                    case EVERY -> ALL_NODES;
                    case ANY -> ANY_NODE;
                    case LOCAL, REFUSED, SUBSCRIBE -> NO_NODE;
                    default -> ofKeys(planner, spec, planner.keys().copyAllIfKnown(spec, request));
                };
        };
    }

    private static CommandScope ofKeys(RoutePlanner planner, CommandSpec spec, List<byte[]> keys) {
        if (keys.isEmpty() && spec.isScript()) {
            return planner.defaultsToUnshardedNode(spec)
                    ? new CommandScope(Kind.KEYS, List.of(Sharding.unshardedKey()))
                    : ANY_NODE;
        }
        return new CommandScope(spec.routingMode() == RoutingMode.CHANNEL ? Kind.CHANNELS : Kind.KEYS, keys);
    }

    private static CommandScope ofListing(@Nullable PatternScope pattern) {
        return pattern == null
                ? ALL_NODES
                : new CommandScope(pattern.isCertain() ? Kind.KEYS : Kind.ALL_NODES, List.of(pattern.key()));
    }

    /** A subscription on all nodes needs only the node that it addresses, if there is one. */
    private static CommandScope ofSubscription(Placement placement, Request request, boolean patterns) {
        List<byte[]> channels = new ArrayList<>();
        for (int i = 1; i < request.argumentCount(); i++) {
            byte[] name = ByteBufUtil.getBytes(request.argument(i));
            if (patterns) {
                Stream.ofNullable(PatternScope.ofChannels(placement, name)).forEach(scope -> channels.add(scope.key()));
            } else if (!Notifications.isKeyspaceChannel(new String(name, StandardCharsets.ISO_8859_1))) {
                channels.add(name);
            }
        }
        return channels.isEmpty() ? ANY_NODE : new CommandScope(Kind.CHANNELS, channels);
    }

    /** Returns the outage that would fail the command now, or null if there is none. */
    @Nullable
    RouterError findOutage(RoutePlanner planner, FleetLoop loop, KeyPolicy.Use use) {
        List<Node> serving = planner.table().serving();
        Stream<@Nullable RouterError> outages = switch (kind) {
            case KEYS -> names.stream().map(key -> outageOf(planner.routeOf(key, use), loop));
            case CHANNELS -> names.stream().map(name -> loop.outageOf(KeyOwners.ownerOf(planner.table(), name)));
            case ANY_NODE, ALL_NODES -> serving.stream().map(loop::outageOf);
        };
        List<RouterError> found = outages.filter(Objects::nonNull).toList();
        return found.isEmpty() || (kind == Kind.ANY_NODE && found.size() < serving.size()) ? null : found.get(0);
    }

    private static @Nullable RouterError outageOf(Route route, FleetLoop loop) {
        if (route instanceof Route.To to) {
            return loop.outageOf(to.node());
        }
        Route.Refused refused = route instanceof Route.Held held ? held.onTimeout() : (Route.Refused) route;
        return refused != null && refused.error().isOutage() ? refused.error() : null;
    }
}
