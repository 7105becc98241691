package dev.clockwise.router.command.transaction;

import dev.clockwise.Node;
import dev.clockwise.router.backend.Backend;
import dev.clockwise.router.backend.ClientContext;
import dev.clockwise.router.backend.Command;
import dev.clockwise.router.backend.DedicatedConnection;
import dev.clockwise.router.backend.QueuedCommand;
import dev.clockwise.router.backend.Redirect;
import dev.clockwise.router.backend.TransactionPart;
import dev.clockwise.router.fleet.Stages;
import dev.clockwise.router.route.HeldException;
import dev.clockwise.router.route.KeyPolicy;
import dev.clockwise.router.route.Plan;
import dev.clockwise.router.route.Planner;
import dev.clockwise.router.route.RefusedException;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.RespWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A client's WATCH, MULTI and EXEC. The commands wait here, and leave together at EXEC, on a borrowed connection. So a
 * transaction goes to the node that has its keys then, and a slow client cannot keep a move waiting. Only WATCH stays at a
 * node. A watched transaction whose keys move counts as touched. Used in one event loop.
 */
public final class Transaction {
    /** The fewest versions in which movers take a key away and back: holding, plain, copying, holding, plain. */
    private static final int THERE_AND_BACK = 5;

    /** About what remembering a key or a command costs beside its bytes. */
    private static final int OVERHEAD = 48;

    private final ClientContext client;

    private List<QueuedCommand> queued = new ArrayList<>();

    /** All keys that were watched or named. */
    private List<byte[]> keys = new ArrayList<>();

    private long bytes;

    /** The node of these keys; null if there are none, or if the table has changed. */
    private @Nullable Node node;

    /** The connection that watches, or that is being opened for WATCH or EXEC. */
    private @Nullable DedicatedConnection pinned;

    /** The latest version under which the watch was good. */
    private long version;

    /** Between MULTI and EXEC. */
    private boolean open;

    private boolean watching;

    /** A command was refused, so EXEC will be refused too. */
    private boolean spoiled;

    /** A change of the topology has ended the watch, or has parted the keys. EXEC does nothing. */
    private boolean moved;

    /** Whether it may have keys of several nodes while it watches none. */
    private final boolean maySplit;

    /** The connections that are being opened for the EXEC of a split transaction. */
    private final Map<Node, DedicatedConnection> opening = new LinkedHashMap<>();

    public Transaction(ClientContext client, boolean maySplit) {
        this.client = client;
        this.maySplit = maySplit;
    }

    public boolean isOpen() {
        return open;
    }

    public boolean isWatching() {
        return watching;
    }

    /** About how many bytes it holds. */
    public long bytes() {
        return bytes;
    }

    /** A command was refused, so an open transaction cannot be executed. */
    public void spoil() {
        spoiled |= open;
    }

    public void tableChanged(Planner planner) {
        closeOpening();
        node = null;
        DedicatedConnection to = pinned;
        if (to == null) {
            return;
        }
        if (watching && !isTouched(planner, to)) {
            version = planner.table().version();
            to.rename();
        } else {
            moved |= watching;
            unpin();
        }
    }

    /** Versions that this router has skipped may have moved a key away and back. A mover ends connections that are late. */
    private boolean isTouched(Planner planner, DedicatedConnection to) {
        return planner.table().version() - version >= THERE_AND_BACK
                || (planner.table().version() > version && to.isClosed())
                || !keys.stream().allMatch(key -> planner.serves(to.node(), key, KeyPolicy.Use.STAY));
    }

    /** Serves a request that belongs to the transaction. The request stays the caller's. */
    public void serve(Command command, Backend backend) {
        CommandSpec spec = command.spec();
        if (open) {
            switch (spec.name()) {
                case "multi" -> command.pending().error("ERR MULTI calls can not be nested");
                case "watch" -> command.pending().error("ERR WATCH inside MULTI is not allowed");
                case "exec" -> exec(command, backend);
                case "discard" -> cancel(command);
                default -> queue(command, backend);
            }
        } else {
            switch (spec.name()) {
                case "multi" -> {
                    open = true;
                    command.answer("OK");
                }
                case "watch" -> watch(command, backend);
                case "unwatch" -> cancel(command);
                default -> command.pending().error("ERR " + spec.name().toUpperCase(Locale.ROOT) + " without MULTI");
            }
        }
    }

