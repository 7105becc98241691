package dev.clockwise.router.redis;

import dev.clockwise.Node;
import dev.clockwise.router.client.RelayedCall;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.fleet.Stages;
import dev.clockwise.router.node.Call;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.InternalCommand;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.OwnCall;
import dev.clockwise.router.route.HeldException;
import dev.clockwise.router.route.KeyPolicy;
import dev.clockwise.router.route.Plan;
import dev.clockwise.router.route.Planner;
import dev.clockwise.router.route.Redirect;
import dev.clockwise.router.route.RefusedException;
import dev.clockwise.wire.command.CommandKind;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.RequestReader;
import dev.clockwise.wire.resp.RespWriter;
import dev.clockwise.wire.resp.Value;
import dev.clockwise.wire.resp.ValueParser;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client's WATCH, MULTI and EXEC. The commands wait here, and leave together at EXEC, on a borrowed connection. So a
 * transaction goes to the node that has its keys then, and a slow client cannot keep a move waiting. Only WATCH stays at a
 * node. A watched transaction whose keys move counts as touched. Used in one event loop.
 */
final class Transaction {
    /** The fewest versions in which movers take a key away and back: holding, plain, copying, holding, plain. */
    private static final int THERE_AND_BACK = 5;

    /** About what remembering a key or a command costs beside its bytes. */
    private static final int OVERHEAD = 48;

    private static final long MAX_RETRY_GAP_NANOS = TimeUnit.SECONDS.toNanos(5);

    record Queued(@SuppressWarnings("ArrayRecordComponent") byte[] frame, CommandSpec spec) {
        /** Parses the command again. The caller owns the result. */
        Request request() {
            List<Value> words = ((Value.Values) ValueParser.parse(Unpooled.wrappedBuffer(frame))).values();
            return RequestReader.request(
                    ByteBufAllocator.DEFAULT,
                    words.stream().map(word -> ((Value.Text) word).bytes()).toArray(byte[][]::new));
        }
    }

    private final RedisClient client;
    private final Planner planner;
    private final CommandExecutor executor;

    private List<Queued> queued = new ArrayList<>();

    /** All keys that were watched or named. */
    private List<byte[]> keys = new ArrayList<>();

    /** The keys that go to their replicas after EXEC, if the topology is replicated then. */
    private List<byte[]> written = new ArrayList<>();

    private long bytes;

    /** The node of these keys; null if there are none, or if the table has changed. */
    private @Nullable Node node;

    /** The connection that watches, or that is being opened for WATCH or EXEC. */
    private @Nullable NodeConnection pinned;

    /** The latest version under which the watch was good. */
    private long version;

    /** Between MULTI and EXEC. */
    private boolean open;

    private boolean watching;

    /** HELLO has changed the protocol of the connection, so nobody else can use it. */
    private boolean switched;

    /** A command was refused, so EXEC will be refused too. */
    private boolean spoiled;

    /** A change of the topology has ended the watch, or has parted the keys. EXEC does nothing. */
    private boolean moved;

    /** Whether it may have keys of several nodes while it watches none. */
    private final boolean maySplit;

    /** The connections that are being opened for the EXEC of a split transaction. */
    private final Map<Node, NodeConnection> opening = new LinkedHashMap<>();

    /** A cluster's refusals of this client's watched transactions since its last EXEC that ran. */
    Redirects.@Nullable Trail refusals;

    private long refusedAt;

    Transaction(RedisClient client, Planner planner, CommandExecutor executor, boolean maySplit) {
        this.maySplit = maySplit;
        this.client = client;
        this.planner = planner;
        this.executor = executor;
    }

    boolean isOpen() {
        return open;
    }

    boolean isWatching() {
        return watching;
    }

    /** The keys that its commands may write. */
    List<byte[]> writtenKeys() {
        return written;
    }

    /** About how many bytes it holds. */
    long bytes() {
        return bytes;
    }

    /** A command was refused, so an open transaction cannot be executed. */
    void spoil() {
        spoiled |= open;
    }

    void tableChanged(RoutingTable now) {
        closeOpening();
        node = null;
        NodeConnection to = pinned;
        if (to == null) {
            return;
        }
        if (watching && !isTouched(now, to)) {
            version = now.version();
            to.rename();
        } else {
            moved |= watching;
            unpin();
        }
    }

