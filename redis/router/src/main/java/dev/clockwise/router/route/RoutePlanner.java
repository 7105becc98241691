package dev.clockwise.router.route;

import dev.clockwise.Node;
import dev.clockwise.Sharding;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.router.error.ErrorPrefix;
import dev.clockwise.router.error.Reason;
import dev.clockwise.router.error.Remedy;
import dev.clockwise.router.error.RouterError;
import dev.clockwise.router.fence.Fence;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.wire.command.CommandKind;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.command.KeyPositions;
import dev.clockwise.wire.command.Refusal;
import dev.clockwise.wire.command.ReplyAggregation;
import dev.clockwise.wire.command.RoutingMode;
import dev.clockwise.wire.resp.Request;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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

    /** The key positions of the current request. */
    private final KeyPositions keys = new KeyPositions(this::isUnshardedPattern);

    /** A reusable buffer, so that typical keys need no allocation. */
    private final byte[] scratch = new byte[4 << 10];

    /** Creates the planner of one table in one event loop. */
    public RoutePlanner(FleetLoop loop, RoutingTable table, KeyPolicy policy, MultiKeyRule rule) {
        this.loop = loop;
        this.table = table;
        this.policy = policy;
        this.rule = rule;
    }

    public final RoutingTable table() {
        return table;
    }

    /** The fast path: returns the owner of a single-key request, or null if the request needs a {@link #plan}. */
    public final @Nullable Node singleKeyOwner(CommandSpec spec, Request request) {
        int argument = spec.singleKeyIndex();
        if (argument == 0) {
            return null;
        }
        byte[] key = readKey(request, argument);
        Node owner = requireOwner(table.placement().owner(key, 0, request.length(argument)));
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
        } else if (!areInOneGroup(request, routes)) {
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
     * Returns the node for a command of a transaction.
     *
     * @param pinned the transaction's node so far, or null
     * @return {@code pinned} if the command has no key
     */
    public @Nullable Node transactionNode(
            CommandSpec spec, Request request, @Nullable Node pinned, List<byte[]> earlierKeys) {
        if (runsOnAnyNode(spec)) {
            return pinned;
        }
        List<Route.To> routes = routes(spec, request, KeyPolicy.Use.PINNED);
        if (routes.isEmpty() && !defaultsToUnshardedNode(spec)) {
            return pinned;
        }
        requireTogether(spec, request, routes, MultiKeyRule.SAME_NODE);
        Node node = routes.isEmpty() ? keylessNode(spec) : routes.get(0).node();
        if (pinned != null && !pinned.id().equals(node.id())) {
            throw CrossNodeErrors.inTransaction(
                    table,
                    spec,
                    pinned,
                    node,
                    Stream.concat(earlierKeys.stream().limit(1), keysOf(spec, request).stream()));
        }
        return node;
    }

    /** Plans one command of a split transaction, or returns null if any node can execute it. */
    public final @Nullable RoutePlan transactionPlan(CommandSpec spec, Request request) {
        List<Route.To> routes = routes(spec, request, KeyPolicy.Use.PINNED);
        return routes.isEmpty() ? null : plan(spec, request, routes, MultiKeyRule.SAME_NODE);
    }

    /** Called with the watched and queued keys of each transaction that is sent. */
    public void onTransaction(List<byte[]> transactionKeys) {}

    /** Returns whether a transaction may be split into one transaction for each node. */
    public boolean maySplitTransactions() {
        return true;
    }

    /**
     * Returns whether the command is a PUBLISH that any node can execute, because messages are broadcast to all nodes.
     */
    public final boolean runsOnAnyNode(CommandSpec spec) {
        return table.broadcastsMessages() && spec.name().equals("publish");
    }

    /**
     * Rejects a command that cannot share a transaction with {@code firstKey}, even if its keys are on the same node.
     * This implementation accepts every command.
     */
    public void requireCompatible(byte[] firstKey, CommandSpec spec, Request request) {}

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

    /** Returns the node for all keys of a transaction, or null if they are not on one node. */
    public @Nullable Node transactionNode(List<byte[]> transactionKeys) {
        List<Route.To> routes = new ArrayList<>(transactionKeys.size());
        for (byte[] key : transactionKeys) {
            routes.add(requireServed(
                    policy.route(table, requireOwner(table.placement().owner(key)), key, KeyPolicy.Use.PINNED)));
        }
        return areOnSameNode(routes) ? routes.get(0).node() : null;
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

    /** Returns whether the node with this id and address currently serves a key. */
    public final boolean serves(Node node, byte[] key, KeyPolicy.Use use) {
        return servesUnder(table, node, key, use);
    }

    /** Like {@link #serves}, under a later table. */
    public final boolean servesUnder(RoutingTable later, Node node, byte[] key, KeyPolicy.Use use) {
        return !ReservedKeys.contains(key)
                && Endpoint.of(servingNode(later, policy, key, use)).equals(Endpoint.of(node));
    }

    /** Returns the node that currently serves a key, or {@link Node#NONE}. Thread-safe. */
    public static Node servingNode(RoutingTable table, KeyPolicy policy, byte[] key, KeyPolicy.Use use) {
        Node owner = table.placement().owner(key);
        if (owner.isNone() || policy.isServedByOwner(table, owner, key, key.length)) {
            return owner;
        }
        return policy.route(table, owner, key, use) instanceof Route.To to ? to.node() : Node.NONE;
    }

    /** Returns the route that a command for a key would take. The table must have an active node. Thread-safe. */
    public static Route routeOf(RoutingTable table, KeyPolicy policy, byte[] key, KeyPolicy.Use use) {
        return policy.route(table, table.placement().owner(key), key, use);
    }

    /**
     * Returns the owner of a key or channel, or its primary under replication. The result depends only on the topology
     * document, so that all routers choose the same node.
     */
    public static Node ownerOf(RoutingTable table, byte[] name) {
        Membership membership = table.membership();
        return membership == null || membership.isHealthy()
                ? table.placement().owner(name)
                : ReplicaSet.threadLocal()
                        .load(membership, name)
                        .channelHolder()
                        .node();
    }

    /** Returns copies of a request's keys or channels. */
    public final List<byte[]> keysOf(CommandSpec spec, Request request) {
        findKeys(spec, request);
        List<byte[]> copies = new ArrayList<>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            copies.add(copyArgument(request, keys.argumentIndex(i)));
        }
        return copies;
    }

    /** Like {@link #keysOf}, but returns an empty list if the keys cannot be determined. */
    public final List<byte[]> knownKeysOf(CommandSpec spec, Request request) {
        try {
            return keysOf(spec, request);
        } catch (RefusedException unknown) {
            return List.of();
        }
    }

    /** Returns the node that currently serves a key's reads, or {@link Node#NONE}. */
    public final Node selectReadNode(byte[] key) {
        return servingNode(table, policy, key, KeyPolicy.Use.READ);
    }

    /** Returns whether the command runs on the unsharded node if it declares no keys. */
    public final boolean defaultsToUnshardedNode(CommandSpec spec) {
        return spec.isScript()
                && spec.routingMode() != RoutingMode.EVERY
                && table.topology().sharding().isPresent();
    }

    /** Returns the node for a command without keys. */
    public final Node keylessNode(CommandSpec spec) {
        return defaultsToUnshardedNode(spec)
                ? requireServed(routeOf(table, policy, Sharding.unshardedKey(), KeyPolicy.Use.PINNED))
                        .node()
                : anyNode();
    }

    private boolean isUnshardedPattern(byte[] key, String patternPrefix) {
        return !table.placement().isSharded(key, 0, key.length)
                && !table.placement().mayShard(patternPrefix);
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
                && (spec.name().startsWith("flush")
                        || table.oneNodePerServer().size() < table.serving().size());
    }

    /** Like {@link #allNodes}, for a command that must reach every key. */
    public List<Node> nodesWithAllKeys() {

        return allNodes();
    }

    protected final void findKeys(CommandSpec spec, Request request) {
        int unused = spec.routingMode() == RoutingMode.CHANNEL
                ? spec.findChannels(request, keys)
                : spec.findKeys(request, keys);
        String error = keys.error();
        if (error != null) {
            Refusal refusal = keys.refusal();
            throw new RefusedException(refusal == null ? RouterError.asInRedis(error) : RouterError.of(refusal));
        }
        Databases.parseTarget(table, spec, request); // rejects a MOVE or COPY to a database beyond the count
    }

    /** Returns the route of each key, hashing each key once. */
    protected final List<Route.To> routes(CommandSpec spec, Request request, KeyPolicy.Use use) {
        if (spec.routingMode() == RoutingMode.CHANNEL) {
            return List.of(new Route.To(requireOwner(channelNode(spec, request)), null));
        }
        findKeys(spec, request);
        if (keys.size() == 0 && spec.isScript()) {
            holdDuringCutover();
        }
        List<Route.To> routes = new ArrayList<>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            byte[] key = readKey(request, keys.argumentIndex(i));
            int length = request.length(keys.argumentIndex(i));
            Node owner = requireOwner(table.placement().owner(key, 0, length));
            routes.add(
                    policy.isServedByOwner(table, owner, key, length)
                            ? new Route.To(owner, null)
                            : requireServed(
                                    policy.route(table, owner, copyArgument(request, keys.argumentIndex(i)), use)));
        }
        return routes;
    }

    /**
     * Returns the node for a channel command. A PUBLISH to a keyspace notification channel goes to the key's owner,
     * because notifications from other nodes are filtered out.
     */
    public final Node channelNode(CommandSpec spec, Request request) {
        findKeys(spec, request);
        byte[] channel = copyArgument(request, keys.argumentIndex(0));
        byte[] key = spec.name().equals("publish")
                ? Notifications.keyOf(new String(channel, StandardCharsets.ISO_8859_1), () -> copyArgument(request, 2))
                : null;
        return ownerOf(table, key == null ? channel : key);
    }

    private static Route.To requireServed(Route route) {
        if (route instanceof Route.To to) {
            return to;
        }
        throw route instanceof Route.Refused refused ? new RefusedException(refused.error()) : new HeldException();
    }

    /** Returns an array that starts with the key and is valid until the next call. Rejects reserved keys. */
    protected final byte[] readKey(Request request, int argument) {
        int length = request.length(argument);
        byte[] key = length <= scratch.length ? scratch : new byte[length];
        request.frame().getBytes(request.start(argument), key, 0, length);
        if (ReservedKeys.contains(key, length)) {
            String name = new String(key, 0, length, StandardCharsets.US_ASCII);
            throw new RefusedException(ErrorPrefix.ERR
                    .error(
                            Reason.UNSUPPORTED,
                            "key '" + name + "' is reserved for "
                                    + (name.equals(Fence.KEY) ? "fencing outdated routers" : "the replication state"))
                    .withRemedy("choose another key"));
        }
        return key;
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
                        && (keyRule == MultiKeyRule.SAME_NODE || table.active().size() == 1 || haveSameTag(request)))) {
            throw CrossNodeErrors.inCommand(
                    table,
                    spec,
                    request,
                    keys,
                    routes.stream().map(Route.To::node).toList());
        }
    }

    private static boolean areOnSameNode(List<Route.To> routes) {
        for (Route.To route : routes) {
            if (!route.node().equals(routes.get(0).node())) {
                return false;
            }
        }
        return true;
    }

    private boolean haveSameTag(Request request) {
        byte[] first = table.placement().affinity(copyArgument(request, keys.argumentIndex(0)));
        return IntStream.range(1, keys.size())
                .allMatch(i ->
                        Arrays.equals(first, table.placement().affinity(copyArgument(request, keys.argumentIndex(i)))));
    }

    /** Returns whether the keys of the current request are in one {@link #group}. */
    protected boolean areInOneGroup(Request request, List<Route.To> routes) {
        return areOnSameNode(routes);
    }

    /** Returns the group of the current request's key at an index. A command such as MGET is split into one part for each group. */
    protected Object group(Request request, int keyIndex, Node node) {
        return node.id();
    }

    /** Returns the Redis Cluster slot of a key. */
    public static int slot(byte[] key) {
        return (int) PositionHash.REDIS_CLUSTER.positionAsLong(key, 0, key.length);
    }

    /** Returns the Redis Cluster slot of the current request's key at an index. */
    protected final int slot(Request request, int keyIndex) {
        int argument = keys.argumentIndex(keyIndex);
        return (int) PositionHash.REDIS_CLUSTER.positionAsLong(readKey(request, argument), 0, request.length(argument));
    }

    protected final boolean areInOneSlot(Request request, List<Route.To> routes) {
        for (int i = 1; i < routes.size(); i++) {
            if (slot(request, i) != slot(request, 0)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the plural noun for the groups in error messages. */
    protected String groupName() {
        return "nodes";
    }

    /** Returns the positions of the current request's keys. */
    protected final KeyPositions keys() {
        return keys;
    }

    /** Builds the same command for each group, with only that group's keys. */
    private RoutePlan split(CommandSpec spec, Request request, List<Route.To> routes) {
        Map<Object, Integer> partByGroup = new HashMap<>();
        int[] partOfKey = new int[routes.size()];
        int[] keyCounts = new int[routes.size()];
        List<Node> nodes = new ArrayList<>();
        Map<Integer, List<Route.FollowUp>> followUps = new HashMap<>();
        for (int key = 0; key < routes.size(); key++) {
            Route.To route = routes.get(key);
            Integer known = partByGroup.putIfAbsent(group(request, key, route.node()), nodes.size());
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
        return new RoutePlan(parts, spec.aggregation(), partOfKey, groupName());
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

    private static byte[] copyArgument(Request request, int argument) {
        return ByteBufUtil.getBytes(request.frame(), request.start(argument), request.length(argument));
    }
}
