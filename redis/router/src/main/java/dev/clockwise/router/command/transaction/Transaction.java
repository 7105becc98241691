package dev.clockwise.router.command.transaction;

import dev.clockwise.Node;
import dev.clockwise.Sharding;
import dev.clockwise.router.backend.Backend;
import dev.clockwise.router.backend.ClientContext;
import dev.clockwise.router.backend.Command;
import dev.clockwise.router.backend.DedicatedConnection;
import dev.clockwise.router.backend.QueuedCommand;
import dev.clockwise.router.backend.Redirect;
import dev.clockwise.router.backend.RedirectPolicy;
import dev.clockwise.router.backend.TransactionConnections;
import dev.clockwise.router.backend.TransactionPart;
import dev.clockwise.router.error.ErrorPrefix;
import dev.clockwise.router.error.Reason;
import dev.clockwise.router.error.Remedy;
import dev.clockwise.router.error.RouterError;
import dev.clockwise.router.route.Databases;
import dev.clockwise.router.route.HeldException;
import dev.clockwise.router.route.KeyPolicy;
import dev.clockwise.router.route.RefusedException;
import dev.clockwise.router.route.RoutePlan;
import dev.clockwise.router.route.RoutePlanner;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.command.RoutingMode;
import dev.clockwise.wire.reply.RespConversions;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.RespWriter;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A client's WATCH, MULTI and EXEC state. Confined to one event loop.
 *
 * <p>Commands are queued in the router and sent as one call at EXEC, usually on a shared connection and without pausing
 * the client. The transaction therefore goes to the node that owns its keys at that time, and a slow client cannot delay
 * resharding. Only WATCH keeps state on a node. A watched key that moves is treated as modified.
 */
public final class Transaction {
    /**
     * The minimum number of topology versions needed to move a key away and back: hold (the pause before a cutover),
     * cutover, copy, hold, cutover.
     */
    private static final int MIN_ROUND_TRIP_VERSIONS = 5;

    /** Approximate memory per stored key or command, excluding its bytes. */
    private static final int ENTRY_OVERHEAD_BYTES = 48;

    /** A larger transaction would delay the other users of a shared connection, and could fill the replication backlog. */
    private static final int MAX_SHARED_BYTES = 4 << 20;

    private static final byte[] OK = RespConversions.toArgument("+OK\r\n");
    private static final byte[] QUEUED = RespConversions.toArgument("+QUEUED\r\n");

    private static final RouterError ABORTED_ERROR =
            ErrorPrefix.EXECABORT.error("Transaction discarded because of previous errors.");
    private static final RouterError KEYS_SEPARATED_ERROR = ErrorPrefix.EXECABORT
            .error(
                    Reason.CROSS_NODE,
                    "Transaction discarded because its keys are no longer on one node: nothing was executed")
            .withRemedy("give them the same hash tag");

    private final ClientContext client;

    private List<QueuedCommand> queued = new ArrayList<>();

    /** All watched keys and the keys of all queued commands. */
    private List<byte[]> keys = new ArrayList<>();

    /** The positions in {@link #keys} of PUBLISH channels, which select a standalone node but no cluster slot. */
    private final BitSet channels = new BitSet(0);

    private long bytes;

    /** The node that owns {@link #keys}; null if there are no keys, or if the routing table has changed. */
    private @Nullable Node node;

    /** The connection on which WATCH was sent. */
    private @Nullable DedicatedConnection watchConnection;

    /** The latest topology version under which the watch was valid. */
    private long watchVersion;

    /** The database of the watched keys. */
    private int watchDatabase;

    /** The highest database that a queued MOVE or COPY names. */
    private int highestTargetDatabase;

    /** Whether the client is between MULTI and EXEC. */
    private boolean open;

    private boolean watching;

    /** Set when a queued command was rejected, which makes EXEC fail. */
    private boolean aborted;

    /** Set when the watch was invalidated, or a topology change separated the keys. EXEC then executes nothing. */
    private boolean keysMoved;

    /** Whether a transaction without WATCH may span several nodes. */
    private final boolean maySplit;

    /** Whether a queued command has a reply of unknown size. */
    private boolean returnsData;

