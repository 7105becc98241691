package dev.clockwise.router.replication;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.Holder;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.ReplicationOptions.LostKeys;
import dev.clockwise.router.node.Backoff;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Replication;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * K12 and K13: refills the joining nodes, and publishes them as in sync. The router that has let them join does that. Another
 * takes over if it sees no progress. Used in one event loop.
 */
final class Promotion {

    private static final long TAKEOVER_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final Backoff RETRY_BACKOFF = Backoff.ofMillis(1_000, 64_000);

    /** After so long any router ends a promotion. */
    private static final long LONGEST_HOLD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** When all routers hold the writes, those in flight get so long to reach their replicas. */
    private static final long DRAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final FleetLoop loop;
    private final Proposals proposals;
    private final ReplicationMeter meter;
    private final List<NodeConnection> connections = new ArrayList<>();

    private long version = -1;
    private long reports;

    /** When the version or the reports last changed, in nanoseconds. */
    private long progressAt;

    /** The proposal that follows a complete refill. Only that is repeated while the store is unreachable. */
    private @Nullable Runnable refilled;

    /** The refills that have failed under this version. */
    private int failures;

    /** The version under which this router last completed a refill. */
    private long refilledVersion = -1;

    private boolean responsible;
    private boolean running;

    Promotion(FleetLoop loop, Proposals proposals, ReplicationMeter meter) {
        this.loop = loop;
        this.proposals = proposals;
        this.meter = meter;
    }

    /** This router has published a node as joining. */
    void takeOver() {
        responsible = true;
    }

    void check(Membership under) {
        List<Member> joining =
                under.section().members().stream().filter(Member::isJoining).toList();
        long now = loop.nanoTime();
        if (under.version() != version) {
            stop();
            version = under.version();
            refilled = null;
            failures = 0;
            progressAt = now;
            responsible &= !joining.isEmpty();
        }
        boolean awaitsOthers = under.isInLegacyRecovery()
                && joining.size() < under.section().notInSync().size();
        if ((joining.isEmpty() && !hasKeysToDelete(under)) || awaitsOthers) {
            return;
        }
        NodeScript.Report report =
                joining.isEmpty() ? null : meter.reports.get(joining.get(0).id());
        if (!joining.isEmpty() && joining.stream().allMatch(member -> member.state() == Member.State.PROMOTING)) {
            promote(under, joining, now);
        } else if (refilled != null) {
            refilled.run();
        } else if (report != null && report.reports() != reports) {
            reports = report.reports();
            progressAt = now;
        } else if (!running && reachesAll(under) && (responsible || now - progressAt >= TAKEOVER_NANOS)) {
            responsible = true;
            refill(under, joining);
        }
    }

    /** Ends the refill that runs. */
    void stop() {
        running = false;
        List<NodeConnection> open = List.copyOf(connections);
        connections.clear();
        open.forEach(NodeConnection::close);
    }

    private boolean deletesLostKeys() {
        return loop.options().replication().lostKeys() == LostKeys.MISS;
    }

    /** Returns whether a node that is already in sync holds keys of an outage, which should become misses. */
    private boolean hasKeysToDelete(Membership under) {
        Replication section = under.section();
        return deletesLostKeys()
                && under.revision().next().isEmpty()
                && section.outages().stream()
                        .flatMap(outage -> outage.unresolved().stream())
                        .anyMatch(entry -> section.member(entry.id())
                                .filter(Member::isInSync)
                                .isPresent());
    }

    private void refill(Membership under, List<Member> joining) {
        running = true;
        Refill refill = new Refill(
                under,
                holder -> connect(under, holder),
                Refill.Pace.FULL,
                deletesLostKeys() ? Refill.OnLoss.DELETE : Refill.OnLoss.KEEP);
        CompletableFuture<?> unused = refill.run().whenComplete((done, problem) -> {
            if (version == under.version() && problem == null) {
                refilledVersion = version;
                Runnable proposal = () -> publishRefilled(under, joining, refill);
                refilled = proposal;
                stop();
                proposal.run();
            } else if (version == under.version()) {
                failed(under, joining, StepException.of(problem));
            }
        });
    }

