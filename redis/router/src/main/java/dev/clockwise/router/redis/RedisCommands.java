package dev.clockwise.router.redis;

import dev.clockwise.Node;
import dev.clockwise.router.channels.SubscriptionHub;
import dev.clockwise.router.client.Clients;
import dev.clockwise.router.client.JoinedReply;
import dev.clockwise.router.client.PendingReply;
import dev.clockwise.router.client.RelayedCall;
import dev.clockwise.router.client.ReplySink;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.MoveWaits;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.node.Call;
import dev.clockwise.router.node.Memory;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.protocol.RedisProtocol;
import dev.clockwise.router.route.HeldException;
import dev.clockwise.router.route.Plan;
import dev.clockwise.router.route.Planner;
import dev.clockwise.router.route.RefusedException;
import dev.clockwise.wire.Limits;
import dev.clockwise.wire.command.CommandKind;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.command.Gather;
import dev.clockwise.wire.command.Treatment;
import dev.clockwise.wire.resp.Request;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Serves the requests of one event loop's clients: checks each, has it planned, and sends the parts. Used in that loop. */
public final class RedisCommands {
    final FleetLoop loop;
    final Planner planner;
    final Clients<RedisClient> clients;
    final Admission admission;
    final BlockingCommands blocking;
    final HeldCommands held;

    private final Set<RedisClient> here = new LinkedHashSet<>();
    private final LearnedCommands learned;
    private final Scripts scripts;
    private final LocalCommands local;
    private final KeyListing listing;
    private final SubscriptionHub hub;

    RedisCommands(
            FleetLoop loop,
            Planner planner,
            LearnedCommands learned,
            Scripts scripts,
            Clients<RedisClient> clients,
            Admission admission,
            MoveWaits waits) {
        this.loop = loop;
        this.planner = planner;
        this.learned = learned;
        this.scripts = scripts;
        this.clients = clients;
        this.admission = admission;
        this.local = new LocalCommands(clients, new Login(admission.users()));
        this.held = new HeldCommands(loop, waits);
        this.blocking = new BlockingCommands(loop, planner, held);
        this.listing = new KeyListing(planner);
        this.hub = new SubscriptionHub(loop);
        loop.routes(new RouteRevalidator(planner, learned));
        loop.watch(this::tableChanged);
    }

    private void tableChanged(RoutingTable now) {
        List.copyOf(here).forEach(client -> client.transaction().tableChanged(now));
        blocking.tableChanged(now);
        held.resumeAll();
    }

    /** A client has come. {@code limits} bound each of its requests, and {@code sink} takes its replies. */
    public RedisClient open(Limits limits, ReplySink sink) {
        RedisClient client = new RedisClient(this, limits, sink);
        here.add(client);
        clients.add(client);
        return client;
    }

    void inputEnded(RedisClient client) {
        blocking.inputEnded(client);
    }

    void left(RedisClient client) {
        here.remove(client);
        clients.remove(client);
        blocking.left(client);
        held.left(client);
    }

    /** Serves a request and releases it. Returns false and leaves it alone if it must wait for the client's earlier replies. */
    boolean serve(RedisClient client, Request request) {
        RoutingTable table = loop.table();
        CommandSpec found = learned.table().find(request);
        if (client.inFlight() > 0 && mustWait(client, table, found, request)) {
            return false;
        }
        if (client.expectsLargeReplies() && (found == null || !isSmallRead(found, found.treatment(request), request))) {
            return false;
        }
        client.servedBy = table.version();
        PendingReply pending = client.nextReply();
        Node owner = null;
        try {
            CommandSpec spec = allowed(client, found, request);
            Treatment treatment = client.transaction().isOpen() ? Treatment.TRANSACTION : spec.treatment(request);
            if (isSmallRead(spec, treatment, request)) {
                pending.onlyReads(request.frame());
            }
            if (treatment == Treatment.KEYED) {
                owner = planner.onlyOwner(table, spec, request);
            }
            if (owner != null) {
                // The common case needs no plan: the call takes the request's own frame.
                Call call = new RelayedCall(pending, request.frame(), spec.kind() == CommandKind.READ);
                client.send(client.to(owner), call.countedAs(spec.kind()).markedIf(spec.isScript()));
            } else {
                dispatchOrHold(client, table, spec, request, pending);
            }
        } catch (RefusedException refused) {
            client.transaction().spoil();
            pending.error(refused.error());
        } finally {
            if (owner == null) {
                request.release();
            }
        }
        return true;
    }

    private static boolean isSmallRead(CommandSpec spec, Treatment treatment, Request request) {
        return spec.kind() == CommandKind.READ
                && (treatment == Treatment.KEYED || treatment == Treatment.SPLIT || treatment == Treatment.ELEMENT_SCAN)
                && request.frame().readableBytes() < Memory.STEP;
    }

    /**
     * Whether a request waits for the client's earlier replies. Each does so after a new version, which may reach the same
     * server on another connection. There it could overtake them.
     */
    private static boolean mustWait(
            RedisClient client, RoutingTable table, @Nullable CommandSpec spec, Request request) {
        return client.servedBy != table.version()
                || (spec != null && !client.transaction().isOpen() && isServedAlone(spec, request));
    }

