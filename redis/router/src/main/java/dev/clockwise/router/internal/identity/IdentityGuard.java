package dev.clockwise.router.internal.identity;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.health.HealthCause;
import dev.clockwise.router.health.HealthProblem;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.identity.Verdict.Status;
import dev.clockwise.router.internal.io.LoopClock;
import dev.clockwise.router.internal.node.ConnectionRole;
import dev.clockwise.router.internal.node.DisconnectReason;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.router.internal.node.Environment;
import dev.clockwise.router.internal.node.Handshake;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.pool.LoopContext;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.topology.document.Revision;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the {@link IdentityVerifier} to a router's connections: it rejects wrong servers in the handshake, and keeps
 * the marks of the others up to date at each health check. Thread-safe.
 */
public final class IdentityGuard {

    private static final Logger LOG = LoggerFactory.getLogger(IdentityGuard.class);

    /** How long a new server's mark stays provisional. Stale DNS answers have normally expired by then. */
    private static final long PROVISIONAL_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** How long to wait before trying again to write a mark that the server's ACL has denied. */
    private static final long DENIED_RETRY_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** When a node's server was replaced, and the run id of the previous one. */
    private record Replacement(long atNanos, String previousRunId) {}

    private final IdentityVerifier verifier;
    private final MarkWriter marks;
    private final OwnerGuard owners;
    private final DataLossDetector losses;
    private final EventLoop clock;
    private final long startedAtNanos;
    private final Topology initialTopology;
    private final boolean writesMarks;
    private final Predicate<Node> needsFlush;
    private final Map<Endpoint, Replacement> replacements = new ConcurrentHashMap<>();
    private final Map<Endpoint, Long> deniedAtNanos = new ConcurrentHashMap<>();
    private final Map<String, Verdict> lastUsedById = new ConcurrentHashMap<>();
    private volatile boolean startupComplete;

    /**
     * Creates the guard.
     *
     * @param writesMarks false without health checks, because a flushed or evicted mark could not be restored
     * @param needsFlush whether a node's server would be flushed before it serves again
     */
    public IdentityGuard(
            Environment environment,
            RoutingTable initialTable,
            boolean writesMarks,
            Predicate<Node> needsFlush,
            OwnerGuard owners) {
        this.verifier = new IdentityVerifier(environment.now());
        this.marks = new MarkWriter(verifier, owners);
        this.owners = owners;
        this.clock = environment.loops().get(0);
        this.startedAtNanos = LoopClock.nanoTime(clock);
        this.losses = new DataLossDetector(environment::now, () -> LoopClock.nanoTime(clock));
        this.initialTopology = initialTable.topology();
        this.writesMarks = writesMarks;
        this.needsFlush = needsFlush;
        watchForLosses(initialTable);
    }

    /** Adds the check to a handshake's pipeline. If the server cannot answer it, a later step rejects the channel. */
    public CompletableFuture<?> check(Handshake handshake, RoutingTable table) {
        Node node = handshake.node();
        Revision revision = table.revision();
        boolean replicated = verifier.isReplicated(revision, node);
        Function<ServerIdentity, CompletableFuture<?>> lossCheck = losses.startCheck(node, handshake.client());
        return verifier.read(revision, node, handshake.client(), handshake::runId)
                .thenAccept(identity -> {
                    if (handshake.isDone() || handshake.isClusterNode()) {
                        return;
                    }
                    Verdict verdict = learnAndCheck(
                            revision, node, identity, isEjected(table, node) ? Purpose.FLUSH : Purpose.CONNECT);
                    // A working address is not given up for an unverified server.
                    if (mustReject(verdict, replicated || (handshake.isAddressProbe() && expectsMark(node)))) {
                        handshake.reject(new DisconnectReason(
                                DisconnectReason.Kind.WRONG_SERVER, verdict.problem(), verdict.mismatch()));
                    } else if (handshake.role() == ConnectionRole.ROUTER && !handshake.isAddressProbe()) {
                        handshake.setBeforeAccept(() -> {
                            if (!replicated && rejectIfOwnersDiffer(handshake, revision, identity)) {
                                return CompletableFuture.completedFuture(null);
                            }
                            record(revision, verdict);
                            return replicated || verdict.status() == Status.UNDECIDED
                                    ? CompletableFuture.completedFuture(null)
                                    : CompletableFuture.allOf(
                                            lossCheck.apply(identity),
                                            updateMark(revision, verdict, handshake.client(), false));
                        });
                    }
                });
    }

