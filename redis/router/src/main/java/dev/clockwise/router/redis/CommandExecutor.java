package dev.clockwise.router.redis;

import dev.clockwise.Node;
import dev.clockwise.router.channels.SubscriptionHub;
import dev.clockwise.router.client.JoinedReply;
import dev.clockwise.router.client.RelayedCall;
import dev.clockwise.router.fleet.ClusterFeed;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.MoveWaits;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.hot.NearCache;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.router.replication.Replicator;
import dev.clockwise.router.route.HeldException;
import dev.clockwise.router.route.Plan;
import dev.clockwise.router.route.Planner;
import dev.clockwise.router.route.RefusedException;
import dev.clockwise.wire.command.CommandKind;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.command.Gather;
import dev.clockwise.wire.command.Treatment;
import dev.clockwise.wire.resp.Pieces;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.RequestReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Owns each command of one event loop until its reply. It sends the command to the nodes that the {@link Planner} names, or
 * answers it locally. A command that is held, or was not carried out, waits here and is planned again.
 *
 * <p>While a command waits, no more of its client's requests are served. It goes on only when that client's other commands
 * have ended or wait too. So the client's order is kept, and no other client waits. Used in that loop.
 */
final class CommandExecutor {
    /** Reads of one key whose cost the client chooses, by a negative count. */
    private static final Set<String> UNBOUNDED_READS = Set.of("srandmember", "hrandfield", "zrandmember");

    final BlockingCommands blocking;
    final ReplicatedWrites replicated;
    final @Nullable NearReads near;

    /** Null for plain servers. */
    final @Nullable Redirects redirects;

    private final FleetLoop loop;
    private final Planner planner;
    private final Scripts scripts;
    private final MoveWaits moveWaits;
    private final LocalCommands local;

    private final KeyListing listing;
    private final SubscriptionHub hub;
    /** The client that has waited longest is first. Its commands are in their order. */
    private final Map<RedisClient, SortedSet<Command>> waiting = new LinkedHashMap<>();

    CommandExecutor(FleetLoop loop, Planner planner, LocalCommands local, SharedParts shared) {
        this.loop = loop;
        this.planner = planner;
        this.scripts = shared.scripts();
        this.local = local;
        this.moveWaits = shared.waits();
        this.replicated = new ReplicatedWrites(
                loop,
                planner,
                new Replicator(loop, shared.replication(), shared.onNewerVersion()),
                new ReplicatedScripts(loop, shared.wrappedScripts(), this::resume));
        NearCache cache = shared.nearCache();
        this.near = cache == null ? null : new NearReads(loop, planner, cache, this::resume);
        ClusterFeed cluster = loop.cluster();
        this.redirects = cluster == null ? null : new Redirects(loop, cluster, scripts);
        this.blocking = new BlockingCommands(loop, planner, replicated, redirects, this::retry);
        this.listing = new KeyListing(planner);
        this.hub = new SubscriptionHub(loop);
    }

    /** Carries a command out by this table, and takes the caller's reference to its request. */
    void execute(Command command, RoutingTable table) {
        Request request = command.request;
        Node owner = null;
        command.attempts++;
        try {
            if (near != null && near.answers(command, table)) {
                return;
            }
            Membership membership = table.membership();
            if (membership != null) {
                replicated.scripts.prepare(command, membership);
            }
            if (command.treatment == Treatment.KEYED && command.failedAt.isNone()) {
                Node only = planner.onlyOwner(table, command.spec, request);
                if (only != null && membership != null) {
                    replicated.behind(command, table, only, replicated.keys(table, command.spec, request));
                }
                owner = only;
            }
            if (owner != null) {
                // The common case needs no plan: the call takes the request's own frame.
                command.send(owner, new Relay(command, table, owner, request.frame()));
            } else {
                dispatch(command, table);
            }
        } catch (HeldException held) {
            if (command.heldAt.isEmpty() && table.holds()) {
                command.heldAt = OptionalLong.of(loop.nanoTime());
            }
            keep(command);
            return;
        } catch (RefusedException refused) {
            command.client.transaction.spoil();
            command.pending.error(refused.error());
        } finally {
            if (owner == null) {
                request.release();
            }
        }
        if (command.firstFailure == null) {
            request.trim(); // nobody counts its index while it is in flight
        }
        if (command.heldAt.isPresent()) {
            moveWaits.add(loop.nanoTime() - command.heldAt.getAsLong());
            command.heldAt = OptionalLong.empty();
        }
    }

