package dev.clockwise.router.internal.backend;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.ReadPolicy;
import dev.clockwise.router.internal.client.ClientSession;
import dev.clockwise.router.internal.connection.Call;
import dev.clockwise.router.internal.connection.CallAttempt;
import dev.clockwise.router.internal.connection.Failure;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.reads.MissDetector;
import dev.clockwise.router.internal.reads.ReadMeter;
import dev.clockwise.router.internal.reads.RedisReplica;
import dev.clockwise.router.internal.reads.ReplicaMonitor;
import dev.clockwise.router.internal.reads.Shard;
import dev.clockwise.router.internal.route.ReplicaSet;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.command.CommandKind;
import dev.clockwise.wire.internal.command.CommandTrait;
import dev.clockwise.wire.internal.command.RoutingMode;
import io.netty.buffer.ByteBuf;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends reads to replicas according to the {@link ReadPolicy}. If a replica fails or replies with an error, the read is
 * repeated on the primary. That cannot reorder a client's commands, because its later writes wait for its replica
 * reads. Confined to one event loop.
 */
public final class ReplicaReader {
    /** Fails a call whose command must be planned again for the primaries. */
    static final Failure RETRY_ON_PRIMARY =
            new Failure(Failure.Kind.STALE, "a replica could not serve this read: send it again");

    private final FleetLoop loop;
    private final ReadPolicy policy;
    private final ReplicaMonitor monitor;
    private final ReadMeter meter;

    public ReplicaReader(FleetLoop loop, ReplicaMonitor monitor, ReadMeter meter) {
        this.loop = loop;
        this.policy = loop.options().readPolicy();
        this.monitor = monitor;
        this.meter = meter;
    }

    /** Returns whether a replica may serve the current attempt of a command. */
    public boolean isEligible(Command command) {
        return policy.from() != ReadPolicy.From.PRIMARY
                && command.spec().kind() == CommandKind.READ
                && command.session().database() == 0
                && (command.routingMode() == RoutingMode.KEYED || command.routingMode() == RoutingMode.SPLIT)
                && !command.ignoresReadPolicy()
                && !command.client().isPipelinedBehindWrite()
                && !command.client().isWatching()
                && !command.spec().has(CommandTrait.PRIMARY_ONLY);
    }

    /** Selects a node of a replicated ring that has an in-sync copy of all the keys, and records it in the command. */
    public Node selectRingNode(Command command, Membership membership, Node primary, List<byte[]> keys) {
        List<Node> candidates =
                ReplicaSet.threadLocal().load(membership, keys.get(0)).readableNodes(membership);
        for (int i = 1; i < keys.size(); i++) {
            candidates.retainAll(
                    ReplicaSet.threadLocal().load(membership, keys.get(i)).readableNodes(membership));
        }
        Node selected = primary;
        int matches = 0;
        for (Node node : candidates) {
            if (policy.selects(node.equals(primary), monitor.zoneOf(node)) && replacesSelection(++matches)) {
                selected = node;
            }
        }
        if (!selected.equals(primary)) {
            command.addRingReplica(selected);
        }
        return selected;
    }

    /** Selects a Redis replica of a node, or returns null to use the primary. */
    private @Nullable RedisReplica selectRedisReplica(RoutingTable table, Command command, Node node) {
        Shard shard = monitor.shardOf(node);
        // SCRIPT KILL reaches only primaries, so a looping script could block a failover candidate forever.
        if (shard == null || command.spec().isScript()) {
            return null;
        }
        RedisReplica selected = null;
        int matches = policy.selects(true, shard.primaryZone()) ? 1 : 0;
        for (RedisReplica replica : shard.replicas()) {
            if (policy.selects(false, replica.zone())
                    && replica.isReadable(table)
                    && (!mustConfirmMisses(table, replica) || MissDetector.supports(command.spec(), command.request()))
                    && replacesSelection(++matches)) {
                selected = replica;
            }
        }
        return selected;
    }

    /** One step of reservoir sampling, which selects each match with the same probability. */
    private boolean replacesSelection(int matches) {
        return matches == 1 || loop.random().nextInt(matches) == 0;
    }

    private boolean mustConfirmMisses(RoutingTable table, RedisReplica replica) {
        return table.isCluster() && policy.confirmMisses() && !replica.redirectsMigratedKeys();
    }

    /** Sends a read to the node that it was planned for, or to one of that node's Redis replicas. */
    void send(AbstractBackend backend, Command command, Node node, Call call) {
        RedisReplica replica = isEligible(command) ? selectRedisReplica(backend.table, command, node) : null;
        if (replica == null && !command.isRingReplica(node)) {
            sendToPrimary(backend, command, node, call);
            return;
        }
        ClientSession session = command.session();
        NodeConnection connection =
                replica == null ? session.connection(node) : replica.connection(loop, session.protocol());
        meter.inZone(replica == null ? monitor.zoneOf(node) : replica.zone())
                .replica()
                .increment();
        command.client().onReplicaRead();

        backend.writeToConnection(
                command, connection, new ReplicaCall(backend, command, node, call, replica, connection));
    }

    private void sendToPrimary(AbstractBackend backend, Command command, Node node, Call call) {
        meter.inZone(monitor.zoneOf(node)).primary().increment();
        backend.writeToNode(command, node, call);
    }

    private final class ReplicaCall extends CallAttempt {
        private final AbstractBackend backend;
        private final Command command;
        private final Node node;
        private final NodeConnection connection;

        /** A Redis replica of {@link #node}, or null if that node is itself a replica on the ring. */
        private final @Nullable RedisReplica replica;

        ReplicaCall(
                AbstractBackend backend,
                Command command,
                Node node,
                Call call,
                @Nullable RedisReplica replica,
                NodeConnection connection) {
            super(call);
            this.backend = backend;
            this.command = command;
            this.node = node;
            this.replica = replica;
            this.connection = connection;
        }

        @Override
        protected void onReply(ByteBuf reply) {
            if (!RedisProtocol.isError(reply) && (replica == null || isValid(replica, reply))) {
                finish(reply);
            } else {

                reply.release();
                fallBack();
            }
        }

        /** A mover neither fences Redis replicas nor waits for their readers, so the key may have moved meanwhile. */
        private boolean isValid(RedisReplica source, ByteBuf reply) {
            return !loop.isOutdated(backend.table)
                    && source.holdsLease(connection)
                    && (backend.table.isCluster()
                            || loop.connections().shared(node).isReady())
                    && !(mustConfirmMisses(backend.table, source) && MissDetector.mayBeMiss(command.spec(), reply));
        }

        @Override
        protected void onFailure(Failure failure) {
            if (replica != null && connection.isClosed()) {
                replica.suspend();
            }
            if (replica == null && failure.isTimeout() && !backend.mayFailOver(command)) {
                finish(failure); // the read may have stalled this node, and would then stall the key's last copy too
            } else {
                fallBack();
            }
        }

        /** Returns false, because the client never receives a replica's error. */
        @Override
        protected boolean isError(ByteBuf reply) {
            return false;
        }

        private void fallBack() {
            meter.fallbacks().increment();
            if (replica == null || loop.isOutdated(backend.table) || loop.isClosed() || isAbandoned()) {
                finish(RETRY_ON_PRIMARY);
            } else {
                sendToPrimary(backend, command, node, call());
            }
        }
    }
}
