package dev.clockwise.router.internal.replication;

import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.io.Backoff;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.internal.membership.Holder;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.topology.internal.document.Member;
import dev.clockwise.topology.internal.document.Replication;
import dev.clockwise.topology.internal.text.Formatting;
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
 * Probes out-of-sync nodes and readmits those that respond (rule K11 in specs/design/replication.md). For a restarted
 * node, it first publishes the new {@link Incarnation} (an id that changes on each restart or flush). All nodes that
 * are ready are then published as joining in one version. Confined to one event loop.
 */
final class RejoinDetector {

    private static final long PROBE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final Backoff REJOIN_BACKOFF = Backoff.ofMillis(500, 30_000);

    /**
     * Time after a resync during which another failure counts as flapping and doubles the rejoin delay. A failure
     * during the resync also counts.
     */
    private static final long FLAP_WINDOW_NANOS = TimeUnit.SECONDS.toNanos(30);

    private enum SyncState {
        OUT_OF_SYNC,
        RESYNCING,
        IN_SYNC
    }

    private static final class FailureHistory {
        SyncState state = SyncState.OUT_OF_SYNC;
        int failures = 1;
        long changedAtNanos;
    }

    private final Fleet fleet;
    private final FleetLoop loop;
    private final MembershipPublisher publisher;
    private final Runnable onJoined;
    private final Map<String, FailureHistory> histories = new HashMap<>();

    /** Servers with a probe in flight or recently completed. */
    private final Set<String> probing = new HashSet<>();

    /** The probe results under {@link #version}, which are published together. */
    private final Map<Holder, Incarnation> restarted = new LinkedHashMap<>();

    private final Set<Holder> ready = new LinkedHashSet<>();
    private long version = -1;

    /** Creates a detector. {@code onJoined} runs when this router has published a node as joining. */
    RejoinDetector(Fleet fleet, MembershipPublisher publisher, Runnable onJoined) {
        this.fleet = fleet;
        this.loop = fleet.controlLoop();
        this.publisher = publisher;
        this.onJoined = onJoined;
    }

    void check(Membership membership) {
        histories.keySet().removeIf(server -> membership.holderAt(server) == null);
        if (membership.version() == version) {
            publishProbeResults(membership);
        }
        version = membership.version();
        restarted.clear();
        ready.clear();
        // Only one resync runs at a time.
        boolean mayJoin = membership.revision().next().isEmpty()
                && (membership.isInLegacyRecovery()
                        || membership.replicationState().members().stream().noneMatch(Member::isJoining));
        for (Holder holder : membership.holders()) {
            FailureHistory history = updateHistory(holder);
            if (history != null
                    && history.state == SyncState.OUT_OF_SYNC
                    && mayJoin
                    && publisher.canPropose(membership)
                    && probing.add(holder.server())) {
                CompletableFuture<?> unused = probe(membership, holder, history).whenComplete((done, error) -> {
                    // Align the probes in time, so that the nodes of a recovered zone rejoin together.
                    loop.schedule(
                            PROBE_INTERVAL_NANOS - Math.floorMod(loop.nanoTime(), PROBE_INTERVAL_NANOS),
                            () -> probing.remove(holder.server()));
                    if (error != null && ReplicationException.of(error).kind() == ReplicationException.Kind.REFUSED) {
                        publisher.reportProblem(holder + " stays out of sync, because a server rejected a command ("
                                + ReplicationException.of(error).text()
                                + "): check the ACL and the state of the nodes");
                    }
                });
            }
        }
    }

    private void publishProbeResults(Membership membership) {
        Replication replicationState = membership.replicationState();
        List<String> changes = new ArrayList<>();
        for (Map.Entry<Holder, Incarnation> entry : restarted.entrySet()) {
            String id = entry.getKey().node().id();
            Incarnation incarnation = entry.getValue();
            if (replicationState.members().stream()
                    .anyMatch(other -> other.incarnation().equals(incarnation.name()))) {
                publisher.reportProblem(entry.getKey()
                        + " points to the same server as another node: use a separate server for each node");
            } else {
                replicationState = replicationState.withRestarted(id, incarnation.name(), incarnation.previous());
                boolean empty = replicationState.member(id).orElseThrow().missing() == Member.Missing.ALL;
                changes.add(entry.getKey() + (empty ? " is back without its data" : " has restarted"));
            }
        }
        if (!changes.isEmpty()) {
            publisher.propose(membership, replicationState, Formatting.list(changes, 3), () -> {});
        } else if (!ready.isEmpty()) {
            for (Holder holder : ready) {
                replicationState = replicationState.with(holder.member().withState(Member.State.JOINING));
                changes.add(holder + " is joining");
            }
            publisher.propose(membership, replicationState, Formatting.list(changes, 3), onJoined);
        }
    }

