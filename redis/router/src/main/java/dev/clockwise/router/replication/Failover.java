package dev.clockwise.router.replication;

import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.Holder;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.NodeState;
import dev.clockwise.router.fleet.NodeStatus;
import dev.clockwise.router.fleet.ReplicationOptions.LostKeys;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Replication;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.text.Wording;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Publishes the nodes that are down as out of sync (K9). That ends a move. Used in one event loop. */
final class Failover {
    /** A joining node may be unreachable for this long, because the router may be about to connect to it. */
    private static final long JOINER_GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A router that reaches only a minority waits this long, so that the routers of a majority act first. */
    private static final long MINORITY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Other routers get this long to notice a failure before the log names them. */
    private static final long REPORT_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long CONFIRM_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int LISTED = 3;

    private final Fleet fleet;
    private final FleetLoop loop;
    private final Proposals proposals;
    private final ReplicationMeter meter;
    private final Map<String, Long> unreachableSince = new HashMap<>();
    private boolean confirming;

    Failover(Fleet fleet, Proposals proposals, ReplicationMeter meter) {
        this.fleet = fleet;
        this.loop = fleet.controlLoop();
        this.proposals = proposals;
        this.meter = meter;
    }

    void check(Membership under) {
        List<Holder> failing = under.holders().stream()
                .filter(holder -> holder.takesWrites() && !under.reaches(holder))
                .toList();
        unreachableSince.keySet().retainAll(failing.stream().map(Holder::server).toList());
        failing.forEach(holder -> unreachableSince.putIfAbsent(holder.server(), loop.nanoTime()));
        List<Holder> down = failing.stream().filter(this::isDown).toList();
        if (!down.isEmpty() && proposals.isOpen(under)) {
            failOver(under, down);
        }
    }

    private boolean isDown(Holder holder) {
        return holder.isInSync()
                ? status(holder)
                        .filter(status -> status.state() == NodeState.DOWN)
                        .isPresent()
                : isUnreachableFor(holder, JOINER_GRACE_NANOS);
    }

    private Optional<NodeStatus> status(Holder holder) {
        return fleet.statuses().stream()
                .filter(status -> status.node().id().equals(holder.node().id()))
                .findFirst();
    }

    private boolean isUnreachableFor(Holder holder, long nanos) {
        return loop.nanoTime() - unreachableSince.getOrDefault(holder.server(), loop.nanoTime()) >= nanos;
    }

    private boolean hasRestarted(Holder holder) {
        return status(holder)
                .filter(status -> status.why().equals(StepException.LOST_TEXT))
                .isPresent();
    }

    /** A refused connection comes from the node's machine, so it shows that the network works. */
    private boolean isMachineReachable(Membership under, Holder holder) {
        return under.reaches(holder)
                || hasRestarted(holder)
                || status(holder)
                        .filter(status -> status.why().contains("Connection refused"))
                        .isPresent();
    }

    private boolean mostMachinesAnswer(Membership under, Collection<Holder> nodes) {
        return 2
                        * nodes.stream()
                                .filter(holder -> isMachineReachable(under, holder))
                                .count()
                >= nodes.size();
    }

    private void failOver(Membership under, List<Holder> down) {
        List<Holder> inSync = under.holders().stream().filter(Holder::isInSync).toList();
        long reached = inSync.stream().filter(under::reaches).count();
        boolean majority = 2 * reached >= inSync.size();
        // Nodes that are out of sync count too, or the last in-sync node could never be failed over.
        if (!mostMachinesAnswer(under, inSync) && !mostMachinesAnswer(under, under.holders())) {
            proposals.report("this router reaches " + reached + " of " + inSync.size() + " in-sync nodes, so it may be"
                    + " in a minority partition, and fails none over: check its network, or start the nodes");
        } else if (under.section().replicas() == 1
                || (majority && !down.stream().allMatch(Holder::present))) {
            proposals.propose(
                    under, under.section(), "the move is cancelled: " + describe(under, down, "down"), () -> {});
        } else if (under.isInLegacyRecovery() && down.stream().anyMatch(Holder::isInSync)) {
            proposals.report(describe(under, down, "down") + " during a recovery: run clockwise recover again");
        } else if (majority && !beginsOutage(under, down)) {
            publish(under, down);
        } else if (majority || down.stream().allMatch(holder -> isUnreachableFor(holder, MINORITY_DELAY_NANOS))) {
            confirm(under, down, majority);
        }
    }

