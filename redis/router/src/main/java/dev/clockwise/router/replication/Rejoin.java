package dev.clockwise.router.replication;

import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.Holder;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.NodeState;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.text.Wording;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * K11: finds a node that is out of sync and answers again. It publishes the node's new incarnation if that has restarted, and
 * then the node as joining. Used in one event loop.
 */
final class Rejoin {

    private static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long FIRST_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long LONGEST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** A node that fails again so soon after it has joined must wait twice as long. */
    private static final long RELAPSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** What is known of a node that has been out of sync. */
    private static final class Absence {

        boolean out;
        boolean probing;
        long wait = FIRST_WAIT_NANOS;
        long changedAt;
    }

    private final Fleet fleet;
    private final FleetLoop loop;
    private final Proposals proposals;
    private final Runnable onJoined;
    private final Map<String, Absence> absences = new HashMap<>();

    /** {@code onJoined} runs when this router has published a node as joining. */
    Rejoin(Fleet fleet, Proposals proposals, Runnable onJoined) {
        this.fleet = fleet;
        this.loop = fleet.controlLoop();
        this.proposals = proposals;
        this.onJoined = onJoined;
    }

    void check(Membership under) {
        absences.keySet().removeIf(server -> under.at(server) == null);
        // One refill runs at a time. A recovery needs all nodes at once.
        boolean mayJoin = under.revision().next().isEmpty()
                && (under.section().isRecovering()
                        || under.section().members().stream().noneMatch(Member::isJoining));
        for (Holder holder : under.holders()) {
            Absence absence = absence(holder);
            if (absence != null && absence.out && mayJoin && !absence.probing && proposals.isOpen(under)) {
                absence.probing = true;
                CompletableFuture<?> unused = probe(under, holder, absence).whenComplete((done, problem) -> {
                    loop.after(PROBE_NANOS, () -> absence.probing = false);
                    if (problem != null && StepException.of(problem).kind() == StepException.Kind.REFUSED) {
                        proposals.report(holder + " stays out of sync, because a server refuses a command ("
                                + StepException.of(problem).text() + "): check the ACL and the state of the nodes");
                    }
                });
            }
        }
    }

    private @Nullable Absence absence(Holder holder) {
        long now = loop.nanoTime();
        boolean out = !holder.takesWrites();
        Absence absence = absences.get(holder.server());
        if (absence == null && out) {
            absence = new Absence();
            absence.changedAt = now - RELAPSE_NANOS;
            absences.put(holder.server(), absence);
        }
        if (absence != null && absence.out != out) {
            if (out) {
                boolean relapse = now - absence.changedAt < RELAPSE_NANOS;
                absence.wait = relapse ? Math.min(2 * absence.wait, LONGEST_WAIT_NANOS) : FIRST_WAIT_NANOS;
            }
            absence.out = out;
            absence.changedAt = now;
        }
        return absence;
    }

    private CompletableFuture<?> probe(Membership under, Holder holder, Absence absence) {
        NodeConnection visit =
                loop.exclusive(holder.node(), RedisProtocol.RESP2).onlooker();
        return Incarnation.claim(Link.over(visit::send), loop.random())
                .whenComplete((found, problem) -> visit.close())
                .thenCompose(found -> {
                    if (!found.name().equals(holder.member().incarnation())) {
                        restarted(under, holder, found);
                    } else if (under.reaches(holder)
                            && isUp(holder)
                            && loop.nanoTime() - absence.changedAt >= absence.wait) {
                        return join(under, holder, found);
                    }
                    return CompletableFuture.<Void>completedFuture(null);
                });
    }

    private boolean isUp(Holder holder) {
        return fleet.statuses().stream()
                .anyMatch(status -> status.node().id().equals(holder.node().id()) && status.state() == NodeState.UP);
    }

    private void restarted(Membership under, Holder holder, Incarnation found) {
        if (under.section().members().stream()
                .anyMatch(other -> other.incarnation().equals(found.name()))) {
            proposals.report(holder + " is the server of another node: give it its own");
            return;
        }
        proposals.propose(
                under,
                under.section().with(holder.member().withIncarnation(found.name(), found.isEmpty(holder.member()))),
                holder + (found.isEmpty(holder.member()) ? " is back, empty" : " has restarted"),
                () -> {});
    }

    /** A router that cannot reach the node would publish it as out of sync again. */
    private CompletableFuture<Void> join(Membership under, Holder holder, Incarnation found) {
        Holder peer = under.holders().stream()
                .filter(other -> other.takesWrites() && under.reaches(other))
                .findFirst()
                .orElse(holder);
        // The refill needs every node that is in sync.
        if (!proposals.isOpen(under)
                || under.holders().stream().anyMatch(other -> other.isInSync() && !under.reaches(other))) {
            return CompletableFuture.completedFuture(null);
        }
        Link there = Link.over(loop.to(peer.node())::send);
        CompletableFuture<Map<String, Long>> all = RouterList.at(there);
        CompletableFuture<Map<String, Long>> here = RouterList.at(Link.over(loop.to(holder.node())::send));
        CompletableFuture<Integer> format = Incarnation.dumpFormat(there);
        return CompletableFuture.allOf(all, here, format).thenRun(() -> {
            // A server may still list a connection that its router has given up. That keeps an old version.
            List<String> cutOff = all.join().entrySet().stream()
                    .filter(router -> router.getValue() >= under.version()
                            && here.join().getOrDefault(router.getKey(), -1L) < under.version())
                    .map(Map.Entry::getKey)
                    .toList();
            if (format.join() != found.dumpFormat()) {
                proposals.report(holder + " stays out of sync, because its DUMP format is " + found.dumpFormat()
                        + " and that of " + peer + " is " + format.join()
                        + ": run the same version of Redis on all nodes");
            } else if (!cutOff.isEmpty()) {
                proposals.report(holder + " stays out of sync, because router " + Wording.list(cutOff, 3)
                        + " has no connection to it: check that router's network and log");
            } else {
                proposals.propose(
                        under,
                        under.section().with(holder.member().withState(Member.State.JOINING)),
                        holder + " is joining",
                        onJoined);
            }
        });
    }
}