    private boolean rejectIfOwnersDiffer(Handshake handshake, Revision revision, ServerIdentity identity) {
        Node node = handshake.node();
        Optional<String> problem = owners.findContradiction(
                revision, node, identity, verifier.lastVerdict(node).isEmpty());
        problem.ifPresent(text -> handshake.reject(DisconnectReason.Kind.FENCED, text));
        return problem.isPresent();
    }

    /** Checks the server behind a connection that does not reconnect, before it is claimed for a replicated node. */
    public CompletableFuture<Verdict> checkReplicated(Revision revision, NodeConnection connection) {
        return verifier.read(revision, connection.node(), connection.client(), connection::runId)
                .thenApply(identity -> learnAndCheck(revision, connection.node(), identity, Purpose.FLUSH));
    }

    /** Checks an unreplicated server again, and writes, confirms or restores its mark. */
    public void onHealthCheck(LoopContext loop, Node node) {
        NodeConnection connection = loop.connections().shared(node);
        if (!connection.isReady() || loop.table().membership() != null || isMarkDenied(node)) {
            return;
        }
        NodeClient client = connection.client();
        String runId = connection.runId();
        Function<ServerIdentity, CompletableFuture<?>> lossCheck = losses.startCheck(node, client);
        CompletableFuture<ServerIdentity> read = hasStatus(node, Status.VERIFIED)
                ? ServerIdentity.readMark(client, runId)
                : verifier.read(loop.adoptedTable().revision(), node, client, () -> runId);
        CompletableFuture<?> unused = read.thenAccept(identity -> {
            RoutingTable table = loop.adoptedTable();
            if (table.membership() != null
                    || !table.has(Endpoint.of(node))
                    || !connection.runId().equals(runId)) {
                return;
            }
            Verdict verdict = learnAndCheck(table.revision(), node, identity, Purpose.SERVE);
            if (mustReject(verdict, false)) {
                loop.connections()
                        .disconnect(
                                node, verdict.problem(), other -> other.runId().equals(runId));
            } else {
                record(table.revision(), verdict);
                owners.confirmIf(() -> haveAllAnswered(table));
                CompletableFuture<?> unusedUpdate = CompletableFuture.allOf(
                        lossCheck.apply(identity),
                        updateMark(table.revision(), verdict, client, mayConfirm(table, node)));
            }
        });
    }

    private Verdict learnAndCheck(Revision revision, Node node, ServerIdentity identity, Purpose purpose) {
        if (purpose != Purpose.CONNECT) {
            verifier.learnFleetIds();
        }
        return verifier.check(revision, node, identity, Endpoint.of(node).isIn(initialTopology), purpose);
    }

    private boolean mustReject(Verdict verdict, boolean requireProof) {
        return verdict.status() == Status.MISPLACED
                || (verdict.status() == Status.UNVERIFIED && (requireProof || needsFlush.test(verdict.node())));
    }

    private static boolean isEjected(RoutingTable table, Node node) {
        return table.isOut(node) || table.isReturning(node);
    }

    /** Returns whether every node that may share the server under another address has had time to connect to it. */
    private boolean mayConfirm(RoutingTable table, Node node) {
        if (!startupComplete && (!isWithin(startedAtNanos, PROVISIONAL_NANOS) || haveAllAnswered(table))) {
            startupComplete = true;
        }
        Replacement replacement = replacements.get(Endpoint.of(node));
        return startupComplete && (replacement == null || !isWithin(replacement.atNanos(), PROVISIONAL_NANOS));
    }

    private boolean haveAllAnswered(RoutingTable table) {
        return table.active().stream().map(verifier::lastVerdict).allMatch(Optional::isPresent);
    }

    private void record(Revision revision, Verdict verdict) {
        Node node = verdict.node();
        runIdOf(node)
                .filter(previous -> !previous.equals(verdict.identity().runId()))
                .ifPresent(previous ->
                        replacements.put(Endpoint.of(node), new Replacement(LoopClock.nanoTime(clock), previous)));
        if (verdict.status() == Status.UNVERIFIED && !hasStatus(node, Status.UNVERIFIED) && expectsMark(node)) {
            LOG.warn(
                    "serving an unverified server for {}",
                    IdentityProblem.explain(List.of(IdentityProblem.of(verdict))));
        }
        verifier.record(revision, verdict);
        lastUsedById.put(node.id(), verdict);
    }

