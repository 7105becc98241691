package dev.clockwise.router.internal.replication;

import dev.clockwise.router.fleet.ReplicationOptions.LostKeys;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.internal.membership.Holder;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.node.DisconnectReason;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.document.Member;
import dev.clockwise.topology.internal.document.Replication;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Fails over nodes that are down by publishing them as out of sync (rule K9 in specs/design/replication.md). This also
 * aborts a move in progress. A failover that may leave some keys without an in-sync copy is recorded as an outage. A
 * {@link Holder} is a server that stores copies of keys. Confined to one event loop.
 */
final class Failover {
    /**
     * Grace period before an unreachable joining node counts as down, because the router may still be connecting to it.
     */
    private static final long JOINING_NODE_GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Delay before a router that reaches fewer than half of the in-sync nodes starts a failover, so that
     * better-connected routers act first.
     */
    private static final long MINORITY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Delay before logging which routers are blocking a failover, which gives them time to detect the failure. */
    private static final long REPORT_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** How long a failover waits for a reachable node that does not list its routers, for example because it is busy. */
    private static final long PARTIAL_LIST_DELAY_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final long CONFIRM_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int MAX_LISTED = 3;

    private final Fleet fleet;
    private final FleetLoop loop;
    private final FailureVerifier verifier;
    private final MembershipPublisher publisher;
    private final ReplicationMeter meter;
    private final Map<String, Long> unreachableSinceNanos = new HashMap<>();

    /** The servers that have answered a poll since the latest failure was detected. The others may have failed too. */
    private final Set<String> responding = new HashSet<>();

    private boolean confirming;

    Failover(Fleet fleet, FailureVerifier verifier, MembershipPublisher publisher, ReplicationMeter meter) {
        this.fleet = fleet;
        this.loop = fleet.controlLoop();
        this.verifier = verifier;
        this.publisher = publisher;
        this.meter = meter;
    }

    void check(Membership membership) {
        List<Holder> failing = membership.holders().stream()
                .filter(holder -> holder.receivesWrites() && !membership.isReachable(holder))
                .toList();
        unreachableSinceNanos
                .keySet()
                .retainAll(failing.stream().map(Failover::incarnationAt).toList());
        for (Holder holder : failing) {
            if (unreachableSinceNanos.putIfAbsent(incarnationAt(holder), loop.nanoTime()) == null) {
                responding.clear();
            }
        }
        verifier.verify(failing);
        List<Holder> down = failing.stream().filter(this::isDown).toList();
        if (!down.isEmpty() && publisher.canPropose(membership)) {
            failOver(membership, down);
        }
    }

    /** A recovery admits a rejected server under a new incarnation, which must get its own grace period. */
    private static String incarnationAt(Holder holder) {
        return holder.server() + " " + holder.member().incarnation();
    }

    void onPollAnswered(Holder holder) {
        responding.add(holder.server());
    }

    private boolean isResponding(Membership membership, Holder holder) {
        return membership.isReachable(holder) && responding.contains(holder.server());
    }

    private boolean isDown(Holder holder) {
        return holder.isInSync()
                ? fleet.statuses().stream()
                        .anyMatch(status -> status.state() == NodeState.DOWN
                                && status.node().id().equals(holder.node().id()))
                : isUnreachableFor(holder, JOINING_NODE_GRACE_NANOS);
    }

    private boolean isUnreachableFor(Holder holder, long nanos) {
        return loop.nanoTime() - unreachableSinceNanos.getOrDefault(incarnationAt(holder), loop.nanoTime()) >= nanos;
    }

    private boolean hasRestarted(Holder holder) {
        return loop.failsToConnect(holder.node(), DisconnectReason.Kind.DATA_LOST);
    }

    /**
     * Returns whether the network path to a node's machine works. A refused connection, a detected restart or another
     * server at the address also proves that it does.
     */
    private boolean isMachineReachable(Membership membership, Holder holder) {
        return isResponding(membership, holder)
                || hasRestarted(holder)
                || loop.failsToConnect(holder.node(), DisconnectReason.Kind.NOT_LISTENING)
                || loop.failsToConnect(holder.node(), DisconnectReason.Kind.WRONG_SERVER);
    }

    private boolean isAtLeastHalfReachable(Membership membership, Collection<Holder> nodes) {
        return 2
                        * nodes.stream()
                                .filter(holder -> isMachineReachable(membership, holder))
                                .count()
                >= nodes.size();
    }

    private void failOver(Membership membership, List<Holder> suspects) {
        List<Holder> inSync =
                membership.holders().stream().filter(Holder::isInSync).toList();
        long reachableCount = inSync.stream()
                .filter(holder -> isResponding(membership, holder))
                .count();
        boolean reachesAtLeastHalf = 2 * reachableCount >= inSync.size();
        boolean hasWaited = suspects.stream().allMatch(holder -> isUnreachableFor(holder, MINORITY_DELAY_NANOS));
        List<Holder> down = suspects.stream().filter(verifier::hasFailed).toList();
        // Nodes that are out of sync count too, or the last in-sync node could never be failed over.
        if (!isAtLeastHalfReachable(membership, inSync) && !isAtLeastHalfReachable(membership, membership.holders())) {
            if (hasWaited) {
                publisher.reportProblem("this router reaches " + reachableCount + " of " + inSync.size()
                        + " in-sync nodes, so it may be in a minority partition and will not start a failover: check"
                        + " its network, or start the nodes");
            }
        } else if (down.isEmpty()) {
            String storeError = verifier.storeError();
            if (storeError != null) {
                publisher.reportPublishFailure(describe(membership, suspects, "out of sync"), storeError);
            }
        } else if (membership.replicationState().replicas() == 1
                || (reachesAtLeastHalf && !down.stream().allMatch(Holder::inCurrentTopology))) {
            publisher.propose(
                    membership,
                    membership.replicationState(),
                    "the move is cancelled: " + describe(membership, down, "down"),
                    () -> {});
        } else if (membership.isInLegacyRecovery() && down.stream().anyMatch(Holder::isInSync)) {
            publisher.reportProblem(
                    describe(membership, down, "down") + " during a recovery: run clockwise recover again");
        } else if (reachesAtLeastHalf && !startsOutage(membership, down)) {
            publish(membership, down);
        } else if (reachesAtLeastHalf || hasWaited) {
            confirmWithRouters(membership, down, reachesAtLeastHalf);
        }
    }