    /** Versions that this router has skipped may have moved a key away and back. A mover ends connections that are late. */
    private boolean isTouched(RoutingTable now, NodeConnection to) {
        return now.version() - version >= THERE_AND_BACK
                || (now.version() > version && to.isClosed())
                || !keys.stream().allMatch(key -> planner.serves(now, to.node(), key, KeyPolicy.Use.STAY));
    }

    /** Serves a request that belongs to the transaction. The request stays the caller's. */
    void serve(Command command, RoutingTable table) {
        CommandSpec spec = command.spec;
        if (open) {
            switch (spec.name()) {
                case "multi" -> command.pending.error("ERR MULTI calls can not be nested");
                case "watch" -> command.pending.error("ERR WATCH inside MULTI is not allowed");
                case "exec" -> exec(command, table);
                case "discard" -> cancel(command);
                default -> queue(command, table);
            }
        } else {
            switch (spec.name()) {
                case "multi" -> {
                    open = true;
                    command.answer("OK");
                }
                case "watch" -> watch(command, table);
                case "unwatch" -> cancel(command);
                default -> command.pending.error("ERR " + spec.name().toUpperCase(Locale.ROOT) + " without MULTI");
            }
        }
    }

    private void watch(Command command, RoutingTable table) {
        Node at = nodeWith(table, command);
        if (at == null) {
            command.answer("OK");
            return;
        }
        NodeConnection to = connected(at);
        remember(table, at, command);
        watching = true;
        version = table.version();
        client.session().awaitReplies();
        Call call = new RelayedCall(command.pending, command.request.frame().retainedDuplicate(), false) {
            @Override
            protected void answered(ByteBuf reply) {
                if (skipWatch(command, Redirect.in(reply), to)) {
                    reply.release();
                } else {
                    super.answered(reply);
                }
            }

            @Override
            protected void failed(Failure failure) {
                to.abort(); // EXEC must not be done without it
                if (!skipWatch(command, Redirect.after(failure, true), to)) {
                    super.failed(failure);
                }
            }
        };
        client.session().send(to, call.countedAs(CommandKind.KEYLESS));
    }

    /** A WATCH that a cluster has not carried out counts as touched. Returns false if the client must get the error. */
    private boolean skipWatch(Command command, @Nullable Redirect redirect, NodeConnection to) {
        if (redirect == null || executor.redirects == null) {
            return false;
        }
        moved = true;
        node = null;
        unpin();
        return letClientRetry(redirect, to.node(), () -> command.answer("OK"));
    }

    /**
     * Only the client can repeat a watched transaction. Schedules the reply that makes it do so, or returns false if its
     * consecutive attempts have used up the wait for a failover.
     */
    boolean letClientRetry(Redirect redirect, Node from, Runnable reply) {
        FleetLoop loop = client.session().loop();
        boolean consecutive =
                redirect.kind() == Redirect.Kind.DOWN && loop.nanoTime() - refusedAt < MAX_RETRY_GAP_NANOS;
        refusedAt = loop.nanoTime();
        refusals = Objects.requireNonNull(executor.redirects).follow(consecutive ? refusals : null, redirect, from);
        if (refusals != null) {
            loop.after(refusals.pauseNanos(), reply);
        }
        return refusals != null;
    }

    /** A command between MULTI and EXEC. */
    private void queue(Command command, RoutingTable table) {
        requireAllowed(command.spec, command.request);
        Node at = null;
        if (splits(table)) {
            requirePlan(table, command);
        } else {
            at = nodeWith(table, command);
        }
        List<byte[]> copied = executor.replicated.keys(table, command.spec, command.request);
        int known = keys.size();
        remember(table, at, command);
        boolean writes = command.spec.kind() != CommandKind.READ && command.spec.kind() != CommandKind.KEYLESS;
        if (writes || !copied.isEmpty()) {
            written.addAll(keys.subList(known, keys.size()));
        }
        bytes += command.request.frame().readableBytes() + OVERHEAD;
        if (client.session().reserveOrEvict(0)) {
            queued.add(new Queued(ByteBufUtil.getBytes(command.request.frame()), command.spec));
            command.answer("QUEUED");
        }
    }

    /** A cluster needs a transaction for each slot, and may redirect each. So none is split there. */
    private boolean splits(RoutingTable table) {
        return maySplit && !watching && !table.isCluster();
    }

