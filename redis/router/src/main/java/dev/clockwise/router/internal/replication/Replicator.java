package dev.clockwise.router.internal.replication;

import dev.clockwise.Node;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.membership.Holder;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.node.DisconnectReason;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.router.internal.route.KeyOwners;
import dev.clockwise.router.internal.route.RefusedException;
import dev.clockwise.router.internal.route.ReplicaSet;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.router.internal.table.TableWatcher;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the keys written by one event loop's commands. After the commands of an event loop iteration, their keys
 * are read from the primary in one batch and written to the replicas. A command is never resent: after a failure, only
 * its key is read again (rules K2 to K7 in specs/design/replication.md). Confined to one event loop.
 */
public final class Replicator implements TableWatcher {

    private static final Logger LOG = LoggerFactory.getLogger(Replicator.class);

    /**
     * Maximum number of rejected attempts per key. This leaves enough time to fail over a server that keeps rejecting
     * writes.
     */
    private static final int MAX_REJECTIONS = 6;

    /** Maximum number of times that a copy's deadline is renewed while the servers keep answering. */
    private static final int MAX_RENEWALS = 3;

    private static final long MAX_BACKLOG_BYTES = 32 << 20;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long BACKGROUND_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final CompletableFuture<?> ALREADY_RECORDED = CompletableFuture.completedFuture(null);

    /** Receives exactly one result per key. */
    public interface Callback {

        /** Called when all replicas have the key, with the number of in-sync replicas. */
        void onCopied(int replicas);

        /** Called when the replicas may lack the key. {@code primaryLost} says that the key's server is gone. */
        void onFailed(String reason, boolean primaryLost);
    }

    /** The primary, connection protocol and membership under which a command runs. */
    public record WriteContext(
            Membership membership, Holder primary, RedisProtocol protocol, CompletableFuture<?> versionRecorded) {}

    /** The keys to read over one connection at the end of the current event loop iteration. */
    private record Batch(
            WriteContext context, NodeConnection connection, Transfer transfer, Map<Value.Text, BatchEntry> entries) {}

    private final FleetLoop loop;
    private final ReplicationMeter meter;
    private final Runnable onNewerVersion;
    private final LargeKeyGuard largeKeys;
    private final long maxBacklogBytes;
    private final long timeoutNanos;
    private final ReplicaSet replicaSet = new ReplicaSet();
    private final Runnable flushTask = this::flush;

    private final Map<NodeConnection, Batch> batches = new LinkedHashMap<>();

    /** Caches the membership entry of each node for the current version. */
    private final IdentityHashMap<Node, Holder> holders = new IdentityHashMap<>();

    private final Set<String> serversAtVersion = new HashSet<>();
    private long version = -1;

    private List<PendingCopy> awaitingRetry = new ArrayList<>();

    private long latestTimerId;
    private long timerDelayNanos = Long.MAX_VALUE;
    private long backlogBytes;
    private long reportedBytes;
    private boolean dropLogged;

    /**
     * Creates a replicator. {@code onNewerVersion} runs when a server reports a topology version that this loop does
     * not have.
     */
    public Replicator(FleetLoop loop, ReplicationMeter meter, Runnable onNewerVersion) {
        this.loop = loop;
        this.meter = meter;
        this.onNewerVersion = onNewerVersion;
        this.largeKeys = new LargeKeyGuard(loop, meter);
        this.maxBacklogBytes = Math.min(MAX_BACKLOG_BYTES, loop.memory().totalLimit() / 8);
        NodeOptions nodes = loop.options().nodes();
        // An unresponsive node is failed over after one reply timeout and a few connect timeouts.
        this.timeoutNanos = nodes.replyTimeout()
                .plus(nodes.connectTimeout().multipliedBy(5))
                .toNanos();
        loop.watch(this);
    }

    public LargeKeyGuard largeKeys() {
        return largeKeys;
    }

    /** Rejects a command if the replication backlog is full. */
    public void checkBacklog() {
        if (backlogBytes > maxBacklogBytes) {
            String problem =
                    "the replication backlog is " + backlogBytes + " bytes, and the limit is " + maxBacklogBytes;
            throw new RefusedException(
                    ErrorPrefix.OVERLOADED.error(problem + ": nothing was sent").withRemedy("try again later"));
        }
    }

