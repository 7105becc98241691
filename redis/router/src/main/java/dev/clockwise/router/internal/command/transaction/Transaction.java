package dev.clockwise.router.internal.command.transaction;

import dev.clockwise.Node;
import dev.clockwise.router.internal.backend.Backend;
import dev.clockwise.router.internal.backend.ClientContext;
import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.backend.DedicatedConnection;
import dev.clockwise.router.internal.backend.QueuedCommand;
import dev.clockwise.router.internal.backend.Redirect;
import dev.clockwise.router.internal.backend.RedirectPolicy;
import dev.clockwise.router.internal.backend.TransactionConnections;
import dev.clockwise.router.internal.backend.TransactionPart;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.Reason;
import dev.clockwise.router.internal.error.Remedy;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.route.Databases;
import dev.clockwise.router.internal.route.HeldException;
import dev.clockwise.router.internal.route.RefusedException;
import dev.clockwise.router.internal.route.RoutePlan;
import dev.clockwise.router.internal.route.RoutePlanner;
import dev.clockwise.router.internal.route.TransactionKind;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.RoutingMode;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.internal.resp.Request;
import dev.clockwise.wire.internal.resp.RespWriter;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A client's WATCH, MULTI and EXEC state. Confined to one event loop.
 *
 * <p>Commands are queued in the router and sent as one call at EXEC, usually on a shared connection and without
 * suspending the client. The transaction therefore goes to the node that owns its keys at that time, and a slow client
 * cannot delay resharding. Only WATCH keeps state on a node. A watched key that moves is treated as modified.
 */
public final class Transaction {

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

    private final Watch watch = new Watch();
    private TransactionBody body = new TransactionBody();

    /** The node that owns the keys; null if there are no keys, or if the routing table has changed. */
    private @Nullable Node node;

    /** Whether the client is between MULTI and EXEC. */
    private boolean open;

    /** Set when a queued command was rejected, which makes EXEC fail. */
    private boolean aborted;

    /** Set when the watch was invalidated, or a topology change separated the keys. EXEC then executes nothing. */
    private boolean keysMoved;

