package dev.clockwise.mover.move;

import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.copy.CopyProgress;
import dev.clockwise.mover.throttle.ThrottledPacer;
import dev.clockwise.router.internal.identity.Verdict;
import dev.clockwise.router.internal.membership.Holder;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.replication.Incarnation;
import dev.clockwise.router.internal.replication.ReplicationException;
import dev.clockwise.router.internal.replication.Resync;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.text.Runbook;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Runs replication protocol operations over a mover's connections. Failures are thrown as {@link MoveException}. */
final class ReplicationSteps {

    private final MoveJob job;
    private final MoveConnections servers;

    ReplicationSteps(MoveJob job, MoveConnections servers) {
        this.job = job;
        this.servers = servers;
    }

    /**
     * Returns each server's incarnation (an id that changes on each restart or flush) by address, assigning new ids as
     * needed. Fails before writing anything if a server has unexpected data.
     */
    Map<String, Incarnation> claimIncarnations(Revision revision) {
        Map<String, String> published = new HashMap<>();
        revision.replication().stream()
                .flatMap(replicationState -> replicationState.members().stream())
                .forEach(member -> revision.topology()
                        .node(member.id())
                        .ifPresent(node -> published.put(MovingKeys.server(node), member.incarnation())));
        List<AsyncNodeClient> clients = servers.all();
        List<Verdict> verdicts = servers.requireOwnData(revision, clients);
        List<Incarnation> claimed = job.waiter()
                .awaitAll(
                        clients,
                        client -> runOnEventLoop(
                                AsyncNodeClient.describe(client.node()) + " failed: ",
                                () -> Incarnation.claim(
                                        client.withRawErrors(),
                                        published.getOrDefault(MovingKeys.server(client.node()), ""),
                                        verdicts.get(clients.indexOf(client)).obsoleteState(),
                                        job.environment().random())));
        Map<String, Incarnation> byServer = new HashMap<>();
        for (int i = 0; i < clients.size(); i++) {
            byServer.put(MovingKeys.server(clients.get(i).node()), claimed.get(i));
        }
        return byServer;
    }

    /**
     * Copies the keys that new or joining replicas lack (rule K12 in specs/design/replication.md). Fails if the topology
     * changes in the meantime.
     */
    void resync(Membership membership, Resync.OnLoss onLoss) {
        Resync resync = new Resync(
                membership,
                holder -> servers.connectionTo(holder.node()).withRawErrors(),
                new ThrottledPacer(servers.clientFactory(), job.options().throttle()),
                onLoss);
        // The resync scans each server as a target, and then as a source.
        long toScan = 2
                * job.waiter().awaitAll(servers.all(), client -> client.execute("DBSIZE")).stream()
                        .mapToLong(keys -> Long.parseLong(keys.toString()))
                        .sum();
        long start = job.waiter().nanoTime();
        Runnable report = () -> job.stats()
                .recordCopyProgress(progress(resync, toScan, job.waiter().elapsedSince(start)));
        job.waiter().setPeriodicTask(() -> {
            report.run();
            job.publisher().requireCurrent(membership.revision());
            servers.keepAlive();
        });
        job.waiter()
                .await(runOnEventLoop(
                        "", () -> resync.run(servers.clientFactory().loop(), job.waiter()::nanoTime)));
        report.run();
        job.waiter().setPeriodicTask(servers::keepAlive);
    }

    private static CopyProgress progress(Resync resync, long toScan, Duration spent) {
        double fractionDone = Math.min(1, (1.0 + resync.scannedKeys()) / (1.0 + toScan));
        Duration remaining = Duration.ofMillis((long) (spent.toMillis() * (1 - fractionDone) / fractionDone));
        long expected =
                fractionDone > 0.5 ? (long) (resync.copiedKeys() / (2 * fractionDone - 1)) : resync.copiedKeys();
        return new CopyProgress(
                resync.copiedKeys(), resync.copiedBytes(), expected, 0, remaining, remaining.multipliedBy(2), 0);
    }

    /**
     * Raises the topology version on all servers that receive writes, so that they reject copies sent under an older
     * version.
     */
    void recordVersion(Membership membership) {
        job.waiter()
                .awaitAll(
                        membership.holders().stream()
                                .filter(Holder::receivesWrites)
                                .toList(),
                        holder -> runOnEventLoop(
                                "",
                                () -> Incarnation.verify(
                                        servers.connectionTo(holder.node()).withRawErrors(), membership, holder)));
    }

    private <T> CompletableFuture<T> runOnEventLoop(String messagePrefix, Supplier<CompletableFuture<T>> step) {
        return servers.clientFactory().runOnEventLoop(step).exceptionally(error -> {
            Throwable cause = error instanceof CompletionException ? error.getCause() : error;
            if (cause instanceof MoveException moveError) {
                throw moveError;
            }
            ReplicationException failed = ReplicationException.of(error);
            throw switch (failed.kind()) {
                case NEWER_VERSION ->
                    MoveException.retryable("a server has seen a newer topology (" + failed.text()
                            + "): if clockwise topology history lacks that version, see " + Runbook.RESTORE_STORE);
                case REFUSED -> new MoveException(messagePrefix + failed.text());
                default -> MoveException.retryable(messagePrefix + failed.text());
            };
        });
    }
}
