package dev.clockwise.mover.move;

import dev.clockwise.Topology;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.audit.StrayKeyRemoval;
import dev.clockwise.mover.copy.CopyClaim;
import dev.clockwise.mover.copy.CutoverRecord;
import dev.clockwise.mover.copy.Participants;
import dev.clockwise.router.fence.Fence;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.resharding.ClusterReference;
import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.reply.InfoReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

/**
 * Deletes the keys that a move has left on servers that do not own them: the originals after a cutover, or the copies
 * after a cancel. It runs only while no move is in progress (rule M9 in docs/design/resharding.md).
 *
 * <p>A cleaned server's fence (its minimum topology version) is raised above the move's versions, so that a later mover
 * can detect unfinished cleanup. If deleting might be unsafe, the keys are kept and a {@link MoveException} explains
 * why.
 */
final class LeftoverRemover {
    private static final int MAX_ATTEMPTS = 3;
    private static final int MAX_RESTARTS = 20;
    static final String FORCE_HINT = ": check that before you use --force";

    private final MoveJob job;
    private final MovePublisher publisher;
    private final MoveWaiter waiter;
    private final Revision lastMoveRevision;
    private final boolean afterCutover;
    private final CutoverRecord cutover;
    private final Topology current;
    private final MovingKeys leaving;

    /**
     * The servers on which the operator allows deletes.
     *
     * @param knownTopologies topologies whose servers are known to belong to the fleet
     * @param forced whether to delete on any server, and even if a new owner lost its keys before the cleanup began
     */
    record DeletionScope(List<Topology> knownTopologies, boolean forced) {
        static DeletionScope of(Topology... knownTopologies) {
            return new DeletionScope(List.of(knownTopologies), false);
        }

        boolean coversCluster(String uri) {
            return forced
                    || knownTopologies.stream().map(ClusterReference::uriOf).anyMatch(Optional.of(uri)::equals);
        }

        private boolean covers(AsyncNodeClient client) {
            String server = MovingKeys.server(client.node());
            return forced
                    || knownTopologies.stream()
                            .flatMap(topology -> topology.nodes().stream())
                            .anyMatch(node -> MovingKeys.server(node).equals(server));
        }
    }

    private LeftoverRemover(MoveJob job, Revision lastMoveRevision, boolean afterCutover) {
        Topology next = lastMoveRevision.next().orElseThrow();
        this.job = job;
        this.publisher = job.publisher();
        this.waiter = job.waiter();
        this.lastMoveRevision = lastMoveRevision;
        this.afterCutover = afterCutover;
        this.cutover = CutoverRecord.of(lastMoveRevision);
        this.current = afterCutover ? next : lastMoveRevision.topology();
        MovingKeys moving = MovingKeys.of(lastMoveRevision.topology(), next)
                .withCopies(lastMoveRevision.storedReplicas(), lastMoveRevision.nextStoredReplicas());
        this.leaving = afterCutover ? moving : moving.reversed();
    }

    /**
     * Deletes the originals after a cutover. If the key names are unknown and the keys are not replicated, first waits
     * for the targets to persist their data.
     */
    static void removeOriginals(MoveJob job, Revision holdRevision, KnownKeys known) {
        new LeftoverRemover(job, holdRevision, true)
                .remove(known, fence -> true, DeletionScope.of(holdRevision.topology()));
    }

    /**
     * Deletes the copies of a canceled move. If another mover ran that move, the server's fence must show that the
     * server took part in it. Otherwise the topology document might be one that no router follows, and the supposed
     * copies would be live data.
     */
    static void removeCopies(MoveJob job, Revision lastMoveRevision) {
        LongPredicate copiedTo =
                fence -> job.stats().hasModifiedServers() || NodeClientFactory.wasFencedByMove(job.source(), fence);
        new LeftoverRemover(job, lastMoveRevision, false)
                .remove(
                        KnownKeys.NONE,
                        copiedTo,
                        DeletionScope.of(lastMoveRevision.next().orElseThrow()));
    }

    /** Finishes the removal after the last move, if the topology has not changed since. */
    static void finishPreviousCleanup(MoveJob job, Revision stable, DeletionScope scope) {
        Optional<Revision> earlier = Optional.of(stable);
        while (earlier.filter(revision -> isStableAt(revision, stable.topology()))
                .isPresent()) {
            earlier = job.publisher()
                    .historyEntry(earlier.orElseThrow().version() - 1)
                    .map(HistoryEntry::revision);
        }
        earlier.filter(lastMoveRevision -> stable.completes(lastMoveRevision)
                        || (LastMove.equalIgnoringEpoch(lastMoveRevision.topology(), stable.topology())
                                && lastMoveRevision.storedReplicas() == stable.storedReplicas()))
                .map(lastMoveRevision -> new LeftoverRemover(job, lastMoveRevision, stable.completes(lastMoveRevision)))
                .ifPresent(remover -> remover.remove(KnownKeys.NONE, remover.fenceSetByMove(), scope));
    }

