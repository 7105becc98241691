package dev.clockwise.router.replication;

import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.router.fleet.Holder;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.NodeState;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Replication;
import dev.clockwise.topology.document.Revision;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** K9: publishes a node that is down as out of sync. That ends a move. Used in one event loop. */
final class Failover {

    /** A node that joins may be unreachable for so long. The router may be about to connect to it. */
    private static final long TARGET_PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Fleet fleet;
    private final Proposals proposals;
    private final ReplicationMeter meter;
    private final Map<String, Long> unreachableSince = new HashMap<>();

    Failover(Fleet fleet, Proposals proposals, ReplicationMeter meter) {
        this.fleet = fleet;
        this.proposals = proposals;
        this.meter = meter;
    }

    void check(Membership under) {
        List<Holder> failing = under.holders().stream()
                .filter(holder -> holder.takesWrites() && !under.reaches(holder))
                .toList();
        unreachableSince.keySet().retainAll(failing.stream().map(Holder::server).toList());
        for (Holder holder : failing) {
            if (isDown(holder) && proposals.isOpen(under)) {
                failOver(under, holder);
            }
        }
    }

    private boolean isDown(Holder holder) {
        long now = fleet.controlLoop().nanoTime();
        return holder.isInSync()
                ? fleet.statuses().stream()
                        .anyMatch(status ->
                                status.node().id().equals(holder.node().id()) && status.state() == NodeState.DOWN)
                : now - unreachableSince.computeIfAbsent(holder.server(), server -> now) >= TARGET_PATIENCE_NANOS;
    }

    private void failOver(Membership under, Holder down) {
        Replication section = under.section();
        List<Holder> inSync = under.holders().stream().filter(Holder::isInSync).toList();
        String cause = " (" + under.cause(down) + ")";
        if (2 * inSync.stream().filter(under::reaches).count() < inSync.size()) {
            proposals.report(
                    "this router reaches fewer than half of the in-sync nodes, so it fails none over: check its"
                            + " network; if the nodes have restarted, run clockwise recover");
        } else if (!down.present() || section.replicas() == 1) {
            proposals.propose(under, section, "the move is cancelled, because " + down + " is down" + cause, () -> {});
        } else if (down.isInSync() && section.notInSync().size() >= section.tolerated()) {
            proposals.report(down + " is down" + cause
                    + ", and is not failed over, because some keys would have no in-sync copy:"
                    + " bring a node back; if its data is lost, run clockwise recover");
        } else {
            proposals.propose(
                    under, without(under, down.member()), down + " is out of sync" + cause, meter.failovers::increment);
        }
    }

    /**
     * A mover that ends replication enters the version after its hold before that is published. The servers would not learn
     * that hints count from that version on, and would drop them at the next. So there are none.
     */
    private static Replication without(Membership under, Member failed) {
        long version = under.version() + 1;
        Revision revision = under.revision();
        boolean entered = revision.state() == Revision.State.HOLDING && revision.nextStoredReplicas() == 1;
        Replication section = under.section().withFailed(failed, version);
        return entered && failed.isInSync()
                ? section.with(new Member(
                        failed.id(), failed.incarnation(), Member.State.OUT_OF_SYNC, version, Member.Missing.UNKNOWN))
                : section;
    }
}
