package dev.clockwise.router.command.transaction;

import dev.clockwise.Node;
import dev.clockwise.router.backend.Backend;
import dev.clockwise.router.backend.ClientContext;
import dev.clockwise.router.backend.Command;
import dev.clockwise.router.backend.DedicatedConnection;
import dev.clockwise.router.backend.QueuedCommand;
import dev.clockwise.router.backend.Redirect;
import dev.clockwise.router.backend.TransactionPart;
import dev.clockwise.router.fleet.Futures;
import dev.clockwise.router.route.HeldException;
import dev.clockwise.router.route.KeyPolicy;
import dev.clockwise.router.route.RefusedException;
import dev.clockwise.router.route.RoutePlan;
import dev.clockwise.router.route.RoutePlanner;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.reply.RespConversions;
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
 * A client's WATCH, MULTI and EXEC state. Confined to one event loop.
 *
 * <p>Commands are queued in the router and sent together at EXEC, on a pooled connection. The transaction therefore
 * goes to the node that owns its keys at that time, and a slow client cannot delay resharding. Only WATCH keeps state
 * on a node. A watched key that moves is treated as modified.
 */
public final class Transaction {
    /**
     * The minimum number of topology versions needed to move a key away and back: hold (the pause before a cutover),
     * cutover, copy, hold, cutover.
     */
    private static final int MIN_ROUND_TRIP_VERSIONS = 5;

    /** Approximate memory per stored key or command, excluding its bytes. */
    private static final int ENTRY_OVERHEAD_BYTES = 48;

    private final ClientContext client;

    private List<QueuedCommand> queued = new ArrayList<>();

    /** All watched keys and the keys of all queued commands. */
    private List<byte[]> keys = new ArrayList<>();

    private long bytes;

    /** The node that owns {@link #keys}; null if there are no keys, or if the routing table has changed. */
    private @Nullable Node node;

    /** The connection on which WATCH was sent, or that is being opened for WATCH or EXEC. */
    private @Nullable DedicatedConnection pinnedConnection;

    /** The latest topology version under which the watch was valid. */
    private long watchVersion;

    /** Whether the client is between MULTI and EXEC. */
    private boolean open;

    private boolean watching;

    /** Set when a queued command was rejected, which makes EXEC fail. */
    private boolean aborted;

    /** Set when the watch was invalidated, or a topology change separated the keys. EXEC then executes nothing. */
    private boolean keysMoved;

    /** Whether a transaction without WATCH may span several nodes. */
    private final boolean maySplit;

    /** The connections that are being opened for the EXEC of a split transaction. */
    private final Map<Node, DedicatedConnection> openingConnections = new LinkedHashMap<>();

    /** The keys of the WATCH or EXEC that is waiting for its connections to open. */
    private List<byte[]> openingKeys = List.of();

    /** The topology version under which those connections were opened. */
    private long openingVersion;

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

    /** Returns the approximate memory in use. */
    public long bytes() {
        return bytes;
    }

    /** Makes the next EXEC fail if a transaction is open. */
    public void markAborted() {
        aborted |= open;
    }

    public void onTableChanged(RoutePlanner planner) {
        node = null;
        if (!watching && areOpeningConnectionsValid(planner)) {
            return; // reconnecting would restart the connect timeout at each change of any node's health
        }
        closeOpeningConnections();
        DedicatedConnection connection = pinnedConnection;
        if (connection == null) {
            return;
        }
        if (watching && !isWatchInvalid(planner, connection)) {
            watchVersion = planner.table().version();
            connection.announceVersion();
        } else {
            keysMoved |= watching;
            unpin();
        }
    }

    /** Returns whether the connections that are being opened still lead to the nodes that serve their keys. */
    private boolean areOpeningConnectionsValid(RoutePlanner planner) {
        Set<Node> nodes = pinnedConnection == null ? openingConnections.keySet() : Set.of(pinnedConnection.node());
        return planner.table().version() == openingVersion
                && openingKeys.stream()
                        .allMatch(key ->
                                nodes.stream().anyMatch(target -> planner.serves(target, key, KeyPolicy.Use.PINNED)));
    }

