package dev.clockwise.router.internal.replication.routing;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.backend.DedicatedConnection;
import dev.clockwise.router.internal.backend.ReplicaReader;
import dev.clockwise.router.internal.backend.ScriptServices;
import dev.clockwise.router.internal.backend.TransactionPart;
import dev.clockwise.router.internal.backend.UndeclaredWrites;
import dev.clockwise.router.internal.connection.Call;
import dev.clockwise.router.internal.connection.Failure;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.replication.KnownValue;
import dev.clockwise.router.internal.replication.Replicator;
import dev.clockwise.router.internal.route.RoutePlan;
import dev.clockwise.router.internal.script.Script;
import dev.clockwise.router.internal.standalone.StandaloneBackend;
import dev.clockwise.wire.internal.command.CommandId;
import dev.clockwise.wire.internal.command.CommandKind;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.CommandTrait;
import dev.clockwise.wire.internal.command.Refusal;
import dev.clockwise.wire.internal.command.RoutingMode;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The backend for standalone servers with replication by the router. After each write, the affected keys are copied to
 * their replicas. A failed read is retried on another replica. Not thread-safe.
 */
public final class ReplicatedBackend extends StandaloneBackend {

    private final ReplicaPlanner planner;
    private final Membership membership;
    private final Replicator replicator;

    public ReplicatedBackend(
            FleetLoop loop,
            ReplicaPlanner planner,
            ScriptServices scripts,
            ReplicaReader replicaReader,
            Replicator replicator) {
        super(loop, planner, scripts, replicaReader, node -> false); // an unverified server is never in sync
        this.planner = planner;
        this.membership = planner.membership();
        this.replicator = replicator;
    }

    @Override
    public @Nullable Refusal refusalOf(CommandSpec spec) {
        // With a rule, TS.ADD also writes a key that its request does not name.
        if (spec.id() == CommandId.TS_CREATERULE) {
            return Refusal.of(
                    spec,
                    "neither a compaction rule nor its results would be replicated",
                    "use nodes with Redis replicas instead of the topology's 'replicas'");
        }
        return spec.id() == CommandId.WAIT ? null : super.refusalOf(spec);
    }

    @Override
    public boolean mayReorderReads() {
        return true;
    }

    @Override
    public boolean tryExecute(Command command) {
        if (membership.isIsolated()
                && command.spec().isScript()
                && planner.keys()
                        .copyAllIfKnown(command.spec(), command.request())
                        .isEmpty()) {
            planner.requireNotIsolated();
        }
        if (command.spec().id() == CommandId.WAIT && command.routingMode() != RoutingMode.TRANSACTION) {
            AckTracker.of(command.client()).serveWait(command);
            command.request().release();
            return true;
        }
        return super.tryExecute(command);
    }

    @Override
    public void checkLimits(Command command) {
        List<byte[]> unused = validateAndGetKeys(command);
    }

    /** Returns the keys to replicate, or throws if the command exceeds a replication limit. */
    private List<byte[]> validateAndGetKeys(Command command) {
        if (!planner.requiresReplication(command.spec())) {
            return List.of();
        }
        replicator.checkBacklog();
        List<byte[]> keys = planner.keys().copyAll(command.spec(), command.request());
        WriteLimits.check(command, keys, replicator, membership);
        return keys;
    }

    @Override
    protected void sendToOwner(Command command, Node owner) {
        List<byte[]> keys = validateAndGetKeys(command);
        KnownValue value = keys.isEmpty() ? null : KnownValue.of(command.spec(), command.request());
        if (value != null) {
            sendKnownValue(command, owner, keys.get(0), value);
        } else if (replicaReader.isEligible(command)) {
            super.sendToOwner(
                    command,
                    replicaReader.selectRingNode(
                            command, membership, owner, planner.keys().copyAll(command.spec(), command.request())));
        } else {
            replicateKeys(command, keys, key -> owner);
            super.sendToOwner(command, owner);
        }
    }

