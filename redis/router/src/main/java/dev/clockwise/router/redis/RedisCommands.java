package dev.clockwise.router.redis;

import dev.clockwise.router.client.ClientSession;
import dev.clockwise.router.client.PendingReply;
import dev.clockwise.router.client.ReplySink;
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

/** The entry point for one event loop's clients: classifies and checks each request, and gives it to the {@link CommandExecutor}. Used in that loop. */
public final class RedisCommands {
    final Planner planner;
    final CommandExecutor executor;
    final Clients clients;
    private final FleetLoop loop;
    final Admission admission;
    private final LearnedCommands learned;
    private final Sampler sampler;
    private final Set<RedisClient> here = new LinkedHashSet<>();

    RedisCommands(FleetLoop loop, Planner planner, Admission admission, SharedParts shared) {
        this.loop = loop;
        this.planner = planner;
        this.learned = shared.learned();
        this.clients = shared.clients();
        this.admission = admission;
        this.sampler = new Sampler(loop, planner, shared.samples());
        this.executor = new CommandExecutor(
                loop, planner, new LocalCommands(clients, new Login(admission.users(), learned::version)), shared);
        loop.routes(new RouteRevalidator(planner, learned));
        loop.watch(this::tableChanged);
    }

    private void tableChanged(RoutingTable now) {
        List.copyOf(here).forEach(client -> client.transaction.tableChanged(now));
        executor.tableChanged(now);
    }

    /** A client has come. {@code limits} bound each of its requests, and {@code sink} takes its replies. */
    public ClientSession open(Limits limits, ReplySink sink) {
        return new ClientSession(
                loop, clients.nextId(), sink, limits, admission.users().areRequired(), admission.rate(), session -> {
                    RedisClient client = new RedisClient(this, session);
                    here.add(client);
                    clients.add(client);
                    return client;
                });
    }

    void left(RedisClient client) {
        here.remove(client);
        clients.remove(client);
        executor.blocking.left(client);
    }

    /** See {@link ClientSession.Handler#serve}. */
    boolean serve(RedisClient client, Request request) {
        RoutingTable table = loop.table();
        ClientSession session = client.session();
        CommandSpec spec = learned.table().find(request);
        boolean queued = client.transaction.isOpen();
        Treatment treatment = spec == null
                ? Treatment.REFUSED
                : queued && !LocalCommands.isEnd(spec) ? Treatment.TRANSACTION : spec.treatment(request);
        boolean smallRead = spec != null && isSmallRead(spec, treatment, request);
        // A new version may reach the same server on another connection. There a request could overtake earlier ones.
        if (session.inFlight() > 0
                && (client.servedBy != table.generation()
                        || (spec != null && !queued && isServedAlone(table, spec, treatment))
                        || (!smallRead && session.expectsLargeReplies()))) {
            return false;
        }
        client.servedBy = table.generation();
        PendingReply pending = session.nextReply();
        String refusal = spec == null ? unknown(session, request) : refusal(client, table, spec, request);
        if (spec == null || !refusal.isEmpty()) {
            request.release();
            client.transaction.spoil();
            pending.error(refusal);
            return true;
        }
        if (smallRead) {
            pending.onlyReads(request.frame());
        }
        sampler.see(table, spec, request);
        executor.execute(new Command(client, spec, treatment, request, pending), table);
        return true;
    }

    private static boolean isSmallRead(CommandSpec spec, Treatment treatment, Request request) {
        return spec.kind() == CommandKind.READ
                && (treatment == Treatment.KEYED || treatment == Treatment.SPLIT || treatment == Treatment.ELEMENT_SCAN)
                && request.frame().readableBytes() < Memory.STEP;
    }

    /** Whether a command changes the connection, or goes another way than the commands before it. */
    private static boolean isServedAlone(RoutingTable table, CommandSpec spec, Treatment treatment) {
        return switch (treatment) {
            case BLOCKING, TRANSACTION, SUBSCRIBE -> true;
            case LOCAL -> Set.of("hello", "auth", "reset").contains(spec.name());
            case REFUSED -> spec.name().equals("wait");
            case EVERY, SCAN -> table.isCluster(); // it would overtake a redirected command

            default -> false;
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
    private String refusal(RedisClient client, RoutingTable table, CommandSpec spec, Request request) {
        if (!spec.accepts(request.arguments())) {
            return spec.arityError();
        }
        if (!client.session().requests().isLoggedIn() && !Login.isOpen(spec)) {
            return Login.REQUIRED;
        }
        if (spec.treatment() == Treatment.EVERY
                && spec.name().startsWith("slowlog|")
                && !admission.slowlogUsers().contains(client.user)) {
            return "NOPERM user " + client.user + " may not use SLOWLOG, which shows other clients' arguments: add the"
                    + " user to slowlogUsers in the server document, or run clockwise up --allow-slowlog";
        }
        boolean refused =
                spec.treatment() == Treatment.REFUSED && !(spec.name().equals("wait") && table.membership() != null);
        return refused ? spec.refusal() : client.subscriptions.refusal(spec);
    }
}