    /**
     * Returns whether a topology change has invalidated the watch: a key has moved, the mover has closed the
     * connection, or the router skipped enough versions for a key to have moved away and back.
     */
    private boolean isWatchInvalid(RoutePlanner planner, DedicatedConnection connection) {
        return planner.table().version() - watchVersion >= MIN_ROUND_TRIP_VERSIONS
                || (planner.table().version() > watchVersion && connection.isClosed())
                || !keys.stream().allMatch(key -> planner.serves(connection.node(), key, KeyPolicy.Use.PINNED));
    }

    /** Handles a transaction command or queues a command. The caller keeps its reference to the request. */
    public void serve(Command command, Backend backend) {
        CommandSpec spec = command.spec();
        if (open) {
            switch (spec.name()) {
                case "multi" -> command.pending().completeWithError("ERR MULTI calls can not be nested");
                case "watch" -> command.pending().completeWithError("ERR WATCH inside MULTI is not allowed");
                case "exec" -> exec(command, backend);
                case "discard" -> cancel(command);
                default -> queue(command, backend);
            }
        } else {
            switch (spec.name()) {
                case "multi" -> {
                    open = true;
                    command.reply("OK");
                }
                case "watch" -> watch(command, backend);
                case "unwatch" -> cancel(command);
                default ->
                    command.pending()
                            .completeWithError("ERR " + spec.name().toUpperCase(Locale.ROOT) + " without MULTI");
            }
        }
    }

    /** Treats the watched keys as modified if the node confirmed the watch, but its connection has closed since. */
    private void checkWatchConnection() {
        if (pinnedConnection != null && pinnedConnection.hasLostWatch()) {
            keysMoved = true;
            node = null;
            unpin();
        }
    }

    private void watch(Command command, Backend backend) {
        RoutePlanner planner = backend.planner();
        checkWatchConnection();
        Node target = resolveCommonNode(planner, command);
        if (target == null) {
            command.reply("OK");
            return;
        }
        openingKeys = planner.keysOf(command.spec(), command.request());
        openingVersion = planner.table().version();
        DedicatedConnection connection = acquireConnection(target);
        openingKeys = List.of();
        recordKeys(planner, target, command);
        watching = true;
        watchVersion = planner.table().version();
        client.session().pauseUntilReplied();
        connection.watch(
                command,
                reply -> handleWatchRedirect(
                        command, backend, backend.redirects().parse(reply), connection.node()),
                failure -> handleWatchRedirect(
                        command, backend, backend.redirects().fromFailure(failure, true), connection.node()));
    }

    /**
     * Treats a redirected WATCH as if the key were modified. Returns false if the client must receive the error
     * instead.
     */
    private boolean handleWatchRedirect(Command command, Backend backend, @Nullable Redirect redirect, Node from) {
        if (redirect == null) {
            return false;
        }
        keysMoved = true;
        node = null;
        unpin();
        return backend.redirects().scheduleClientRetry(client, redirect, from, () -> command.reply("OK"));
    }

    /** Queues a command between MULTI and EXEC. */
    private void queue(Command command, Backend backend) {
        RoutePlanner planner = backend.planner();
        requireAllowed(command.spec(), command.request());
        Node target = null;
        if (isSplittable(planner)) {
            requireRoutable(planner, command);
        } else {
            target = resolveCommonNode(planner, command);
        }
        backend.checkLimits(command);
        int firstKeyIndex = keys.size();
        recordKeys(planner, target, command);
        bytes += command.request().frame().readableBytes() + ENTRY_OVERHEAD_BYTES;
        if (client.session().reserveOrEvict(0)) {
            queued.add(QueuedCommand.of(
                    command.request().frame().retain(), command.spec(), keys.subList(firstKeyIndex, keys.size())));
            command.reply("QUEUED");
        }
    }

    private boolean isSplittable(RoutePlanner planner) {
        return maySplit && !watching && planner.maySplitTransactions();
    }

