package dev.clockwise.mover.move;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.history.CutoverRecord;
import dev.clockwise.mover.identity.ServerIdentities;
import dev.clockwise.mover.preflight.PreflightFinding;
import dev.clockwise.mover.preflight.SyncStateChecks;
import dev.clockwise.mover.server.Participants;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.identity.Verdict;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.replication.Incarnation;
import dev.clockwise.router.internal.replication.Resync;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.document.Member;
import dev.clockwise.topology.internal.document.Replication;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One attempt to move keys that are replicated before or after the move (rule K14 in specs/design/replication.md).
 * Routers also replicate each write to the key's new servers, so one resync and one cutover suffice. Any failure throws
 * {@link MoveException}, and the {@link Mover} starts over.
 */
final class ReplicatedMove implements Cutover.Copy {

    /** Time allowed for in-flight writes to reach their replicas once all routers have held new commands. */
    static final Duration DRAIN_TIME = Duration.ofMillis(50);

    private final MoveJob job;
    private final MovePublisher publisher;
    private final Revision startRevision;
    private final Membership membership;
    private final MoveConnections servers;
    private final ReplicationSteps replicationSteps;
    private final FenceBarrier barrier;
    private final EvictionDetector evictionDetector;

    /**
     * Whether this move turns replication on. If so, routers that are still on the previous version do not replicate at
     * all.
     */
    private final boolean enablesReplication;

    private ReplicatedMove(MoveJob job, Revision startRevision, Membership membership, MoveConnections servers) {
        this.job = job;
        this.publisher = job.publisher();
        this.startRevision = startRevision;
        this.membership = membership;
        this.servers = servers;
        this.replicationSteps = new ReplicationSteps(job, servers);
        this.enablesReplication = startRevision.storedReplicas() == 1;
        // Ignore --force when enabling replication: a lagging router does not replicate its writes, and could
        // use a server that has lost its fence (its minimum topology version).
        this.barrier = new FenceBarrier(enablesReplication ? job.withoutForce() : job, servers);
        this.evictionDetector = new EvictionDetector(job, servers);
    }

    /** Runs the attempt, and returns after the cutover. */
    static void runAttempt(MoveJob job, Revision current, MovingKeys moving) {
        Participants participants = Participants.of(moving).excludingOutOfSync(current);
        job.stats().beginStep(Step.BEGIN);
        Revision copying = current.thenCopying(moving.after().topology());
        Map<String, Incarnation> incarnations;
        try (MoveConnections servers = new MoveConnections(job, current, participants)) {
            servers.requireDistinctPrimaries(Set.of());
            incarnations = new ReplicationSteps(job, servers).claimIncarnations(copying);
        }
        copying = copying.withReplication(Optional.of(
                buildReplicationState(copying, incarnations, job.options().forced())));
        Membership membership = Membership.of(copying);
        Revision startRevision = Cutover.begin(job, copying);
        try (MoveConnections servers = new MoveConnections(job, startRevision, participants)) {
            new ReplicatedMove(job, startRevision, membership, servers).run();
        }
    }

    /** Builds the replication state for the move. Servers that remain in the topology keep their sync state. */
    private static Replication buildReplicationState(
            Revision copying, Map<String, Incarnation> incarnations, boolean forced) {
        Topology before = copying.topology();
        Topology after = copying.next().orElseThrow();
        Function<Node, Member> newMember = node -> Member.inSync(
                node.id(),
                Objects.requireNonNull(incarnations.get(MovingKeys.server(node)))
                        .name(),
                copying.version());
        Replication currentState = copying.replication()
                .filter(replicationState -> replicationState.replicas() > 1)
                .orElseGet(() ->
                        Replication.of(before, 1, active(before).map(newMember).toList()));
        for (PreflightFinding finding : SyncStateChecks.check(before, currentState, after)) {
            if (finding.level() == PreflightFinding.Level.REFUSED
                    || (finding.level() == PreflightFinding.Level.RISK && !forced)) {
                throw new MoveException(finding.text());
            }
        }
        Map<String, Member> byServer = new HashMap<>();
        for (Node node : active(before).toList()) {
            Member member = currentState.member(node.id()).orElseThrow();
            byServer.put(MovingKeys.server(node), member);
            if (member.isInSync()
                    && !member.incarnation().equals(newMember.apply(node).incarnation())) {
                throw new MoveException(
                        AsyncNodeClient.describe(node) + " has restarted or was flushed, and no router has failed it"
                                + " over: start a router, or run clockwise recover");
            }
        }
        return currentState.movingTo(active(after)
                .map(node -> {
                    Member known = byServer.get(MovingKeys.server(node));
                    return known == null
                            ? newMember.apply(node)
                            : new Member(node.id(), known.incarnation(), known.state(), known.since(), known.missing());
                })
                .toList());
    }

    private static Stream<Node> active(Topology topology) {
        return topology.nodes().stream().filter(Node::isActive);
    }