    private void dispatch(Command command, RoutingTable table) {
        switch (command.treatment) {
            case KEYED, SPLIT -> sendKeyed(command, table);
            case ANY, CHANNEL -> send(command, table, plan(command, table));
            case EVERY -> atEveryNode(command, table);
            case SCAN -> listing.scan(command, table);
            case ELEMENT_SCAN ->
                ElementScans.send(command, plan(command, table).parts().get(0));
            case TRANSACTION -> command.client.transaction.serve(command, table);
            case BLOCKING -> blocking.serve(command, table);
            case SUBSCRIBE ->
                command.client.subscriptions.serve(hub, table, command.spec, command.request, command.pending);
            case LOCAL -> local.serve(command);
            case REFUSED -> {
                if (table.membership() == null) {
                    throw new RefusedException(command.spec.refusal());
                }
                replicated.serveWait(command);
            }
        }
    }

    private void sendKeyed(Command command, RoutingTable table) {
        List<byte[]> keys = replicated.keys(table, command.spec, command.request);
        Plan plan = plan(command, table);
        if (ReplicatedScripts.isWrapped(table, command.spec)) {
            sendScript(command, table, plan.parts().get(0), keys);
        } else {
            replicated.behind(command, table, plan::nodeOfKey, keys);
            send(command, table, plan);
        }
    }

    private void sendScript(Command command, RoutingTable table, Plan.Part part, List<byte[]> keys) {
        part.frame().release();
        Node node = part.node();
        command.send(
                node,
                new ScriptCall(
                        replicated.scripts,
                        command,
                        node,
                        replicated.wrap(Objects.requireNonNull(table.membership()), command.spec, command.request),
                        replicated.behindScript(command, table, node, keys),
                        failure -> retries(command, table, node, failure)));
    }

    private Plan plan(Command command, RoutingTable table) {
        return planner.plan(table, command.spec, command.request, command.failedAt);
    }

    private void atEveryNode(Command command, RoutingTable table) {
        CommandSpec spec = command.spec;
        // FIRST is for commands that change something: FLUSHALL, SCRIPT LOAD and the like.
        if (spec.gather() == Gather.FIRST || spec.name().equals("dbsize")) {
            Planner.awaitSwitch(table);
            scripts.follow(command, table);
        }
        Membership membership = table.membership();
        if (membership != null && spec.kind() == CommandKind.DELETE) {
            new ReplicatedFlush(command, table, membership, planner, replicated.replicator).start();
            return;
        }
        switch (spec.name()) {
            case "keys" -> listing.keys(command, table);
            case "randomkey" -> listing.randomKey(command, table);
            case "dbsize", "info" -> KeyCounts.send(command, table, plan(command, table));
            case "script|exists" -> scriptExists(command, table);
            case "slowlog|get" -> SlowLog.get(command, Planner.everyNode(table));
            case "module|list" -> Modules.list(command, Planner.everyNode(table));
            case "config|get" -> {
                if (!NodeSettings.tryAnswerLocally(command)) {
                    send(command, table, plan(command, table));
                }
            }
            case "config|set" -> NodeSettings.set(command, table);
            case "script|kill", "function|kill" -> kill(command, plan(command, table));
            default -> send(command, table, plan(command, table));
        }
    }

    private void scriptExists(Command command, RoutingTable table) {
        if (table.membership() == null) {
            send(command, table, plan(command, table));
            return;
        }
        Request request =
                RequestReader.request(ByteBufAllocator.DEFAULT, replicated.scripts.rewriteExists(command.request));
        try {
            send(command, table, planner.plan(table, command.spec, request));
        } finally {
            request.release();
        }
    }

