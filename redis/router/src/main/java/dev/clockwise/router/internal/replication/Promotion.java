package dev.clockwise.router.internal.replication;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.ReplicationOptions.LostKeys;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.io.Backoff;
import dev.clockwise.router.internal.membership.Holder;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.topology.internal.document.Member;
import dev.clockwise.topology.internal.document.Replication;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Resyncs rejoining nodes and then publishes them as in sync (rules K12 and K13 in specs/design/replication.md). The
 * router that admitted the nodes does the work; another router takes over if it sees no progress. Confined to one event
 * loop.
 */
final class Promotion {

    private static final long TAKEOVER_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final Backoff RETRY_BACKOFF = Backoff.ofMillis(1_000, 64_000);

    /** Maximum hold of writes during a promotion. After this time, any router may complete the promotion. */
    private static final long MAX_HOLD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Time allowed for in-flight writes to reach their replicas once all routers have held new writes. */
    private static final long DRAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final FleetLoop loop;
    private final MembershipPublisher publisher;
    private final ReplicationMeter meter;
    private final List<NodeConnection> connections = new ArrayList<>();

    private long version = -1;
    private long lastProgressCounter;

    /** When the version or the progress counter last changed. */
    private long progressAtNanos;

    /** The proposal that follows a completed resync. While the store is unreachable, only the proposal is retried. */
    private @Nullable Runnable pendingProposal;

    /** The number of failed resyncs under this version. */
    private int failures;

    /** The version under which this router last completed a resync. */
    private long resyncedVersion = -1;

    private boolean ownsResync;
    private boolean running;

    Promotion(FleetLoop loop, MembershipPublisher publisher, ReplicationMeter meter) {
        this.loop = loop;
        this.publisher = publisher;
        this.meter = meter;
    }

    /** Makes this router responsible for the resync, because it has published a node as joining. */
    void takeOver() {
        ownsResync = true;
    }

    void check(Membership membership) {
        List<Member> joining = membership.replicationState().members().stream()
                .filter(Member::isJoining)
                .toList();
        long nowNanos = loop.nanoTime();
        if (membership.version() != version) {
            stop();
            version = membership.version();
            pendingProposal = null;
            failures = 0;
            progressAtNanos = nowNanos;
            ownsResync &= !joining.isEmpty();
        }
        boolean awaitsOthers = membership.isInLegacyRecovery()
                && joining.size() < membership.replicationState().notInSync().size();
        if ((joining.isEmpty() && !hasKeysToDelete(membership)) || awaitsOthers) {
            return;
        }
        ReplicationScript.Report report =
                joining.isEmpty() ? null : meter.reports.get(joining.get(0).id());
        if (!joining.isEmpty() && joining.stream().allMatch(member -> member.state() == Member.State.PROMOTING)) {
            promote(membership, joining, nowNanos);
        } else if (pendingProposal != null) {
            pendingProposal.run();
        } else if (report != null && report.progressCounter() != lastProgressCounter) {
            lastProgressCounter = report.progressCounter();
            progressAtNanos = nowNanos;
        } else if (!running
                && reachesAll(membership)
                && (ownsResync || nowNanos - progressAtNanos >= TAKEOVER_TIMEOUT_NANOS)) {
            ownsResync = true;
            resync(membership, joining);
        }
    }

    /** Stops the running resync. */
    void stop() {
        running = false;
        List<NodeConnection> open = List.copyOf(connections);
        connections.clear();
        open.forEach(NodeConnection::close);
    }

    private boolean deletesLostKeys() {
        return loop.options().replication().lostKeys() == LostKeys.MISS;
    }

    /**
     * Returns whether an in-sync node may still store stale copies of lost keys, which must be deleted under
     * {@code lostKeys: miss}.
     */
    private boolean hasKeysToDelete(Membership membership) {
        Replication replicationState = membership.replicationState();
        return deletesLostKeys()
                && membership.revision().next().isEmpty()
                && replicationState.outages().stream()
                        .flatMap(outage -> outage.unresolved().stream())
                        .anyMatch(entry -> replicationState
                                .member(entry.id())
                                .filter(Member::isInSync)
                                .isPresent());
    }

    private void resync(Membership membership, List<Member> joining) {
        running = true;
        Resync resync = new Resync(
                membership,
                holder -> connect(membership, holder),
                Resync.Pacer.UNTHROTTLED,
                deletesLostKeys() ? Resync.OnLoss.DELETE : Resync.OnLoss.KEEP);
        CompletableFuture<?> unused = resync.run(loop.eventLoop(), loop::nanoTime)
                .whenComplete((done, error) -> {
                    if (version == membership.version() && error == null) {
                        resyncedVersion = version;
                        Runnable proposal = () -> publishResynced(membership, joining, resync);
                        pendingProposal = proposal;
                        stop();
                        proposal.run();
                    } else if (version == membership.version()) {
                        onResyncFailed(membership, joining, ReplicationException.of(error));
                    }
                });
    }