    private void run() {
        job.waiter().setPeriodicTask(this::checkLiveness);
        requireRouters();
        servers.requireOwnData(startRevision, servers.all());
        job.stats().beginStep(Step.CLEAN);
        barrier.fenceOldMovers(startRevision.version());
        if (enablesReplication && !barrier.fenceOldRouters(startRevision.version(), startRevision.version())) {
            throw MoveException.retryable("a router has not seen the move");
        }
        job.stats().beginStep(Step.COPY);
        if (startRevision.nextStoredReplicas() == 1) {
            writeCutoverRecord(startRevision); // a snapshot that has any copy must also have a marker
        }
        replicationSteps.resync(membership, Resync.OnLoss.USE_BEST_COPY);
        job.waiter().setPeriodicTask(this::checkLiveness);
        if (startRevision.nextStoredReplicas() == 1) {
            new Durability(job).ensurePersisted(servers.sources(), servers.targets());
        }
        barrier.prepareHold(startRevision.version());
        if (!new Cutover(job, servers, barrier, startRevision.version()).run(this)) {
            throw new MoveException("routers received each of " + Cutover.MAX_HOLDS
                    + " holds too late, or were delayed by slow clients: raise --patience");
        }
    }

    private void requireRouters() {
        try {
            barrier.requireRouters(startRevision.version());
        } catch (MoveException e) {
            if (!enablesReplication || job.waiter().isStopped() || !publisher.isCurrent(startRevision)) {
                throw e;
            }
            throw new MoveException(
                    e.getMessage() + " (--force does not apply to enabling replication: every router must run a release"
                            + " that supports it, and must not use \"policy: reroute\")",
                    e);
        }
    }

    @Override
    public Duration catchUp() {
        evictionDetector.check();
        return DRAIN_TIME;
    }

    /** Waits for in-flight writes. The new servers receive every write, so nothing is left to copy. */
    @Override
    public boolean complete(Revision holding, Duration timeout) {
        job.waiter().sleep(DRAIN_TIME);
        if (holding.nextStoredReplicas() == 1) {
            // The next step checks the incarnations, and so detects a flush before the record was written.
            writeCutoverRecord(holding);
            // Without replication, no router raises the servers' version. Raise it here, so that a delayed copy cannot
            // overwrite a newer write.
            replicationSteps.recordVersion(membership.withVersion(holding.version() + 1));
        }
        return true;
    }

    private void writeCutoverRecord(Revision revision) {
        CutoverRecord cutover = CutoverRecord.of(revision);
        job.waiter().awaitAll(servers.targets(), owner -> cutover.writeWithCurrentInfo(owner, List.of()));
    }

    @Override
    public void release(Revision holding) {
        publisher.publish(holding.thenCopying(holding.next().orElseThrow()));
    }

    private void checkLiveness() {
        publisher.requireCurrent(publisher.lastPublished());
        servers.keepAlive();
    }

    /** Deletes the replication state from reachable servers that no longer take part in replication. */
    static void deleteReplicationState(MoveJob job, MovingKeys moving) {
        Revision stable = job.publisher().read();
        if (stable.next().isPresent()) {
            return;
        }
        Set<String> members = stable.replication().isEmpty()
                ? Set.of()
                : active(stable.topology()).map(MovingKeys::server).collect(Collectors.toSet());
        List<Node> others = Participants.of(moving).all().stream()
                .filter(node -> !members.contains(MovingKeys.server(node)))
                .toList();
        try (MoveConnections servers = new MoveConnections(job, stable, new Participants(others, List.of()))) {
            job.waiter()
                    .awaitIgnoringStop(CompletableFuture.allOf(servers.all().stream()
                            .map(client ->
                                    deleteReplicationState(job, client, stable).handle((done, error) -> true))
                            .toArray(CompletableFuture<?>[]::new)));
        }
    }

    /**
     * Deletes one server's state, unless another server, or a current member, has taken its address. A restarted server
     * that stays in the topology keeps its state: it may have no mark yet, so routers need its lineage to verify it.
     */
    private static CompletableFuture<?> deleteReplicationState(MoveJob job, AsyncNodeClient client, Revision stable) {
        return new ServerIdentities(job.identityVerifier(), stable, job.source()::history)
                .check(client)
                .thenCompose(verdict -> verdict.status() != Verdict.Status.VERIFIED
                                || verdict.identity().incarnation().isEmpty()
                                || hasRestartedAndStays(verdict, stable)
                        ? CompletableFuture.completedFuture(null)
                        : client.execute(
                                "UNLINK",
                                ReservedKeys.ALL.stream()
                                        .filter(key -> key.startsWith(ReservedKeys.REPLICATION))
                                        .toList()));
    }

    private static boolean hasRestartedAndStays(Verdict verdict, Revision stable) {
        return !verdict.identity().hasCurrentIncarnation()
                && active(stable.topology())
                        .map(MovingKeys::server)
                        .anyMatch(MovingKeys.server(verdict.node())::equals);
    }
}