    private void publishRefilled(Membership under, List<Member> joining, Refill refill) {
        if (joining.isEmpty()) {
            Replication section = under.section().withPromoted(under.revision().topology(), under.version() + 1, true);
            proposals.propose(
                    under, section, "keys without an in-sync copy are served again" + deletions(refill), () -> {});
            return;
        }
        proposals.propose(
                under,
                under.section()
                        .withNotInSync(
                                member -> member.isJoining() ? member.withState(Member.State.PROMOTING) : member),
                names(joining) + " got " + Wording.plural(refill.keys(), "key")
                        + (refill.wasHinted() ? " by hinted handoff" : " by a full refill") + deletions(refill),
                meter.refills::increment);
    }

    private static String deletions(Refill refill) {
        return refill.deleted() == 0
                ? ""
                : "; deleted " + Wording.plural(refill.deleted(), "old copy", "old copies") + " of lost keys";
    }

    /** A joining node that refuses copies would fail the clients' writes too, and keep other nodes from joining. */
    private void failed(Membership under, List<Member> joining, StepException problem) {
        Holder culprit = problem.holder();
        if (problem.kind() == StepException.Kind.REFUSED
                && culprit != null
                && culprit.member().isJoining()) {
            proposals.propose(
                    under,
                    under.section().withFailed(culprit.member(), under.version() + 1),
                    problem.text() + "; it is out of sync again, and will rejoin later",
                    () -> {});
        } else if (proposals.isOpen(under) && problem.kind() != StepException.Kind.NEWER) {
            proposals.report("the refill" + (joining.isEmpty() ? "" : " of " + names(joining)) + " will begin again: "
                    + problem.text());
        }
        retryLater(under, RETRY_BACKOFF.delayNanos(++failures));
    }

    /** A refill needs all servers that take writes. The failover reports one that is down. */
    private static boolean reachesAll(Membership under) {
        return under.holders().stream().allMatch(holder -> !holder.takesWrites() || under.reaches(holder));
    }

    private void retryLater(Membership under, long nanos) {
        loop.after(nanos, () -> {
            if (version == under.version()) {
                stop();
            }
        });
    }

    private NodeClient connect(Membership under, Holder holder) {
        NodeConnection connection = loop.exclusive(holder.node(), RedisProtocol.RESP2);
        if (version == under.version() && running) {
            connections.add(connection);
        } else {
            connection.close();
        }
        return NodeClient.over(connection);
    }

    /** The hold only spares clients an unknown outcome. So it is safe to end it at any time. */
    private void promote(Membership under, List<Member> joining, long now) {
        if (now - progressAt >= LONGEST_HOLD_NANOS) {
            publishInSync(under, joining);
        } else if (responsible && !running) {
            running = true;
            awaitRouters(under, joining);
        }
    }

    private void awaitRouters(Membership under, List<Member> joining) {
        if (!proposals.isOpen(under)) {
            return;
        }
        Node node = under.revision().topology().node(joining.get(0).id()).orElseThrow();
        CompletableFuture<?> unused = RouterList.versionsAt(NodeClient.over(loop.to(node)))
                .thenAccept(routers -> {
                    if (routers.containsValue(under.version() - 1)) {
                        loop.after(LOOK_NANOS, () -> awaitRouters(under, joining));
                    } else {
                        loop.after(DRAIN_NANOS, () -> publishInSync(under, joining));
                    }
                });
    }

    /** Only the router that ran the refill knows whether it deleted the lost keys. */
    private void publishInSync(Membership under, List<Member> joining) {
        boolean deleted = deletesLostKeys() && refilledVersion == under.version() - 1;
        proposals.propose(
                under,
                under.section().withPromoted(under.revision().topology(), under.version() + 1, deleted),
                names(joining) + (joining.size() == 1 ? " is in sync" : " are in sync"),
                () -> {});
    }

    private static String names(List<Member> members) {
        return (members.size() == 1 ? "node " : "nodes ")
                + Wording.list(
                        members.stream()
                                .map(member -> Wording.quoted(member.id()))
                                .toList(),
                        3);
    }
}