    private void watch(Command command, Backend backend) {
        Planner planner = backend.planner();
        Node at = nodeWith(planner, command);
        if (at == null) {
            command.answer("OK");
            return;
        }
        DedicatedConnection to = connected(at);
        remember(planner, at, command);
        watching = true;
        version = planner.table().version();
        client.session().awaitReplies();
        to.watch(
                command,
                reply -> skipWatch(command, backend, backend.redirects().parse(reply), to.node()),
                failure -> skipWatch(command, backend, backend.redirects().after(failure, true), to.node()));
    }

    /** A redirected WATCH counts as touched. Returns false if the client must get the error. */
    private boolean skipWatch(Command command, Backend backend, @Nullable Redirect redirect, Node from) {
        if (redirect == null) {
            return false;
        }
        moved = true;
        node = null;
        unpin();
        return backend.redirects().scheduleClientRetry(client, redirect, from, () -> command.answer("OK"));
    }

    /** A command between MULTI and EXEC. */
    private void queue(Command command, Backend backend) {
        Planner planner = backend.planner();
        requireAllowed(command.spec(), command.request());
        Node at = null;
        if (splits(planner)) {
            requirePlan(planner, command);
        } else {
            at = nodeWith(planner, command);
        }
        backend.checkLimits(command);
        int known = keys.size();
        remember(planner, at, command);
        bytes += command.request().frame().readableBytes() + OVERHEAD;
        if (client.session().reserveOrEvict(0)) {
            queued.add(QueuedCommand.of(
                    command.request().frame().retain(), command.spec(), keys.subList(known, keys.size())));
            command.answer("QUEUED");
        }
    }

    private boolean splits(Planner planner) {
        return maySplit && !watching && planner.maySplitTransactions();
    }

    private void requirePlan(Planner planner, Command command) {
        Plan plan = planner.transactionPlan(command.spec(), command.request());
        if (plan != null) {
            plan.parts().forEach(part -> part.frame().release());
        }
    }

