package dev.clockwise.router.internal.route;

import dev.clockwise.Node;
import dev.clockwise.Sharding;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.Remedy;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.command.CommandId;
import dev.clockwise.wire.internal.command.CommandKind;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.CommandTrait;
import dev.clockwise.wire.internal.command.ReplyAggregation;
import dev.clockwise.wire.internal.command.RoutingMode;
import dev.clockwise.wire.internal.resp.Request;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Groups the keys of a request and selects their nodes under one routing table. The table determines a key's owner, and
 * the {@link KeyPolicy} determines which node currently serves it. Methods throw {@link RefusedException} if a request
 * cannot be served, and {@link HeldException} if it must wait.
 *
 * <p>This class implements the rules for standalone servers; other backends override the rules that differ. Not
 * thread-safe.
 */
public class RoutePlanner {
    /** The error for a key that has no owner. */
    public static final RouterError NO_OWNER_ERROR = ErrorPrefix.NODEDOWN
            .error("no node has a weight above 0, so no key has an owner")
            .withRemedy(Remedy.afterColon("set a positive weight for at least one node"));

    private final FleetLoop loop;
    private final RoutingTable table;
    private final KeyPolicy policy;
    private final MultiKeyRule rule;

    private final RequestKeys keys;
    private final TransactionPlanner transactions = new TransactionPlanner(this);

    /** Creates the planner of one table in one event loop. */
    public RoutePlanner(FleetLoop loop, RoutingTable table, KeyPolicy policy, MultiKeyRule rule) {
        this.loop = loop;
        this.table = table;
        this.policy = policy;
        this.rule = rule;
        this.keys = new RequestKeys(table, this::acceptsPattern);
    }

    public final RoutingTable table() {
        return table;
    }

    public final RequestKeys keys() {
        return keys;
    }

    public TransactionPlanner transactions() {
        return transactions;
    }

    /** The fast path: returns the owner of a single-key request, or null if the request needs a {@link #plan}. */
    public final @Nullable Node singleKeyOwner(CommandSpec spec, Request request) {
        int argument = spec.singleKeyIndex();
        if (argument == 0) {
            return null;
        }
        byte[] key = keys.read(request, argument);
        Node owner = requireOwner(table.placement().advanced().owner(key, 0, request.length(argument)));
        return policy.isServedByOwner(table, owner, key, request.length(argument)) ? owner : null;
    }

    /** Splits a request into parts. The caller keeps its reference to the request. */
    public final RoutePlan plan(CommandSpec spec, Request request) {
        if (spec.routingMode() == RoutingMode.EVERY) {
            return new RoutePlan(
                    allNodes().stream()
                            .map(node -> unsplitPart(node, request, List.of()))
                            .toList(),
                    spec.aggregation());
        }
        boolean plainRead = spec.kind() == CommandKind.READ && !requiresReplication(spec);
        return plan(spec, request, routes(spec, request, plainRead ? KeyPolicy.Use.READ : KeyPolicy.Use.WRITE), rule);
    }

    /** Splits a request by the routes that {@link #routes} has just returned for it. */
    protected final RoutePlan plan(CommandSpec spec, Request request, List<Route.To> routes, MultiKeyRule keyRule) {
        if (spec.routingMode() != RoutingMode.SPLIT) {
            requireTogether(spec, request, routes, keyRule);
        } else if (splitsBySlot() ? !keys.areInOneSlot(request) : !areOnSameNode(routes)) {
            return split(spec, request, routes);
        }
        Node node = routes.isEmpty() ? keylessNode(spec) : routes.get(0).node();
        return new RoutePlan(List.of(unsplitPart(node, request, routes)), ReplyAggregation.NONE);
    }

    /**
     * Returns whether the command's keys must be copied to replicas. Such a command is never served from the near cache
     * or by a replica.
     */
    public boolean requiresReplication(CommandSpec spec) {
        return false;
    }