    private @Nullable FailureHistory updateHistory(Holder holder) {
        long nowNanos = loop.nanoTime();
        SyncState state = holder.isInSync()
                ? SyncState.IN_SYNC
                : holder.receivesWrites() ? SyncState.RESYNCING : SyncState.OUT_OF_SYNC;
        FailureHistory history = histories.get(holder.server());
        if (history == null && state == SyncState.OUT_OF_SYNC) {
            history = new FailureHistory();
            history.changedAtNanos = nowNanos;
            histories.put(holder.server(), history);
        } else if (history != null && history.state != state) {
            if (state == SyncState.OUT_OF_SYNC) {
                boolean flapping =
                        history.state == SyncState.RESYNCING || nowNanos - history.changedAtNanos < FLAP_WINDOW_NANOS;
                history.failures = flapping ? history.failures + 1 : 1;
            }
            history.state = state;
            history.changedAtNanos = nowNanos;
        }
        return history;
    }

    private CompletableFuture<?> probe(Membership membership, Holder holder, FailureHistory history) {
        NodeConnection connection = loop.connections()
                .openExclusive(holder.node(), RedisProtocol.RESP2)
                .asObserver();
        return fleet.identities()
                .checkReplicated(membership.revision(), connection)
                .thenCompose(verdict -> verdict.isTrusted()
                        ? Incarnation.claim(
                                connection.client(),
                                holder.member().incarnation(),
                                verdict.obsoleteState(),
                                loop.random())
                        : CompletableFuture.failedFuture(
                                new ReplicationException(ReplicationException.Kind.DATA_LOST, verdict.problem())))
                .whenComplete((incarnation, error) -> connection.close())
                .thenCompose(incarnation -> {
                    if (membership.version() != version) {
                        return CompletableFuture.<Void>completedFuture(null);
                    } else if (!incarnation.name().equals(holder.member().incarnation())) {
                        restarted.put(holder, incarnation);
                    } else if (membership.isReachable(holder)
                            && isUp(holder)
                            && loop.nanoTime() - history.changedAtNanos
                                    >= REJOIN_BACKOFF.delayNanos(history.failures)) {
                        return checkReadyToJoin(membership, holder);
                    }
                    return CompletableFuture.<Void>completedFuture(null);
                });
    }

    private boolean isUp(Holder holder) {
        return fleet.statuses().stream()
                .anyMatch(status -> status.node().id().equals(holder.node().id()) && status.state() == NodeState.UP);
    }

    /**
     * Marks a node as ready if every router can reach it. Otherwise, a router without a connection would fail the node
     * over again.
     */
    private CompletableFuture<Void> checkReadyToJoin(Membership membership, Holder holder) {
        Holder peer = membership.holders().stream()
                .filter(other -> other.receivesWrites() && membership.isReachable(other))
                .findFirst()
                .orElse(holder);
        // The resync needs every in-sync node.
        if (!publisher.canPropose(membership)
                || membership.holders().stream()
                        .anyMatch(other -> other.isInSync() && !membership.isReachable(other))) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Map<String, Long>> versionsAtPeer =
                RouterList.fetchVersions(loop.connections().shared(peer.node()).client());
        CompletableFuture<Map<String, Long>> versionsAtNode = RouterList.fetchVersions(
                loop.connections().shared(holder.node()).client());
        return CompletableFuture.allOf(versionsAtPeer, versionsAtNode).thenRun(() -> {
            // A server may still list a connection that its router has abandoned; such a connection has an old version.
            List<String> disconnected = versionsAtPeer.join().entrySet().stream()
                    .filter(router -> router.getValue() >= membership.version()
                            && versionsAtNode.join().getOrDefault(router.getKey(), -1L) < membership.version())
                    .map(Map.Entry::getKey)
                    .toList();
            if (!disconnected.isEmpty()) {
                publisher.reportProblem(
                        holder + " stays out of sync, because router " + Formatting.list(disconnected, 3)
                                + " has no connection to it: check that router's network and log");
            } else if (membership.version() == version) {
                ready.add(holder);
            }
        });
    }
}
