package dev.clockwise.router.internal.command;

import dev.clockwise.router.internal.backend.Backend;
import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.catalog.CommandDiscovery;
import dev.clockwise.router.internal.channels.SubscriptionHub;
import dev.clockwise.router.internal.client.ClientSession;
import dev.clockwise.router.internal.client.PendingReply;
import dev.clockwise.router.internal.client.ReplySink;
import dev.clockwise.router.internal.command.blocking.BlockingCommands;
import dev.clockwise.router.internal.command.session.AuthCommands;
import dev.clockwise.router.internal.command.session.ClientRegistry;
import dev.clockwise.router.internal.command.session.LocalCommands;
import dev.clockwise.router.internal.command.session.RedisClient;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.Remedy;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.hot.Sampler;
import dev.clockwise.router.internal.io.MemoryBudget;
import dev.clockwise.router.internal.route.Databases;
import dev.clockwise.router.internal.route.RoutePlanner;
import dev.clockwise.router.internal.script.RouterScripts;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.router.internal.table.TableWatcher;
import dev.clockwise.wire.internal.Limits;
import dev.clockwise.wire.internal.command.CommandId;
import dev.clockwise.wire.internal.command.CommandKind;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.CommandTrait;
import dev.clockwise.wire.internal.command.Refusal;
import dev.clockwise.wire.internal.command.RoutingMode;
import dev.clockwise.wire.internal.resp.Request;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The entry point for the requests of one event loop's clients. Classifies and validates each request, and passes it to
 * the {@link CommandExecutor}. Confined to that event loop.
 */
public final class RedisCommands {
    /** A client that has popped within this time may be about to record the job, and is served during a drain. */
    private static final long RECENT_POP_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Limits the wait for another client's subscription, which may be waiting for a node that hangs. */
    private static final long SUBSCRIBE_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final FleetLoop loop;
    private final Function<RoutingTable, Backend> backends;
    private final CommandExecutor executor;
    private final BlockingCommands blocking;
    private final ClientRegistry clients;
    private final ClientPolicy clientPolicy;
    private final CommandDiscovery discovery;
    private final RouterScripts scripts;
    private final Sampler sampler;

    private final Set<RedisClient> localClients = new LinkedHashSet<>();

    /**
     * Creates the entry point. {@code backends} returns the backend for a routing table, and is called in the event
     * loop.
     */
    public RedisCommands(
            FleetLoop loop,
            Function<RoutingTable, Backend> backends,
            ClientPolicy clientPolicy,
            SharedCommandState shared) {
        this.loop = loop;
        this.backends = backends;
        this.discovery = shared.discovery();
        this.scripts = shared.scripts();
        this.clients = shared.clients();
        this.clientPolicy = clientPolicy;
        this.sampler = new Sampler(loop, shared.samples());

        this.blocking = new BlockingCommands(loop);
        LocalCommands local = new LocalCommands(clients, new AuthCommands(clientPolicy.users(), discovery::version));
        CommandDispatcher dispatcher =
                new CommandDispatcher(local, blocking, new SubscriptionHub(loop, backends, clients.subscribeBarrier()));
        this.executor = new CommandExecutor(loop, backends, dispatcher, shared.waits());
        loop.setRouteValidator(new RouteRevalidator(backends, discovery));
        loop.watch(this::onTableChanged);
        loop.watch(TableWatcher.ofConnects(node -> loop.eventLoop().execute(executor::resumeAll)));
    }

    private void onTableChanged(RoutingTable table) {
        RoutePlanner planner = backends.apply(table).planner();
        List.copyOf(localClients).forEach(client -> client.transaction().onTableChanged(planner));
        blocking.onTableChanged(planner);
        executor.resumeAll();
    }

    /** Opens a session for a new client, with the given request size limits and reply sink. */
    public ClientSession open(Limits limits, ReplySink sink) {
        return new ClientSession(
                loop,
                clients.meter(),
                clients.nextId(),
                sink,
                limits,
                clientPolicy.users().isAuthRequired(),
                clientPolicy.maxCommandsPerSecond(),
                session -> {
                    ConnectedClient client = new ConnectedClient(session, clientPolicy.compatibility());
                    localClients.add(client);
                    clients.add(client);
                    return client;
                });
    }