    private void publishResynced(Membership membership, List<Member> joining, Resync resync) {
        if (joining.isEmpty()) {
            Replication replicationState = membership
                    .replicationState()
                    .withPromoted(membership.revision().topology(), membership.version() + 1, true);
            publisher.propose(
                    membership,
                    replicationState,
                    "keys without an in-sync copy are served again" + describeDeletions(resync),
                    () -> {});
            return;
        }
        publisher.propose(
                membership,
                membership
                        .replicationState()
                        .withNotInSync(
                                member -> member.isJoining() ? member.withState(Member.State.PROMOTING) : member),
                names(joining) + " got " + Formatting.plural(resync.copiedKeys(), "key")
                        + (resync.wasHinted() ? " by hinted handoff" : " by a full resync") + describeDeletions(resync),
                meter.resyncs::increment);
    }

    private static String describeDeletions(Resync resync) {
        return resync.deletedCopies() == 0
                ? ""
                : "; deleted " + Formatting.plural(resync.deletedCopies(), "stale copy", "stale copies")
                        + " of lost keys";
    }

    /**
     * Schedules a retry. A joining node that rejects copies is marked out of sync again, because it would also make
     * client writes fail and block other nodes from joining.
     */
    private void onResyncFailed(Membership membership, List<Member> joining, ReplicationException error) {
        Holder failedHolder = error.holder();
        if (error.kind() == ReplicationException.Kind.REFUSED
                && failedHolder != null
                && failedHolder.member().isJoining()) {
            publisher.propose(
                    membership,
                    membership.replicationState().withFailed(failedHolder.member(), membership.version() + 1),
                    error.text() + "; the node is out of sync again, and will rejoin later",
                    () -> {});
        } else if (publisher.canPropose(membership) && error.kind() != ReplicationException.Kind.NEWER_VERSION) {
            publisher.reportProblem("the resync" + (joining.isEmpty() ? "" : " of " + names(joining))
                    + " will be retried: " + error.text());
        }
        retryLater(membership, RETRY_BACKOFF.delayNanos(++failures));
    }

    /** Returns whether every server that receives writes is reachable, as a resync requires. */
    private static boolean reachesAll(Membership membership) {
        return membership.holders().stream()
                .allMatch(holder -> !holder.receivesWrites() || membership.isReachable(holder));
    }

    private void retryLater(Membership membership, long delayNanos) {
        loop.schedule(delayNanos, () -> {
            if (version == membership.version()) {
                stop();
            }
        });
    }

    private NodeClient connect(Membership membership, Holder holder) {
        NodeConnection connection = loop.connections().openExclusive(holder.node(), RedisProtocol.RESP2);
        if (version == membership.version() && running) {
            connections.add(connection);
        } else {
            connection.close();
        }
        return connection.client();
    }

    /**
     * Completes the promotion, which ends the hold of writes. This is safe at any time, because the hold only
     * prevents OUTCOMEUNKNOWN errors.
     */
    private void promote(Membership membership, List<Member> joining, long nowNanos) {
        if (nowNanos - progressAtNanos >= MAX_HOLD_NANOS) {
            publishInSync(membership, joining);
        } else if (ownsResync && !running) {
            running = true;
            awaitRouters(membership, joining);
        }
    }

    private void awaitRouters(Membership membership, List<Member> joining) {
        if (!publisher.canPropose(membership)) {
            return;
        }
        Node node = membership.revision().topology().node(joining.get(0).id()).orElseThrow();
        CompletableFuture<?> unused = RouterList.fetchVersions(
                        loop.connections().shared(node).client())
                .thenAccept(routers -> {
                    if (routers.containsValue(membership.version() - 1)) {
                        loop.schedule(POLL_INTERVAL_NANOS, () -> awaitRouters(membership, joining));
                    } else {
                        loop.schedule(DRAIN_NANOS, () -> publishInSync(membership, joining));
                    }
                });
    }

    /** Publishes the nodes as in sync. Lost keys are marked as deleted only by the router that ran the resync. */
    private void publishInSync(Membership membership, List<Member> joining) {
        boolean deleted = deletesLostKeys() && resyncedVersion == membership.version() - 1;
        publisher.propose(
                membership,
                membership
                        .replicationState()
                        .withPromoted(membership.revision().topology(), membership.version() + 1, deleted),
                names(joining) + (joining.size() == 1 ? " is in sync" : " are in sync"),
                () -> {});
    }

    private static String names(List<Member> members) {
        return (members.size() == 1 ? "node " : "nodes ")
                + Formatting.list(
                        members.stream()
                                .map(member -> Formatting.quoted(member.id()))
                                .toList(),
                        3);
    }
}
