package dev.clockwise.mover.move;

import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.ClusterMembers;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.copy.Copier;
import dev.clockwise.mover.copy.CopyProgress;
import dev.clockwise.mover.history.CutoverRecord;
import dev.clockwise.mover.server.AsyncLoops;
import dev.clockwise.mover.server.Participants;
import dev.clockwise.mover.server.TargetCluster;
import dev.clockwise.mover.value.BigKey;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.internal.reply.InfoReply;
import java.time.Duration;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to move unreplicated keys. It copies them in the background, and then cuts over during a hold. Only the
 * sources serve until the cutover. Any failure throws {@link MoveException}, and the {@link Mover} starts over.
 */
final class Move implements Cutover.Copy {

    /** Delay after the cutover that lets held client commands run before the mover uses the servers again. */
    private static final Duration POST_CUTOVER_DELAY = Duration.ofMillis(50);

    private final MovePublisher publisher;
    private final MoveWaiter waiter;
    private final MoveStats stats;
    private final MoveJob job;
    private final Revision startRevision;
    private final MovingKeys moving;
    private final MoveConnections servers;
    private final FenceBarrier barrier;
    private final Copier copier;

    private final BigKeyPauses pauses;

    /** The steps for a target that is a Redis Cluster; null for standalone targets. */
    private final @Nullable ClusterSteps clusterSteps;

    /** Each server's {@code INFO} before the copy. Empty if the target is a cluster, which needs no {@link CutoverRecord}. */
    private final Map<AsyncNodeClient, InfoReply> initialInfo = new LinkedHashMap<>();

    private boolean hasBigKeys;
    private Duration roundTrip = Duration.ZERO;

    private Move(
            MoveJob job,
            Revision startRevision,
            MovingKeys moving,
            MoveConnections servers,
            @Nullable TargetCluster cluster) {
        this.job = job;
        this.clusterSteps = cluster == null ? null : new ClusterSteps(job, cluster, servers, startRevision);
        this.publisher = job.publisher();
        this.waiter = job.waiter();
        this.stats = job.stats();
        this.startRevision = startRevision;
        this.moving = moving;
        this.servers = servers;
        this.barrier = new FenceBarrier(job, servers);
        this.copier = new Copier(
                servers.clientFactory(),
                moving,
                servers.participants().sources(),
                servers.participants().targets(),
                job.options().throttle());
        this.pauses = new BigKeyPauses(job, copier, barrier, startRevision.version(), this::reportBigKeys);
    }

    /**
     * Runs one attempt, and returns after the cutover. The attempt first publishes its start, and opens its connections
     * with that version (rule M1 in specs/design/resharding.md).
     */
    static KnownKeys runAttempt(MoveJob job, Revision current, MovingKeys requested) {
        job.stats().beginStep(Step.BEGIN);
        Topology after = requested.after().topology();
        Revision startRevision = Cutover.begin(job, current.thenCopying(after));
        TargetCluster cluster = ClusterReference.uriOf(after)
                .map(uri -> ClusterSteps.awaitStable(job, uri))
                .orElse(null);
        MovingKeys moving =
                cluster == null ? requested : MovingKeys.of(requested.before(), Placement.of(cluster.topology()));
        try (MoveConnections servers = new MoveConnections(
                job,
                startRevision,
                Participants.of(moving),
                cluster == null ? ClusterMembers.NONE : cluster.members())) {
            Move move = new Move(job, startRevision, moving, servers, cluster);
            try {
                move.run();
                return move.copier::keysAt;
            } finally {
                move.close();
            }
        }
    }

    private void run() {
        waiter.setPeriodicTask(this::checkLiveness);
        servers.requireDistinctPrimaries(Set.of());
        barrier.requireRouters(startRevision.version());
        servers.verifyAndMark(startRevision);

        stats.beginStep(Step.CLEAN);
        if (clusterSteps == null) {
            barrier.fenceOldMovers(startRevision.version());
            cleanTargets();
        } else {
            clusterSteps.claimAndClean();
        }

        TargetReplicas replicas = new TargetReplicas(job, servers.targets());
        roundTrip = BigKey.measureRoundTrip(
                waiter::nanoTime, () -> waiter.awaitAll(servers.all(), client -> client.execute("PING")));
        stats.beginStep(Step.COPY);
        waiter.setPeriodicTask(this::reportAndCheckLiveness);
        if (clusterSteps == null) {
            Iterator<InfoReply> replies =
                    waiter.awaitAll(servers.all(), server -> server.info("all")).iterator();
            servers.all().forEach(server -> initialInfo.put(server, replies.next()));
            // A snapshot that has any copy must also have a marker, so that it does not look like a total loss.
            int databaseCount = startRevision.topology().databases();
            waiter.await(writeRecord(startRevision, servers.databasesInUse(servers.sources(), databaseCount)));
        }
        waiter.await(copier.copy());
        stats.beginStep(Step.COMPARE);
        stats.recordVerification(waiter.await(copier.compare()));
        if (!copier.hasAllNames()) {
            stats.reportNotice("all keys are copied, but their names do not fit in the mover's heap, so only a sample"
                    + " was verified and the number of moved keys is an estimate: to verify all names in later moves,"
                    + " raise -Xmx in CLOCKWISE_JAVA_OPTS");
        }
        new Durability(job).ensurePersisted(servers.sources(), servers.targets());
        replicas.await();
        warmUpHold();

        if (!new Cutover(job, servers, barrier, startRevision.version()).run(this)) {
            pauses.requireEffectivePauses();
            throw new MoveException("none of " + Cutover.MAX_HOLDS
                    + " holds was short enough: try again with fewer writes, or raise --patience");
        }
        verifyTargetsAfterCutover();
    }