    /** See {@link ClientSession.Handler#serve}. */
    private boolean serve(ConnectedClient client, Request request) {
        RoutingTable table = loop.table();
        Backend backend = backends.apply(table);
        ClientSession session = client.session();
        CommandSpec spec = discovery.table().find(request);
        if (spec == null || !spec.acceptsArgumentCount(request.argumentCount())) {
            if (client.unknownCommands.tryAwaitDiscovery(request)) {
                return false;
            }
            spec = discovery.table().find(request); // another thread may have just extended the table
        } else if (!clients.subscribeBarrier().isEmpty() && tryAwaitSubscriptions(session, backend, spec, request)) {
            return false;
        } else if (client.scripts().tryAwaitStore(spec, request)) {
            return false;
        }
        boolean inTransaction = client.transaction().isOpen();
        RoutingMode routingMode = spec == null
                ? RoutingMode.REFUSED
                : inTransaction && !spec.has(CommandTrait.BYPASSES_TRANSACTION)
                        ? RoutingMode.TRANSACTION
                        : spec.routingMode(request);
        // A new routing table may use a different connection to the same server, on which this request could overtake
        // earlier ones.
        if (session.inFlight() > 0
                && (client.lastGeneration != table.generation()
                        || (spec != null && requiresEmptyPipeline(client, backend, spec, routingMode, request)))) {
            return false;
        }
        PendingReply pending = session.reserveReply(spec == null ? null : spec.name());
        client.lastGeneration = table.generation();
        RouterError error = spec == null
                ? client.unknownCommands.errorFor(request, pending)
                : validate(client, backend, spec, request);
        if (spec == null || error != null) {
            client.transaction().markAborted();
            if (spec != null) {
                client.selection().onRejected(spec, request);
            }
            request.release();
            pending.completeWithError(Objects.requireNonNull(error));
            return true;
        }
        if (isSmallRead(spec, routingMode, request)) {
            pending.allowPostponing(request.frame());
        }
        sampler.onCommand(backend.planner(), spec, request, session.database());
        Command command = new Command(client, spec, routingMode, request, pending);
        if (command.isPop()) {
            clients.onPop();
            if (routingMode != RoutingMode.BLOCKING) { // a blocking command records the time of its reply
                client.onPop();
            }
        }
        client.scripts().onCommand(command);
        client.outages().onCommand(command, backend.planner());
        executor.execute(client, command, backend);
        return true;
    }

    private boolean tryAwaitSubscriptions(ClientSession session, Backend backend, CommandSpec spec, Request request) {
        List<byte[]> names = backend.planner().keys().copyAllIfKnown(spec, request);
        return session.tryAwait(
                clients.subscribeBarrier().whenSettled(names, spec.routingMode() == RoutingMode.CHANNEL),
                SUBSCRIBE_WAIT_NANOS);
    }

    private static boolean isSmallRead(CommandSpec spec, RoutingMode routingMode, Request request) {
        return spec.kind() == CommandKind.READ
                && (routingMode == RoutingMode.KEYED
                        || routingMode == RoutingMode.SPLIT
                        || routingMode == RoutingMode.ELEMENT_SCAN)
                && request.frame().readableBytes() < MemoryBudget.GRANULARITY_BYTES;
    }

    /**
     * Returns whether a command must wait for the replies to all earlier commands, for example because it changes
     * connection state or uses a different node connection.
     */
    private static boolean requiresEmptyPipeline(
            RedisClient client, Backend backend, CommandSpec spec, RoutingMode routingMode, Request request) {
        if (client.hasReplicaReadInFlight() && spec.kind() != CommandKind.READ && routingMode != RoutingMode.LOCAL) {
            return true; // the read could otherwise see this write
        }
        return switch (routingMode) {
            case BLOCKING, SUBSCRIBE -> true;
            case TRANSACTION ->
                spec.id() == CommandId.WATCH
                        || (spec.id() == CommandId.EXEC && client.transaction().needsDedicatedConnection(backend));
            case LOCAL ->
                spec.has(CommandTrait.WAITS_FOR_EARLIER_REPLIES)
                        || Databases.selectsAnother(
                                spec, request, client.session().database());
            case REFUSED -> spec.id() == CommandId.WAIT;
            default -> backend.requiresEmptyPipeline(spec) || backend.planner().requiresIsolation(spec, routingMode);
        };
    }

