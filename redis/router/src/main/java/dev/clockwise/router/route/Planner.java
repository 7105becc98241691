package dev.clockwise.router.route;

import dev.clockwise.Node;
import dev.clockwise.hash.HashedPart;
import dev.clockwise.router.fence.Fence;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.ReplicaSet;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.wire.command.CommandKind;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.command.Gather;
import dev.clockwise.wire.command.KeyPositions;
import dev.clockwise.wire.command.Treatment;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.RespWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Groups the keys of a request and selects their nodes under one routing table. The table says who owns a key, and the
 * {@link KeyPolicy} says who serves it now. A request that cannot be served gets a {@link RefusedException}, and one that must
 * wait gets a {@link HeldException}.
 *
 * <p>This class has the rules for standalone servers. Other backends override those in which they differ. Not thread-safe.
 */
public class Planner {
    /** What a client gets if no node owns a key. */
    public static final String NO_OWNER =
            "NODEDOWN no node has a weight above 0, so no key has an owner: give one a weight";

    private final FleetLoop loop;
    private final RoutingTable table;
    private final KeyPolicy policy;
    private final MultiKeyRule rule;

    /** Where the keys of the present request are. */
    private final KeyPositions keys = new KeyPositions();

    /** Room for one key, so that usual keys need no allocation. */
    private final byte[] scratch = new byte[4 << 10];

    /** Creates the planner of one table in one event loop. */
    public Planner(FleetLoop loop, RoutingTable table, KeyPolicy policy, MultiKeyRule rule) {
        this.loop = loop;
        this.table = table;
        this.policy = policy;
        this.rule = rule;
    }

    public final RoutingTable table() {
        return table;
    }

    /** The common case: one key, and its owner serves. Returns that owner, or null if the request needs a {@link #plan}. */
    public final @Nullable Node onlyOwner(CommandSpec spec, Request request) {
        int argument = spec.onlyKey();
        if (argument == 0) {
            return null;
        }
        byte[] key = key(request, argument);
        Node owner = require(table.placement().owner(key, 0, request.length(argument)));
        return policy.ownerServes(table, owner, key, request.length(argument)) ? owner : null;
    }

    /** Splits a request into parts. The caller keeps its reference to the request. */
    public final Plan plan(CommandSpec spec, Request request) {
        if (spec.treatment() == Treatment.EVERY) {
            return new Plan(
                    everyNode().stream()
                            .map(node -> whole(node, request, List.of()))
                            .toList(),
                    spec.gather());
        }
        boolean plainRead = spec.kind() == CommandKind.READ && !needsConfirmation(spec);
        return plan(spec, request, routes(spec, request, plainRead ? KeyPolicy.Use.READ : KeyPolicy.Use.WRITE), rule);
    }

    /** Splits a request by the routes that {@link #routes} has just returned for it. */
    protected final Plan plan(CommandSpec spec, Request request, List<Route.To> routes, MultiKeyRule by) {
        if (spec.treatment() != Treatment.SPLIT) {
            requireTogether(spec, request, routes, by);
        } else if (!areInOneGroup(request, routes)) {
            return cut(spec, request, routes);
        }
        Node node = routes.isEmpty() ? anyNode() : routes.get(0).node();
        return new Plan(List.of(whole(node, request, routes)), Gather.NONE);
    }

    /** Returns whether other nodes must confirm the result of a command. Such a command is neither cached nor rerouted. */
    public boolean needsConfirmation(CommandSpec spec) {
        return false;
    }

    /** Returns whether a command that blocks at a node since an earlier version may stay there. */
    public boolean mayStayBlocked(Node node, List<byte[]> blockedKeys, long sentVersion) {
        // A move waits for each connection to take its new name, which a blocked connection cannot do.
        return !(table.isMoving() && sentVersion < table.version())
                && blockedKeys.stream().allMatch(key -> serves(node, key, KeyPolicy.Use.STAY));
    }

    /** The node at which a blocking command waits. */
    public final Node blockingNode(CommandSpec spec, Request request) {
        List<Route.To> routes = routes(spec, request, KeyPolicy.Use.STAY);
        requireTogether(spec, request, routes, rule);
        return routes.isEmpty() ? anyNode() : routes.get(0).node();
    }

