package dev.clockwise.mover.move;

import static dev.clockwise.wire.internal.reply.RespConversions.numberOf;

import dev.clockwise.Placement;
import dev.clockwise.inspect.Presence;
import dev.clockwise.inspect.RouterDetails;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.history.CopyClaim;
import dev.clockwise.mover.key.KeyDeleter;
import dev.clockwise.mover.preflight.ClusterChecks;
import dev.clockwise.mover.server.Participants;
import dev.clockwise.mover.server.TargetCluster;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.internal.reply.ClientEntry;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.resp.Value;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The additional steps of a move whose target is a Redis Cluster (rules I3 to I8 in specs/design/resharding.md). */
final class ClusterSteps {
    private static final Duration FAILOVER_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration MAX_REPLICA_WAIT = Duration.ofSeconds(2);

    private final MoveJob job;
    private final MoveWaiter waiter;
    private final TargetCluster cluster;
    private final MoveConnections servers;
    private final Revision revision;

    /** Creates the steps. {@code revision} is the one with which the connections were opened. */
    ClusterSteps(MoveJob job, TargetCluster cluster, MoveConnections servers, Revision revision) {
        this.job = job;
        this.waiter = job.waiter();
        this.cluster = cluster;
        this.servers = servers;
        this.revision = revision;
    }

    /** Reads the cluster for an attempt. After a failed attempt, waits for a failover to finish. */
    static TargetCluster awaitStable(MoveJob job, String uri) {
        long start = job.waiter().nanoTime();
        for (boolean first = true; ; first = false) {
            try {
                TargetCluster cluster = TargetCluster.read(uri, job.options().nodeOptions());
                failUnlessForced(job, cluster.unsettledMemberRisk());
                return cluster;
            } catch (MoveException e) {
                if (job.stats().attempts() == 1
                        || job.waiter().elapsedSince(start).compareTo(FAILOVER_TIMEOUT) > 0) {
                    throw new MoveException(String.valueOf(e.getMessage()), e);
                }
                if (first) {
                    job.stats()
                            .reportNotice("waiting up to " + FAILOVER_TIMEOUT.toSeconds()
                                    + " s for the cluster to recover: " + e.getMessage());
                }
            }
            job.waiter().sleep(POLL_INTERVAL);
            job.publisher().requireCurrent(job.publisher().lastPublished());
        }
    }

    /** Deletes the claim after a move has ended, and also the copies if the move was canceled. The originals always stay (rule I8). */
    static void cleanUp(
            MoveJob job, String uri, Revision lastMoveRevision, Revision stable, LeftoverRemover.DeletionScope scope) {
        TargetCluster cluster = TargetCluster.read(uri, job.options().nodeOptions());
        Participants participants = Participants.of(MovingKeys.of(lastMoveRevision.topology(), cluster.topology()));
        try (MoveConnections servers = new MoveConnections(job, stable, participants, cluster.members())) {
            ClusterSteps steps = new ClusterSteps(job, cluster, servers, stable);
            if (ClusterReference.isCluster(stable.topology())
                    || steps.removeCopies(lastMoveRevision.version(), scope.coversCluster(uri))) {
                steps.readClaim(lastMoveRevision.version())
                        .ifPresent(claim -> job.waiter().await(claim.revoke(steps.claimHolder())));
                job.waiter().await(steps.claimHolder().execute("UNLINK", CopyClaim.KEY));
            }
        }
    }

    /** Returns false, without deleting anything, if this fleet has no claim. */
    private boolean removeCopies(long lastMoveVersion, boolean mayDelete) {
        if (disconnectOldMoversAndReadClaim(lastMoveVersion).isEmpty()) {
            long keys = countKeys();
            if (mayDelete && keys > 0) {
                job.stats()
                        .reportNotice(
                                cluster + " keeps " + Formatting.plural(keys, "key")
                                        + " that are not marked as this fleet's copy: if they are not needed, run FLUSHALL on each primary");
            }
            return false;
        }
        if (!mayDelete) {
            job.stats().suggestForce();
            throw new MoveException(cluster + " has the copies of an earlier move, but may have another use now"
                    + LeftoverRemover.FORCE_HINT);
        }
        if (waiter.awaitAll(servers.sources(), AsyncNodeClient::readFence).stream()
                .anyMatch(fence -> fence > lastMoveVersion)) {
            throw new MoveException("the old servers have seen a later topology version, so " + cluster
                    + " may be in use: if it is not, run FLUSHALL on each primary");
        }
        job.stats().beginStep(Step.REMOVE);
        waiter.setPeriodicTask(servers::keepAlive);
        job.stats().addRemoved(deleteAllKeys());
        writeReplicationBarrier();
        return true;
    }

    /** Claims an empty cluster, or deletes the copies of an earlier attempt (rules I3 and I4). */
    void claimAndClean() {

        Optional<CopyClaim> earlier = disconnectOldMoversAndReadClaim(revision.version());
        if (earlier.isPresent()) {
            deleteAllKeys();
            claim(earlier.get(), 0);
        } else {
            claim(CopyClaim.of(revision.topology(), revision.version()), countKeys());
        }
        writeReplicationBarrier();
    }

    private long countKeys() {
        return waiter.awaitAll(servers.targets(), primary -> primary.execute("DBSIZE")).stream()
                .mapToLong(RespConversions::numberOf)
                .sum();
    }