    /** Returns a replica of one of these keys that is at its {@code maxmemory}; null if there is none. */
    public @Nullable Holder findFullReplica(Membership membership, List<byte[]> keys) {
        for (int k = 0; k < keys.size() && meter.conditions.isAnyFull(); k++) {
            replicaSet.load(membership, keys.get(k));
            for (int i = 0; i < replicaSet.size(); i++) {
                Holder holder = replicaSet.holder(i);
                if (holder.receivesWrites()
                        && !holder.equals(replicaSet.primary())
                        && meter.conditions.isFull(holder)) {
                    return holder;
                }
            }
        }
        return null;
    }

    /** Returns whether the backlog has capacity for copies that no client is waiting for. */
    public boolean hasSpareCapacity() {
        return backlogBytes < maxBacklogBytes / 2;
    }

    /**
     * Records the membership's topology version on the primary, if this is the first write under that version (rule
     * K2). Call this just before sending a command on a dedicated connection.
     */
    public WriteContext recordVersion(NodeConnection connection, Membership membership) {
        if (membership.version() != version) {
            version = membership.version();
            serversAtVersion.clear();
            holders.clear();
        }
        Holder primary = holders.computeIfAbsent(
                connection.node(), node -> Objects.requireNonNull(membership.holderAt(MovingKeys.server(node))));
        if (serversAtVersion.contains(primary.server())) {
            return new WriteContext(membership, primary, connection.protocol(), ALREADY_RECORDED);
        }
        CompletableFuture<?> versionRecorded = ReplicationScript.recordVersion(connection.client(), membership, primary)
                .handle((report, error) -> {
                    if (error != null && !ReplicationException.of(error).serverRejectsOlderCopies()) {
                        throw ReplicationException.withHolder(primary, error);
                    }
                    return version == membership.version() && serversAtVersion.add(primary.server());
                });
        return new WriteContext(membership, primary, connection.protocol(), versionRecorded);
    }

    /** Replicates a key of a command that the primary has already answered. */
    public void copyAfterReply(WriteContext context, byte[] key, Callback callback) {
        awaitingRetry.add(newCopy(context, key, callback));
        scheduleRetry(0);
    }

    /**
     * Replicates a key of the command that is sent next on this shared connection, in the same event loop iteration.
     */
    public void copyPipelined(NodeConnection connection, Membership membership, byte[] key, Callback callback) {
        Batch batch = batchFor(connection, membership);
        add(batch, newCopy(batch.context(), key, callback));
    }

    /** Like {@link #copyPipelined}, for a command that sets the key to a known value. */
    public void copyKnownValue(
            NodeConnection connection, Membership membership, byte[] key, KnownValue value, Callback callback) {
        Batch batch = batchFor(connection, membership);
        BatchEntry entry = add(batch, newCopy(batch.context(), key, callback));
        // A known value saves reading the key from the primary (rule K18). Only the first read of a batch can confirm
        // that the value is current. While a replica is out of sync, the key must be read, which records its hint.
        if (batch.entries().size() <= ReplicationScript.MAX_BATCH_KEYS && membership.hintsSinceVersion() == 0) {
            batch.transfer().readSequenceOnce(connection);
            entry.knownValue = value;
        }
    }

    private PendingCopy newCopy(WriteContext context, byte[] key, Callback callback) {
        PendingCopy copy =
                new PendingCopy(key, context, callback, loop.writeBatcher().nanoTime() + timeoutNanos);
        backlogBytes += copy.bytes();
        return copy;
    }

    private Batch batchFor(NodeConnection connection, Membership membership) {
        Batch batch = batches.get(connection);
        if (batch == null || batch.context().membership().version() != membership.version()) {
            Batch older = batch;
            batch = newBatch(connection, membership);
            if (batches.isEmpty()) {
                loop.writeBatcher().beforeFlush(flushTask);
            }
            batches.put(connection, batch);
            if (older != null) {
                loop.eventLoop().execute(() -> transfer(older));
            }
        }
        return batch;
    }

    private BatchEntry add(Batch batch, PendingCopy copy) {
        BatchEntry batchEntry =
                batch.entries().computeIfAbsent(new Value.Text(copy.key), key -> new BatchEntry(key.bytes()));
        copy.next = batchEntry.first;
        batchEntry.first = copy;
        batchEntry.knownValue = null;
        return batchEntry;
    }