    /**
     * The node for a command of a transaction.
     *
     * @param pinned the transaction's node so far; null if it has none
     * @return {@code pinned} if the command has no key
     */
    public @Nullable Node transactionNode(CommandSpec spec, Request request, @Nullable Node pinned) {
        if (isAnywhere(spec)) {
            return pinned;
        }
        List<Route.To> routes = routes(spec, request, KeyPolicy.Use.STAY);
        if (routes.isEmpty()) {
            return pinned;
        }
        requireTogether(spec, request, routes, MultiKeyRule.SAME_NODE);
        Node node = routes.get(0).node();
        if (pinned != null && !pinned.id().equals(node.id())) {
            throw CrossNodeErrors.inTransaction(table, spec, pinned, node);
        }
        return node;
    }

    /** The parts of one command in a transaction that is split by node; null if any node can carry it out. */
    public final @Nullable Plan transactionPlan(CommandSpec spec, Request request) {
        List<Route.To> routes = routes(spec, request, KeyPolicy.Use.STAY);
        return routes.isEmpty() ? null : plan(spec, request, routes, MultiKeyRule.SAME_NODE);
    }

    /** Returns whether a transaction may be split into one transaction for each node. */
    public boolean maySplitTransactions() {
        return true;
    }

    /** Returns whether every node delivers every published message, so that subscribers must choose one source. */
    public boolean broadcastsMessages() {
        return false;
    }

    /** Returns whether a node can still be the source of broadcast messages. */
    public boolean isMessageSource(Node node) {
        return table.has(Endpoint.of(node));
    }

    /** Returns whether any node can execute a command although it names a channel. */
    public final boolean isAnywhere(CommandSpec spec) {
        return broadcastsMessages() && spec.name().equals("publish");
    }

    /** Refuses a command that may not share a transaction with this key, even if both are at one node. */
    public void requireCompatible(byte[] firstKey, CommandSpec spec, Request request) {}

    /** Returns whether SCAN, KEYS and RANDOMKEY show a key that a node has. It may be left over from an earlier topology. */
    public boolean isListed(Node node, byte[] key) {
        return serves(node, key, KeyPolicy.Use.READ);
    }

    /** Returns a number that changes when scans must restart although the servers are the same. All routers agree on it. */
    public long cursorEpoch() {
        return table.topology().epoch();
    }

    /** The node for all keys of a transaction, after the table has changed; null if they are no longer together. */
    public @Nullable Node transactionNode(List<byte[]> named) {
        List<Route.To> routes = new ArrayList<>(named.size());
        for (byte[] key : named) {
            routes.add(served(policy.route(table, require(table.placement().owner(key)), key, KeyPolicy.Use.STAY)));
        }
        return areAtOneNode(routes) ? routes.get(0).node() : null;
    }

    /** Lets a command that may touch any key wait during the switch. */
    public final void awaitSwitch() {
        if (table.isSwitching()) {
            throw table.isOverdue() ? new RefusedException(Holds.OVERDUE) : new HeldException();
        }
    }

    /** Whether this node, at this address, serves a key now. */
    public final boolean serves(Node node, byte[] key, KeyPolicy.Use use) {
        return servesUnder(table, node, key, use);
    }

    /** Like {@link #serves}, under a later table. */
    public final boolean servesUnder(RoutingTable later, Node node, byte[] key, KeyPolicy.Use use) {
        return !ReservedKeys.has(key)
                && Endpoint.of(server(later, policy, key, use)).equals(Endpoint.of(node));
    }

    /** The node that serves a key now; {@link Node#NONE} if none does. Thread-safe. */
    public static Node server(RoutingTable table, KeyPolicy policy, byte[] key, KeyPolicy.Use use) {
        Node owner = table.placement().owner(key);
        if (owner.isNone() || policy.ownerServes(table, owner, key, key.length)) {
            return owner;
        }
        return policy.route(table, owner, key, use) instanceof Route.To to ? to.node() : Node.NONE;
    }