    /** Returns whether a command that was sent under an earlier version may remain blocked on its node. */
    public boolean mayStayBlocked(Node node, List<byte[]> blockedKeys, long sentVersion) {
        // The mover waits for every connection to report the new version with CLIENT SETNAME, which a blocked
        // connection cannot do.
        return !(table.isMoving() && sentVersion < table.version())
                && blockedKeys.stream().allMatch(key -> serves(node, key, KeyPolicy.Use.PINNED));
    }

    /** Returns the node for a blocking command. */
    public final Node blockingNode(CommandSpec spec, Request request) {
        List<Route.To> routes = routes(spec, request, KeyPolicy.Use.PINNED);
        requireTogether(spec, request, routes, rule);
        return routes.isEmpty() ? anyNode() : routes.get(0).node();
    }

    /**
     * Returns whether SCAN, KEYS and RANDOMKEY should return a key found on a node. Keys that its server does not
     * serve are hidden.
     */
    public boolean isListed(Node node, byte[] key) {
        Node serving = table.sharedServers().representativeOf(selectReadNode(key));
        return !ReservedKeys.contains(key) && Endpoint.of(serving).equals(Endpoint.of(node));
    }

    /** Returns a number that changes when scans must restart although the servers are the same. All routers agree on it. */
    public long cursorEpoch() {
        return table.topology().epoch();
    }

    /**
     * Throws {@link HeldException} if a cutover is in progress, or {@link RefusedException} if it is overdue. Used for
     * commands that may access any key.
     */
    public final void holdDuringCutover() {
        if (table.isSwitching()) {
            throw table.isOverdue() ? new RefusedException(HoldPolicy.OVERDUE_ERROR) : new HeldException();
        }
    }

    /** Returns whether a cutover is in progress whose moving keys a script could use without declaring any of them. */
    public final boolean mustHoldScripts() {
        return table.isSwitching() && GuardRule.mayChangeInMove(table);
    }

    /** Returns whether the node with this id and address currently serves a key. */
    public final boolean serves(Node node, byte[] key, KeyPolicy.Use use) {
        return servesUnder(table, node, key, use);
    }

    /** Like {@link #serves}, under a later table. */
    public final boolean servesUnder(RoutingTable later, Node node, byte[] key, KeyPolicy.Use use) {
        return !ReservedKeys.contains(key)
                && Endpoint.of(KeyOwners.servingNode(later, policy, key, use)).equals(Endpoint.of(node));
    }

    /** Returns the route that a command for a key would take. */
    public final Route routeOf(byte[] key, KeyPolicy.Use use) {
        return policy.route(table, requireOwner(table.placement().owner(key)), key, use);
    }

    /** Returns the node that currently serves a key's reads, or {@link Node#NONE}. */
    public final Node selectReadNode(byte[] key) {
        return KeyOwners.servingNode(table, policy, key, KeyPolicy.Use.READ);
    }

    /** Returns whether the command runs on the unsharded node if it declares no keys. */
    public final boolean defaultsToUnshardedNode(CommandSpec spec) {
        return spec.isScript()
                && spec.routingMode() != RoutingMode.EVERY
                && table.topology().sharding().isPresent();
    }

    /** Returns the node for a command without keys. */
    final Node keylessNode(CommandSpec spec) {
        return defaultsToUnshardedNode(spec)
                ? pinnedRoute(Sharding.unshardedKey()).node()
                : anyNode();
    }

    /** Returns a node for a command that uses no data. */
    public final Node anyNode() {
        return requireOwner(loop.anyNode());
    }

    /** Returns one node for each server that serves keys, or throws if there is none. */
    public List<Node> allNodes() {
        if (table.active().isEmpty()) {
            throw new RefusedException(NO_OWNER_ERROR);
        }

        return table.oneNodePerServer();
    }

