package dev.clockwise.mover.move;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.audit.StrayKeyRemoval;
import dev.clockwise.mover.history.CopyClaim;
import dev.clockwise.mover.history.CutoverRecord;
import dev.clockwise.mover.history.KeyStatus;
import dev.clockwise.mover.history.MoveHistory;
import dev.clockwise.mover.history.MoveRecord;
import dev.clockwise.mover.history.OwnerLoss;
import dev.clockwise.mover.history.OwnerLoss.Cause;
import dev.clockwise.mover.server.Participants;
import dev.clockwise.router.internal.fence.Fence;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.internal.reply.EvictionScope;
import dev.clockwise.wire.internal.reply.InfoReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Deletes the keys that a move has left on servers that do not own them: the originals after a cutover, or the copies
 * after a cancel. It runs only while no move is in progress (rule M9 in specs/design/resharding.md).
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
    private final MoveHistory history;
    private final MoveRecord move;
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

    private LeftoverRemover(MoveJob job, MoveHistory history, MoveRecord move) {
        this.job = job;
        this.publisher = job.publisher();
        this.waiter = job.waiter();
        this.history = history;
        this.move = move;
        this.cutover = CutoverRecord.of(move.last());
        this.current = move.cutOver() ? move.after() : move.before();
        this.leaving = move.leftovers();
    }

    /**
     * Deletes the originals after a cutover. If the key names are unknown and the keys are not replicated, first waits
     * for the targets to persist their data.
     */
    static void removeOriginals(MoveJob job, Revision holdRevision, KnownKeys known) {
        MoveRecord move = new MoveRecord(holdRevision.version(), holdRevision, true, "");
        new LeftoverRemover(job, new MoveHistory(List.of()), move)
                .remove(known, fence -> true, DeletionScope.of(move.before()));
    }

    /**
     * Deletes the copies of a canceled move. If another mover ran that move, the server's fence must show that the
     * server took part in it. Otherwise the topology document might be one that no router follows, and the supposed
     * copies would be live data.
     */
    static void removeCopies(MoveJob job, Revision last) {
        MoveHistory history = job.publisher().moveHistory();
        long first =
                history.moveAt(last.version()).map(MoveRecord::firstVersion).orElse(last.version());
        MoveRecord move = new MoveRecord(first, last, false, "");
        // An earlier attempt may have made the copies. The fence of a completed move marks originals instead.
        LongPredicate copiedTo = fence -> job.stats().hasModifiedServers()
                || history.moveAt(fence).filter(attempt -> !attempt.cutOver()).isPresent();
        new LeftoverRemover(job, history, move).remove(KnownKeys.NONE, copiedTo, DeletionScope.of(move.after()));
    }

    /** Finishes the removal after the last move, if the topology has not changed since. */
    static void finishPreviousCleanup(MoveJob job, Revision stable, DeletionScope scope) {
        MoveHistory history = job.publisher().moveHistory();
        history.cleanableAt(stable)
                .ifPresent(
                        move -> new LeftoverRemover(job, history, move).remove(KnownKeys.NONE, fence -> false, scope));
    }

    /** {@code tookPart} accepts the fences, besides the move's own, of the servers that need the cleanup. */
    private void remove(KnownKeys known, LongPredicate tookPart, DeletionScope scope) {
        if (!leaving.isReplicated()) {
            StrayKeyRemoval.requireNoClientReplicas(current);
        }
        Optional<String> clusterUri = ClusterReference.uriOf(move.after());
        for (int tries = 1, restarts = 0; ; ) {
            Revision stable = publisher.read();
            if (!MoveHistory.isStableAt(stable, current) || stable.storedReplicas() != leaving.copiesAfter()) {
                throw new MoveException(publisher.describeChange(stable));
            }
            try {
                if (clusterUri.isPresent()) {
                    ClusterSteps.cleanUp(job, clusterUri.get(), move.last(), stable, scope);
                    return;
                }
                Participants participants =
                        Participants.of(leaving).excludingOutOfSync(move.last()).excludingOutOfSync(stable);
                try (MoveConnections servers = new MoveConnections(job, stable, participants)) {
                    new Attempt(servers, stable, scope, tries == MAX_ATTEMPTS).run(known, tookPart);
                }
                reportSkipped(participants);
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

    /** Names the remaining nodes that were left out. A resync covers only the keys that a node should have. */
    private void reportSkipped(Participants cleaned) {
        Set<String> skipped = Participants.of(leaving).sources().stream()
                .filter(source -> !cleaned.sources().contains(source))
                .map(MovingKeys::server)
                .collect(Collectors.toSet());
        List<String> ids = current.nodes().stream()
                .filter(node -> node.isActive() && skipped.contains(MovingKeys.server(node)))
                .map(Node::quotedId)
                .toList();
        if (!ids.isEmpty()) {
            job.stats()
                    .reportNotice(
                            "node " + Formatting.list(ids, 3)
                                    + " was not in sync, so any leftover keys there are kept: run clockwise audit --remove once all nodes are in sync");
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

        void run(KnownKeys known, LongPredicate tookPart) {
            List<OwnerLoss> losses = findOwnerLosses();
            boolean mayDelete = losses.stream().allMatch(loss -> scope.forced() && loss.cause() != Cause.UNREACHABLE);
            List<AsyncNodeClient> sources = new ArrayList<>();
            List<AsyncNodeClient> withOnlyCopies = new ArrayList<>();
            for (AsyncNodeClient source : servers.sources()) {
                if (isReachable(source)) {
                    long fence = waiter.await(
                            move.cutOver()
                                    ? source.readFence()
                                    : CopyClaim.readFenceOrClaim(
                                            source, history, move.last().version()));
                    boolean awaitsCleanup =
                            tookPart.test(fence) || (move.cutOver() && waiter.await(cutover.awaitsCleanup(source)));
                    KeyStatus status = KeyStatus.of(move, fence, awaitsCleanup, mayDelete);
                    if (status == KeyStatus.ONLY_COPIES) {
                        withOnlyCopies.add(source);
                    } else if (status == KeyStatus.LEFTOVERS && mayDeleteAt(source, fence)) {
                        sources.add(source);
                    } else if (status == KeyStatus.UNKNOWN && !move.cutOver() && fence == Fence.NONE) {
                        reportLostFence(source);
                    }
                }
            }
            // An unreachable source may have only copies too.
            if (!withOnlyCopies.isEmpty() || (!mayDelete && !skipReasons.isEmpty())) {
                throw keepOriginals(losses, withOnlyCopies);
            }
            if (!sources.isEmpty()) {
                servers.requireDistinctPrimaries(unreachable.keySet());
                servers.requireOwnData(move.last(), sources);
                CutoverRecord watched = losses.isEmpty() ? cutover : recordForcedCleanup(sources);
                if (move.hasSoleOwners() && known.equals(KnownKeys.NONE)) {
                    waiter.setPeriodicTask(servers::keepAlive);
                    new Durability(job).ensurePersisted(sources, servers.targets());
                }
                if (move.cutOver()) {
                    waiter.setPeriodicTask(servers::keepAlive);
                    new TargetReplicas(job, reachableOwners()).await();
                }
                deleteLeftovers(sources, known, watched);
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

        private boolean mayDeleteAt(AsyncNodeClient source, long fence) {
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
            Optional<MoveException> failure = firstUnreachableOwner().filter(unused -> !move.includes(fence));
            failure.ifPresent(this::skip);
            return failure.isEmpty();
        }

        private void reportLostFence(AsyncNodeClient server) {
            InfoReply info = waiter.await(server.info("all"));
            boolean usesOtherDatabases =
                    info.databasesInUse(current.databases()).size() > 1;
            if (EvictionScope.mayHaveEvictedAnyKey(info) || usesOtherDatabases) {
                String remedy = DeletionScope.of(current).covers(server)
                        ? "run clockwise audit --remove"
                        : "run FLUSHALL there if nothing else uses that server";
                job.stats()
                        .reportNotice(NodeClientFactory.hostAndPort(server.node())
                                + " may have flushed or evicted its fence, so any copies there are kept: " + remedy);
            }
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

        /** Returns the sole owners that are unreachable, or may have lost keys since the cutover. */
        private List<OwnerLoss> findOwnerLosses() {
            return waiter
                    .awaitAll(
                            soleOwners(),
                            owner -> unreachable.containsKey(owner)
                                    ? CompletableFuture.completedFuture(
                                            Optional.of(OwnerLoss.unreachable(owner.node())))
                                    : cutover.findLoss(owner))
                    .stream()
                    .flatMap(Optional::stream)
                    .toList();
        }

        private List<AsyncNodeClient> soleOwners() {
            return move.hasSoleOwners() ? servers.targets() : List.of();
        }

        /** Marks the owners again after {@code --force} has accepted a loss, so that a further loss is detected. */
        private CutoverRecord recordForcedCleanup(List<AsyncNodeClient> sources) {
            CutoverRecord forced = cutover.forForcedCleanup();
            Set<Integer> databases = servers.databasesInUse(sources, current.databases());
            waiter.awaitAll(soleOwners(), owner -> forced.writeWithCurrentInfo(owner, databases));
            return forced;
        }

        private MoveException keepOriginals(List<OwnerLoss> losses, List<AsyncNodeClient> sources) {
            Optional<MoveException> failure = firstUnreachableOwner();
            job.stats()
                    .keepOriginals(
                            failure.isEmpty() && skipReasons.isEmpty()
                                    ? new LossAssessor(job, move, servers).assess(losses, sources)
                                    : LossAssessor.uncounted(losses));
            return failure.orElseGet(() ->
                    new MoveException(losses.stream().map(OwnerLoss::describe).collect(Collectors.joining("; "))));
        }

        private void deleteLeftovers(List<AsyncNodeClient> sources, KnownKeys known, CutoverRecord watched) {
            job.stats().beginStep(Step.REMOVE);
            List<AsyncNodeClient> owners = move.cutOver() ? servers.targets() : List.of();
            waiter.awaitAll(owners, client -> client.execute("PING"));
            // Reread the topology after connecting. Any later change can detect this mover by its connections.
            publisher.read();
            AtomicLong deleted = new AtomicLong();
            FlushDetector flushDetector = new FlushDetector(waiter, soleOwners(), watched);
            Runnable requireNoFlush = () -> waiter.await(flushDetector.poll());
            waiter.setPeriodicTask(() -> {
                job.stats().addRemoved(deleted.getAndSet(0));
                publisher.requireCurrent(stable);
                servers.keepAlive();
                flushDetector.pollIfDue(); // covers the waits between batches
            });
            try {
                servers.deleteLeavingKeys(
                        sources, leaving, known, stable, requireNoFlush, flushDetector::permitNextBatch, batch -> {
                            deleted.addAndGet(batch);
                            owners.forEach(LeftoverRemover::requireConnected);
                        });
                requireNoFlush.run();
            } catch (MoveException e) {
                Optional<OwnerLoss> loss = flushDetector.detectedLoss();
                if (loss.isEmpty()) {
                    throw e;
                }
                job.stats().keepOriginals(); // also if the servers cannot be read again
                List<OwnerLoss> losses = findOwnerLosses();
                throw keepOriginals(losses.isEmpty() ? List.of(loss.get()) : losses, sources);
            } finally {
                job.stats().addRemoved(deleted.getAndSet(0));
            }
            if (!move.cutOver()) {
                CopyClaim claim = CopyClaim.of(move.before(), move.last().version());
                waiter.awaitAll(sources, claim::revoke);
            }
            markCleaned(sources);
        }

        private void markCleaned(List<AsyncNodeClient> sources) {
            // While originals remain, the new owners must keep their markers and their fence.
            List<AsyncNodeClient> owners = reachableOwners();
            boolean ownersDone = skipReasons.isEmpty() || !move.cutOver();
            List<AsyncNodeClient> cleaned = sources.stream()
                    .filter(client -> ownersDone || !owners.contains(client))
                    .toList();
            waiter.awaitAll(
                    Stream.concat(cleaned.stream(), ownersDone ? owners.stream() : Stream.empty())
                            .distinct()
                            .toList(),
                    client -> cutover.deleteMarkers(client, move.cutOver() ? 0 : move.firstVersion()));
            waiter.awaitAll(cleaned, client -> client.raiseFence(stable.version()));
        }
    }

    private static void requireConnected(AsyncNodeClient owner) {
        if (owner.isBroken()) {
            throw MoveException.retryable(
                    "the connection to node " + owner.node().quotedId() + " was lost");
        }
    }
}