    /** The owner of a key or a channel, or its primary. It follows from the document alone, because the clients of all routers must meet there. */
    public static Node ownerOf(RoutingTable table, byte[] name) {
        Membership membership = table.membership();
        return membership == null || membership.isCalm()
                ? table.placement().owner(name)
                : ReplicaSet.threadLocal()
                        .load(membership, name)
                        .channelHolder()
                        .node();
    }

    /** Copies of a request's keys, or of its channels. */
    public final List<byte[]> keysOf(CommandSpec spec, Request request) {
        findKeys(spec, request);
        List<byte[]> copies = new ArrayList<>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            copies.add(copy(request, keys.argument(i)));
        }
        return copies;
    }

    /** Like {@link #keysOf}; none if they cannot be known. */
    public final List<byte[]> knownKeysOf(CommandSpec spec, Request request) {
        try {
            return keysOf(spec, request);
        } catch (RefusedException unknown) {
            return List.of();
        }
    }

    /** The node that serves a key's reads now; {@link Node#NONE} if none does. */
    public final Node reader(byte[] key) {
        return server(table, policy, key, KeyPolicy.Use.READ);
    }

    /** A node for a command without keys. */
    public final Node anyNode() {
        return require(loop.any());
    }

    /** All nodes that serve keys: at least one. */
    public List<Node> everyNode() {
        if (table.active().isEmpty()) {
            throw new RefusedException(NO_OWNER);
        }

        return table.serving();
    }

    /** Like {@link #everyNode}, for a command that must reach every key. */
    public List<Node> nodesWithAllKeys() {

        return everyNode();
    }

    protected final void findKeys(CommandSpec spec, Request request) {
        int unused = spec.treatment() == Treatment.CHANNEL ? spec.channels(request, keys) : spec.keys(request, keys);
        String error = keys.error();
        if (error != null) {
            throw new RefusedException(error);
        }
    }

    /** The route of each key. Each is hashed once. */
    protected final List<Route.To> routes(CommandSpec spec, Request request, KeyPolicy.Use use) {
        if (spec.treatment() == Treatment.CHANNEL) {
            return List.of(new Route.To(require(channelNode(spec, request)), null));
        }
        findKeys(spec, request);
        if (keys.size() == 0 && spec.isScript()) {
            awaitSwitch();
        }
        List<Route.To> routes = new ArrayList<>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            byte[] key = key(request, keys.argument(i));
            int length = request.length(keys.argument(i));
            Node owner = require(table.placement().owner(key, 0, length));
            routes.add(
                    policy.ownerServes(table, owner, key, length)
                            ? new Route.To(owner, null)
                            : served(policy.route(table, owner, copy(request, keys.argument(i)), use)));
        }
        return routes;
    }

    /** The node of a command on a channel. A notification goes to its key's owner, because subscribers hear no other node. */
    public final Node channelNode(CommandSpec spec, Request request) {
        findKeys(spec, request);
        byte[] channel = copy(request, keys.argument(0));
        byte[] key = spec.name().equals("publish")
                ? Notifications.keyOf(new String(channel, StandardCharsets.ISO_8859_1), () -> copy(request, 2))
                : null;
        return ownerOf(table, key == null ? channel : key);
    }

    private static Route.To served(Route route) {
        if (route instanceof Route.To to) {
            return to;
        }
        throw route instanceof Route.Refused refused ? new RefusedException(refused.error()) : new HeldException();
    }

    /** An array that begins with the key. It is valid until the next call. */
    protected final byte[] key(Request request, int argument) {
        int length = request.length(argument);
        byte[] key = length <= scratch.length ? scratch : new byte[length];
        request.frame().getBytes(request.start(argument), key, 0, length);
        if (ReservedKeys.has(key, length)) {
            String name = new String(key, 0, length, StandardCharsets.US_ASCII);
            throw new RefusedException("ERR key '" + name + "' is reserved: nodes keep there "
                    + (name.equals(Fence.KEY) ? "which routers they let in" : "the state of replication")
                    + "; choose another key");
        }
        return key;
    }

    private static Node require(Node node) {
        if (node.isNone()) {
            throw new RefusedException(NO_OWNER);
        }
        return node;
    }

    /** Refuses a request whose keys may not be used in one command. */
    protected void requireTogether(CommandSpec spec, Request request, List<Route.To> routes, MultiKeyRule by) {
        if (routes.size() > 1
                && !(areAtOneNode(routes)
                        && (by == MultiKeyRule.SAME_NODE || table.active().size() == 1 || haveOneTag(request)))) {
            throw CrossNodeErrors.inCommand(
                    table,
                    spec,
                    request,
                    keys,
                    routes.stream().map(Route.To::node).toList());
        }
    }

    private static boolean areAtOneNode(List<Route.To> routes) {
        for (Route.To route : routes) {
            if (!route.node().equals(routes.get(0).node())) {
                return false;
            }
        }
        return true;
    }

    private boolean haveOneTag(Request request) {
        byte[] first = hashedPart(copy(request, keys.argument(0)));
        return IntStream.range(1, keys.size())
                .allMatch(i -> Arrays.equals(first, hashedPart(copy(request, keys.argument(i)))));
    }

    private byte[] hashedPart(byte[] key) {
        if (!table.placement().hasPositions()) {
            return key;
        }
        HashedPart part = table.placement().keyHash().hashedPart(key, 0, key.length);
        return Arrays.copyOfRange(key, part.offset(), part.offset() + part.length());
    }

    /** Returns whether the keys of the current request are in one {@link #group}. */
    protected boolean areInOneGroup(Request request, List<Route.To> routes) {
        return areAtOneNode(routes);
    }

    /** Returns the group of the current request's key at an index. A command such as MGET is split into one part for each group. */
    protected Object group(Request request, int key, Node node) {
        return node.id();
    }

    /** Returns what errors call the groups, in the plural. */
    protected String groupName() {
        return "nodes";
    }

    /** Returns the positions of the current request's keys. */
    protected final KeyPositions keys() {
        return keys;
    }

    /** Builds the same command for each group, with only that group's keys. */
    private Plan cut(CommandSpec spec, Request request, List<Route.To> routes) {
        Map<Object, List<Integer>> keysByGroup = new LinkedHashMap<>();
        for (int key = 0; key < routes.size(); key++) {
            keysByGroup
                    .computeIfAbsent(group(request, key, routes.get(key).node()), id -> new ArrayList<>())
                    .add(key);
        }
        List<Plan.Part> parts = new ArrayList<>();
        int[] partOfKey = new int[routes.size()];
        for (List<Integer> its : keysByGroup.values()) {
            List<Route.To> itsRoutes = new ArrayList<>(its.size());
            ByteBuf frame = ByteBufAllocator.DEFAULT.ioBuffer(32 + 64 * its.size());
            RespWriter out = new RespWriter(frame, RespWriter.RESP2)
                    .array(1 + spec.step() * its.size())
                    .blob(request.argument(0));
            for (int key : its) {
                partOfKey[key] = parts.size();
                itsRoutes.add(routes.get(key));
                for (int i = 0; i < spec.step(); i++) {
                    out.blob(request.argument(keys.argument(key) + i));
                }
            }
            parts.add(part(itsRoutes.get(0).node(), frame, itsRoutes));
        }
        return new Plan(parts, spec.gather(), partOfKey, groupName());
    }

    private static Plan.Part whole(Node node, Request request, List<Route.To> routes) {
        return part(node, request.frame().retainedDuplicate(), routes);
    }

    private static Plan.Part part(Node node, ByteBuf frame, List<Route.To> routes) {
        List<Route.FollowUp> followUps = new ArrayList<>();
        for (Route.To route : routes) {
            if (route.followUp() != null) {
                followUps.add(route.followUp());
            }
        }
        return new Plan.Part(node, frame, followUps);
    }

    private static byte[] copy(Request request, int argument) {
        return ByteBufUtil.getBytes(request.frame(), request.start(argument), request.length(argument));
    }

    /** Refuses SELECT of any database other than 0. */
    public static void requireDatabaseZero(Request select) {
        if (!select.is(1, "0")) {
            throw new RefusedException(
                    "ERR SELECT is allowed for database 0 only: the router's nodes have one keyspace; use /0 and a key prefix");
        }
    }
}