    /** A failover that may make keys unavailable, or that takes most nodes, needs the agreement of all routers. */
    private void confirm(Membership under, List<Holder> down, boolean majority) {
        Optional<Holder> witness =
                under.holders().stream().filter(under::reaches).findFirst();
        if (witness.isEmpty()) {
            List<Holder> restarted = down.stream().filter(this::hasRestarted).toList();
            if (loop.options().replication().lostKeys() == LostKeys.MISS && !restarted.isEmpty()) {
                publish(under, restarted);
            } else {
                proposals.report(
                        restarted.isEmpty()
                                ? "this router reaches no node: check its network, or start the nodes"
                                : "no node is left with its data, because they have restarted or are down: start all nodes, and run clockwise recover");
            }
        } else if (!confirming) {
            confirming = true;
            CompletableFuture<?> unused = RouterList.at(
                            NodeClient.over(loop.to(witness.get().node())))
                    .thenAccept(routers -> decide(under, down, majority, routers))
                    .whenComplete((done, problem) -> {
                        loop.after(CONFIRM_INTERVAL_NANOS, () -> confirming = false);
                        if (problem != null && StepException.of(problem).kind() == StepException.Kind.REFUSED) {
                            proposals.report(describe(under, down, "down") + ", and " + witness.get()
                                    + " does not list the routers ("
                                    + StepException.of(problem).text()
                                    + "): allow CLIENT LIST there");
                        }
                    });
        }
    }

    private void decide(Membership under, List<Holder> down, boolean majority, RouterList routers) {
        // Release 1.0 cannot read a document that has an outage. Once there is one, those routers are out anyway.
        List<String> outdated = under.section().outages().isEmpty() ? routers.outdated() : List.of();
        List<Holder> agreed = down.stream()
                .filter(holder -> routers.reaching(holder.server()).isEmpty())
                .toList();
        Optional<Holder> withoutOutage = down.stream()
                .filter(holder -> majority && !beginsOutage(under, List.of(holder)))
                .findFirst();
        if (!agreed.isEmpty() && outdated.isEmpty()) {
            publish(under, agreed);
        } else if (withoutOutage.isPresent()) {
            publish(under, List.of(withoutOutage.get()));
        } else if (isUnreachableFor(down.get(0), REPORT_DELAY_NANOS)) {
            proposals.report(describe(under, down, "down")
                    + ", and a failover could make keys unavailable, so it waits for router "
                    + (outdated.isEmpty()
                            ? Wording.list(routers.reaching(down.get(0).server()), LISTED)
                                    + ", which has a connection there: check this router's network"
                            : Wording.list(outdated, LISTED) + ", which is of an older release: upgrade or stop it"));
        }
    }

    private void publish(Membership under, List<Holder> down) {
        String what = describe(under, down, "out of sync")
                + (beginsOutage(under, down) ? "; keys that have no other copy are unavailable" : "");
        proposals.propose(under, without(under, down), what, () -> meter.failovers.add(down.size()));
    }

    private static String describe(Membership under, List<Holder> nodes, String state) {
        return Wording.list(
                nodes.stream()
                        .map(holder -> holder + " is " + state + " (" + under.cause(holder) + ")")
                        .toList(),
                LISTED);
    }

    private static boolean beginsOutage(Membership under, List<Holder> down) {
        return without(under, down).outages().size() > under.section().outages().size();
    }

    /**
     * A mover that ends replication enters the version after its hold before that is published. The servers would not learn
     * that hints count from that version on, and would drop them at the next. So there are none.
     */
    private static Replication without(Membership under, List<Holder> down) {
        Revision revision = under.revision();
        boolean entered = revision.state() == Revision.State.HOLDING && revision.nextStoredReplicas() == 1;
        List<Member> failed =
                down.stream().filter(Holder::present).map(Holder::member).toList();
        Replication section = under.section().withFailed(revision.topology(), failed, under.version() + 1);
        return section.withNotInSync(member -> entered && member.missing() == Member.Missing.HINTED
                ? new Member(member.id(), member.incarnation(), member.state(), member.since(), Member.Missing.UNKNOWN)
                : member);
    }
}