    private void requirePlan(RoutingTable table, Command command) {
        Plan plan = planner.transactionPlan(table, command.spec, command.request);
        if (plan != null) {
            plan.parts().forEach(part -> part.frame().release());
        }
    }

    /** A command must need only one node, and must not change the connection: other clients use it later. */
    private static void requireAllowed(CommandSpec spec, Request request) {
        if (spec.name().equals("select")) {
            LocalCommands.requireDatabaseZero(request);
        }
        boolean allowed = switch (spec.treatment()) {
            case KEYED, ELEMENT_SCAN, SPLIT, ANY, CHANNEL, BLOCKING -> true;
            default -> Set.of("ping", "echo", "time", "select", "unwatch").contains(spec.name());
        };
        if (!allowed) {
            throw new RefusedException("ERR command '" + spec.name() + "' is refused in a transaction: "
                    + spec.treatment().words() + ", and a transaction has one node");
        }
    }

    /** The node of the keys so far; null if there are none, or if EXEC will do nothing. */
    private @Nullable Node node(RoutingTable table) {
        if (node == null && !moved && !keys.isEmpty()) {
            node = planner.transactionNode(table, keys);
            moved = node == null;
        }
        return node;
    }

    /** The same with the keys of one more command. */
    private @Nullable Node nodeWith(RoutingTable table, Command command) {
        if (table.isCluster() && !keys.isEmpty() && !Planner.isAnywhere(table, command.spec)) {
            planner.requireSlotOf(keys.get(0), command.spec, command.request);
        }
        Node before = node(table);
        return moved ? null : planner.transactionNode(table, command.spec, command.request, before);
    }

    private void remember(RoutingTable table, @Nullable Node at, Command command) {
        node = at;
        if (Planner.isAnywhere(table, command.spec)) {
            return;
        }
        for (byte[] key : planner.keysOf(command.spec, command.request)) {
            keys.add(key);
            bytes += key.length + OVERHEAD;
        }
    }

    /** A connection that is ready or has failed. While it is opened, the request waits here: its keys may move meanwhile. */
    private NodeConnection connected(Node at) {
        FleetLoop loop = client.session().loop();
        if (pinned == null) {
            pinned = loop.pool().borrow(at, client.session().protocol());
        }
        NodeConnection to = pinned;
        if (!to.isReady() && !to.isClosed()) {
            CompletableFuture<?> unused = to.connectNow().thenRunAsync(() -> executor.resume(client), loop.loop());
            throw new HeldException();
        }
        return to;
    }

    private void exec(Command command, RoutingTable table) {
        try {
            if (splits(table) && !spoiled && !keys.isEmpty()) {
                node = planner.transactionNode(table, keys);
                if (node == null) {
                    sendSplit(command, table);
                    return;
                }
            }
            Node at = spoiled ? null : node(table);
            if (spoiled) {
                command.pending.error(Exec.DISCARDED);
            } else if (moved && watching) {
                command.answer(RespWriter::nothingOfArray);
            } else if (moved) {
                command.pending.error("EXECABORT Transaction discarded because its keys are no longer at one node:"
                        + " nothing was done; give them the same hash tag");
            } else if (at != null) {
                send(connected(Redirects.node(command, table, at)), command, table);
            } else if (queued.isEmpty()) {
                command.answer(out -> out.array(0));
            } else {
                Planner.awaitSwitch(table);
                send(connected(planner.anyNode()), command, table);
            }
        } catch (RefusedException refused) {
            command.pending.error(Exec.DISCARDED + " " + refused.error());
        }
        reset();
    }

