package dev.clockwise.router.internal.backend;

import dev.clockwise.Node;
import dev.clockwise.router.internal.catalog.ScriptRegistry;
import dev.clockwise.router.internal.client.JoinedReply;
import dev.clockwise.router.internal.client.RelayedCall;
import dev.clockwise.router.internal.connection.Call;
import dev.clockwise.router.internal.connection.Failure;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.error.ServerError;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.route.RoutePlan;
import dev.clockwise.router.internal.route.RoutePlanner;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.command.CommandKind;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.CommandTrait;
import dev.clockwise.wire.internal.command.Refusal;
import dev.clockwise.wire.internal.command.ReplyAggregation;
import dev.clockwise.wire.internal.command.RoutingMode;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.internal.reply.ScanCursor;
import dev.clockwise.wire.internal.resp.ReadBuffers;
import dev.clockwise.wire.resp.Value;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Base class for backends. Sends each command to the nodes that the planner selects, and relays their replies as they
 * arrive. Subclasses override the steps in which they differ. Not thread-safe.
 */
public abstract class AbstractBackend implements Backend {
    private static final int SCAN_PAGE_SIZE = 1000;
    private static final Pattern NOT_READY_ERROR = Pattern.compile("-(LOADING|BUSY) ");
    private static final Set<ErrorPrefix> UNREACHABLE_PREFIXES =
            Set.of(ErrorPrefix.NODEDOWN, ErrorPrefix.OUTCOMEUNKNOWN, ErrorPrefix.BUSY);
    /** Not a rejection, because it is how client libraries learn that they must send a script's body. */
    private static final ServerError NO_SCRIPT_ERROR = new ServerError("NOSCRIPT No matching script. Please use EVAL.");

    private static final byte[] MULTI = RespConversions.toArgument("*1\r\n$5\r\nMULTI\r\n");
    private static final byte[] EXEC = RespConversions.toArgument("*1\r\n$4\r\nEXEC\r\n");

    protected final FleetLoop loop;
    protected final RoutingTable table;
    protected final ScriptRegistry scripts;
    protected final ReplicaReader replicaReader;
    private final RoutePlanner planner;
    private final ScriptGuard guard;

    protected AbstractBackend(
            FleetLoop loop, RoutePlanner planner, ScriptServices scripts, ReplicaReader replicaReader) {
        this.loop = loop;
        this.table = planner.table();
        this.planner = planner;
        this.scripts = scripts.registry();
        this.guard = new ScriptGuard(loop, planner, scripts.known(), scripts.guardMode());
        this.replicaReader = replicaReader;
    }

    @Override
    public final RoutePlanner planner() {
        return planner;
    }

    @Override
    public RedirectPolicy redirects() {
        return RedirectPolicy.NONE;
    }

    @Override
    public @Nullable Refusal refusalOf(CommandSpec spec) {
        return spec.routingMode() == RoutingMode.REFUSED ? spec.refusal() : null;
    }

    @Override
    public boolean requiresEmptyPipeline(CommandSpec spec) {
        return false;
    }

    @Override
    public boolean mayReorderReads() {
        return false;
    }

    @Override
    public void checkLimits(Command command) {}

    @Override
    public boolean tryExecute(Command command) {
        if (command.spec().runsScript() && command.script() == null && !guard.admitsUnguarded(command)) {
            command.request().release();
            command.pending().completeWithError(NO_SCRIPT_ERROR);
            return true;
        }
        if (command.routingMode() != RoutingMode.KEYED || !command.failedNode().isNone()) {
            return false;
        }
        Node owner = planner.singleKeyOwner(command.spec(), command.request());
        if (owner == null) {
            return false;
        }
        sendToOwner(command, owner);
        return true;
    }

    /**
     * Sends a single-key command. This is the fast path: it builds no plan, and the call takes ownership of the
     * request's frame.
     */
    protected void sendToOwner(Command command, Node owner) {
        write(command, owner, new Relay(command, owner, command.request().frame()));
    }

    @Override
    public final void send(Command command, ReplyJoiner joiner) {
        switch (command.routingMode()) {
            case KEYED, SPLIT -> sendKeyed(command, joiner);
            case EVERY ->
                broadcast(
                        command,
                        command.spec().has(CommandTrait.SKIPS_UNREACHABLE_NODES)
                                ? skippingUnreachable(joiner)
                                : joiner);
            case ANY, CHANNEL -> sendPlan(command, plan(command), joiner);
            default ->
                throw new IllegalArgumentException(
                        command.spec().name() + " has a routing mode that send() does not support");
        }
    }

