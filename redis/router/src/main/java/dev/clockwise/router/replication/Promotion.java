package dev.clockwise.router.replication;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.Holder;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Replication;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * K12 and K13: refills the joining nodes, and publishes them as in sync. The router that has let them join does that. Another
 * takes over if it sees no progress. Used in one event loop.
 */
final class Promotion {

    private static final long TAKEOVER_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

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
            progressAt = now;
            responsible &= !joining.isEmpty();
        }
        if (joining.isEmpty()
                || (under.section().isRecovering()
                        && joining.size() < under.section().notInSync().size())) {
            return;
        }
        NodeScript.Report report = meter.reports.get(joining.get(0).id());
        if (joining.stream().allMatch(member -> member.state() == Member.State.PROMOTING)) {
            promote(under, joining, now);
        } else if (report != null && report.reports() != reports) {
            reports = report.reports();
            progressAt = now;
        } else if (!running && (responsible || now - progressAt >= TAKEOVER_NANOS)) {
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

    private void refill(Membership under, List<Member> joining) {
        running = true;
        Refill refill = new Refill(under, holder -> connect(under, holder), Refill.Pace.FULL);
        CompletableFuture<?> unused = refill.run().whenComplete((done, problem) -> {
            if (!proposals.isOpen(under)) {
                retryLater(under);
                return;
            }
            if (problem == null) {
                proposals.propose(
                        under,
                        with(under, joining, member -> member.withState(Member.State.PROMOTING)),
                        names(joining) + " got " + Wording.plural(refill.keys(), "key")
                                + (refill.wasHinted() ? " by hinted handoff" : " by a full refill"),
                        meter.refills::increment);
            } else {
                proposals.report("the refill of " + names(joining) + " begins again: "
                        + StepException.of(problem).text());
            }
            retryLater(under);
        });
    }

    private void retryLater(Membership under) {
        loop.after(RETRY_NANOS, () -> {
            if (version == under.version()) {
                stop();
            }
        });
    }

    private Link connect(Membership under, Holder holder) {
        NodeConnection connection = loop.exclusive(holder.node(), RedisProtocol.RESP2);
        if (version == under.version() && running) {
            connections.add(connection);
        } else {
            connection.close();
        }
        return Link.over(connection::send);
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
        CompletableFuture<?> unused = RouterList.at(Link.over(loop.to(node)::send))
                .thenAccept(routers -> {
                    if (routers.containsValue(under.version() - 1)) {
                        loop.after(LOOK_NANOS, () -> awaitRouters(under, joining));
                    } else {
                        loop.after(DRAIN_NANOS, () -> publishInSync(under, joining));
                    }
                });
    }

    private void publishInSync(Membership under, List<Member> joining) {
        proposals.propose(
                under,
                with(under, joining, member -> Member.inSync(member.id(), member.incarnation(), under.version() + 1)),
                names(joining) + " is in sync",
                () -> {});
    }

    private static Replication with(Membership under, List<Member> members, UnaryOperator<Member> change) {
        Replication section = under.section();
        for (Member member : members) {
            section = section.with(change.apply(member));
        }
        return section;
    }

    private static String names(List<Member> members) {
        return "node "
                + Wording.list(
                        members.stream()
                                .map(member -> Wording.quoted(member.id()))
                                .toList(),
                        3);
    }
}