    /** Sends each part to its node. The client's reply waits for all of them, and for their follow-up work. */
    private void send(Command command, RoutingTable table, Plan plan) {
        Plan.Part first = plan.parts().get(0);
        if (plan.join() == Gather.NONE
                && plan.parts().size() == 1
                && first.followUps().isEmpty()) {
            command.send(first.node(), new Relay(command, table, first.node(), first.frame()));
            return;
        }
        JoinedReply joined = joined(command, plan);
        for (int i = 0; i < plan.parts().size(); i++) {
            Plan.Part part = plan.parts().get(i);

            CompletableFuture<NodeConnection> sent = new CompletableFuture<>();
            part.followUps().forEach(followUp -> joined.waitFor(sent.thenCompose(followUp::after)));
            command.send(
                    part.node(),
                    command.treatment == Treatment.SPLIT && mayFailOver(command, table)
                            ? new ReadPart(command, table, part, joined, i)
                            : joined.call(i, part.frame(), isRead(command.spec)));
            sent.complete(command.client.to(part.node()));
        }
    }

    private static JoinedReply joined(Command command, Plan plan) {
        return new JoinedReply(
                command.pending,
                replies -> ReplyJoins.join(command.spec, plan, replies, command.client),
                plan.parts().size());
    }

    /** A command for every node changes something if its reply only says that it is done. */
    private static boolean isRead(CommandSpec spec) {
        return spec.treatment() == Treatment.EVERY
                ? spec.gather() != Gather.FIRST && spec.gather() != Gather.ANY
                : spec.kind() == CommandKind.READ;
    }

    /** Stops a script. That needs new connections, because the script may hold up a shared one. */
    private void kill(Command command, Plan plan) {
        command.session.awaitReplies();
        JoinedReply joined = joined(command, plan);
        for (int i = 0; i < plan.parts().size(); i++) {
            Plan.Part part = plan.parts().get(i);
            NodeConnection connection =
                    loop.exclusive(part.node(), RedisProtocol.CONTROL).forClient();
            connection.send(joined.call(i, part.frame(), false).countedAs(command.spec.kind()));
            connection.close();
        }
    }

    /** A whole command at one node. */
    private final class Relay extends RelayedCall {
        private final Command command;
        private final RoutingTable table;
        private final Node node;

        Relay(Command command, RoutingTable table, Node node, ByteBuf frame) {
            super(command.pending, frame, isRead(command.spec));
            this.command = command;
            this.table = table;
            this.node = node;
        }

        @Override
        protected void failed(Failure failure) {
            if (!retries(command, table, node, failure)) {
                super.failed(failure);
            }
        }
    }

    /** A part of a replicated read that is split by node. If it fails, the whole command is planned again. */
    private final class ReadPart extends RelayedCall {
        private final Command command;
        private final RoutingTable table;
        private final Node node;
        private final JoinedReply joined;
        private final int number;

        ReadPart(Command command, RoutingTable table, Plan.Part part, JoinedReply joined, int number) {
            super(command.pending, part.frame(), true);
            this.command = command;
            this.table = table;
            this.node = part.node();
            this.joined = joined;
            this.number = number;
            command.request.frame().retain();
        }

        @Override
        protected void answered(ByteBuf reply) {
            joined.put(number, reply);
            command.request.release();
        }

        @Override
        protected void failed(Failure failure) {
            if (!joined.isCancelled() && retries(command, table, node, failure)) {
                joined.cancel();
            } else {
                joined.put(number, command.session.error(failure.error()));
            }
            command.request.release();
        }
    }

