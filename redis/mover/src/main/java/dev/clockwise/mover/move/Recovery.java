package dev.clockwise.mover.move;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Sharding;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.server.Participants;
import dev.clockwise.router.internal.io.Backoff;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.replication.Incarnation;
import dev.clockwise.router.internal.replication.Resync;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.router.internal.route.ReplicaSet;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.document.KeyShares;
import dev.clockwise.topology.internal.document.Member;
import dev.clockwise.topology.internal.document.Outage;
import dev.clockwise.topology.internal.document.Replication;
import dev.clockwise.topology.internal.text.Runbook;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Implements {@code clockwise recover}: resyncs all out-of-sync nodes and makes all keys available again, even those
 * without a complete copy. Routers never do this automatically, because it accepts data loss. A recovery is safe to
 * interrupt, because the topology document records which server was in sync last.
 */
final class Recovery {

    private static final int MAX_ATTEMPTS = 8;

    /**
     * Backoff between attempts, which gives a router that published during the recovery time to finish promoting the
     * nodes.
     */
    private static final Backoff RETRY_BACKOFF = Backoff.ofMillis(1_000, 4_000);

    /** How long routers hold writes before the primaries change. */
    private static final Duration PROMOTION_HOLD = Duration.ofMillis(200);

    private final MoveJob job;

    /**
     * The recovery plan for one revision.
     *
     * @param joining the next membership, in which the failed nodes are joining
     * @param resynced whether a router has already resynced them; routers are not throttled, so they often finish first
     */
    private record Plan(Revision current, Membership joining, boolean resynced, RecoveryLoss loss) {}

    Recovery(MoveJob job) {
        this.job = job;
    }

    RecoveryLoss assessLoss() {
        return planLatest().loss();
    }

    /**
     * Plans from the latest revision. Starts over if a router publishes in the meantime, because the servers then
     * reject the older version.
     */
    private Plan planLatest() {
        Revision current = job.publisher().read();
        for (int attempt = 1; ; attempt++) {
            try {
                return plan(current);
            } catch (MoveException e) {
                Revision latest = job.publisher().read();
                if (latest.version() == current.version() || attempt == MAX_ATTEMPTS) {
                    throw e;
                }
                current = latest;
            }
        }
    }

    private Plan plan(Revision current) {
        Replication replicationState = current.then(current.topology())
                .replication()
                .orElseThrow(() ->
                        new MoveException("the topology is not replicated, so there are no replicas to recover from"));
        try (MoveConnections servers = new MoveConnections(job, current, allActive(current))) {
            servers.findUnreachable().values().stream().findFirst().ifPresent(failure -> {
                throw new MoveException(
                        failure.getMessage() + "; a recovery needs every node, and this one may have the last copy of"
                                + " some keys: check the network and the TLS options, and start the server if it has"
                                + " stopped, with its data files; do not restart or replace a running server; if it is"
                                + " permanently lost, see " + Runbook.ALL_COPIES_LOST);
            });
            servers.requireDistinctPrimaries(Set.of());
            return plan(current, replicationState, servers);
        }
    }

    private Plan plan(Revision current, Replication replicationState, MoveConnections servers) {
        Map<String, Incarnation> incarnations = new ReplicationSteps(job, servers).claimIncarnations(current);
        Function<Member, Incarnation> incarnationOf = member -> Objects.requireNonNull(incarnations.get(
                MovingKeys.server(current.topology().node(member.id()).orElseThrow())));
        List<Member> restarted = replicationState.members().stream()
                .filter(member -> !incarnationOf.apply(member).name().equals(member.incarnation()))
                .toList();
        replicationState = replicationState.withFailed(current.topology(), restarted, current.version() + 1);
        for (Member member : restarted) {
            replicationState = replicationState.withRestarted(
                    member.id(),
                    incarnationOf.apply(member).name(),
                    incarnationOf.apply(member).previous());
        }
        Membership joining = Membership.of(
                current.thenMembers(replicationState.withNotInSync(member -> member.withState(Member.State.JOINING))));
        boolean resynced = replicationState.outages().isEmpty()
                && replicationState.notInSync().stream().allMatch(member -> member.state() == Member.State.PROMOTING);
        job.waiter().setPeriodicTask(servers::keepAlive);
        Map<String, RecoveryLoss.StoredKeys> stored = new RecoveryScan(job.waiter(), servers, joining).count();
        return new Plan(current, joining, resynced, estimateLoss(joining, stored));
    }

    private static Participants allActive(Revision revision) {
        List<Node> active =
                revision.topology().nodes().stream().filter(Node::isActive).toList();
        return new Participants(active, active);
    }