    private void sendKnownValue(Command command, Node owner, byte[] key, KnownValue value) {
        replicator.copyKnownValue(
                command.session().connection(owner), membership, key, value, newPendingCopies(command, 1));
        write(command, owner, new Relay(command, owner, command.request().frame()) {
            @Override
            protected void onReply(ByteBuf reply) {
                value.onReply(reply);
                super.onReply(reply);
            }
        });
    }

    @Override
    protected void sendKeyed(Command command, ReplyJoiner joiner) {
        List<byte[]> keys = validateAndGetKeys(command);
        RoutePlan plan = planKeyed(command);
        if (command.spec().runsScript() && planner.requiresReplication(command.spec())) {
            sendScript(command, plan.parts().get(0), keys);
        } else {
            replicateKeys(command, keys, plan::nodeOfKey);
            sendPlan(command, plan, joiner);
        }
    }

    private RoutePlan planKeyed(Command command) {
        if (replicaReader.isEligible(command)) {
            return planner.planRead(
                    command.spec(),
                    command.request(),
                    (primary, keys) -> replicaReader.selectRingNode(command, membership, primary, keys));
        }
        return command.failedNode().isNone()
                ? plan(command)
                : planner.planAvoiding(command.spec(), command.request(), command.failedNode());
    }

    /** Schedules replication for the command that is sent next on the shared connections. */
    private void replicateKeys(Command command, List<byte[]> keys, IntFunction<Node> nodeOfKey) {
        if (!keys.isEmpty()) {
            PendingCopies copies = newPendingCopies(command, keys.size());
            for (int i = 0; i < keys.size(); i++) {
                replicator.copyPipelined(
                        command.session().connection(nodeOfKey.apply(i)), membership, keys.get(i), copies);
            }
            if (!replicator.hasSpareCapacity()) {
                command.session().suspendUntilReplied(); // the rest of the pipeline could overflow the backlog
            }
        }
    }

    private PendingCopies newPendingCopies(Command command, int expected) {
        return new PendingCopies(
                replicator,
                command,
                membership.version(),
                expected,
                command.spec().kind() == CommandKind.READ);
    }

    /** Like {@link #replicateKeys}, but the reply also waits for the undeclared keys that the script writes. */
    private void sendScript(Command command, RoutePlan.Part part, List<byte[]> keys) {
        Node node = part.node();
        NodeConnection connection = command.session().connection(node);
        UndeclaredWrites writes = trackUndeclaredWrites(command, keys);
        PendingCopies copies = newPendingCopies(command, keys.size() + 1);
        keys.forEach(key -> replicator.copyPipelined(connection, membership, key, copies));
        Replicator.WriteContext context = replicator.recordVersion(connection, membership);
        write(command, node, new Relay(command, node, part.frame()) {
            @Override
            protected void onReply(ByteBuf reply) {
                copyUndeclaredKeys();
                super.onReply(reply);
            }

            @Override
            protected void onFailure(Failure failure) {
                copyUndeclaredKeys();
                super.onFailure(failure);
            }

            private void copyUndeclaredKeys() {
                copies.copyInPages(ReplicatedScripts.drainOwnedKeys(writes, table, node).stream()
                        .map(key -> new PendingCopies.DeferredKey(context, key))
                        .iterator());
                copies.onCopied(membership.replicationState().tolerated());
            }
        });
    }

    private UndeclaredWrites trackUndeclaredWrites(Command command, List<byte[]> declaredKeys) {
        UndeclaredWrites writes = new UndeclaredWrites(replicator.findFullReplica(membership, declaredKeys) != null);
        command.undeclaredWrites(writes);
        return writes;
    }

    @Override
    protected void broadcast(Command command, ReplyJoiner joiner) {
        CommandSpec spec = command.spec();
        if (spec.kind() == CommandKind.DELETE) {
            new ReplicatedFlush(command, planner, replicator).start();
        } else {
            super.broadcast(command, joiner);
        }
    }

    @Override
    protected RoutePlan planBroadcast(Command command) {
        Script loaded = command.script();
        return loaded == null
                ? plan(command)
                : plan(command).withFollowUp(node -> ReplicatedScripts.registering(loaded));
    }