    /** Returns the error if this client may not run the command now, or null. */
    private @Nullable RouterError validate(RedisClient client, Backend backend, CommandSpec spec, Request request) {
        if (!spec.acceptsArgumentCount(request.argumentCount())) {
            return RouterError.asInRedis(spec.arityError());
        }
        if (!client.session().requests().isLoggedIn() && !spec.has(CommandTrait.ALLOWED_BEFORE_AUTH)) {
            return AuthCommands.NOAUTH_ERROR;
        }
        if (clientPolicy.compatibility().denies(spec)) {
            return ErrorPrefix.NOPERM.error(
                    "command '" + spec.name() + "' is in this listener's deny list: it was not executed");
        }
        if (client.selection().refuses(spec)) {
            return client.selection().refusal(backend.planner().table());
        }
        if (spec.isSingleNodeOnly()) {
            if (loop.table().active().size() > 1) {
                return RouterError.of(spec.singleNodeRefusal());
            }
            backend.planner().onSingleNodeCommand(spec);
        }
        if (spec.routingMode() == RoutingMode.EVERY
                && spec.has(CommandTrait.USES_SLOW_LOG)
                && !clientPolicy.slowlogUsers().contains(client.user())) {
            return ErrorPrefix.NOPERM
                    .error("user " + client.user()
                            + " is not allowed to run SLOWLOG, which shows other clients' arguments")
                    .withRemedy(
                            Remedy.afterColon(
                                    "add the user to slowlogUsers in the server document, or run clockwise up --allow-slowlog"));
        }
        Refusal refusal = backend.refusalOf(spec);
        return refusal == null ? client.subscriptions().checkAllowed(spec) : RouterError.of(refusal);
    }

    /** Connects a client's session to the executor of this event loop. */
    private final class ConnectedClient extends RedisClient implements ClientSession.Handler {

        /**
         * The routing table generation of the client's last request. A queued request may be sent under a later
         * generation, but the client is suspended until that request completes.
         */
        private long lastGeneration;

        private final UnknownCommands unknownCommands = new UnknownCommands(this, discovery);

        ConnectedClient(ClientSession session, Compatibility compatibility) {
            super(
                    session,
                    scripts,
                    discovery::table,
                    compatibility.splitTransactions(),
                    compatibility.exactSubscribers());
        }

        @Override
        public boolean serve(Request request) {
            return RedisCommands.this.serve(this, request);
        }

        @Override
        public void retry(Command command) {
            executor.retry(this, command);
        }

        @Override
        public void resume() {
            executor.resume(this);
        }

        @Override
        public long heldBytes() {
            return super.heldBytes() + executor.queuedBytes(this) + blocking.retainedBytes(this);
        }

        @Override
        public boolean acceptsPartialMget() {
            return clientPolicy.compatibility().partialMget();
        }

        @Override
        public boolean isBlocked() {
            return blocking.isBlocked(this);
        }

        @Override
        public boolean isAwaitingNode() {
            return outages().isWaiting();
        }

        @Override
        public boolean isSubscribed() {
            return subscriptions().isSubscribed();
        }

        @Override
        public void onRepliesCompleted() {
            onProgress();
            executor.resumeSoon(this);
        }

        @Override
        public void onRequestsBuffered() {
            resumeIfAwaitingNode();
        }

        @Override
        public void onDrain() {
            resumeIfAwaitingNode();
            blocking.unblock(this);
        }

        @Override
        public boolean mayHoldJob() {
            return isBlocked() || hasPoppedWithin(RECENT_POP_NANOS);
        }

        @Override
        public void onInputClosed() {
            resumeIfAwaitingNode();
            blocking.unblock(this);
        }

        private void resumeIfAwaitingNode() {
            if (isAwaitingNode()) {
                executor.resumeSoon(this);
            }
        }

        @Override
        public void onClosed() {
            localClients.remove(this);
            clients.remove(this);
            blocking.onClientClosed(this);
            close();
        }
    }
}