    private void requireRoutable(RoutePlanner planner, Command command) {
        RoutePlan plan = planner.transactionPlan(command.spec(), command.request());
        if (plan != null) {
            plan.parts().forEach(part -> part.frame().release());
        }
    }

    /** Rejects commands that need several nodes, or that would change the state of the pooled connection. */
    private static void requireAllowed(CommandSpec spec, Request request) {
        if (spec.name().equals("select")) {
            RoutePlanner.requireDatabaseZero(request);
        }
        boolean allowed = switch (spec.routingMode()) {
            case KEYED, ELEMENT_SCAN, SPLIT, ANY, CHANNEL, BLOCKING -> true;
            default -> Set.of("ping", "echo", "time", "select", "unwatch").contains(spec.name());
        };
        if (!allowed) {
            throw new RefusedException("ERR command '" + spec.name()
                    + "' is not allowed in a transaction, which runs on a single node (routing of this command: "
                    + spec.routingMode().description() + ")");
        }
    }

    /** Returns the node that owns the transaction's keys, or null if there are no keys or they have moved. */
    private @Nullable Node resolveNode(RoutePlanner planner) {
        if (node == null && !keysMoved && !keys.isEmpty()) {
            node = planner.transactionNode(keys);
            keysMoved = node == null;
        }
        return node;
    }

    /** Returns the node that owns both the transaction's keys and the keys of the given command. */
    private @Nullable Node resolveCommonNode(RoutePlanner planner, Command command) {
        if (!keys.isEmpty() && !planner.runsOnAnyNode(command.spec())) {
            planner.requireCompatible(keys.get(0), command.spec(), command.request());
        }
        Node before = resolveNode(planner);
        return keysMoved ? null : planner.transactionNode(command.spec(), command.request(), before);
    }

    private void recordKeys(RoutePlanner planner, @Nullable Node target, Command command) {
        node = target;
        if (planner.runsOnAnyNode(command.spec())) {
            return;
        }
        for (byte[] key : planner.keysOf(command.spec(), command.request())) {
            keys.add(key);
            bytes += key.length + ENTRY_OVERHEAD_BYTES;
        }
    }

    /**
     * Returns a connection that is ready or has failed. If the connection is still being opened, throws
     * {@link HeldException}, so that the command is routed again afterward; its keys may move in the meantime.
     */
    private DedicatedConnection acquireConnection(Node target) {
        if (pinnedConnection == null) {
            pinnedConnection = DedicatedConnection.borrow(client.session(), target);
        }
        DedicatedConnection connection = pinnedConnection;
        holdWhileConnecting(List.of(connection));
        return connection;
    }

    private void holdWhileConnecting(Collection<DedicatedConnection> connections) {
        List<CompletableFuture<Void>> connecting = connections.stream()
                .filter(DedicatedConnection::isConnecting)
                .map(DedicatedConnection::connectNow)
                .toList();
        if (!connecting.isEmpty()) {
            CompletableFuture<?> unused = Futures.allOf(connecting)
                    .thenRunAsync(client::resume, client.session().loop().eventLoop());
            throw new HeldException();
        }
    }

    private void exec(Command command, Backend backend) {
        RoutePlanner planner = backend.planner();
        checkWatchConnection();
        openingKeys = keys;
        openingVersion = planner.table().version();
        try {
            if (isSplittable(planner) && !aborted && !keys.isEmpty()) {
                node = planner.transactionNode(keys);
                if (node == null) {
                    sendSplit(command, backend);
                    return;
                }
            }
            Node target = aborted ? null : resolveNode(planner);
            if (aborted) {
                command.pending().completeWithError(ExecCall.DISCARDED_ERROR);
            } else if (keysMoved && watching) {
                command.reply(RespWriter::nullArray);
            } else if (keysMoved) {
                command.pending()
                        .completeWithError("EXECABORT Transaction discarded because its keys are no longer on one node:"
                                + " nothing was executed; give them the same hash tag");
            } else if (target != null) {
                send(acquireConnection(backend.redirects().target(command, target)), command, backend);
            } else if (queued.isEmpty()) {
                command.reply(out -> out.array(0));
            } else {
                planner.holdDuringCutover();
                send(acquireConnection(planner.anyNode()), command, backend);
            }
        } catch (RefusedException refused) {
            command.pending().completeWithError(ExecCall.DISCARDED_ERROR + " " + refused.error());
        }
        reset();
    }