    private void claim(CopyClaim claim, long foreignKeys) {
        if (foreignKeys > 0
                || (waiter.await(claimHolder().execute("SET", CopyClaim.KEY, claim.encode(), "NX"))
                                instanceof Value.Nothing
                        && !readClaim(revision.version()).equals(Optional.of(claim)))) {
            throw new MoveException(CopyClaim.notEmptyMessage(cluster, Math.max(1, foreignKeys)));
        }
        waiter.await(claim.protectFromEviction(claimHolder()));
    }

    /** Returns this fleet's claim. The mover of another fleet that has claimed the cluster is not disconnected. */
    private Optional<CopyClaim> disconnectOldMoversAndReadClaim(long lastVersion) {
        Predicate<CopyClaim> isOwn = claim ->
                claim.allowsDeletion(revision.topology(), job.publisher().moveHistory());
        if (readClaim(lastVersion).filter(isOwn.negate()).isPresent()) {
            return Optional.empty();
        }
        List<AsyncNodeClient> others = cluster.membersWithoutSlots().stream()
                .map(servers.clientFactory()::newClient)
                .toList();
        new FenceBarrier(job, servers)
                .killOldMovers(
                        Stream.concat(servers.targets().stream(), others.stream())
                                .toList(),
                        revision.version());
        others.forEach(AsyncNodeClient::close);
        return readClaim(lastVersion).filter(isOwn);
    }

    private Optional<CopyClaim> readClaim(long lastVersion) {
        return waiter.await(CopyClaim.read(claimHolder(), job.publisher().moveHistory(), lastVersion));
    }

    private AsyncNodeClient claimHolder() {
        return servers.connectionTo(CopyClaim.holderIn(cluster));
    }

    private long deleteAllKeys() {
        // An outdated copy of the topology file does not show a cutover, but the routers that serve the cluster do.
        List<Presence> atCluster = Presence.parseAll(clientsOf(servers.targets()));
        List<String> atSources = Presence.parseAll(clientsOf(servers.sources())).stream()
                .map(Presence::router)
                .toList();
        for (Presence router : atCluster) {
            if (!atSources.contains(router.router())
                    || !router.role().equals(Presence.UNREPORTED)
                    || router.version() > revision.version()) {
                job.publisher().read();
                job.publisher().requireCurrent(revision);
                throw new MoveException("router " + router.router() + " serves " + cluster
                        + " under another topology document: use the file or store that the routers follow");
            }
        }
        long deleted = waiter
                .awaitAll(
                        servers.targets(),
                        primary -> new KeyDeleter(
                                        servers.clientFactory(),
                                        primary,
                                        page -> page,
                                        job.options().throttle(),
                                        batch -> {})
                                .deleteScanned(() -> job.publisher().isCurrent(revision)))
                .stream()
                .mapToLong(Long::longValue)
                .sum();
        job.publisher().requireCurrent(revision);
        return deleted;
    }

    private List<ClientEntry> clientsOf(List<AsyncNodeClient> subset) {
        return waiter.awaitAll(subset, AsyncNodeClient::clients).stream()
                .flatMap(List::stream)
                .toList();
    }

    /** Fails if clients have sent commands that the cluster would reject, unless the move is forced. */
    void requireNoCrossSlotCommands() {
        failUnlessForced(job, ClusterChecks.crossSlotRisk(RouterDetails.parseAll(clientsOf(servers.sources()))));
    }

    private static void failUnlessForced(MoveJob job, Optional<String> risk) {
        if (risk.isPresent() && !job.options().forced()) {
            throw new MoveException(risk.get() + ", or add --force");
        }
        risk.ifPresent(accepted -> job.stats().reportNotice("continuing because of --force: " + accepted));
    }

    /** Waits until the replicas have all earlier writes, including those of other movers. To make WAIT cover them, first writes and deletes a key on each primary. The cluster must contain no copies. */
    private void writeReplicationBarrier() {
        Placement slots = Placement.of(cluster.topology());
        waiter.awaitAll(servers.targets(), primary -> {
            String key = Stream.iterate(0, i -> i + 1)
                    .map(i -> "clockwise:barrier:" + i)
                    .filter(name -> slots.owner(name).id().equals(primary.node().id()))
                    .findFirst()
                    .orElseThrow();
            return CompletableFuture.allOf(primary.execute("SET", key, ""), primary.execute("UNLINK", key));
        });
        if (!awaitReplicas(MAX_REPLICA_WAIT)) {
            throw MoveException.retryable(
                    "a replica in " + cluster + " does not acknowledge writes: repair or remove it");
        }
    }

    /** Returns whether all replicas acknowledge this mover's writes in time (rule I6). WAIT covers only the writes of its own connection, so every connection sends it. Fails if the cluster has changed (rule I7). */
    boolean awaitReplicas(Duration timeout) {
        long millis = Math.max(1, Math.min(timeout.toMillis(), MAX_REPLICA_WAIT.toMillis()));
        List<AsyncNodeClient> writers = servers.clientFactory().clusterClients().stream()
                .filter(client -> cluster.replicaCount(client.node()) > 0)
                .toList();
        List<Boolean> acknowledged = waiter.awaitAll(writers, client -> {
            long replicas = cluster.replicaCount(client.node());
            return client.execute("WAIT", replicas, millis).thenApply(count -> numberOf(count) >= replicas);
        });
        verifyUnchanged();
        return !acknowledged.contains(false);
    }

    void verifyUnchanged() {
        waiter.awaitAll(servers.targets(), cluster::verifyUnchanged);
    }
}