    /** A command must need only one node, and must not change the connection: other clients use it later. */
    private static void requireAllowed(CommandSpec spec, Request request) {
        if (spec.name().equals("select")) {
            Planner.requireDatabaseZero(request);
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
    private @Nullable Node node(Planner planner) {
        if (node == null && !moved && !keys.isEmpty()) {
            node = planner.transactionNode(keys);
            moved = node == null;
        }
        return node;
    }

    /** The same with the keys of one more command. */
    private @Nullable Node nodeWith(Planner planner, Command command) {
        if (!keys.isEmpty() && !planner.isAnywhere(command.spec())) {
            planner.requireCompatible(keys.get(0), command.spec(), command.request());
        }
        Node before = node(planner);
        return moved ? null : planner.transactionNode(command.spec(), command.request(), before);
    }

    private void remember(Planner planner, @Nullable Node at, Command command) {
        node = at;
        if (planner.isAnywhere(command.spec())) {
            return;
        }
        for (byte[] key : planner.keysOf(command.spec(), command.request())) {
            keys.add(key);
            bytes += key.length + OVERHEAD;
        }
    }

    /** Returns a connection that is ready or has failed. While it connects, the request is held, because its keys may move. */
    private DedicatedConnection connected(Node at) {
        if (pinned == null) {
            pinned = DedicatedConnection.borrow(client.session(), at);
        }
        DedicatedConnection to = pinned;
        holdWhileConnecting(List.of(to));
        return to;
    }

    private void holdWhileConnecting(Collection<DedicatedConnection> connections) {
        List<CompletableFuture<Void>> connecting = connections.stream()
                .filter(DedicatedConnection::isConnecting)
                .map(DedicatedConnection::connectNow)
                .toList();
        if (!connecting.isEmpty()) {
            CompletableFuture<?> unused = Stages.all(connecting)
                    .thenRunAsync(client::resume, client.session().loop().loop());
            throw new HeldException();
        }
    }

    private void exec(Command command, Backend backend) {
        Planner planner = backend.planner();
        try {
            if (splits(planner) && !spoiled && !keys.isEmpty()) {
                node = planner.transactionNode(keys);
                if (node == null) {
                    sendSplit(command, backend);
                    return;
                }
            }
            Node at = spoiled ? null : node(planner);
            if (spoiled) {
                command.pending().error(Exec.DISCARDED);
            } else if (moved && watching) {
                command.answer(RespWriter::nothingOfArray);
            } else if (moved) {
                command.pending()
                        .error("EXECABORT Transaction discarded because its keys are no longer at one node:"
                                + " nothing was done; give them the same hash tag");
            } else if (at != null) {
                send(connected(backend.redirects().target(command, at)), command, backend);
            } else if (queued.isEmpty()) {
                command.answer(out -> out.array(0));
            } else {
                planner.awaitSwitch();
                send(connected(planner.anyNode()), command, backend);
            }
        } catch (RefusedException refused) {
            command.pending().error(Exec.DISCARDED + " " + refused.error());
        }
        reset();
    }

    /** Sends each node its own transaction. Nothing is sent unless all of them can be reached. */
    private void sendSplit(Command exec, Backend backend) {
        Node first = Objects.requireNonNull(backend.planner().transactionNode(keys.subList(0, 1)));
        SplitTransaction split = new SplitTransaction(client, backend.planner(), queued, first);
        for (Node at : split.nodes()) {
            DedicatedConnection to =
                    opening.computeIfAbsent(at, absent -> DedicatedConnection.borrow(client.session(), at));
            if (to.isClosed()) {
                // The transaction fails there as it does at a single node.
                opening.remove(at);
                send(to, exec, backend);
                return;
            }
        }
        holdWhileConnecting(opening.values());
        submit(exec, backend, split.toParts(exec, at -> Objects.requireNonNull(opening.remove(at))));
    }

    private void closeOpening() {
        opening.values().forEach(DedicatedConnection::close);
        opening.clear();
    }

    /** Sends the whole transaction to one node. */
    private void send(DedicatedConnection to, Command exec, Backend backend) {
        Exec call = Exec.whole(
                exec, to, backend.redirects(), watching || !backend.redirects().mayRetry() ? null : restoring(exec));
        pinned = null;
        submit(exec, backend, List.of(call.toPart(queued)));
    }

    private void submit(Command exec, Backend backend, List<TransactionPart> parts) {
        reset();
        client.session().memory().count(); // from here on the connections hold the commands
        client.session().awaitReplies();
        backend.sendTransaction(exec, parts);
    }

    /** What opens this transaction again as it is now, and lets its EXEC be planned again. */
    private Runnable restoring(Command exec) {
        List<QueuedCommand> commands = queued;
        List<byte[]> named = keys;
        long size = bytes;
        return () -> {
            if (!exec.pending().isDropped()) {
                open = true;
                queued = commands;
                keys = named;
                bytes = size;
                exec.retryWith(Words.word("EXEC"));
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
    public void reset() {
        unpin();
        closeOpening();
        open = false;
        watching = false;
        spoiled = false;
        moved = false;
        node = null;
        queued = new ArrayList<>();
        keys = new ArrayList<>();
        bytes = 0;
    }

    private void unpin() {
        unpin(() -> {});
    }

    /** Ends the watch at the node, and gives the connection back. */
    private void unpin(Runnable then) {
        DedicatedConnection to = pinned;
        pinned = null;
        if (to != null && watching) {
            to.unwatch(then);
            return;
        }
        if (to != null) {
            to.close();
        }
        then.run();
    }

    /** The client speaks another version of RESP from now on. The node that watches for it must do so too. */
    public void speak(int protocol) {
        if (pinned != null) {
            pinned.switchProtocol(protocol);
        }
    }

    /** The client is gone. */
    public void close() {
        closeOpening();
        queued = new ArrayList<>();
        keys = new ArrayList<>();
        if (pinned != null) {
            pinned.abort();
        }
    }
}
