package dev.clockwise.router.route;

import dev.clockwise.Node;
import dev.clockwise.hash.HashedPart;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.router.fence.Fence;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.ReplicationOptions;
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
 * The one place that gives a key its node. The table says who owns the key, and the {@link KeyPolicy} says who serves it
 * now. A request that cannot be served gets a {@link RefusedException}, and one that must wait for a move gets a
 * {@link HeldException}. Used in one event loop.
 */
public final class Planner {
    /** What a client gets if no node owns a key. */
    public static final String NO_OWNER =
            "NODEDOWN no node has a weight above 0, so no key has an owner: give one a weight";

    private static final int[] UNCUT = {};

    private final FleetLoop loop;
    private final KeyPolicy policy;
    private final MultiKeyRule rule;

    /** Where the keys of the present request are. */
    private final KeyPositions keys = new KeyPositions();

    /** Room for one key, so that usual keys need no allocation. */
    private final byte[] scratch = new byte[4 << 10];

    /** The planner of one event loop. */
    public Planner(FleetLoop loop, KeyPolicy policy, MultiKeyRule rule) {
        this.loop = loop;
        this.policy = policy;
        this.rule = rule;
    }

    /** The common case: one key, and its owner serves. Returns that owner, or null if the request needs a {@link #plan}. */
    public @Nullable Node onlyOwner(RoutingTable table, CommandSpec spec, Request request) {
        int argument = spec.onlyKey();
        if (argument == 0) {
            return null;
        }
        byte[] key = key(request, argument);
        Node owner = require(table.placement().owner(key, 0, request.length(argument)));
        return policy.ownerServes(table, owner, key, request.length(argument)) ? owner : null;
    }

    /** Turns a request into parts. The request stays the caller's. */
    public Plan plan(RoutingTable table, CommandSpec spec, Request request) {
        return plan(table, spec, request, Node.NONE);
    }

    /** The same for a replicated read that {@code failed} has left unanswered. Its keys go to another copy if one exists. */
    public Plan plan(RoutingTable table, CommandSpec spec, Request request, Node failed) {
        if (spec.treatment() == Treatment.EVERY) {
            return new Plan(
                    everyNode(table).stream()
                            .map(node -> whole(node, request, List.of()))
                            .toList(),
                    spec.gather(),
                    UNCUT);
        }
        List<Route.To> routes = routes(
                table,
                spec,
                request,
                isCopied(table, spec) || spec.kind() != CommandKind.READ ? KeyPolicy.Use.WRITE : KeyPolicy.Use.READ);
        Membership membership = table.membership();
        for (int i = 0; membership != null && !failed.isNone() && i < routes.size(); i++) {
            if (routes.get(i).node().equals(failed)) {
                routes.set(
                        i,
                        new Route.To(
                                ReplicaPolicy.otherReader(membership, copy(request, keys.argument(i)), failed), null));
            }
        }
        if (spec.treatment() != Treatment.SPLIT) {
            requireTogether(table, spec, request, routes, rule);
        } else if (table.isCluster() ? !areInOneSlot(request) : !areAtOneNode(routes)) {
            return cut(table, spec, request, routes);
        }
        Node node = routes.isEmpty() ? anyNode() : routes.get(0).node();
        return new Plan(List.of(whole(node, request, routes)), Gather.NONE, UNCUT);
    }

    /** Whether a command's keys go from their primary to their replicas: it may write, or it is a quorum read. */
    public boolean isCopied(RoutingTable table, CommandSpec spec) {
        return table.membership() != null
                && spec.kind() != CommandKind.KEYLESS
                && (spec.kind() != CommandKind.READ
                        || (loop.options().replication().reads() == ReplicationOptions.Reads.QUORUM
                                && spec.treatment() != Treatment.ELEMENT_SCAN));
    }

    /** The node at which a blocking command waits. */
    public Node blockingNode(RoutingTable table, CommandSpec spec, Request request) {
        List<Route.To> routes = routes(table, spec, request, KeyPolicy.Use.STAY);
        requireTogether(table, spec, request, routes, rule);
        return routes.isEmpty() ? anyNode() : routes.get(0).node();
    }