    /** Returns a joiner that ignores unreachable nodes, unless all are. They receive a missed script later. */
    private ReplyJoiner skippingUnreachable(ReplyJoiner joiner) {
        return (spec, plan, replies, client) -> {
            List<ByteBuf> answered = new ArrayList<>();
            for (int i = 0; i < replies.length; i++) {
                if (!isUnreachable(replies[i])) {
                    answered.add(replies[i]);
                } else {
                    scripts.reloadLater(table, plan.parts().get(i).node());
                }
            }
            return joiner.join(spec, plan, answered.isEmpty() ? replies : answered.toArray(ByteBuf[]::new), client);
        };
    }

    private static boolean isUnreachable(ByteBuf reply) {
        RouterError error = RouterError.in(reply);
        return error != null
                ? UNREACHABLE_PREFIXES.contains(error.prefix())
                : NOT_READY_ERROR
                        .matcher(reply.toString(StandardCharsets.UTF_8))
                        .lookingAt();
    }

    /** Sends a command with any number of keys. */
    protected void sendKeyed(Command command, ReplyJoiner joiner) {
        sendPlan(command, plan(command), joiner);
    }

    /** Sends a command to every node. */
    protected void broadcast(Command command, ReplyJoiner joiner) {

        switch (command.spec().id()) {
            case SCRIPT_KILL, FUNCTION_KILL -> killScript(command, plan(command), joiner);
            default -> sendPlan(command, planBroadcast(command), joiner);
        }
    }

    protected RoutePlan planBroadcast(Command command) {
        return plan(command);
    }

    protected final RoutePlan plan(Command command) {
        return planner.plan(command.spec(), command.request());
    }

    /**
     * Sends each part of a plan to its node. The client's reply waits for all parts, and for any follow-up commands
     * that the plan attaches to them.
     */
    protected final void sendPlan(Command command, RoutePlan plan, ReplyJoiner joiner) {
        RoutePlan.Part first = plan.parts().get(0);
        if (plan.join() == ReplyAggregation.NONE
                && plan.parts().size() == 1
                && first.followUps().isEmpty()) {
            write(command, first.node(), new Relay(command, first.node(), first.frame()));
            return;
        }
        JoinedReply joined = newJoinedReply(command, plan, joiner);
        for (int i = 0; i < plan.parts().size(); i++) {
            RoutePlan.Part part = plan.parts().get(i);
            if (part.followUps().isEmpty()) {
                write(command, part.node(), partCall(command, part, joined, i));
                continue;
            }
            CompletableFuture<NodeConnection> sent = new CompletableFuture<>();
            part.followUps().forEach(followUp -> joined.waitFor(sent.thenCompose(followUp::afterSend)));
            write(command, part.node(), partCall(command, part, joined, i));
            sent.complete(command.session().connection(part.node()));
        }
    }

    /** Returns the call for one part of a command. If a part of a split read is retried, the whole command is planned again. */
    private Call partCall(Command command, RoutePlan.Part part, JoinedReply joined, int index) {
        if (!mayFailOver(command) && !replicaReader.isEligible(command)) {
            return joined.newPartCall(index, part.frame(), isRead(command.spec()));
        }
        command.request().frame().retain();
        return new RelayedCall(command.pending(), part.frame(), true) {
            @Override
            protected void onReply(ByteBuf reply) {
                joined.put(index, reply);
                command.request().release();
            }

            @Override
            protected void onFailure(Failure failure) {
                if (!joined.isCancelled() && tryRetry(command, part.node(), failure)) {
                    joined.cancel();
                } else {
                    joined.put(index, failure.error().encode());
                }
                command.request().release();
            }
        };
    }

    /** Returns whether a failed read may be retried on another node. */
    protected boolean mayFailOver(Command command) {
        return false;
    }

    private static JoinedReply newJoinedReply(Command command, RoutePlan plan, ReplyJoiner joiner) {
        return new JoinedReply(
                command.pending(),
                replies -> joiner.join(command.spec(), plan, replies, command.client()),
                plan.parts().size());
    }

    /**
     * Returns whether a command is read-only. A broadcast command counts as a write if its reply is only an
     * acknowledgment.
     */
    private static boolean isRead(CommandSpec spec) {
        return spec.routingMode() == RoutingMode.EVERY
                ? spec.aggregation() != ReplyAggregation.FIRST && spec.aggregation() != ReplyAggregation.ANY
                : spec.kind() == CommandKind.READ;
    }

    /**
     * Sends SCRIPT KILL or FUNCTION KILL on new connections, because the running script may be blocking a shared
     * connection.
     */
    private void killScript(Command command, RoutePlan plan, ReplyJoiner joiner) {
        command.session().suspendUntilReplied();
        JoinedReply joined = newJoinedReply(command, plan, joiner);
        for (int i = 0; i < plan.parts().size(); i++) {
            RoutePlan.Part part = plan.parts().get(i);
            NodeConnection connection = loop.connections()
                    .openExclusive(part.node(), RedisProtocol.CONTROL)
                    .forClient();
            connection.send(joined.newPartCall(i, part.frame(), false)
                    .countedAs(command.spec().kind()));
            connection.close();
        }
    }