    private CompletableFuture<?> updateMark(Revision revision, Verdict verdict, NodeClient client, boolean confirm) {
        Node node = verdict.node();
        if (!expectsMark(node)) {
            return CompletableFuture.completedFuture(null);
        }
        return marks.update(revision, verdict, client, confirm).thenAccept(allowed -> {
            if (!allowed && deniedAtNanos.put(Endpoint.of(node), LoopClock.nanoTime(clock)) == null) {
                LOG.warn(
                        "the server of node {} cannot be marked, so another server at its address would go"
                                + " unnoticed: {}",
                        node.quotedId(),
                        Verdict.ACL_REMEDY);
            }
        });
    }

    private boolean expectsMark(Node node) {
        return writesMarks && !isMarkDenied(node);
    }

    private boolean isMarkDenied(Node node) {
        Long atNanos = deniedAtNanos.get(Endpoint.of(node));
        return atNanos != null && isWithin(atNanos, DENIED_RETRY_NANOS);
    }

    private boolean isWithin(long eventNanos, long durationNanos) {
        return LoopClock.nanoTime(clock) - eventNanos < durationNanos;
    }

    private Optional<String> runIdOf(Node node) {
        return verifier.lastVerdict(node).map(last -> last.identity().runId());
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

    /** Returns whether the node is in sync on a server that this router last used at another address. */
    public boolean wasInSyncElsewhere(Revision revision, Node node) {
        Verdict used = lastUsedById.get(node.id());
        return used != null
                && !MovingKeys.server(used.node()).equals(MovingKeys.server(node))
                && used.identity().isInSyncServerOf(node, revision);
    }

    /** Returns whether the node is served although its server has keys of unknown origin. */
    public boolean isUnverified(Node node) {
        return hasStatus(node, Status.UNVERIFIED) && expectsMark(node);
    }

    /** Returns how often the node's server was reported to have lost its data. */
    public long dataLossCount(Node node) {
        return losses.countOf(node);
    }

    /** Returns the problems of nodes that are served although their servers may be wrong or have lost data. */
    public List<HealthProblem> problems(RoutingTable table) {
        List<HealthProblem> problems = new ArrayList<>();
        Map<String, Node> nodesByRunId = new HashMap<>();
        table.active().forEach(node -> losses.problemOf(node).ifPresent(problems::add));
        for (Node node : unreplicatedNodes(table)) {
            verifier.lastVerdict(node).ifPresent(last -> {
                Node other = nodesByRunId.putIfAbsent(last.identity().runId(), node);
                if (last.status() == Status.UNVERIFIED && expectsMark(node)) {
                    problems.add(new HealthProblem(HealthCause.UNVERIFIED_SERVER, node, last.problem()));
                } else if (other != null && hadDistinctServers(node, other)) {
                    String detail = "one server at the addresses of nodes " + other.quotedId() + " and "
                            + node.quotedId() + ", which had separate servers";
                    problems.add(new HealthProblem(HealthCause.UNVERIFIED_SERVER, other, detail));
                    problems.add(new HealthProblem(HealthCause.UNVERIFIED_SERVER, node, detail));
                }
            });
        }
        return problems;
    }

    private static List<Node> unreplicatedNodes(RoutingTable table) {
        return table.membership() == null ? table.active() : List.of();
    }

    private void watchForLosses(RoutingTable table) {
        boolean watches = writesMarks && !table.isCluster() && table.membership() == null;
        losses.watch(watches ? table.active() : List.of(), watches ? table.joining() : List.of());
    }

    private boolean hadDistinctServers(Node first, Node second) {
        Replacement ofFirst = replacements.get(Endpoint.of(first));
        Replacement ofSecond = replacements.get(Endpoint.of(second));
        return ofFirst != null
                && ofSecond != null
                && !ofFirst.previousRunId().equals(ofSecond.previousRunId())
                && !MovingKeys.server(first).equals(MovingKeys.server(second));
    }

    /** Forgets the nodes that have left the topology or changed their addresses. */
    public void onTableAccepted(RoutingTable table) {
        verifier.onRevisionServed(table.revision());
        watchForLosses(table);
        lastUsedById.keySet().removeIf(id -> table.topology().node(id).isEmpty() && !table.isMoving());
        replacements.keySet().removeIf(endpoint -> !table.has(endpoint));
        deniedAtNanos.keySet().removeIf(endpoint -> !table.has(endpoint));
    }
}
