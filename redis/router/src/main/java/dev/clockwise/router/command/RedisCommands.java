package dev.clockwise.router.command;

import dev.clockwise.router.backend.Backend;
import dev.clockwise.router.backend.Command;
import dev.clockwise.router.catalog.LearnedCommands;
import dev.clockwise.router.channels.SubscriptionHub;
import dev.clockwise.router.client.ClientSession;
import dev.clockwise.router.client.PendingReply;
import dev.clockwise.router.client.ReplySink;
import dev.clockwise.router.command.blocking.BlockingCommands;
import dev.clockwise.router.command.session.Clients;
import dev.clockwise.router.command.session.LocalCommands;
import dev.clockwise.router.command.session.Login;
import dev.clockwise.router.command.session.RedisClient;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.hot.Sampler;
import dev.clockwise.router.node.Memory;
import dev.clockwise.router.route.Planner;
import dev.clockwise.wire.Limits;
import dev.clockwise.wire.command.CommandKind;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.command.Treatment;
import dev.clockwise.wire.resp.Request;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** The entry point for one event loop's clients: classifies and checks each request, and gives it to the {@link CommandExecutor}. Used in that loop. */
public final class RedisCommands {
    private final FleetLoop loop;
    private final Function<RoutingTable, Backend> backends;
    private final CommandExecutor executor;
    private final BlockingCommands blocking;
    private final Clients clients;
    private final Admission admission;
    private final LearnedCommands learned;
    private final Sampler sampler;
    private final Set<RedisClient> here = new LinkedHashSet<>();

    /** {@code backends} returns the backend of a table, and is called in the event loop. */
    public RedisCommands(
            FleetLoop loop, Function<RoutingTable, Backend> backends, Admission admission, SharedParts shared) {
        this.loop = loop;
        this.backends = backends;
        this.learned = shared.learned();
        this.clients = shared.clients();
        this.admission = admission;
        this.sampler = new Sampler(loop, shared.samples());
        this.blocking = new BlockingCommands(loop);
        LocalCommands local = new LocalCommands(clients, new Login(admission.users(), learned::version));
        CommandDispatcher dispatcher = new CommandDispatcher(local, blocking, new SubscriptionHub(loop, backends));
        this.executor = new CommandExecutor(loop, backends, dispatcher, shared.waits());
        loop.routes(new RouteRevalidator(backends, learned));
        loop.watch(this::tableChanged);
    }

    private void tableChanged(RoutingTable now) {
        Planner planner = backends.apply(now).planner();
        List.copyOf(here).forEach(client -> client.transaction().tableChanged(planner));
        blocking.tableChanged(planner);
        executor.resumeAll();
    }

    /** A client has come. {@code limits} bound each of its requests, and {@code sink} takes its replies. */
    public ClientSession open(Limits limits, ReplySink sink) {
        return new ClientSession(
                loop, clients.nextId(), sink, limits, admission.users().areRequired(), admission.rate(), session -> {
                    ConnectedClient client = new ConnectedClient(session, admission.compatibility());
                    here.add(client);
                    clients.add(client);
                    return client;
                });
    }

    /** See {@link ClientSession.Handler#serve}. */
    private boolean serve(ConnectedClient client, Request request) {
        RoutingTable table = loop.table();
        Backend backend = backends.apply(table);
        ClientSession session = client.session();
        CommandSpec spec = learned.table().find(request);
        boolean queued = client.transaction().isOpen();
        Treatment treatment = spec == null
                ? Treatment.REFUSED
                : queued && !LocalCommands.isEnd(spec) ? Treatment.TRANSACTION : spec.treatment(request);
        boolean smallRead = spec != null && isSmallRead(spec, treatment, request);
        // A new version may reach the same server on another connection. There a request could overtake earlier ones.
        if (session.inFlight() > 0
                && (client.servedBy != table.generation()
                        || (spec != null && !queued && isServedAlone(backend, spec, treatment))
                        || (!smallRead && session.expectsLargeReplies()))) {
            return false;
        }
        client.servedBy = table.generation();
        PendingReply pending = session.nextReply();
        String refusal = spec == null ? unknown(session, request) : refusal(client, backend, spec, request);
        if (spec == null || !refusal.isEmpty()) {
            request.release();
            client.transaction().spoil();
            pending.error(refusal);
            return true;
        }
        if (smallRead) {
            pending.onlyReads(request.frame());
        }
        sampler.see(backend.planner(), spec, request);
        executor.execute(client, new Command(client, spec, treatment, request, pending), backend);
        return true;
    }

    private static boolean isSmallRead(CommandSpec spec, Treatment treatment, Request request) {
        return spec.kind() == CommandKind.READ
                && (treatment == Treatment.KEYED || treatment == Treatment.SPLIT || treatment == Treatment.ELEMENT_SCAN)
                && request.frame().readableBytes() < Memory.STEP;
    }

    /** Whether a command changes the connection, or goes another way than the commands before it. */
    private static boolean isServedAlone(Backend backend, CommandSpec spec, Treatment treatment) {
        return switch (treatment) {
            case BLOCKING, TRANSACTION, SUBSCRIBE -> true;
            case LOCAL -> Set.of("hello", "auth", "reset").contains(spec.name());
            case REFUSED -> spec.name().equals("wait");
            default -> backend.requiresEmptyPipeline(treatment);
        };
    }

    private String unknown(ClientSession session, Request request) {
        // A web page can make a browser send commands as lines of an HTTP request.
        if (request.is(0, "post") || request.is(0, "host:")) {
            session.end();
            return "ERR HTTP is not spoken here: the connection is closed, and nothing more is read";
        }
        return learned.table().unknown(request);
    }

    /** Why this client may not send the command now; empty if it may. */
    private String refusal(RedisClient client, Backend backend, CommandSpec spec, Request request) {
        if (!spec.accepts(request.arguments())) {
            return spec.arityError();
        }
        if (!client.session().requests().isLoggedIn() && !Login.isOpen(spec)) {
            return Login.REQUIRED;
        }
        if (spec.treatment() == Treatment.EVERY
                && spec.name().startsWith("slowlog|")
                && !admission.slowlogUsers().contains(client.user())) {
            return "NOPERM user " + client.user()
                    + " may not use SLOWLOG, which shows other clients' arguments: add the"
                    + " user to slowlogUsers in the server document, or run clockwise up --allow-slowlog";
        }
        return backend.supports(spec) ? client.subscriptions().refusal(spec) : spec.refusal();
    }

    /** Connects a client's session to the executor of this event loop. */
    private final class ConnectedClient extends RedisClient implements ClientSession.Handler {

        /** The table generation of its last request. A held request may be sent later, but none follows it meanwhile. */
        private long servedBy;

        ConnectedClient(ClientSession session, Compatibility compatibility) {
            super(session, compatibility.splitTransactions(), compatibility.exactSubscribers());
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
            return super.heldBytes() + executor.bytes(this) + blocking.bytes(this);
        }

        @Override
        public boolean isBlocked() {
            return blocking.isBlocked(this);
        }

        @Override
        public boolean isListening() {
            return subscriptions().areAny();
        }

        @Override
        public void progressed() {
            onProgress();
            executor.resumeSoon(this);
        }

        @Override
        public void throttled() {
            clients.paused();
        }

        @Override
        public void inputEnded() {
            blocking.inputEnded(this);
        }

        @Override
        public void closed() {
            here.remove(this);
            clients.remove(this);
            blocking.left(this);
            close();
        }
    }
}