    /**
     * The node for a command of a transaction.
     *
     * @param pinned the transaction's node so far; null if it has none
     * @return {@code pinned} if the command has no key
     */
    public @Nullable Node transactionNode(
            RoutingTable table, CommandSpec spec, Request request, @Nullable Node pinned) {
        if (isAnywhere(table, spec)) {
            return pinned;
        }
        List<Route.To> routes = routes(table, spec, request, KeyPolicy.Use.STAY);
        if (routes.isEmpty()) {
            return pinned;
        }
        requireTogether(table, spec, request, routes, MultiKeyRule.SAME_NODE);
        Node node = routes.get(0).node();
        if (pinned != null && !table.isCluster() && !pinned.id().equals(node.id())) {
            throw CrossNodeErrors.inTransaction(table, spec, pinned, node);
        }
        return node;
    }

    /** The parts of one command in a transaction that is split by node; null if any node can carry it out. */
    public @Nullable Plan transactionPlan(RoutingTable table, CommandSpec spec, Request request) {
        List<Route.To> routes = routes(table, spec, request, KeyPolicy.Use.STAY);
        if (routes.isEmpty()) {
            return null;
        }
        if (spec.treatment() == Treatment.SPLIT && !areAtOneNode(routes)) {
            return cut(table, spec, request, routes);
        }
        requireTogether(table, spec, request, routes, MultiKeyRule.SAME_NODE);
        return new Plan(List.of(whole(routes.get(0).node(), request, routes)), Gather.NONE, UNCUT);
    }

    /** Whether any node can carry out a command that names a channel. A cluster passes each message to all its nodes. */
    public static boolean isAnywhere(RoutingTable table, CommandSpec spec) {
        return table.isCluster() && spec.name().equals("publish");
    }

    /** Refuses a command of a transaction whose keys are not in the slot of its first key. Only a cluster needs that. */
    public void requireSlotOf(byte[] first, CommandSpec spec, Request request) {
        findKeys(spec, request);
        if (keys.size() > 0 && slot(request, 0) != slot(first)) {
            throw CrossNodeErrors.inTransaction(spec, slot(first), slot(request, 0));
        }
    }

    /** The slot of a key in a Redis Cluster. */
    public static int slot(byte[] key) {
        return slot(key, key.length);
    }

    private static int slot(byte[] key, int length) {
        return (int) PositionHash.REDIS_CLUSTER.positionAsLong(key, 0, length);
    }

    private int slot(Request request, int key) {
        return slot(key(request, keys.argument(key)), request.length(keys.argument(key)));
    }

    private boolean areInOneSlot(Request request) {
        for (int i = 1; i < keys.size(); i++) {
            if (slot(request, i) != slot(request, 0)) {
                return false;
            }
        }
        return true;
    }

    /** The node for all keys of a transaction, after the table has changed; null if they are no longer together. */
    public @Nullable Node transactionNode(RoutingTable table, List<byte[]> named) {
        List<Route.To> routes = new ArrayList<>(named.size());
        for (byte[] key : named) {
            routes.add(served(policy.route(table, require(table.placement().owner(key)), key, KeyPolicy.Use.STAY)));
        }
        return areAtOneNode(routes) ? routes.get(0).node() : null;
    }

    /** Lets a command that may touch any key wait during the switch. */
    public static void awaitSwitch(RoutingTable table) {
        if (table.isSwitching()) {
            throw table.isOverdue() ? new RefusedException(Holds.OVERDUE) : new HeldException();
        }
    }

    /** Whether this node, at this address, serves a key now. */
    public boolean serves(RoutingTable table, Node node, byte[] key, KeyPolicy.Use use) {
        return !ReservedKeys.has(key)
                && Endpoint.of(server(table, policy, key, use)).equals(Endpoint.of(node));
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
                : ReplicaPolicy.primary(membership, name);
    }