    /** Whether a command changes the connection, or goes another way than the commands before it. */
    private static boolean isServedAlone(CommandSpec spec, Request request) {
        return switch (spec.treatment(request)) {
            case BLOCKING, TRANSACTION, SUBSCRIBE -> true;
            case LOCAL ->
                spec.name().equals("hello")
                        || spec.name().equals("auth")
                        || spec.name().equals("reset");
            default -> false;
        };
    }

    /** The command, if this client may send it now. */
    private CommandSpec allowed(RedisClient client, @Nullable CommandSpec spec, Request request) {
        if (spec == null) {
            // A web page can make a browser send commands as lines of an HTTP request.
            if (request.is(0, "post") || request.is(0, "host:")) {
                client.end();
                throw new RefusedException(
                        "ERR HTTP is not spoken here: the connection is closed, and nothing more is read");
            }
            throw new RefusedException(learned.table().unknown(request));
        }
        if (!spec.accepts(request.arguments())) {
            throw new RefusedException(spec.arityError());
        }
        if (!client.isLoggedIn() && !Login.isOpen(spec)) {
            throw new RefusedException(Login.REQUIRED);
        }
        String refusal = spec.treatment() == Treatment.REFUSED
                ? spec.refusal()
                : client.subscriptions().refusal(spec);
        if (!refusal.isEmpty()) {
            throw new RefusedException(refusal);
        }
        return spec;
    }

    private void dispatchOrHold(
            RedisClient client, RoutingTable table, CommandSpec spec, Request request, PendingReply pending) {
        try {
            dispatch(client, table, spec, request, pending);
        } catch (HeldException wait) {
            held.add(client, table, request, pending, next -> dispatch(client, next, spec, request, pending));
        }
    }

    private void dispatch(
            RedisClient client, RoutingTable table, CommandSpec spec, Request request, PendingReply pending) {
        boolean queued = client.transaction().isOpen() && !LocalCommands.isEnd(spec);
        switch (queued ? Treatment.TRANSACTION : spec.treatment(request)) {
            case KEYED, SPLIT, ANY, CHANNEL -> send(client, spec, planner.plan(table, spec, request), pending);
            case EVERY -> atEveryNode(client, table, spec, request, pending);
            case SCAN -> listing.scan(client, table, request, pending);
            case ELEMENT_SCAN ->
                ElementScans.send(
                        client, planner.plan(table, spec, request).parts().get(0), pending);
            case TRANSACTION -> client.transaction().serve(table, spec, request, pending);
            case BLOCKING -> blocking.serve(client, table, spec, request, pending);
            case SUBSCRIBE -> client.subscriptions().serve(hub, table, spec, request, pending);
            case LOCAL -> local.serve(client, spec, request, pending);
            case REFUSED -> throw new RefusedException(spec.refusal());
        }
    }

    private void atEveryNode(
            RedisClient client, RoutingTable table, CommandSpec spec, Request request, PendingReply pending) {
        // These change something: FLUSHALL, SCRIPT LOAD and the like.
        if (spec.gather() == Gather.FIRST) {
            Planner.awaitSwitch(table);
            scripts.follow(client, table, spec, request);
        }
        switch (spec.name()) {
            case "keys" -> listing.keys(client, table, request, pending);
            case "randomkey" -> listing.randomKey(client, table, pending);
            case "dbsize" -> {
                Planner.awaitSwitch(table);
                KeyCounts.send(client, spec, planner.plan(table, spec, request), pending);
            }
            case "info" -> KeyCounts.send(client, spec, planner.plan(table, spec, request), pending);
            case "script|kill", "function|kill" -> kill(client, spec, planner.plan(table, spec, request), pending);
            default -> send(client, spec, planner.plan(table, spec, request), pending);
        }
    }

    /** Sends each part to its node. Their replies become the client's reply. */
    private static void send(RedisClient client, CommandSpec spec, Plan plan, PendingReply pending) {
        // A command for every node changes something if its reply only says that it is done.
        boolean read = spec.treatment() == Treatment.EVERY
                ? plan.join() != Gather.FIRST && plan.join() != Gather.ANY
                : spec.kind() == CommandKind.READ;
        int count = plan.parts().size();
        JoinedReply joined = count == 1 && plan.join() == Gather.NONE
                ? null
                : new JoinedReply(pending, replies -> ReplyJoins.join(spec, plan, replies, client), count);
        for (int i = 0; i < count; i++) {
            Plan.Part part = plan.parts().get(i);
            Call call =
                    joined == null ? new RelayedCall(pending, part.frame(), read) : joined.call(i, part.frame(), read);
            NodeConnection connection = client.to(part.node());
            client.send(connection, call.countedAs(spec.kind()).markedIf(spec.isScript()));
            part.followUps().forEach(followUp -> followUp.accept(connection));
        }
    }

    /** Stops a script. That needs new connections, because the script may hold up a shared one. */
    private void kill(RedisClient client, CommandSpec spec, Plan plan, PendingReply pending) {
        client.awaitReplies();
        JoinedReply joined = new JoinedReply(
                pending,
                replies -> ReplyJoins.join(spec, plan, replies, client),
                plan.parts().size());
        for (int i = 0; i < plan.parts().size(); i++) {
            Plan.Part part = plan.parts().get(i);
            NodeConnection connection =
                    loop.exclusive(part.node(), RedisProtocol.CONTROL).forClient();
            connection.send(joined.call(i, part.frame(), false).countedAs(spec.kind()));
            connection.close();
        }
    }
}
