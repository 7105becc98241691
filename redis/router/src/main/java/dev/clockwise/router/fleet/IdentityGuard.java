package dev.clockwise.router.fleet;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.health.HealthCause;
import dev.clockwise.router.health.HealthProblem;
import dev.clockwise.router.identity.IdentityVerifier;
import dev.clockwise.router.identity.ServerIdentity;
import dev.clockwise.router.identity.Verdict;
import dev.clockwise.router.identity.Verdict.Status;
import dev.clockwise.router.node.ConnectionRole;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.router.node.Environment;
import dev.clockwise.router.node.Handshake;
import dev.clockwise.router.node.LoopClock;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.topology.document.Revision;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the {@link IdentityVerifier} to a router's connections: it rejects wrong servers in the handshake, and keeps
 * the marks of the others up to date at each health check. Thread-safe.
 *
 * @hidden internal
 */
// Error Prone does not know @hidden on types, and the identity types are as internal as this one.
@SuppressWarnings({"InvalidBlockTag", "exports"})
public final class IdentityGuard {

    private static final Logger LOG = LoggerFactory.getLogger(IdentityGuard.class);

    /** How long a new server's mark stays provisional. Stale DNS answers have normally expired by then. */
    private static final long PROVISIONAL_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** How long to wait before trying again to write a mark that the server's ACL has denied. */
    private static final long DENIED_RETRY_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final IdentityVerifier verifier;
    private final EventLoop clock;
    private final long startedAtNanos;
    private final Topology initialTopology;
    private final boolean writesMarks;
    private final Predicate<Node> needsFlush;
    private final Map<Endpoint, Long> replacedAtNanos = new ConcurrentHashMap<>();
    private final Map<Endpoint, Long> deniedAtNanos = new ConcurrentHashMap<>();
    private volatile boolean startupComplete;

    /**
     * Creates the guard.
     *
     * @param writesMarks false without health checks, because a flushed or evicted mark could not be restored
     * @param needsFlush whether a node's server would be flushed before it serves again
     */
    IdentityGuard(Environment environment, Topology initialTopology, boolean writesMarks, Predicate<Node> needsFlush) {
        this.verifier = new IdentityVerifier(environment.now());
        this.clock = environment.loops().get(0);
        this.startedAtNanos = LoopClock.nanoTime(clock);
        this.initialTopology = initialTopology;
        this.writesMarks = writesMarks;
        this.needsFlush = needsFlush;
    }

    /** Adds the check to a handshake's pipeline. If the server cannot answer it, a later step rejects the channel. */
    CompletableFuture<?> check(Handshake handshake, RoutingTable table) {
        Node node = handshake.node();
        Revision revision = table.revision();
        boolean replicated = verifier.isReplicated(revision, node);
        return ServerIdentity.read(handshake.client(), handshake::runId, replicated)
                .thenAccept(identity -> {
                    if (handshake.isDone() || handshake.isClusterNode()) {
                        return;
                    }
                    Verdict verdict = verifier.check(revision, node, identity, isEjected(table, node));
                    if (mustReject(verdict, replicated)) {
                        handshake.reject(verdict.problemAndRemedy());
                    } else if (handshake.role() == ConnectionRole.ROUTER && !handshake.isAddressProbe()) {
                        handshake.setBeforeAccept(() -> {
                            record(revision, verdict);
                            return replicated || verdict.status() == Status.UNMARKED
                                    ? CompletableFuture.completedFuture(null)
                                    : updateMark(revision, verdict, handshake.client(), false);
                        });
                    }
                });
    }

    /** Checks the server behind a connection that does not reconnect, before it is claimed for a replicated node. */
    public CompletableFuture<Verdict> checkReplicated(Revision revision, NodeConnection connection) {
        return ServerIdentity.read(NodeClient.over(connection), connection::runId, true)
                .thenApply(identity -> verifier.check(revision, connection.node(), identity, true));
    }

    /** Checks an unreplicated server again, and writes, confirms or restores its mark. */
    void onHealthCheck(FleetLoop loop, Node node) {
        NodeConnection connection = loop.connectionTo(node);
        if (!connection.isReady() || loop.table().membership() != null || isMarkDenied(node)) {
            return;
        }
        NodeClient client = NodeClient.over(connection);
        String runId = connection.runId();
        CompletableFuture<ServerIdentity> read = hasStatus(node, Status.VERIFIED)
                ? ServerIdentity.readMark(client, runId)
                : ServerIdentity.read(client, () -> runId, false);
        CompletableFuture<?> unused = read.thenAccept(identity -> {
            RoutingTable table = loop.adoptedTable();
            if (table.membership() != null
                    || !table.has(Endpoint.of(node))
                    || !connection.runId().equals(runId)) {
                return;
            }
            Verdict verdict = decide(verifier.check(table.revision(), node, identity, isEjected(table, node)));
            if (mustReject(verdict, false)) {
                connection.drop(verdict.problemAndRemedy());
            } else {
                record(table.revision(), verdict);
                CompletableFuture<?> unusedUpdate =
                        updateMark(table.revision(), verdict, client, mayConfirm(table, node));
            }
        });
    }

