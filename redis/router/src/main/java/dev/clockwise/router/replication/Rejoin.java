package dev.clockwise.router.replication;

import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.Holder;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.NodeState;
import dev.clockwise.router.node.Backoff;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Replication;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds the nodes that are out of sync and answer again (K11). It publishes their new incarnations if they have restarted,
 * and then the nodes as joining, as many in one version as are ready. Used in one event loop.
 */
final class Rejoin {

    private static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final Backoff REJOIN_BACKOFF = Backoff.ofMillis(500, 30_000);

    /** A node that fails again before it is in sync, or so soon after, must wait twice as long. */
    private static final long RELAPSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** What is known of a node that has been out of sync. */
    private static final class Absence {

        boolean out;
        boolean inSync = true;
        int failures = 1;
        long changedAt;
    }

    private final Fleet fleet;
    private final FleetLoop loop;
    private final Proposals proposals;
    private final Runnable onJoined;
    private final Map<String, Absence> absences = new HashMap<>();

    /** The servers that have not answered their last probe, or have answered it only just now. */
    private final Set<String> probing = new HashSet<>();

    /** What the probes under {@link #version} have found. It is published together. */
    private final Map<Holder, Incarnation> restarted = new LinkedHashMap<>();

    private final Set<Holder> ready = new LinkedHashSet<>();
    private long version = -1;

    /** {@code onJoined} runs when this router has published a node as joining. */
    Rejoin(Fleet fleet, Proposals proposals, Runnable onJoined) {
        this.fleet = fleet;
        this.loop = fleet.controlLoop();
        this.proposals = proposals;
        this.onJoined = onJoined;
    }

    void check(Membership under) {
        absences.keySet().removeIf(server -> under.at(server) == null);
        if (under.version() == version) {
            publishFindings(under);
        }
        version = under.version();
        restarted.clear();
        ready.clear();
        // One refill runs at a time.
        boolean mayJoin = under.revision().next().isEmpty()
                && (under.isInLegacyRecovery()
                        || under.section().members().stream().noneMatch(Member::isJoining));
        for (Holder holder : under.holders()) {
            Absence absence = absence(holder);
            if (absence != null && absence.out && mayJoin && proposals.isOpen(under) && probing.add(holder.server())) {
                CompletableFuture<?> unused = probe(under, holder, absence).whenComplete((done, problem) -> {
                    // All probes resume at the same moment, so that the nodes of a zone are found together.
                    loop.after(
                            PROBE_NANOS - Math.floorMod(loop.nanoTime(), PROBE_NANOS),
                            () -> probing.remove(holder.server()));
                    if (problem != null && StepException.of(problem).kind() == StepException.Kind.REFUSED) {
                        proposals.report(holder + " stays out of sync, because a server refuses a command ("
                                + StepException.of(problem).text() + "): check the ACL and the state of the nodes");
                    }
                });
            }
        }
    }

    private void publishFindings(Membership under) {
        Replication section = under.section();
        List<String> changes = new ArrayList<>();
        for (Map.Entry<Holder, Incarnation> each : restarted.entrySet()) {
            String id = each.getKey().node().id();
            Incarnation found = each.getValue();
            if (section.members().stream().anyMatch(other -> other.incarnation().equals(found.name()))) {
                proposals.report(each.getKey() + " is the server of another node: give it its own");
            } else {
                section = section.withRestarted(id, found.name(), found.previous());
                boolean empty = section.member(id).orElseThrow().missing() == Member.Missing.ALL;
                changes.add(each.getKey() + (empty ? " is back, empty" : " has restarted"));
            }
        }
        if (!changes.isEmpty()) {
            proposals.propose(under, section, Wording.list(changes, 3), () -> {});
        } else if (!ready.isEmpty()) {
            for (Holder holder : ready) {
                section = section.with(holder.member().withState(Member.State.JOINING));
                changes.add(holder + " is joining");
            }
            proposals.propose(under, section, Wording.list(changes, 3), onJoined);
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
                boolean relapse = !absence.inSync || now - absence.changedAt < RELAPSE_NANOS;
                absence.failures = relapse ? absence.failures + 1 : 1;
            }
            absence.out = out;
            absence.changedAt = now;
        }
        if (absence != null && absence.inSync != holder.isInSync()) {
            absence.inSync = holder.isInSync();
            absence.changedAt = now;
        }
        return absence;
    }

    private CompletableFuture<?> probe(Membership under, Holder holder, Absence absence) {
        NodeConnection visit =
                loop.exclusive(holder.node(), RedisProtocol.RESP2).onlooker();
        return Incarnation.claim(NodeClient.over(visit), holder.member().incarnation(), loop.random())
                .whenComplete((found, problem) -> visit.close())
                .thenCompose(found -> {
                    if (under.version() != version) {
                        return CompletableFuture.<Void>completedFuture(null);
                    } else if (!found.name().equals(holder.member().incarnation())) {
                        restarted.put(holder, found);
                    } else if (under.reaches(holder)
                            && isUp(holder)
                            && loop.nanoTime() - absence.changedAt >= REJOIN_BACKOFF.delayNanos(absence.failures)) {
                        return join(under, holder, found);
                    }
                    return CompletableFuture.<Void>completedFuture(null);
                });
    }

    private boolean isUp(Holder holder) {
        return fleet.statuses().stream()
                .anyMatch(status -> status.node().id().equals(holder.node().id()) && status.state() == NodeState.UP);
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
        NodeClient there = NodeClient.over(loop.to(peer.node()));
        CompletableFuture<RouterList> all = RouterList.at(there);
        CompletableFuture<Map<String, Long>> here = RouterList.versionsAt(NodeClient.over(loop.to(holder.node())));
        CompletableFuture<Integer> format = Incarnation.dumpFormat(there);
        return CompletableFuture.allOf(all, here, format).thenRun(() -> {
            // A server may still list a connection that its router has given up. That keeps an old version.
            List<String> cutOff = all.join().versions().entrySet().stream()
                    .filter(router -> router.getValue() >= under.version()
                            && here.join().getOrDefault(router.getKey(), -1L) < under.version())
                    .map(Map.Entry::getKey)
                    .toList();
            List<String> outdated = all.join().outdated();
            if (format.join() != found.dumpFormat() && !outdated.isEmpty()) {
                proposals.report(holder + " stays out of sync, because its DUMP format is " + found.dumpFormat()
                        + " and that of " + peer + " is " + format.join()
                        + ", and router " + Wording.list(outdated, 3)
                        + " is of an older release, which cannot copy between them: upgrade or stop that router");
            } else if (!cutOff.isEmpty()) {
                proposals.report(holder + " stays out of sync, because router " + Wording.list(cutOff, 3)
                        + " has no connection to it: check that router's network and log");
            } else if (under.version() == version) {
                ready.add(holder);
            }
        });
    }
}