    private static RecoveryLoss estimateLoss(Membership joining, Map<String, RecoveryLoss.StoredKeys> stored) {
        Placement placement = joining.placement;
        Replication replicationState = joining.replicationState();
        Map<String, Member> members = new TreeMap<>();
        Stream.concat(
                        replicationState.outages().stream().flatMap(outage -> outage.unresolved().stream()),
                        replicationState.notInSync().stream())
                .forEach(member -> members.putIfAbsent(member.id(), member));
        long latest = members.values().stream().mapToLong(Member::since).max().orElse(0);
        ReplicaSet replicaSet = new ReplicaSet();
        double restarted = 0;
        double outdated = 0;
        double gone = 0;
        double tied = 0;
        for (int i = 0; i < KeyShares.SAMPLE && joining.mayLackCopies(); i++) {
            if (replicaSet.load(joining, KeyShares.sampleKey(placement, i)).completeCopy() != null) {
                continue;
            }
            Member best = replicaSet.entryOf(Objects.requireNonNull(replicaSet.bestCopy()));
            Outage outage = replicaSet.outage();
            if (best.missing() == Member.Missing.ALL) {
                gone++;
            } else if (best.since() == (outage == null ? latest : outage.since())) {
                restarted++;
                tied += countCopiesAsRecentAs(best, replicaSet) > 1 ? 1 : 0;
            } else {
                outdated++;
            }
        }
        return new RecoveryLoss(
                List.copyOf(members.values()),
                restarted / KeyShares.SAMPLE,
                outdated / KeyShares.SAMPLE,
                gone / KeyShares.SAMPLE,
                tied / KeyShares.SAMPLE,
                placement.topology().sharding().isPresent()
                                && replicaSet
                                                .load(joining, Sharding.unshardedKey())
                                                .completeCopy()
                                        == null
                        ? replicaSet.entryOf(Objects.requireNonNull(replicaSet.bestCopy()))
                        : null,
                stored);
    }

    private static long countCopiesAsRecentAs(Member best, ReplicaSet replicaSet) {
        return IntStream.range(0, replicaSet.copyCount())
                .mapToObj(i -> replicaSet.entryOf(replicaSet.holder(i)))
                .filter(entry -> entry.missing() != Member.Missing.ALL && entry.since() == best.since())
                .count();
    }

    void run(RecoveryLoss accepted) {
        for (int tries = 1; ; tries++) {
            try {
                Plan plan = planLatest();
                if (plan.loss().affected() > accepted.affected()
                        || plan.loss().gone() > accepted.gone()
                        || // The count changes in a live cache, so --force accepts any.
                        (plan.loss().onlyCopies() > 0 && accepted.onlyCopies() == 0)) {
                    throw new MoveException("the data loss is now greater than what was accepted");
                }
                if (!plan.loss().isFullyInSync()) {
                    promote(plan.resynced() ? plan.current() : resync(plan.joining()));
                }
                return;
            } catch (MoveException e) {
                if (!e.isRetryable() || tries == MAX_ATTEMPTS) {
                    throw e;
                }
                job.stats().reportNotice("restarting the recovery: " + e.getMessage());
                job.waiter().sleep(RETRY_BACKOFF.delay(tries));
            }
        }
    }

    /** Resyncs the nodes, and returns the revision that marks them as promoting. */
    private Revision resync(Membership joining) {
        job.stats().beginStep(Step.BEGIN);
        Revision started = job.publisher().publish(joining.revision());
        job.stats().beginStep(Step.COPY);
        try (MoveConnections servers = new MoveConnections(job, started, allActive(started))) {
            new ReplicationSteps(job, servers).resync(joining, Resync.OnLoss.USE_BEST_COPY);
        } catch (MoveException e) {
            // The servers reject this version once a router has published the next one.
            Revision latest = job.publisher().read();
            throw e.isRetryable() && latest.version() > started.version()
                    ? MoveException.retryable(job.publisher().describeChange(latest))
                    : e;
        }
        job.stats().beginStep(Step.SWITCH);
        return job.publisher()
                .publish(started.thenMembers(
                        joining.replicationState().withNotInSync(member -> member.withState(Member.State.PROMOTING))));
    }

    private void promote(Revision promoting) {
        job.waiter().sleep(PROMOTION_HOLD);
        job.publisher()
                .publish(promoting.thenMembers(promoting
                        .replication()
                        .orElseThrow()
                        .withPromoted(promoting.topology(), promoting.version() + 1, true)));
    }
}