    private final TransactionConnections connections;

    public Transaction(ClientContext client, boolean maySplit) {
        this.client = client;
        this.maySplit = maySplit;
        this.connections = new TransactionConnections(client);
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

    /** Returns whether the size of the reply to EXEC depends on stored data. */
    public boolean returnsData() {
        return returnsData;
    }

    /**
     * Returns whether EXEC needs dedicated connections, and so must run apart from the client's other commands. The error of
     * a script can leave stray bytes on a connection, and a scan cursor must be rewritten after a redirect.
     */
    public boolean needsDedicatedConnection(Backend backend) {
        for (QueuedCommand command : queued) {
            if (command.spec().isScript()
                    || (command.spec().routingMode() == RoutingMode.ELEMENT_SCAN
                            && backend.redirects().mayRetry())) {
                return true;
            }
        }
        return watching
                || bytes
                        > Math.min(
                                MAX_SHARED_BYTES,
                                client.session().loop().memory().backlogLimit());
    }

    /** Makes the next EXEC fail if a transaction is open. */
    public void markAborted() {
        aborted |= open;
    }

    public void onTableChanged(RoutePlanner planner) {
        node = null;
        connections.onTableChanged(planner);
        DedicatedConnection connection = watchConnection;
        if (connection == null) {
            return;
        }
        if (!isWatchInvalid(planner, connection)) {
            watchVersion = planner.table().version();
            connection.announceVersion();
        } else {
            keysMoved = true;
            unpin();
        }
    }

    /**
     * Returns whether a topology change has invalidated the watch: a key has moved, the mover has closed the
     * connection, or the router skipped enough versions for a key to have moved away and back.
     */
    private boolean isWatchInvalid(RoutePlanner planner, DedicatedConnection connection) {
        return planner.table().version() - watchVersion >= MIN_ROUND_TRIP_VERSIONS
                || !planner.table().hasDatabase(watchDatabase)
                || (planner.table().version() > watchVersion && connection.isClosed())
                || !keys.stream().allMatch(key -> planner.serves(connection.node(), key, KeyPolicy.Use.PINNED));
    }

    /** Handles a transaction command or queues a command. The caller keeps its reference to the request. */
    public void serve(Command command, Backend backend) {
        CommandSpec spec = command.spec();
        if (open) {
            switch (spec.name()) {
                case "multi" ->
                    command.pending().completeWithError(ErrorPrefix.ERR.error("MULTI calls can not be nested"));
                case "watch" ->
                    command.pending().completeWithError(ErrorPrefix.ERR.error("WATCH inside MULTI is not allowed"));
                case "exec" -> exec(command, backend);
                case "discard" -> cancel(command);
                default -> queue(command, backend);
            }
        } else {
            switch (spec.name()) {
                case "multi" -> {
                    open = true;
                    command.pending().complete(Unpooled.wrappedBuffer(OK));
                }
                case "watch" -> watch(command, backend);
                case "unwatch" -> cancel(command);
                default ->
                    command.pending()
                            .completeWithError(
                                    ErrorPrefix.ERR.error(spec.name().toUpperCase(Locale.ROOT) + " without MULTI"));
            }
        }
    }

    /** Treats the watched keys as modified if the node confirmed the watch, but its connection has closed since. */
    private void checkWatchConnection() {
        if (watchConnection != null && watchConnection.hasLostWatch()) {
            keysMoved = true;
            node = null;
            unpin();
        }
    }

    /** Checks that the transaction's databases still exist, and that its watch is in the selected one. */
    private void requireUsableDatabases(RoutePlanner planner) {
        int database = client.session().database();
        Databases.requireServed(planner.table(), Math.max(database, highestTargetDatabase));
        if (watching && watchDatabase != database) {
            String problem = "keys are watched in database " + watchDatabase + ", but database " + database
                    + " is selected: a transaction uses one database";
            throw new RefusedException(
                    ErrorPrefix.ERR.error(Reason.DATABASE, problem).withRemedy("send SELECT before WATCH"));
        }
    }

    private void watch(Command command, Backend backend) {
        RoutePlanner planner = backend.planner();
        requireUsableDatabases(planner);
        checkWatchConnection();
        Node target = resolveCommonNode(planner, command);
        if (target == null) {
            command.reply("OK");
            return;
        }
        DedicatedConnection connection =
                acquireDedicated(planner, target, planner.keysOf(command.spec(), command.request()));
        watchConnection = connection;
        recordKeys(planner, target, command);
        watching = true;
        watchDatabase = client.session().database();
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
        highestTargetDatabase = Math.max(
                highestTargetDatabase, Databases.parseTarget(planner.table(), command.spec(), command.request()));
        Node target = null;
        if (isSplittable(planner)) {
            requireRoutable(planner, command);
        } else {
            target = resolveCommonNode(planner, command);
        }
        backend.checkLimits(command);
        returnsData |= !command.spec().hasSmallReply(command.request());
        int firstKeyIndex = keys.size();
        recordKeys(planner, target, command);
        bytes += command.request().frame().readableBytes() + ENTRY_OVERHEAD_BYTES;
        if (client.session().reserveOrEvict(0)) {
            queued.add(QueuedCommand.of(
                    command.request().frame().retain(),
                    command.spec(),
                    keys.subList(firstKeyIndex, keys.size()),
                    command.script()));
            command.pending().complete(Unpooled.wrappedBuffer(QUEUED));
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

    /** Rejects commands that need several nodes, or that would change the state of the node connection. */
    private void requireAllowed(CommandSpec spec, Request request) {
        if (Databases.selectsAnother(spec, request, client.session().database())) {
            throw new RefusedException(ErrorPrefix.ERR
                    .error(Reason.UNSUPPORTED, "SELECT cannot change the database inside a transaction")
                    .withRemedy(Remedy.afterColon("send it before MULTI")));
        }
        if (!spec.isAllowedInTransaction()) {
            throw new RefusedException(ErrorPrefix.ERR.error(
                    Reason.UNSUPPORTED,
                    "command '" + spec.name()
                            + "' is not allowed in a transaction, which runs on a single node (routing of this command: "
                            + spec.routingMode().description() + ")"));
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
        return keysMoved ? null : planner.transactionNode(command.spec(), command.request(), before, keys);
    }

    private void recordKeys(RoutePlanner planner, @Nullable Node target, Command command) {
        node = target;
        if (planner.runsOnAnyNode(command.spec())) {
            return;
        }
        List<byte[]> declared = planner.keysOf(command.spec(), command.request());
        boolean usesUnshardedKeys = declared.isEmpty() && planner.defaultsToUnshardedNode(command.spec());
        for (byte[] key : usesUnshardedKeys ? List.of(Sharding.unshardedKey()) : declared) {
            if (command.spec().name().equals("publish")) {
                channels.set(keys.size());
            }
            keys.add(key);
            bytes += key.length + ENTRY_OVERHEAD_BYTES;
        }
    }

    /** Returns the watch's connection, or else a new one. Throws {@link HeldException} while that is being opened. */
    private DedicatedConnection acquireDedicated(RoutePlanner planner, Node target, List<byte[]> usedKeys) {
        if (watchConnection != null) {
            return watchConnection;
        }
        connections.awaitDedicated(planner, List.of(target), usedKeys);
        return Objects.requireNonNull(connections.take(target));
    }

    private void exec(Command command, Backend backend) {
        RoutePlanner planner = backend.planner();
        checkWatchConnection();

        try {
            requireUsableDatabases(planner);
            if (isSplittable(planner) && !aborted && !keys.isEmpty()) {
                node = planner.transactionNode(keys);
                if (node == null) {
                    sendSplit(command, backend);
                    return;
                }
            }
            Node target = aborted ? null : resolveNode(planner);
            if (aborted) {
                command.pending().completeWithError(ABORTED_ERROR);
            } else if (keysMoved && watching) {
                command.reply(RespWriter::nullArray);
            } else if (keysMoved) {
                command.pending().completeWithError(KEYS_SEPARATED_ERROR);
            } else if (target != null) {
                send(target, command, backend);
            } else if (queued.isEmpty()) {
                command.reply(out -> out.array(0));
            } else {
                planner.holdDuringCutover();
                send(keylessNode(planner), command, backend);
            }
        } catch (RefusedException refused) {
            command.pending().completeWithError(refused.error().discardingTransaction());
        }
        reset();
    }

    /** Sends each node its own transaction. Nothing is sent unless all of the nodes are reachable. */
    private void sendSplit(Command exec, Backend backend) {
        Node first = Objects.requireNonNull(backend.planner().transactionNode(keys.subList(0, 1)));
        SplitTransaction split = new SplitTransaction(client, backend.planner(), queued, first);
        if (needsDedicatedConnection(backend)) {
            connections.awaitDedicated(backend.planner(), split.nodes(), keys);
        } else {
            connections.awaitShared(split.nodes());
        }
        submit(exec, backend, split.toParts(exec, connections::take));
    }

    /** Returns a node for a transaction without keys. Messages to one channel use one node, which keeps them in order. */
    private Node keylessNode(RoutePlanner planner) {
        for (QueuedCommand command : queued) {
            if (planner.defaultsToUnshardedNode(command.spec())) { // queued before the topology had an unsharded node
                return planner.keylessNode(command.spec());
            }
            if (planner.runsOnAnyNode(command.spec())) {
                Request request = command.parseRequest();
                Node channelNode = planner.channelNode(command.spec(), request);
                request.release();
                return channelNode.isNone() ? planner.anyNode() : channelNode;
            }
        }
        return connections.anyNode(planner);
    }

    /** Sends the whole transaction to one node. */
    private void send(Node owner, Command exec, Backend backend) {
        ExecHandler handler;
        if (needsDedicatedConnection(backend)) {
            RedirectPolicy redirects = backend.redirects();
            DedicatedConnection connection = acquireDedicated(backend.planner(), redirects.target(exec, owner), keys);
            watchConnection = null;
            handler = new ExecHandler(exec, connection.node(), connection)
                    .followRedirects(redirects, watching || !redirects.mayRetry() ? null : retryAction(exec));
        } else {
            connections.awaitShared(List.of(owner));
            exec.transactionKeys(keys);
            handler = new ExecHandler(exec, owner, null);
        }
        submit(exec, backend, List.of(handler.toPart(queued)));
    }

    private List<byte[]> keysWithoutChannels() {
        return IntStream.range(0, keys.size())
                .filter(i -> !channels.get(i))
                .mapToObj(keys::get)
                .toList();
    }

    private void submit(Command exec, Backend backend, List<TransactionPart> parts) {
        backend.planner().onTransaction(channels.isEmpty() ? keys : keysWithoutChannels());
        reset();
        client.session().memory().update(); // from now on, the commands are charged to the node connections
        if (parts.get(0).connection() != null) {
            client.session().pauseUntilReplied();
        }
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
        if (watchConnection != null) {
            client.session().pauseUntilReplied();
        }
        unpin(() -> command.reply("OK"));
        reset();
    }

    /** Discards the queued commands and any watch. */
    public void reset() {
        unpin();
        connections.close();
        open = false;
        watching = false;
        aborted = false;
        returnsData = false;
        highestTargetDatabase = 0;
        keysMoved = false;
        node = null;
        queued = new ArrayList<>();
        channels.clear();
        keys = new ArrayList<>();
        bytes = 0;
    }

    private void unpin() {
        unpin(() -> {});
    }

    /** Cancels the watch on the node and releases the connection. */
    private void unpin(Runnable callback) {
        DedicatedConnection connection = watchConnection;
        watchConnection = null;
        if (connection == null) {
            callback.run();
        } else {
            connection.unwatch(callback);
        }
    }

    /** Applies the client's new RESP version to the connection that holds its watch. */
    public void switchProtocol(int protocol) {
        if (watchConnection != null) {
            watchConnection.switchProtocol(protocol);
        }
    }

    /** Releases all resources after the client has disconnected. */
    public void close() {
        connections.close();
        queued = new ArrayList<>();
        keys = new ArrayList<>();
        if (watchConnection != null) {
            watchConnection.abort();
        }
    }
}