    @Override
    public Duration catchUp() {
        if (clusterSteps != null) {
            clusterSteps.requireNoCrossSlotCommands();
        }
        waiter.await(copier.catchUp());
        pauses.copyDirtyBigKeys(roundTrip);
        publisher.pauseLimit().extendDefault(copier.finalCopyEstimate());
        return copier.finalCopyEstimate().plus(pauses.announceDeferredKeys(roundTrip));
    }

    @Override
    public boolean complete(Revision holding, Duration timeout) {
        stats.beginStep(Step.LAST_COPY);
        CompletableFuture<Boolean> lastCopy = finishCopy(holding);
        if (!waiter.awaitWithin(lastCopy, timeout) || !waiter.await(lastCopy)) {
            release(holding);
            stats.reportNotice("a hold was released because copying the last changes would take too long: retrying");
            waiter.await(lastCopy);
            pauses.recordFailedHold();
            return false;
        }
        if (clusterSteps != null && !clusterSteps.awaitReplicas(timeout)) {
            release(holding);
            stats.reportNotice("a hold was released because a replica in the cluster lacks the last changes: retrying");
            return false;
        }
        return true;
    }

    /** Runs the final copy, and writes the {@link CutoverRecord} concurrently to keep the hold short. */
    private CompletableFuture<Boolean> finishCopy(Revision holding) {
        List<Integer> databases = copier.databases();
        boolean isWarmUp = holding.version() == startRevision.version(); // that record was written before the copy
        CompletableFuture<Void> written = isWarmUp ? AsyncLoops.done() : writeRecord(holding, databases);
        CompletableFuture<Void> unflushed = AsyncLoops.concurrently(
                initialInfo.entrySet(),
                server -> CutoverRecord.requireSameFlushCount(server.getKey(), server.getValue()));
        return copier.finish(() -> copier.databases().equals(databases)
                        ? written
                        : written.thenCompose(outdated -> writeRecord(holding, copier.databases())))
                .thenCombine(unflushed, (complete, checked) -> complete);
    }

    private CompletableFuture<Void> writeRecord(Revision revision, Collection<Integer> databases) {
        return AsyncLoops.concurrently(
                initialInfo.entrySet(),
                server -> CutoverRecord.of(revision).write(server.getKey(), databases, server.getValue()));
    }

    /** Releases the hold. The copy stays valid, because tracking continues and the move remains in progress. */
    @Override
    public void release(Revision holding) {
        pauses.release();
    }

    /**
     * Deletes stale values of the moving keys from the targets (rule M3). These are the keys that the reverse move
     * would take away.
     */
    private void cleanTargets() {
        AtomicLong deleted = new AtomicLong();
        servers.deleteLeavingKeys(
                servers.targets(),
                MovingKeys.of(moving.after(), moving.before()),
                KnownKeys.NONE,
                startRevision,
                () -> {},
                AsyncLoops::done,
                deleted::addAndGet);
        if (deleted.get() > 0 && stats.attempts() == 1) {
            stats.reportNotice(Formatting.plural(deleted.get(), "stale value was", "stale values were")
                    + " deleted at the new owners");
        }
    }

    /** Runs the steps of the hold once in advance, so that class loading does not lengthen the real hold. */
    private void warmUpHold() {
        barrier.prepareHold(startRevision.version());
        waiter.await(copier.catchUp());
        if (copier.deferredHashes() == 0) {
            waiter.await(finishCopy(startRevision));
        }
    }

    /**
     * Keeps the originals if a target failed during the cutover. Persists the targets again if there were big keys,
     * because the earlier snapshot may contain partial copies of them.
     */
    private void verifyTargetsAfterCutover() {
        waiter.setPeriodicTask(servers::keepAlive);
        waiter.sleep(POST_CUTOVER_DELAY);
        try {
            waiter.awaitAll(servers.targets(), client -> client.execute("PING"));
            if (clusterSteps != null) {
                clusterSteps.verifyUnchanged();
            }
        } catch (MoveException e) {
            if (!waiter.isStopped()) {
                stats.keepOriginals();
            }
            throw e;
        }
        reportBigKeys();
        if (hasBigKeys) {
            new Durability(job).ensurePersisted(servers.sources(), servers.targets());
        }
    }

    private void reportBigKeys() {
        copier.takeNewBigKeys(big -> {
            hasBigKeys = true;
            job.options().listener().onBigKey(big.withRoundTrip(roundTrip));
        });
    }

    private void reportAndCheckLiveness() {
        stats.recordCopyProgress(copier.progress());
        reportBigKeys();
        checkLiveness();
    }

    private void checkLiveness() {
        publisher.requireCurrent(publisher.lastPublished());
        servers.keepAlive();
        pauses.renewIfDue();
    }

    private void close() {
        copier.close();
        CopyProgress progress = copier.progress();
        stats.recordCopyProgress(progress);
        if (progress.evicted() > 0) {
            stats.reportNotice("the new owners evicted " + Formatting.plural(progress.evicted(), "key")
                    + " during the copy: give them more memory");
        }
    }
}