    /** Copies of a request's keys, or of its channels. */
    public List<byte[]> keysOf(CommandSpec spec, Request request) {
        findKeys(spec, request);
        List<byte[]> copies = new ArrayList<>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            copies.add(copy(request, keys.argument(i)));
        }
        return copies;
    }

    /** Like {@link #keysOf}; none if they cannot be known. */
    public List<byte[]> knownKeysOf(CommandSpec spec, Request request) {
        try {
            return keysOf(spec, request);
        } catch (RefusedException unknown) {
            return List.of();
        }
    }

    /** The node that serves a key's reads now; {@link Node#NONE} if none does. */
    public Node reader(RoutingTable table, byte[] key) {
        return server(table, policy, key, KeyPolicy.Use.READ);
    }

    /** A node for a command without keys. */
    public Node anyNode() {
        return require(loop.any());
    }

    /** All nodes that serve keys: at least one. */
    public static List<Node> everyNode(RoutingTable table) {
        if (table.active().isEmpty()) {
            throw new RefusedException(NO_OWNER);
        }
        Membership membership = table.membership();
        if (membership != null && (table.serving().isEmpty() || membership.isBehind())) {
            throw new RefusedException(
                    "TRYAGAIN this router knows no node that is in sync: nothing was done; see its log");
        }
        return table.serving();
    }

    /** Like {@link #everyNode}, for a command that must reach every key. */
    public static List<Node> nodesWithAllKeys(RoutingTable table) {
        Membership membership = table.membership();
        if (membership != null && membership.mayLackCopies()) {
            throw new RefusedException("TRYAGAIN some keys may have no in-sync copy, and this command needs all keys:"
                    + " nothing was done; see clockwise topology show");
        }
        return everyNode(table);
    }

    private void findKeys(CommandSpec spec, Request request) {
        int unused = spec.treatment() == Treatment.CHANNEL ? spec.channels(request, keys) : spec.keys(request, keys);
        String error = keys.error();
        if (error != null) {
            throw new RefusedException(error);
        }
    }

    /** The route of each key. Each is hashed once. */
    private List<Route.To> routes(RoutingTable table, CommandSpec spec, Request request, KeyPolicy.Use use) {
        if (spec.treatment() == Treatment.CHANNEL) {
            return List.of(new Route.To(require(channelNode(table, spec, request)), null));
        }
        findKeys(spec, request);
        if (keys.size() == 0 && spec.isScript()) {
            awaitSwitch(table);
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
    public Node channelNode(RoutingTable table, CommandSpec spec, Request request) {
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
    private byte[] key(Request request, int argument) {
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

    private void requireTogether(
            RoutingTable table, CommandSpec spec, Request request, List<Route.To> routes, MultiKeyRule by) {
        if (table.isCluster()) {
            if (routes.size() > 1 && !areInOneSlot(request)) {
                throw CrossNodeErrors.inSlots(spec, request, keys, key -> slot(request, key));
            }
        } else if (routes.size() > 1
                && !(areAtOneNode(routes)
                        && (by == MultiKeyRule.SAME_NODE
                                || table.active().size() == 1
                                || haveOneTag(table, request)))) {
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

    private boolean haveOneTag(RoutingTable table, Request request) {
        byte[] first = hashedPart(table, copy(request, keys.argument(0)));
        return IntStream.range(1, keys.size())
                .allMatch(i -> Arrays.equals(first, hashedPart(table, copy(request, keys.argument(i)))));
    }

    private static byte[] hashedPart(RoutingTable table, byte[] key) {
        if (!table.placement().hasPositions()) {
            return key;
        }
        HashedPart part = table.placement().keyHash().hashedPart(key, 0, key.length);
        return Arrays.copyOfRange(key, part.offset(), part.offset() + part.length());
    }

    /** For each node, the same command with only the keys that it serves. A cluster needs one for each slot. */
    private Plan cut(RoutingTable table, CommandSpec spec, Request request, List<Route.To> routes) {
        Map<Object, List<Integer>> keysOfNode = new LinkedHashMap<>();
        for (int key = 0; key < routes.size(); key++) {
            keysOfNode
                    .computeIfAbsent(
                            table.isCluster()
                                    ? slot(request, key)
                                    : routes.get(key).node().id(),
                            id -> new ArrayList<>())
                    .add(key);
        }
        List<Plan.Part> parts = new ArrayList<>();
        int[] partOfKey = new int[routes.size()];
        for (List<Integer> its : keysOfNode.values()) {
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
        return new Plan(parts, spec.gather(), partOfKey);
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
}