    @Override
    public void sendBlocking(Command command, DedicatedConnection connection, Call call) {
        List<byte[]> keys = planner.requiresReplication(command.spec())
                ? planner.keys().copyAll(command.spec(), command.request())
                : List.of();
        Call tracked = keys.isEmpty()
                ? call
                : new DeferredCopies(replicator, membership, command)
                        .track(transport(connection), call, keys, this::shouldReplicateAfter, List::of);
        super.sendBlocking(command, connection, tracked);
    }

    /**
     * Returns whether a blocking command's keys must be replicated after this reply. A command that timed out has only
     * read its keys, which matters only for quorum reads.
     */
    private boolean shouldReplicateAfter(ByteBuf reply) {
        boolean quorumReads = loop.options().replication().reads() == ReplicationOptions.Reads.QUORUM;
        return !RedisProtocol.isError(reply) && (quorumReads || !RedisProtocol.isNil(reply));
    }

    @Override
    public void sendTransaction(Command exec, List<TransactionPart> parts) {
        if (parts.get(0).connection() != null) {
            DeferredCopies copies = new DeferredCopies(replicator, membership, exec);
            UndeclaredWrites writes = trackUndeclaredWrites(
                    exec,
                    parts.stream()
                            .flatMap(part -> part.commands().stream())
                            .filter(queued -> queued.spec().runsScript())
                            .flatMap(queued -> queued.keys().stream())
                            .toList());
            super.sendTransaction(
                    exec,
                    parts.stream().map(part -> track(part, copies, writes)).toList());
            return;
        }
        List<byte[]> keys = new ArrayList<>();
        List<Node> nodeOfKey = new ArrayList<>();
        for (TransactionPart part : parts) {
            for (byte[] key : keysToReplicate(part)) {
                keys.add(key);
                nodeOfKey.add(part.node());
            }
        }
        replicateKeys(exec, keys, nodeOfKey::get);
        super.sendTransaction(exec, parts);
    }

    private List<byte[]> keysToReplicate(TransactionPart part) {
        return part.commands().stream()
                .filter(queued -> planner.requiresReplication(queued.spec()))
                .flatMap(queued -> queued.keys().stream())
                .toList();
    }

    /** Prepares a transaction on a dedicated connection, whose keys are replicated after its reply. */
    private TransactionPart track(TransactionPart part, DeferredCopies copies, UndeclaredWrites writes) {
        Node node = part.node();
        DedicatedConnection connection = Objects.requireNonNull(part.connection());
        return new TransactionPart(
                node,
                connection,
                part.commands(),
                frame -> copies.track(
                        transport(connection),
                        part.callFactory().apply(frame),
                        keysToReplicate(part),
                        reply -> !RedisProtocol.isNil(reply),
                        () -> ReplicatedScripts.drainOwnedKeys(writes, table, node)));
    }

    @Override
    protected boolean tryReroute(Command command, Node node, Failure failure) {
        if (failure.kind() != Failure.Kind.OVERLOADED && mayFailOver(command)) {
            command.request().restoreOffsets();
            return command.retryOnce(failure, node);
        }
        if (command.spec().kind() == CommandKind.READ && !failure.isTimeout()) {
            return loop.isOutdated(table) && command.retryOnce(failure, Node.NONE);
        }
        return super.tryReroute(command, node, failure);
    }

    /**
     * Returns whether a failed read may be retried on another replica. This is allowed only if the size of its keys
     * bounds its cost, because a more expensive read may have stalled the first node and would stall the replica too.
     */
    @Override
    protected boolean mayFailOver(Command command) {
        CommandSpec spec = command.spec();
        return spec.kind() == CommandKind.READ
                && !planner.requiresReplication(spec)
                && (command.routingMode() == RoutingMode.SPLIT
                        || (command.routingMode() == RoutingMode.KEYED && spec.singleKeyIndex() > 0))
                && !spec.has(CommandTrait.UNBOUNDED_READ);
    }
}