    private void flush() {
        List<Batch> due = List.copyOf(batches.values());
        batches.clear();
        due.forEach(this::transfer);
        updateBacklogMetric();
    }

    private void updateBacklogMetric() {
        meter.backlogBytes.add(backlogBytes - reportedBytes);
        reportedBytes = backlogBytes;
    }

    private Batch newBatch(NodeConnection connection, Membership membership) {
        WriteContext context = recordVersion(connection, membership);
        Transfer transfer = new Transfer(
                membership,
                context.primary(),
                target -> clientFor(membership, target),
                replicaSet,
                false,
                meter.conditions);
        return new Batch(context, connection, transfer, new LinkedHashMap<>());
    }

    private void transfer(Batch batch) {
        batch.transfer()
                .run(
                        batch.connection().client(),
                        new ArrayList<>(batch.entries().values()));
    }

    private NodeClient clientFor(Membership membership, Holder target) {
        RoutingTable table = loop.table();
        if (table.version() != membership.version() && !table.has(Endpoint.of(target.node()))) {
            return arguments -> CompletableFuture.failedFuture(
                    new ReplicationException(ReplicationException.Kind.RETRY, "the node has left the topology"));
        }
        return loop.connections().shared(target.node()).client();
    }

    /** One key of a batch, with a linked list of its pending copies. */
    private final class BatchEntry extends Transfer.Item {

        @Nullable
        PendingCopy first;

        BatchEntry(byte[] key) {
            super(key);
        }

        @Override
        void onCopied(int replicas, int size) {
            meter.keys.increment();
            meter.bytes.add(size);
            largeKeys.recordSize(key, size);
            for (PendingCopy copy = first; copy != null; copy = copy.next) {
                complete(copy, replicas);
            }
        }

        @Override
        void onFailed(Throwable cause) {
            ReplicationException error = ReplicationException.of(cause);
            boolean immediately = error.kind() == ReplicationException.Kind.RETRY
                    || error.kind() == ReplicationException.Kind.NEWER_VERSION;
            for (PendingCopy copy = first; copy != null; copy = copy.next) {
                // No server has failed, and the time behind other calls does not count.
                if (immediately
                        && loop.nanoTime() + RETRY_NANOS - copy.deadlineNanos > 0
                        && copy.renewals++ < MAX_RENEWALS) {
                    copy.deadlineNanos = loop.nanoTime() + timeoutNanos;
                }
                copy.lastError = error.text();
                copy.requiredVersion = Math.max(copy.requiredVersion, error.version());
                if (error.kind() == ReplicationException.Kind.REFUSED) {
                    onRejected(copy);
                } else {
                    awaitingRetry.add(copy);
                }
            }

            scheduleRetry(immediately ? 0 : RETRY_NANOS);
        }
    }

    private void onRejected(PendingCopy copy) {
        copy.notBeforeNanos = loop.nanoTime() + copy.rejections * BACKGROUND_RETRY_NANOS;
        if (copy.rejections++ > 0) {
            failCallback(copy, copy.lastError);
        }
        if (copy.rejections < MAX_REJECTIONS) {
            awaitingRetry.add(copy);
        } else {
            drop(
                    copy,
                    "key " + Formatting.key(copy.key, 0, copy.key.length) + " cannot be copied to its replicas ("
                            + copy.lastError + ")");
        }
    }

    private void complete(PendingCopy copy, int replicas) {
        backlogBytes -= copy.bytes();
        if (!copy.versionRecorded.isDone() || copy.versionRecorded.isCompletedExceptionally()) {
            failCallback(copy, "the key's primary did not accept the topology version");
        }
        Callback callback = copy.callback;
        if (callback != null) {
            callback.onCopied(replicas);
        }
        if (backlogBytes == 0) {
            dropLogged = false;
            updateBacklogMetric();
        }
    }

    /** Reports a failure to the client. The copy itself may continue in the background. */
    private void failCallback(PendingCopy copy, String reason) {
        Callback callback = copy.callback;
        if (callback != null) {
            copy.callback = null;
            meter.unconfirmed.increment();
            DisconnectReason failure = loop.connectFailure(copy.primary.node());
            callback.onFailed(reason, failure != null && failure.isConnectionLoss());
        }
    }