    /** Sends each node its own transaction. Nothing is sent unless all of them can be reached. */
    private void sendSplit(Command last, RoutingTable table) {
        Node first = Objects.requireNonNull(planner.transactionNode(table, keys.subList(0, 1)));
        SplitTransaction split = new SplitTransaction(client, planner, table, queued, first);
        FleetLoop loop = client.session().loop();
        List<CompletableFuture<?>> connecting = new ArrayList<>();
        for (Node at : split.parts.keySet()) {
            NodeConnection to = opening.computeIfAbsent(
                    at, absent -> loop.pool().borrow(at, client.session().protocol()));
            if (to.isClosed()) {
                // The transaction fails there as it does at a single node.
                opening.remove(at);
                send(to, last, table);
                return;
            }
            if (!to.isReady()) {
                connecting.add(to.connectNow());
            }
        }
        if (!connecting.isEmpty()) {
            CompletableFuture<?> unused =
                    Stages.all(connecting).thenRunAsync(() -> executor.resume(client), loop.loop());
            throw new HeldException();
        }
        Map<Node, NodeConnection> connections = new LinkedHashMap<>();
        split.parts.keySet().forEach(at -> connections.put(at, opening.remove(at)));
        ReplicatedWrites.DeferredCopies copies = executor.replicated.defer(client, last.pending, table);
        Map<Node, Consumer<ByteBuf>> takers = split.begin(last.pending, copies, connections);
        reset();
        client.session().memory().count();
        client.session().awaitReplies();
        split.parts.forEach((at, part) -> {
            Exec exec = new Exec(client, executor, Objects.requireNonNull(connections.get(at)), last, copies, true);
            exec.part = takers.get(at);
            exec.sendBehind(part.commands);
        });
    }

    private void closeOpening() {
        opening.values().forEach(NodeConnection::close);
        opening.clear();
    }

    /** Sends all from MULTI to EXEC. */
    private void send(NodeConnection to, Command last, RoutingTable table) {
        List<Queued> commands = queued;
        Exec exec = new Exec(
                client,
                executor,
                to,
                last,
                executor.replicated.defer(client, last.pending, table).add(to, written),
                !switched);
        if (executor.redirects != null && !watching) {
            exec.again = restoring(last);
        }
        pinned = null;
        reset();
        client.session().memory().count(); // from here on the connection holds the commands
        client.session().awaitReplies();
        for (int i = 0; executor.redirects != null && i < commands.size(); i++) {
            Queued each = commands.get(i);
            executor.redirects.scripts.loadAhead(to, each.spec(), Unpooled.wrappedBuffer(each.frame()));
        }
        Redirects.ask(last, table, to);
        exec.sendBehind(commands);
    }

    /** What opens this transaction again as it is now, and lets its EXEC be planned again. */
    private Runnable restoring(Command exec) {
        List<Queued> commands = queued;
        List<byte[]> named = keys;
        List<byte[]> changed = written;
        long size = bytes;
        return () -> {
            if (!exec.pending.isDropped()) {
                open = true;
                queued = commands;
                keys = named;
                written = changed;
                bytes = size;
                exec.request = RequestReader.request(ByteBufAllocator.DEFAULT, InternalCommand.bytes("EXEC"));
                executor.retry(exec);
                exec.request.release();
            }
        };
    }

    /** DISCARD or UNWATCH. The reply waits until the connection is back, so that the client's next WATCH can use it. */
    private void cancel(Command command) {
        client.session().awaitReplies();
        unpin(() -> command.answer("OK"));
        reset();
    }

    /** Nothing is open or watched any more, and what is still queued is not done. */
    void reset() {
        unpin();
        closeOpening();
        open = false;
        watching = false;
        spoiled = false;
        moved = false;
        switched = false;
        node = null;
        queued = new ArrayList<>();
        keys = new ArrayList<>();
        written = new ArrayList<>();
        bytes = 0;
    }

    private void unpin() {
        unpin(() -> {});
    }

    /** Ends the watch at the node, and gives the connection back. */
    private void unpin(Runnable then) {
        NodeConnection to = pinned;
        pinned = null;
        if (to != null && watching) {
            boolean reusable = !switched;
            to.send(new OwnCall(
                    InternalCommand.frame("UNWATCH"),
                    reply -> {
                        Exec.giveBack(client, to, reusable, reply);
                        then.run();
                    },
                    failure -> {
                        to.abort();
                        then.run();
                    }));
            to.rename();
            return;
        }
        if (to != null) {
            to.close();
        }
        then.run();
    }

    /** The client speaks another version of RESP from now on. The node that watches for it must do so too. */
    void speak(int protocol) {
        NodeConnection to = pinned;
        if (to != null) {
            switched = true;
            to.send(new OwnCall(
                    InternalCommand.frame("HELLO", Integer.toString(protocol)), reply -> {}, failure -> to.abort()));
        }
    }

    /** The client is gone. */
    void close() {
        closeOpening();
        queued = new ArrayList<>();
        keys = new ArrayList<>();
        written = new ArrayList<>();
        if (pinned != null) {
            pinned.abort();
        }
    }
}
