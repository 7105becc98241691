package dev.clockwise.mover.preflight;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.topology.internal.document.KeyShares;
import dev.clockwise.topology.internal.document.Member;
import dev.clockwise.topology.internal.document.Replication;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks whether a move is safe while some nodes are out of sync. Used by both the preflight check and the mover. */
public final class SyncStateChecks {
    private static final String FINDING_NAME = "not-in-sync";

    private SyncStateChecks() {}

    /** Returns the findings for a move from {@code before}, which has the given replication state, to {@code after}. */
    public static List<PreflightFinding> check(Topology before, Replication replicationState, Topology after) {
        List<Node> active = after.nodes().stream().filter(Node::isActive).toList();
        Set<String> outOfSyncServers = servers(before, replicationState.notInSync().stream());
        List<Member> all =
                active.stream().map(node -> Member.inSync(node.id(), "any", 0)).toList();
        List<Member> remainingOutOfSync = all.stream()
                .filter(member -> outOfSyncServers.containsAll(servers(after, Stream.of(member))))
                .toList();
        List<PreflightFinding> findings = new ArrayList<>();
        if (replicationState.mayLackCopies(before)) {
            findings.add(unavailableKeys(before, replicationState, servers(after, all.stream())));
        }
        String subject = "node " + names(remainingOutOfSync.stream()) + " is not in sync";
        if (!remainingOutOfSync.isEmpty()
                && Replication.of(after, after.replicas(), all).mayHoldAllCopies(after, remainingOutOfSync)) {
            findings.add(new PreflightFinding(
                    PreflightFinding.Level.REFUSED,
                    FINDING_NAME,
                    subject + ", so some keys could have no in-sync copy after the move: wait for its return, or remove"
                            + " or replace it in the same move"));
        } else if (!remainingOutOfSync.isEmpty()) {
            findings.add(findLostCopies(before, replicationState.replicas(), after, outOfSyncServers)
                    .map(loss -> new PreflightFinding(
                            PreflightFinding.Level.RISK,
                            FINDING_NAME,
                            subject + ", so this move leaves " + loss
                                    + ": wait for its return, or remove or replace it in the same move"))
                    .orElse(new PreflightFinding(
                            PreflightFinding.Level.WARNING,
                            FINDING_NAME,
                            subject + " and is skipped: it gets a full resync when it returns after the move")));
        }
        return findings;
    }

    /** Describes the keys that have fewer live copies after the move than before it, and than its replication factor. */
    private static Optional<String> findLostCopies(
            Topology before, int replicasBefore, Topology after, Set<String> outOfSyncServers) {
        MovingKeys moving = MovingKeys.of(before, after).withCopies(replicasBefore, after.replicas());
        ToLongFunction<List<String>> live = servers -> servers.stream()
                .filter(server -> !outOfSyncServers.contains(server))
                .count();
        LongSummaryStatistics lowered = new LongSummaryStatistics();
        for (int i = 0; i < KeyShares.SAMPLE; i++) {
            byte[] key = KeyShares.sampleKey(moving.after(), i);
            long copies = live.applyAsLong(moving.toServers(key));
            if (copies < after.replicas() && copies < live.applyAsLong(moving.fromServers(key))) {
                lowered.accept(copies);
            }
        }
        return lowered.getCount() == 0
                ? Optional.empty()
                : Optional.of(
                        "about " + KeyShares.describe(after, (double) lowered.getCount() / KeyShares.SAMPLE, false)
                                + " with fewer live copies than now (only " + lowered.getMin() + " of "
                                + after.replicas() + ")");
    }

    /**
     * Reports keys without an in-sync copy. A move may abandon them only if it also removes every server that had their
     * last copy.
     */
    private static PreflightFinding unavailableKeys(
            Topology before, Replication replicationState, Set<String> serversAfter) {
        List<Member> lastHolders = replicationState.outages().stream()
                .flatMap(outage -> outage.members().stream().filter(outage::isLastHolder))
                .toList();
        if (lastHolders.isEmpty()) {
            return new PreflightFinding(
                    PreflightFinding.Level.REFUSED,
                    FINDING_NAME,
                    "a recovery has not ended: run clockwise recover first");
        }
        String keys = KeyShares.describe(
                Placement.of(before),
                replicationState.replicas(),
                ids -> replicationState.outageOf(ids).isPresent());
        String error = "about " + keys + " have no in-sync copy, because node " + names(lastHolders.stream())
                + " had the last one";
        return servers(before, lastHolders.stream()).stream().anyMatch(serversAfter::contains)
                ? new PreflightFinding(
                        PreflightFinding.Level.REFUSED,
                        FINDING_NAME,
                        error + ": bring it back, remove or replace it in this move, or run clockwise recover first")
                : new PreflightFinding(
                        PreflightFinding.Level.RISK,
                        FINDING_NAME,
                        error + ", and this move loses them or goes back to an older copy: bring that node back, or"
                                + " accept the loss with --force");
    }

    private static Set<String> servers(Topology topology, Stream<Member> members) {
        return members.flatMap(member -> topology.node(member.id()).stream())
                .map(MovingKeys::server)
                .collect(Collectors.toSet());
    }

    private static String names(Stream<Member> members) {
        return Formatting.list(
                members.map(member -> Formatting.quoted(member.id())).distinct().toList(), 3);
    }
}