    @Override
    public void onTableChanged(RoutingTable table) {
        if (!awaitingRetry.isEmpty()) {
            scheduleRetry(0);
        }
    }

    /** Schedules a retry, unless one with the same or a shorter delay is already scheduled. */
    private void scheduleRetry(long delayNanos) {
        if (delayNanos < timerDelayNanos) {
            timerDelayNanos = delayNanos;
            long timerId = ++latestTimerId;
            Runnable task = () -> {
                if (timerId == latestTimerId && !loop.isClosed()) {
                    retry();
                }
            };
            if (delayNanos == 0) {
                loop.eventLoop().execute(task);
            } else {
                loop.schedule(delayNanos, task);
            }
        }
    }

    private void retry() {
        RoutingTable table = loop.table();
        timerDelayNanos = Long.MAX_VALUE;
        List<PendingCopy> due = awaitingRetry;
        awaitingRetry = new ArrayList<>();
        long nowNanos = loop.nanoTime();
        due.forEach(copy -> retry(copy, table, nowNanos));
        if (awaitingRetry.stream().anyMatch(copy -> copy.requiredVersion > table.version())) {
            onNewerVersion.run();
        }
        if (!awaitingRetry.isEmpty()) {
            scheduleRetry(
                    awaitingRetry.stream().anyMatch(copy -> copy.callback != null)
                            ? RETRY_NANOS
                            : BACKGROUND_RETRY_NANOS);
        }
        updateBacklogMetric();
    }

    /**
     * Retries a copy. The write is acknowledged only if the key's primary has not changed since the command ran (rule
     * K7).
     */
    private void retry(PendingCopy copy, RoutingTable table, long nowNanos) {
        Membership membership = table.membership();
        if (membership == null) {
            completeUnreplicated(copy, table);
            return;
        }
        Holder primary = replicaSet.load(membership, copy.key).primary();
        Holder unreachable = replicaSet.firstUnreachable(membership);
        boolean primaryUnchanged = membership.version() - copy.membership.version() <= 1
                || replicaSet.hasSamePrimarySince(copy.membership.version());
        if (primary == null || !primary.server().equals(copy.primary.server()) || !primaryUnchanged) {
            failCallback(copy, "the key's primary has changed");
        } else if (replicaSet.inSyncCount() < loop.options().replication().quorum(replicaSet.copyCount())) {
            failCallback(copy, "too few copies are in sync");
        } else if (unreachable != null && !membership.isAwaitingFailover()) {
            failCallback(copy, unreachable + " is down (" + membership.unreachableReason(unreachable) + ")");
        } else if (nowNanos - copy.deadlineNanos > 0) {
            failCallback(copy, copy.lastError);
        }
        copy.membership = membership;
        if (copy.callback == null && !hasSpareCapacity()) {
            drop(copy, "the replication backlog is full, so some unconfirmed keys were not replicated");
        } else if (primary == null
                || unreachable != null
                || copy.requiredVersion > membership.version()
                || (copy.rejections > 0 && nowNanos - copy.notBeforeNanos < 0)) {
            awaitingRetry.add(copy);
        } else {
            copy.primary = primary;
            NodeConnection connection = loop.connections().shared(primary.node(), copy.protocol);
            if (copy.rejections == 0) {
                add(batchFor(connection, membership), copy);
            } else {
                Batch singleKeyBatch = newBatch(connection, membership);
                add(singleKeyBatch, copy);
                transfer(singleKeyBatch);
            }
        }
    }

    /** Completes a copy after replication was turned off, or after the move that enabled it was canceled. */
    private void completeUnreplicated(PendingCopy copy, RoutingTable table) {
        Node owner = KeyOwners.ownerOf(table, copy.key);
        if (table.version() != copy.membership.version() + 1
                || !MovingKeys.server(owner).equals(copy.primary.server())) {
            failCallback(copy, "the key's owner may have changed");
        }
        complete(copy, 0);
    }

    private void drop(PendingCopy copy, String reason) {
        if (!dropLogged) {
            LOG.warn("{}: once the cause is fixed and all nodes are in sync, run clockwise audit --repair", reason);
        }
        complete(copy, 0);
        dropLogged = true;
    }
}