    /**
     * Fails over nodes after checking that no other router reaches them. The check is needed if the failover starts an
     * outage, or if this router reaches fewer than half of the in-sync nodes. If no node is reachable, the routers
     * cannot be queried; only restarted nodes are then failed over, and only under {@code lostKeys: miss}.
     */
    private void confirmWithRouters(Membership membership, List<Holder> down, boolean reachesAtLeastHalf) {
        List<Holder> witnesses =
                membership.holders().stream().filter(membership::isReachable).toList();
        if (witnesses.isEmpty()) {
            List<Holder> restarted = down.stream().filter(this::hasRestarted).toList();
            if (loop.options().replication().lostKeys() == LostKeys.MISS && !restarted.isEmpty()) {
                publish(membership, restarted);
            } else {
                publisher.reportProblem(
                        restarted.isEmpty()
                                ? "this router cannot reach any node: check its network, or start the nodes"
                                : "every node has restarted or is down, so data may be lost: start all"
                                        + " nodes, and run clockwise recover");
            }
        } else if (!confirming) {
            confirming = true;
            CompletableFuture<?> unused = RouterList.fetchFromAll(
                            witnesses.stream()
                                    .map(witness -> loop.connections()
                                            .shared(witness.node())
                                            .client())
                                    .toList(),
                            isUnreachableFor(down.get(0), PARTIAL_LIST_DELAY_NANOS))
                    .thenAccept(routers -> decide(membership, down, reachesAtLeastHalf, routers))
                    .whenComplete((done, error) -> {
                        loop.schedule(CONFIRM_INTERVAL_NANOS, () -> confirming = false);
                        if (error != null
                                && ReplicationException.of(error).kind() == ReplicationException.Kind.REFUSED) {
                            publisher.reportProblem(describe(membership, down, "down")
                                    + ", and the routers connected to a node cannot be listed ("
                                    + ReplicationException.of(error).text() + "): allow CLIENT LIST on every node");
                        }
                    });
        }
    }

    private void decide(Membership membership, List<Holder> down, boolean reachesAtLeastHalf, RouterList routers) {
        List<Holder> agreed = down.stream()
                .filter(verifier::hasFailed)
                .filter(holder -> routers.routersThatMayReach(holder.server()).isEmpty())
                .toList();
        Optional<Holder> withoutOutage = down.stream()
                .filter(verifier::hasFailed)
                .filter(holder -> reachesAtLeastHalf && !startsOutage(membership, List.of(holder)))
                .findFirst();
        if (!agreed.isEmpty()) {
            publish(membership, agreed);
        } else if (withoutOutage.isPresent()) {
            publish(membership, List.of(withoutOutage.get()));
        } else if (verifier.hasFailed(down.get(0)) && isUnreachableFor(down.get(0), REPORT_DELAY_NANOS)) {
            publisher.reportProblem(describe(membership, down, "down")
                    + ", but a failover could make keys unavailable and is blocked by router "
                    + Formatting.list(routers.routersThatMayReach(down.get(0).server()), MAX_LISTED)
                    + ", which has not reported that node as unreachable: check the network of both routers");
        }
    }

    private void publish(Membership membership, List<Holder> down) {
        String description = describe(membership, down, "out of sync")
                + (startsOutage(membership, down) ? "; keys that have no other copy are unavailable" : "");
        publisher.proposeIf(
                membership,
                withNodesFailed(membership, down),
                description,
                () -> down.stream().allMatch(holder -> loop.connectFailure(holder.node()) != null),
                () -> meter.failovers.add(down.size()));
    }

    private static String describe(Membership membership, List<Holder> nodes, String state) {
        return Formatting.list(
                nodes.stream()
                        .map(holder -> holder + " is " + state + " (" + membership.unreachableReason(holder) + ")")
                        .toList(),
                MAX_LISTED);
    }

    private static boolean startsOutage(Membership membership, List<Holder> down) {
        return withNodesFailed(membership, down).outages().size()
                > membership.replicationState().outages().size();
    }

    /**
     * Returns the replication state with the given nodes marked as failed.
     *
     * <p>Hinted handoff (recording the keys that a failed node misses) is disabled during the cutover of a move that
     * turns replication off. The mover has already recorded the next version on the servers, so they would not register
     * hints for that version and would discard the hints later.
     */
    private static Replication withNodesFailed(Membership membership, List<Holder> down) {
        Revision revision = membership.revision();
        boolean disableHints = revision.state() == Revision.State.HOLDING && revision.nextStoredReplicas() == 1;
        List<Member> failed = down.stream()
                .filter(Holder::inCurrentTopology)
                .map(Holder::member)
                .toList();
        Replication replicationState =
                membership.replicationState().withFailed(revision.topology(), failed, membership.version() + 1);
        return replicationState.withNotInSync(member -> disableHints && member.missing() == Member.Missing.HINTED
                ? new Member(member.id(), member.incarnation(), member.state(), member.since(), Member.Missing.UNKNOWN)
                : member);
    }
}