    /**
     * Returns whether a command must run apart from the rest of its pipeline. Each node has its own connection, so a
     * command sent once to a shared server is not ordered with the commands for that server's other nodes. A flush of
     * several nodes is always isolated: if two addresses reach one server, the second flush would delete later writes.
     */
    public final boolean requiresIsolation(CommandSpec spec, RoutingMode mode) {
        return (mode == RoutingMode.EVERY || mode == RoutingMode.SCAN)
                && table.serving().size() > 1
                && (spec.has(CommandTrait.FLUSHES)
                        || table.oneNodePerServer().size() < table.serving().size());
    }

    /** Like {@link #allNodes}, for a command that must reach every key. */
    public List<Node> nodesWithAllKeys() {
        return allNodes();
    }

    /** Returns the nodes that a SCAN or KEYS must read: one if its pattern allows that, or else {@link #nodesWithAllKeys}. */
    public final List<Node> nodesToList(CommandSpec spec, Request request) {
        PatternScope scope = PatternScope.of(table.placement(), spec, request);
        if (scope == null || !scope.isCertain()) {
            return nodesWithAllKeys();
        }
        Node node = requireServed(routeOf(scope.key(), KeyPolicy.Use.READ)).node();
        Node representative = table.sharedServers().representativeOf(node);
        return table.oneNodePerServer().contains(representative) ? List.of(representative) : nodesWithAllKeys();
    }