    /**
     * Gives a failed command its one further attempt, if it may have one, and returns whether it did. That is a read that
     * another copy can answer, or an unsent command whose route may have changed.
     */
    private boolean retries(Command command, RoutingTable table, Node node, Failure failure) {
        boolean atOtherCopy = failure.kind() != Failure.Kind.OVERLOADED && mayFailOver(command, table);
        boolean repeatable = failure.kind() == Failure.Kind.DOWN
                || (table.membership() != null && command.spec.kind() == CommandKind.READ && !failure.isTimeout());
        if (atOtherCopy) {
            command.request.restoreArguments();
        }
        if (command.firstFailure != null
                || !command.request.hasArguments()
                || loop.isClosed()
                || !(atOtherCopy || (repeatable && loop.isOutdated(table)))) {
            return false;
        }
        command.firstFailure = failure;
        command.failedAt = atOtherCopy ? node : Node.NONE;
        retry(command);
        return true;
    }

    /**
     * Returns whether a read may go to another copy after a timeout. Its cost must be bounded by the size of its keys.
     * Any other read may itself be what stalls its node, and would stall the next copy too.
     */
    private boolean mayFailOver(Command command, RoutingTable table) {
        CommandSpec spec = command.spec;
        return table.membership() != null
                && spec.kind() == CommandKind.READ
                && !planner.isCopied(table, spec)
                && (command.treatment == Treatment.SPLIT
                        || (command.treatment == Treatment.KEYED && spec.onlyKey() > 0))
                && !UNBOUNDED_READS.contains(spec.name());
    }

    /** Plans a command again that was not carried out, or that only reads. The caller keeps its reference to the request. */
    void retry(Command command) {
        command.pending.removeGate();
        keep(command);
        resumeSoon(command.client);
    }

    private void keep(Command command) {
        if (command.pending.isDropped()) {
            return;
        }
        command.request.frame().retain();
        waiting.computeIfAbsent(command.client, none -> new TreeSet<>(Comparator.comparingLong(each -> each.number)))
                .add(command);
        command.pending.whenDropped(() -> forget(command));
        command.session.awaitReplies();
    }

    private void forget(Command command) {
        SortedSet<Command> own = waiting.get(command.client);
        if (own != null && own.remove(command)) {
            command.request.release();
            if (own.isEmpty()) {
                waiting.remove(command.client);
            }
        }
    }

    void tableChanged(RoutingTable now) {
        blocking.tableChanged(now);
        List.copyOf(waiting.keySet()).forEach(this::resume);
    }

    /** Like {@link #resume}, in a task of its own. */
    void resumeSoon(RedisClient client) {
        if (isDue(client)) {
            loop.loop().execute(() -> resume(client));
        }
    }

    private boolean isDue(RedisClient client) {
        SortedSet<Command> own = waiting.isEmpty() ? null : waiting.get(client);
        return own != null && own.size() == client.session().unanswered();
    }

    /** Executes the waiting commands of a client, unless others are in flight that they could overtake. */
    void resume(RedisClient client) {
        RoutingTable table = loop.table();
        if (!isDue(client)) {
            return;
        }
        SortedSet<Command> own = Objects.requireNonNull(waiting.remove(client));
        client.session().memory().count(); // from here on the connections to the nodes hold them
        int behind = own.size();
        for (Command command : own) {
            // A later command that does not wait may have been carried out.
            // Reads may pass each other.
            boolean overtaken = client.lastCommand - command.number != --behind
                    && (table.membership() == null || client.lastWrite >= command.number);
            if (command.firstFailure != null && overtaken) {
                command.request.release();
                command.pending.error(command.firstFailure.error());
            } else if (command.pending.isDropped() || waiting.containsKey(client)) {
                keep(command);
                command.request.release();
            } else {
                execute(command, table);
            }
        }
    }

    /** How much memory is kept for a client's commands, in bytes. */
    long bytes(RedisClient client) {
        SortedSet<Command> own = waiting.isEmpty() ? null : waiting.get(client);
        return blocking.bytes(client)
                + (own == null
                        ? 0
                        : own.stream()
                                .mapToLong(each -> Pieces.weight(each.request.frame()))
                                .sum());
    }
}