    /** Adopts an unmarked server, unless other routers should have marked it before this one started. */
    private Verdict decide(Verdict verdict) {
        if (verdict.status() != Status.UNMARKED) {
            return verdict;
        }
        boolean markExpected = verifier.fleetWasMarked()
                && Endpoint.of(verdict.node()).isIn(initialTopology)
                && !hasStatus(verdict.node(), Status.VERIFIED);
        return verdict.withStatus(markExpected ? Status.UNVERIFIED : Status.VERIFIED);
    }

    private boolean mustReject(Verdict verdict, boolean replicated) {
        return verdict.status() == Status.MISPLACED
                || (verdict.status() == Status.UNVERIFIED && (replicated || needsFlush.test(verdict.node())));
    }

    private static boolean isEjected(RoutingTable table, Node node) {
        return table.isOut(node) || table.isReturning(node);
    }

    /** Returns whether every node that may share the server under another address has had time to connect to it. */
    private boolean mayConfirm(RoutingTable table, Node node) {
        if (!startupComplete
                && (LoopClock.nanoTime(clock) - startedAtNanos >= PROVISIONAL_NANOS
                        || table.active().stream().map(verifier::lastVerdict).allMatch(Optional::isPresent))) {
            startupComplete = true;
        }
        return startupComplete && !isWithin(replacedAtNanos, node, PROVISIONAL_NANOS);
    }

    private void record(Revision revision, Verdict verdict) {
        Node node = verdict.node();
        String runId = verdict.identity().runId();
        if (verifier.lastVerdict(node)
                .filter(last -> !last.identity().runId().equals(runId))
                .isPresent()) {
            replacedAtNanos.put(Endpoint.of(node), LoopClock.nanoTime(clock));
        }
        if (verdict.status() == Status.UNVERIFIED && !hasStatus(node, Status.UNVERIFIED) && expectsMark(node)) {
            LOG.warn("node {} is served, but has {}", node.quotedId(), verdict.problemAndRemedy());
        }
        verifier.record(revision, verdict);
    }

    private CompletableFuture<?> updateMark(Revision revision, Verdict verdict, NodeClient client, boolean confirm) {
        Node node = verdict.node();
        if (!expectsMark(node)) {
            return CompletableFuture.completedFuture(null);
        }
        return verifier.updateMark(revision, verdict, client, confirm).thenAccept(allowed -> {
            if (!allowed && deniedAtNanos.put(Endpoint.of(node), LoopClock.nanoTime(clock)) == null) {
                LOG.warn(
                        "the server of node {} cannot be marked, so another server at its address would go"
                                + " unnoticed: allow +hgetall +hset +hdel on clockwise:replication",
                        node.quotedId());
            }
        });
    }

    private boolean expectsMark(Node node) {
        return writesMarks && !isMarkDenied(node);
    }

    private boolean isMarkDenied(Node node) {
        return isWithin(deniedAtNanos, node, DENIED_RETRY_NANOS);
    }

    private boolean isWithin(Map<Endpoint, Long> eventNanos, Node node, long durationNanos) {
        Long atNanos = eventNanos.get(Endpoint.of(node));
        return atNanos != null && LoopClock.nanoTime(clock) - atNanos < durationNanos;
    }

    private boolean hasStatus(Node node, Status status) {
        return verifier.lastVerdict(node)
                .filter(last -> last.status() == status)
                .isPresent();
    }

    /** Returns whether the server behind an established connection may be flushed. */
    public boolean isTrusted(NodeConnection connection) {
        return verifier.lastVerdict(connection.node())
                .filter(last -> last.isTrusted() && last.identity().runId().equals(connection.runId()))
                .isPresent();
    }

    /** Returns a problem for each node that is served although its server's data is of unknown origin. */
    public List<HealthProblem> problems(RoutingTable table) {
        return table.active().stream()
                .filter(node -> table.membership() == null && expectsMark(node))
                .flatMap(node -> verifier.lastVerdict(node).stream())
                .filter(last -> last.status() == Status.UNVERIFIED)
                .map(last -> new HealthProblem(HealthCause.UNVERIFIED_SERVER, last.node(), last.problemAndRemedy()))
                .toList();
    }

    /** Forgets the nodes that have left the topology or changed their addresses. */
    void onTableAccepted(RoutingTable table) {
        verifier.retainNodesOf(table.revision());
        replacedAtNanos.keySet().removeIf(endpoint -> !table.has(endpoint));
        deniedAtNanos.keySet().removeIf(endpoint -> !table.has(endpoint));
    }
}