    /** Returns the route of each key, hashing each key once. */
    protected final List<Route.To> routes(CommandSpec spec, Request request, KeyPolicy.Use use) {
        if (spec.routingMode() == RoutingMode.CHANNEL) {
            return List.of(new Route.To(requireOwner(channelNode(spec, request)), null));
        }
        keys.find(spec, request);
        if (spec.isScript() && (keys.size() == 0 || mustHoldScripts())) {
            holdDuringCutover();
        }
        List<Route.To> routes = new ArrayList<>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            byte[] key = keys.read(request, keys.argumentIndex(i));
            int length = request.length(keys.argumentIndex(i));
            Node owner = requireOwner(table.placement().advanced().owner(key, 0, length));
            routes.add(
                    policy.isServedByOwner(table, owner, key, length)
                            ? new Route.To(owner, null)
                            : requireServed(policy.route(table, owner, keys.copy(request, i), use)));
        }
        return routes;
    }

    /**
     * Returns the node for a channel command. A PUBLISH to a keyspace notification channel goes to the key's owner,
     * because notifications from other nodes are filtered out.
     */
    public final Node channelNode(CommandSpec spec, Request request) {
        keys.find(spec, request);
        byte[] channel = keys.copy(request, 0);
        byte[] key = spec.id() == CommandId.PUBLISH
                ? Notifications.keyOf(
                        new String(channel, StandardCharsets.ISO_8859_1),
                        () -> ByteBufUtil.getBytes(request.argument(2)))
                : null;
        return KeyOwners.ownerOf(table, key == null ? channel : key);
    }

    /** Returns the route of a key for a command that stays on its node. */
    final Route.To pinnedRoute(byte[] key) {
        return requireServed(routeOf(key, KeyPolicy.Use.PINNED));
    }

    private static Route.To requireServed(Route route) {
        if (route instanceof Route.To to) {
            return to;
        }
        throw route instanceof Route.Refused refused ? new RefusedException(refused.error()) : new HeldException();
    }

    private static Node requireOwner(Node node) {
        if (node.isNone()) {
            throw new RefusedException(NO_OWNER_ERROR);
        }
        return node;
    }

    /** Rejects a request whose keys cannot be combined in one command. */
    protected void requireTogether(CommandSpec spec, Request request, List<Route.To> routes, MultiKeyRule keyRule) {
        if (routes.size() > 1
                && !(areOnSameNode(routes)
                        && (keyRule == MultiKeyRule.SAME_NODE
                                || table.active().size() == 1
                                || keys.haveSameTag(request)))) {
            throw CrossNodeErrors.inCommand(
                    table,
                    spec,
                    request,
                    keys,
                    routes.stream().map(Route.To::node).toList());
        }
    }

    /** Returns whether SORT may use a pattern: its key and all keys that the pattern can refer to are unsharded. */
    protected boolean acceptsPattern(byte[] key, byte[] pattern) {
        InternalPlacement placement = InternalPlacement.of(table.placement());
        byte[] start = literalStart(pattern);
        return !placement.isSharded(key, 0, key.length)
                && !placement.mayShard(start)
                && !PatternScope.mayFollowLaterTag(table.placement(), new String(start, StandardCharsets.ISO_8859_1));
    }

    /** Returns the part of a SORT pattern that precedes its wildcard. */
    protected static byte[] literalStart(byte[] pattern) {
        return Arrays.copyOf(pattern, new String(pattern, StandardCharsets.ISO_8859_1).indexOf('*'));
    }

    /** Called with the keys and channels of each transaction that is sent or discarded, and of each watch that is canceled. */
    public void onTransactionEnded(List<byte[]> transactionKeys, TransactionKind kind) {}

    /** Called for each accepted command that works only with one node. */
    public void onSingleNodeCommand(CommandSpec spec) {}

    /** Called for each call inside a script that the guard has reported. */
    public void onScriptViolation(ScriptViolation violation) {}

    /** Called for a function or unknown script that declares no key, if the topology has no unsharded node. */
    public void onKeylessCall(CommandSpec spec) {}

    static boolean areOnSameNode(List<Route.To> routes) {
        for (Route.To route : routes) {
            if (!route.node().equals(routes.get(0).node())) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether a command such as MGET is split into one part for each hash slot, instead of each node. */
    protected boolean splitsBySlot() {
        return false;
    }

    /** Builds the same command for each node or slot, with only its keys. */
    private RoutePlan split(CommandSpec spec, Request request, List<Route.To> routes) {
        Map<Object, Integer> partByGroup = new HashMap<>();
        int[] partOfKey = new int[routes.size()];
        int[] keyCounts = new int[routes.size()];
        List<Node> nodes = new ArrayList<>();
        Map<Integer, List<Route.FollowUp>> followUps = new HashMap<>();
        for (int key = 0; key < routes.size(); key++) {
            Route.To route = routes.get(key);
            Object group =
                    splitsBySlot() ? keys.slot(request, key) : route.node().id();
            Integer known = partByGroup.putIfAbsent(group, nodes.size());
            partOfKey[key] = known == null ? nodes.size() : known;
            keyCounts[partOfKey[key]]++;
            if (known == null) {
                nodes.add(route.node());
            }
            if (route.followUp() != null) {
                followUps
                        .computeIfAbsent(partOfKey[key], unused -> new ArrayList<>())
                        .add(route.followUp());
            }
        }
        int[][] arguments = new int[nodes.size()][];
        Arrays.setAll(arguments, part -> new int[keyCounts[part]]);
        for (int key = routes.size() - 1; key >= 0; key--) {
            arguments[partOfKey[key]][--keyCounts[partOfKey[key]]] = keys.argumentIndex(key);
        }
        List<RoutePlan.Part> parts = new ArrayList<>(nodes.size());
        for (int part = 0; part < nodes.size(); part++) {
            parts.add(new RoutePlan.Part(
                    nodes.get(part),
                    request.encodeSubset(arguments[part], spec.keyStep()),
                    followUps.getOrDefault(part, List.of())));
        }
        return new RoutePlan(parts, spec.aggregation(), partOfKey, splitsBySlot() ? "slots" : "nodes");
    }

    private static RoutePlan.Part unsplitPart(Node node, Request request, List<Route.To> routes) {
        List<Route.FollowUp> followUps = new ArrayList<>();
        for (Route.To route : routes) {
            if (route.followUp() != null) {
                followUps.add(route.followUp());
            }
        }
        return new RoutePlan.Part(node, request.frame().retainedDuplicate(), followUps);
    }
}