    static boolean isStableAt(Revision revision, Topology topology) {
        return revision.state() == Revision.State.PLAIN && LastMove.equalIgnoringEpoch(revision.topology(), topology);
    }

    private LongPredicate fenceSetByMove() {
        long version = lastMoveRevision.version();
        while (publisher
                .historyEntry(version - 1)
                .flatMap(entry -> entry.revision().next())
                .isPresent()) {
            version--;
        }
        long first = version;
        return fence -> fence >= first && fence <= lastMoveRevision.version();
    }

    private void remove(KnownKeys known, LongPredicate fenceNeedsCleanup, DeletionScope scope) {
        if (!leaving.isReplicated()) {
            StrayKeyRemoval.requireNoClientReplicas(current);
        }
        Optional<String> clusterUri = lastMoveRevision.next().flatMap(ClusterReference::uriOf);
        for (int tries = 1, restarts = 0; ; ) {
            Revision stable = publisher.read();
            if (!isStableAt(stable, current) || stable.storedReplicas() != leaving.copiesAfter()) {
                throw new MoveException(publisher.describeChange(stable));
            }
            try {
                if (clusterUri.isPresent()) {
                    ClusterSteps.cleanUp(job, clusterUri.get(), lastMoveRevision, stable, scope);
                    return;
                }
                Participants participants = Participants.of(leaving)
                        .excludingOutOfSync(lastMoveRevision)
                        .excludingOutOfSync(stable);
                try (MoveConnections servers = new MoveConnections(job, stable, participants)) {
                    new Attempt(servers, stable, scope, tries == MAX_ATTEMPTS).run(known, fenceNeedsCleanup);
                }
                return;
            } catch (MoveException e) {
                // Routers publish a version for each step of a failover or rejoin. An attempt that such a version
                // interrupts does not count as failed.
                boolean superseded = stable.replication().isPresent()
                        && !publisher.isCurrent(stable)
                        && !waiter.isStopped()
                        && restarts++ < MAX_RESTARTS;
                if (!superseded && (!e.isRetryable() || tries++ == MAX_ATTEMPTS)) {
                    throw e;
                }
                waiter.backOff(superseded ? restarts : tries - 1);
            }
        }
    }

    /** One cleanup attempt with its own connections. Here, "sources" have the leftovers and "targets" own the keys. */
    private final class Attempt {
        private final MoveConnections servers;
        private final Revision stable;
        private final DeletionScope scope;
        private final boolean lastTry;
        private final Map<AsyncNodeClient, MoveException> unreachable;

        private final List<String> skipReasons = new ArrayList<>();

        Attempt(MoveConnections servers, Revision stable, DeletionScope scope, boolean lastTry) {
            this.servers = servers;
            this.stable = stable;
            this.scope = scope;
            this.lastTry = lastTry;
            this.unreachable = servers.findUnreachable();
        }

        void run(KnownKeys known, LongPredicate fenceNeedsCleanup) {
            List<AsyncNodeClient> sources = servers.sources().stream()
                    .filter(client -> isReachable(client) && needsCleanup(client, fenceNeedsCleanup))
                    .toList();
            boolean ownersHoldSoleCopy = afterCutover && leaving.copiesAfter() == 1;
            FlushDetector flushDetector = new FlushDetector(
                    waiter, ownersHoldSoleCopy && !sources.isEmpty() ? reachableOwners() : List.of(), cutover);
            // Check for data loss first, so that an operator sees it before using --force for another reason.
            if (ownersHoldSoleCopy && !(sources.isEmpty() && skipReasons.isEmpty())) {
                requireOwnersIntact();
            }
            if (!sources.isEmpty()) {
                servers.requireDistinctPrimaries(unreachable.keySet());
                servers.requireOwnData(lastMoveRevision, sources);
                if (ownersHoldSoleCopy && known.equals(KnownKeys.NONE)) {
                    waiter.setPeriodicTask(servers::keepAlive);
                    new Durability(job).ensurePersisted(sources, servers.targets());
                }
                if (afterCutover) {
                    waiter.setPeriodicTask(servers::keepAlive);
                    new TargetReplicas(job, reachableOwners()).await();
                }
                deleteLeftovers(sources, known, flushDetector);
            }
            if (!skipReasons.isEmpty()) {
                throw new MoveException(skipReasons.get(0));
            }
        }

        /**
         * Returns whether a server responds. An unreachable server outside the fleet is ignored, because it may have
         * been retired.
         */
        private boolean isReachable(AsyncNodeClient source) {
            MoveException failure = unreachable.get(source);
            if (failure != null && scope.covers(source)) {
                skip(failure);
            }
            return failure == null;
        }

        /** Returns a server's fence, or the version of its claim if a canceled move's target has evicted the fence. */
        private long readFence(AsyncNodeClient source) {
            long fence = waiter.await(source.readFence());
            return afterCutover || fence != Fence.NONE
                    ? fence
                    : waiter.await(CopyClaim.read(source, job.source(), lastMoveRevision.version()))
                            .map(CopyClaim::version)
                            .orElse(fence);
        }