    @Override
    public final void sendRead(Command command, Node node, Call call) {
        CommandKind kind = command.spec().kind();
        if (kind != CommandKind.READ && kind != CommandKind.KEYLESS) {
            throw new IllegalArgumentException(
                    command.spec().name() + " can write keys: call send() instead of sendRead()");
        }
        write(command, node, call);
    }

    @Override
    public final Function<ScanCursor, CompletableFuture<List<Value>>> scanner(ClientContext client, Node node) {
        NodeConnection connection = client.session().connection(node);
        return cursor ->
                connection.client().execute(cursor.nextCommand(SCAN_PAGE_SIZE)).thenApply(cursor::advance);
    }

    /** Sends a call to a node, or to one of its replicas if the read policy selects one. */
    protected final void write(Command command, Node node, Call call) {
        if (command.spec().kind() == CommandKind.READ) {
            replicaReader.send(this, command, node, call);
        } else {
            writeToNode(command, node, call);
        }
    }

    /** Writes a call to the shared connection of a node. */
    protected void writeToNode(Command command, Node node, Call call) {
        writeToConnection(command, command.session().connection(node), call);
    }

    /** Writes a call to a shared connection, together with its script if the server may lack that. */
    public final void writeToConnection(Command command, NodeConnection connection, Call call) {
        CommandSpec spec = command.spec();
        if (spec.runsScript()) {
            ScriptSender.send(guard, command, connection, call);
        } else {
            command.session().send(connection, call.countedAs(spec.kind()).withEndMarkerIf(spec.isScript()));
        }
    }

    /** Queues a retry of a command. Returns false if the failure must be reported to the client. */
    protected final boolean tryRetry(Command command, Node node, Failure failure) {
        if (failure.kind() == Failure.Kind.NO_SCRIPT) {
            command.request().restoreOffsets();
            return command.retryOnce(failure, Node.NONE);
        }
        return failure.equals(ReplicaReader.RETRY_ON_PRIMARY)
                ? command.retryIgnoringReadPolicy()
                : tryReroute(command, node, failure);
    }

    /** Retries a command that was not sent, if its route may have changed. Returns whether a retry was queued. */
    protected boolean tryReroute(Command command, Node node, Failure failure) {
        return failure.kind() == Failure.Kind.DOWN && loop.isOutdated(table) && command.retryOnce(failure, Node.NONE);
    }

    @Override
    public void sendBlocking(Command command, DedicatedConnection connection, Call call) {
        connection.transport().send(call.countedAs(command.spec().kind()));
    }

    @Override
    public void sendTransaction(Command exec, List<TransactionPart> parts) {
        // A call can fail as soon as it is sent, so all calls are created first.
        List<Call> calls = new ArrayList<>(parts.size());
        parts.forEach(part -> calls.add(transactionCall(TransactionScripts.wrap(guard, exec, part))));
        for (int i = 0; i < parts.size(); i++) {
            DedicatedConnection connection = parts.get(i).connection();
            if (connection == null) {
                writeToNode(exec, parts.get(i).node(), calls.get(i));
            } else {
                exec.session().send(connection.transport(), calls.get(i).countedAs(CommandKind.KEYLESS));
            }
        }
    }

    /** Encodes a transaction as one call, so that it is admitted, written and failed as a whole. */
    private static Call transactionCall(TransactionPart part) {
        List<CommandKind> kinds = new ArrayList<>(1 + part.commands().size());
        kinds.add(CommandKind.KEYLESS);
        int bytes = MULTI.length + EXEC.length;
        for (QueuedCommand queued : part.commands()) {
            kinds.add(queued.spec().kind());
            bytes = Math.addExact(bytes, queued.frame().length);
        }
        ByteBuf frame = ReadBuffers.allocate(bytes).writeBytes(MULTI);
        part.commands().forEach(queued -> frame.writeBytes(queued.frame()));
        return part.callFactory().apply(frame.writeBytes(EXEC)).asTransaction(kinds);
    }

    /** Returns the underlying connection, which only backends may use. */
    protected static NodeConnection transport(DedicatedConnection connection) {
        return connection.transport();
    }

    /** Forwards an unsplit command to one node. */
    protected class Relay extends RelayedCall {
        private final Command command;
        private final Node node;

        protected Relay(Command command, Node node, ByteBuf frame) {
            super(command.pending(), frame, isRead(command.spec()));
            this.command = command;
            this.node = node;
        }

        @Override
        protected void onFailure(Failure failure) {
            if (!tryRetry(command, node, failure)) {
                super.onFailure(failure);
            }
        }
    }
}