    /** Whether a transaction without WATCH may span several nodes. */
    private final boolean maySplit;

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
        return watch.isActive();
    }

    /** Returns the watched and queued keys and channels. */
    public List<byte[]> keys() {
        return body.keys();
    }

    /** Returns the approximate memory in use. */
    public long bytes() {
        return body.bytes();
    }

    /**
     * Returns whether EXEC needs dedicated connections, and so must run apart from the client's other commands. The error of
     * a script can leave stray bytes on a connection, and a scan cursor must be rewritten after a redirect.
     */
    public boolean needsDedicatedConnection(Backend backend) {
        for (QueuedCommand command : body.commands()) {
            if (command.spec().isScript()
                    || (command.spec().routingMode() == RoutingMode.ELEMENT_SCAN
                            && backend.redirects().mayRetry())) {
                return true;
            }
        }
        return watch.isActive()
                || body.bytes()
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
        if (!watch.tryRenew(planner, body.keys())) {
            invalidateWatch();
        }
    }

    /** Treats the watched keys as modified. */
    private void invalidateWatch() {
        keysMoved = true;
        node = null;
        watch.releaseConnection(() -> {});
    }

    /** Handles a transaction command or queues a command. The caller keeps its reference to the request. */
    public void serve(Command command, Backend backend) {
        CommandSpec spec = command.spec();
        if (open) {
            switch (spec.id()) {
                case MULTI ->
                    command.pending().completeWithError(ErrorPrefix.ERR.error("MULTI calls can not be nested"));
                case WATCH ->
                    command.pending().completeWithError(ErrorPrefix.ERR.error("WATCH inside MULTI is not allowed"));
                case EXEC -> exec(command, backend);
                case DISCARD -> cancel(command, backend);
                default -> queue(command, backend);
            }
        } else {
            switch (spec.id()) {
                case MULTI -> {
                    open = true;
                    command.pending().complete(Unpooled.wrappedBuffer(OK));
                }
                case WATCH -> watch(command, backend);
                case UNWATCH -> cancel(command, backend);
                default ->
                    command.pending()
                            .completeWithError(
                                    ErrorPrefix.ERR.error(spec.name().toUpperCase(Locale.ROOT) + " without MULTI"));
            }
        }
    }

    /** Checks that the transaction's databases still exist, and that its watch is in the selected one. */
    private void requireUsableDatabases(RoutePlanner planner) {
        int database = client.session().database();
        Databases.requireServed(planner.table(), Math.max(database, body.highestTargetDatabase()));
        watch.requireDatabase(database);
    }

    private void watch(Command command, Backend backend) {
        RoutePlanner planner = backend.planner();
        requireUsableDatabases(planner);
        if (watch.isLost()) {
            invalidateWatch();
        }
        Node target = resolveCommonNode(planner, command);
        if (target == null) {
            command.reply("OK");
            return;
        }
        List<byte[]> watched = planner.keys().copyAll(command.spec(), command.request());
        DedicatedConnection connection = acquireDedicated(planner, target, watched);
        node = target;
        body.addKeys(watched);
        watch.start(connection, planner.table().version(), client.session().database());
        client.session().suspendUntilReplied();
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
        invalidateWatch();
        return backend.redirects().scheduleClientRetry(client, redirect, from, () -> command.reply("OK"));
    }

    /** Queues a command between MULTI and EXEC. */
    private void queue(Command command, Backend backend) {
        RoutePlanner planner = backend.planner();
        requireAllowed(command.spec(), command.request());
        int targetDatabase = Databases.parseTarget(planner.table(), command.spec(), command.request());
        Node target = null;
        if (isSplittable(planner)) {
            requireRoutable(planner, command);
        } else {
            target = resolveCommonNode(planner, command);
        }
        backend.checkLimits(command);
        node = target;
        if (body.tryAdd(command, planner.transactions().keysOf(command.spec(), command.request()), targetDatabase)) {
            command.pending().complete(Unpooled.wrappedBuffer(QUEUED));
        }
    }

    private boolean isSplittable(RoutePlanner planner) {
        return maySplit && !watch.isActive() && planner.transactions().maySplit();
    }

    private void requireRoutable(RoutePlanner planner, Command command) {
        RoutePlan plan = planner.transactions().planPart(command.spec(), command.request());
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
        if (node == null && !keysMoved && !body.keys().isEmpty()) {
            node = planner.transactions().nodeOf(body.keys());
            keysMoved = node == null;
        }
        return node;
    }

    /** Returns the node that owns both the transaction's keys and the keys of the given command. */
    private @Nullable Node resolveCommonNode(RoutePlanner planner, Command command) {
        if (!body.keys().isEmpty()) {
            planner.transactions().requireCompatible(body.keys().get(0), command.spec(), command.request());
        }
        Node before = resolveNode(planner);
        return keysMoved ? null : planner.transactions().nodeOf(command.spec(), command.request(), before, body.keys());
    }

    /** Returns the watch's connection, or else a new one. Throws {@link HeldException} while that is being opened. */
    private DedicatedConnection acquireDedicated(RoutePlanner planner, Node target, List<byte[]> usedKeys) {
        DedicatedConnection watchConnection = watch.connection();
        if (watchConnection != null) {
            return watchConnection;
        }
        connections.awaitDedicated(planner, List.of(target), usedKeys);
        return Objects.requireNonNull(connections.take(target));
    }

    private void exec(Command command, Backend backend) {
        RoutePlanner planner = backend.planner();
        if (watch.isLost()) {
            invalidateWatch();
        }

        try {
            requireUsableDatabases(planner);
            if (planner.mustHoldScripts()
                    && body.commands().stream().anyMatch(queued -> queued.spec().runsScript())) {
                planner.holdDuringCutover();
            }
            if (isSplittable(planner) && !aborted && !body.keys().isEmpty()) {
                node = planner.transactions().nodeOf(body.keys());
                if (node == null) {
                    sendSplit(command, backend);
                    return;
                }
            }
            Node target = aborted ? null : resolveNode(planner);
            if (aborted) {
                command.pending().completeWithError(ABORTED_ERROR);
            } else if (keysMoved && watch.isActive()) {
                command.reply(RespWriter::nullArray);
            } else if (keysMoved) {
                command.pending().completeWithError(KEYS_SEPARATED_ERROR);
            } else if (target != null) {
                send(target, command, backend);
            } else if (body.commands().isEmpty()) {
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
        Node first = Objects.requireNonNull(
                backend.planner().transactions().nodeOf(body.keys().subList(0, 1)));
        SplitTransaction split = new SplitTransaction(client, backend.planner(), body.commands(), first);
        if (needsDedicatedConnection(backend)) {
            connections.awaitDedicated(backend.planner(), split.nodes(), body.keys());
        } else {
            connections.awaitShared(split.nodes());
        }
        submit(exec, backend, split.toParts(exec, connections::take));
    }

    /** Returns a node for a transaction without keys. */
    private Node keylessNode(RoutePlanner planner) {
        for (QueuedCommand command : body.commands()) {
            Node preferred = planner.transactions().preferredNode(command.spec(), command::parseRequest);
            if (preferred != null) {
                return preferred;
            }
        }
        return connections.anyNode(planner);
    }

    /** Sends the whole transaction to one node. */
    private void send(Node owner, Command exec, Backend backend) {
        ExecHandler handler;
        if (needsDedicatedConnection(backend)) {
            RedirectPolicy redirects = backend.redirects();
            DedicatedConnection connection =
                    acquireDedicated(backend.planner(), redirects.target(exec, owner), body.keys());
            watch.detachConnection();
            handler = new ExecHandler(exec, connection.node(), connection)
                    .followRedirects(redirects, watch.isActive() || !redirects.mayRetry() ? null : retryAction(exec));
        } else {
            connections.awaitShared(List.of(owner));
            exec.transactionKeys(body.keys());
            handler = new ExecHandler(exec, owner, null);
        }
        submit(exec, backend, List.of(handler.toPart(body.commands())));
    }

    private void submit(Command exec, Backend backend, List<TransactionPart> parts) {
        backend.planner().transactions().onSent(body.keysWithoutChannels());
        backend.planner().onTransactionEnded(body.keys(), kind());
        reset();
        client.session().memory().update(); // from now on, the commands are charged to the node connections
        if (parts.get(0).connection() != null) {
            client.session().suspendUntilReplied();
        }
        backend.sendTransaction(exec, parts);
    }

    private TransactionKind kind() {
        if (watch.isActive() || !maySplit) {
            return watch.isActive() ? TransactionKind.WATCHED : TransactionKind.ATOMIC;
        }
        return body.hasOnlyPlainWrites() ? TransactionKind.BATCH : TransactionKind.SPLITTABLE;
    }

    /** Returns an action that restores the current transaction state and retries its EXEC. */
    private Runnable retryAction(Command exec) {
        TransactionBody sent = body;
        return () -> {
            if (!exec.pending().isDropped()) {
                open = true;
                body = sent;
                exec.retryWith(RespConversions.toArgument("EXEC"));
            }
        };
    }

    /**
     * Handles DISCARD and UNWATCH. Replies after the connection is back in the pool, so that the client's next WATCH
     * can reuse it.
     */
    private void cancel(Command command, Backend backend) {
        backend.planner().onTransactionEnded(body.keys(), kind());
        if (watch.connection() != null) {
            client.session().suspendUntilReplied();
        }
        watch.releaseConnection(() -> command.reply("OK"));
        reset();
    }

    /** Discards the queued commands and any watch. */
    public void reset() {
        watch.end();
        connections.close();
        open = false;
        aborted = false;
        keysMoved = false;
        node = null;
        body = new TransactionBody();
    }

    /** Applies the client's new RESP version to the connection that holds its watch. */
    public void switchProtocol(int protocol) {
        watch.switchProtocol(protocol);
    }

    /** Releases all resources after the client has disconnected. */
    public void close() {
        connections.close();
        body = new TransactionBody();
        watch.abort();
    }
}