        private boolean needsCleanup(AsyncNodeClient source, LongPredicate fenceNeedsCleanup) {
            long fence = readFence(source);
            if (!fenceNeedsCleanup.test(fence) && !(afterCutover && waiter.await(cutover.awaitsCleanup(source)))) {
                if (!afterCutover && fence == Fence.NONE && mayHaveLostOnlyFence(source)) {
                    String remedy = DeletionScope.of(current).covers(source)
                            ? "run clockwise audit --remove"
                            : "run FLUSHALL there if nothing else uses that server";
                    job.stats()
                            .reportNotice(NodeClientFactory.hostAndPort(source.node())
                                    + " may have flushed or evicted its fence, so any copies there are kept: "
                                    + remedy);
                }
                return false;
            }
            if (!scope.covers(source)) { // another fleet can have the same fence
                if (skipReasons.isEmpty()) {
                    job.stats().suggestForce(); // only the first reason is reported
                }
                skipReasons.add(NodeClientFactory.hostAndPort(source.node())
                        + " is not in the fleet and may have another use now" + FORCE_HINT);
                return false;
            }
            // An unreachable owner could be this server under another address. A fence from the move proves that the
            // move has already checked for such aliases.
            Optional<MoveException> failure =
                    firstUnreachableOwner().filter(unused -> !fenceSetByMove().test(fence));
            failure.ifPresent(this::skip);
            return failure.isEmpty();
        }

        private boolean mayHaveLostOnlyFence(AsyncNodeClient server) {
            InfoReply info = waiter.await(server.info("all"));
            return info.number("evicted_keys") > 0
                    || (!cutover.isFenceSufficient() && info.number("cmdstat_flushdb") > 0);
        }

        private List<AsyncNodeClient> reachableOwners() {
            return servers.targets().stream()
                    .filter(client -> !unreachable.containsKey(client))
                    .toList();
        }

        private Optional<MoveException> firstUnreachableOwner() {
            return servers.targets().stream()
                    .filter(unreachable::containsKey)
                    .findFirst()
                    .map(unreachable::get);
        }

        private void skip(MoveException failure) {
            if (failure.isRetryable() && !lastTry) {
                throw failure;
            }
            skipReasons.add(String.valueOf(failure.getMessage()));
        }

        /** Verifies that no new owner has been restarted or flushed since the cutover. */
        private void requireOwnersIntact() {
            firstUnreachableOwner().ifPresent(failure -> {
                job.stats().keepOriginals();
                throw failure;
            });
            for (AsyncNodeClient owner : servers.targets()) {
                if (!scope.forced() && !waiter.await(cutover.isIntact(owner))) {
                    job.stats().keepOriginals();
                    throw new MoveException("node " + owner.node().quotedId()
                            + " seems to have been restarted, flushed or failed over" + FORCE_HINT);
                }
            }
        }

        private void deleteLeftovers(List<AsyncNodeClient> sources, KnownKeys known, FlushDetector flushDetector) {
            job.stats().beginStep(Step.REMOVE);
            List<AsyncNodeClient> owners = afterCutover ? servers.targets() : List.of();
            waiter.awaitAll(owners, client -> client.execute("PING"));
            // Reread the topology after connecting. Any later change can detect this mover by its connections.
            publisher.read();
            AtomicLong deleted = new AtomicLong();
            waiter.setPeriodicTask(() -> {
                job.stats().addRemoved(deleted.getAndSet(0));
                publisher.requireCurrent(stable);
                servers.keepAlive();
                CompletableFuture<?> unused = flushDetector.poll(); // covers the waits between batches
            });
            Runnable requireNoFlush = () -> waiter.await(flushDetector.poll());
            try {
                servers.deleteLeavingKeys(sources, leaving, known, stable, requireNoFlush, batch -> {
                    deleted.addAndGet(batch);
                    owners.forEach(LeftoverRemover::requireConnected);
                    flushDetector.checkBeforeBatch();
                });
                requireNoFlush.run();
            } finally {
                job.stats().addRemoved(deleted.getAndSet(0));
                if (flushDetector.hasDetectedFlush()) {
                    job.stats().keepOriginals();
                }
            }
            if (afterCutover) {
                waiter.awaitAll(sources, cutover::markCleaned);
            } else {
                CopyClaim claim = CopyClaim.of(lastMoveRevision.topology(), lastMoveRevision.version());
                waiter.awaitAll(sources, claim::revoke);
            }
            // While originals remain, the new owners must keep the fence that was set for the cutover.
            waiter.awaitAll(
                    sources.stream()
                            .filter(client -> skipReasons.isEmpty() || !owners.contains(client))
                            .toList(),
                    client -> client.raiseFence(stable.version()));
        }
    }

    private static void requireConnected(AsyncNodeClient owner) {
        if (owner.isBroken()) {
            throw MoveException.retryable(
                    "the connection to node " + owner.node().quotedId() + " was lost");
        }
    }
}