    /** Sends each node its own transaction. Nothing is sent unless all of the nodes are reachable. */
    private void sendSplit(Command exec, Backend backend) {
        Node first = Objects.requireNonNull(backend.planner().transactionNode(keys.subList(0, 1)));
        SplitTransaction split = new SplitTransaction(client, backend.planner(), queued, first);
        for (Node target : split.nodes()) {
            DedicatedConnection connection = openingConnections.computeIfAbsent(
                    target, unused -> DedicatedConnection.borrow(client.session(), target));
            if (connection.isClosed()) {
                // Sending on the closed connection produces the same error as for a single-node transaction.
                openingConnections.remove(target);
                send(connection, exec, backend);
                return;
            }
        }
        holdWhileConnecting(openingConnections.values());
        submit(exec, backend, split.toParts(exec, target -> Objects.requireNonNull(openingConnections.remove(target))));
    }

    private void closeOpeningConnections() {
        openingConnections.values().forEach(DedicatedConnection::close);
        openingConnections.clear();
        openingKeys = List.of();
    }

    /** Sends the whole transaction to one node. */
    private void send(DedicatedConnection connection, Command exec, Backend backend) {
        ExecCall call = ExecCall.forSingleNode(
                exec,
                connection,
                backend.redirects(),
                watching || !backend.redirects().mayRetry() ? null : retryAction(exec));
        pinnedConnection = null;
        submit(exec, backend, List.of(call.toPart(queued)));
    }

    private void submit(Command exec, Backend backend, List<TransactionPart> parts) {
        backend.planner().onTransaction(keys);
        reset();
        client.session().memory().update(); // from now on, the commands are charged to the node connections
        client.session().pauseUntilReplied();
        backend.sendTransaction(exec, parts);
    }

    /** Returns an action that restores the current transaction state and retries its EXEC. */
    private Runnable retryAction(Command exec) {
        List<QueuedCommand> commands = queued;
        List<byte[]> savedKeys = keys;
        long size = bytes;
        return () -> {
            if (!exec.pending().isDropped()) {
                open = true;
                queued = commands;
                keys = savedKeys;
                bytes = size;
                exec.retryWith(RespConversions.toArgument("EXEC"));
            }
        };
    }

    /**
     * Handles DISCARD and UNWATCH. Replies after the connection is back in the pool, so that the client's next WATCH
     * can reuse it.
     */
    private void cancel(Command command) {
        client.session().pauseUntilReplied();
        unpin(() -> command.reply("OK"));
        reset();
    }

    /** Discards the queued commands and any watch. */
    public void reset() {
        unpin();
        closeOpeningConnections();
        open = false;
        watching = false;
        aborted = false;
        keysMoved = false;
        node = null;
        queued = new ArrayList<>();
        keys = new ArrayList<>();
        bytes = 0;
    }

    private void unpin() {
        unpin(() -> {});
    }

    /** Cancels the watch on the node and releases the connection. */
    private void unpin(Runnable callback) {
        DedicatedConnection connection = pinnedConnection;
        pinnedConnection = null;
        if (connection != null && watching) {
            connection.unwatch(callback);
            return;
        }
        if (connection != null) {
            connection.close();
        }
        callback.run();
    }

    /** Applies the client's new RESP version to the connection that holds its watch. */
    public void switchProtocol(int protocol) {
        if (pinnedConnection != null) {
            pinnedConnection.switchProtocol(protocol);
        }
    }

    /** Releases all resources after the client has disconnected. */
    public void close() {
        closeOpeningConnections();
        queued = new ArrayList<>();
        keys = new ArrayList<>();
        if (pinnedConnection != null) {
            pinnedConnection.abort();
        }
    }
}
