package dev.clockwise.server.admin.status;

import dev.clockwise.router.health.HealthCause;
import dev.clockwise.router.internal.identity.DataLossDetector;
import dev.clockwise.router.internal.identity.IdentityProblem;
import dev.clockwise.router.internal.node.IdentityMismatch;
import dev.clockwise.server.admin.status.HealthReport.Problem;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.Runbook;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns a router's health problems into headlines that state what is wrong, which keys are affected, and the remedy. No
 * remedy restarts a server, because one that is only paused or unreachable still has its data.
 */
public final class HealthHeadlines {

    private static final String CLUSTER_REPAIRS = "docs/reference/redis-cluster.md#repairs";

    /** The causes whose own advice would be wrong while the store is behind. */
    private static final Set<HealthCause> CONSEQUENCES_OF_STORE_BEHIND = Set.of(
            HealthCause.ISOLATED, HealthCause.STORE_UNWRITABLE, HealthCause.NO_IN_SYNC_COPY, HealthCause.WRITE_QUORUM);

    private HealthHeadlines() {}

    /** Returns one headline for each cause, worst first. Ignores the status's own headlines. */
    public static List<Headline> of(FleetStatus status) {
        List<Problem> problems = status.health().problems();
        Set<String> faulty = problems.stream()
                .filter(Problem::isNodeFault)
                .map(Problem::node)
                .collect(Collectors.toSet());
        Map<HealthCause, List<Problem>> byCause = problems.stream()
                .filter(problem -> !problem.is(HealthCause.REPLICA_OUT_OF_SYNC) || !faulty.contains(problem.node()))
                .sorted(Comparator.comparingDouble((Problem problem) -> -problem.unreadableShare())
                        .thenComparingDouble(problem -> -problem.unwritableShare())
                        // A past loss must not hide a current problem.
                        .thenComparing(problem -> problem.is(HealthCause.DATA_LOST)))
                .collect(Collectors.groupingBy(
                        problem -> rootCauseOf(problem, status), LinkedHashMap::new, Collectors.toList()));
        return byCause.entrySet().stream()
                .map(entry -> describe(entry.getKey(), new ProblemGroup(status, entry.getValue())))
                .toList();
    }

    private static HealthCause rootCauseOf(Problem problem, FleetStatus status) {
        if (StoreHeadlines.isWaitingForStore(problem, status)) {
            return HealthCause.STALE_TOPOLOGY;
        }
        // An isolated router's problems say nothing about the nodes, unless a node's machine has refused a connection.
        HealthCause cause =
                status.isIsolated() && !status.isRefused(problem) ? HealthCause.ISOLATED : problem.knownCause();
        return status.storeBehind() && CONSEQUENCES_OF_STORE_BEHIND.contains(cause)
                ? HealthCause.STALE_TOPOLOGY
                : cause;
    }

    private static Headline describe(HealthCause cause, ProblemGroup group) {
        SuggestedCommands commands = group.commands();
        return switch (cause) {
            case NODE_DOWN -> NodeHeadlines.down(group);
            case NODE_FLUSHED ->
                group.headline(
                        "flushed",
                        group.describeNodes("has restarted or was flushed.", "have restarted or were flushed."),
                        "The routers do not trust such a server's data, even if it was loaded from disk. Leave each"
                                + " one running: it is resynced from the in-sync copies, if there are any."
                                + group.describeBlockage());
            case NODE_REFUSES -> NodeHeadlines.refusing(group);
            case NO_OWNER -> group.headline("empty", "No node owns any key.", "Give a node a weight above 0.");
            case NO_IN_SYNC_COPY ->
                group.headline(
                                "down",
                                "No in-sync copy is available.",
                                commands.needsRecovery()
                                        ? "The last in-sync servers of these keys have restarted or were flushed. Leave all"
                                                + " servers running. A recovery shows what remains, and asks before it"
                                                + " changes anything. It needs the topology store. If addresses have changed, first see"
                                                + " specs/design/server-identity.md#changing-an-address. Otherwise, see "
                                                + Runbook.RESTART_EVERYTHING + "."
                                        : "These keys return once a node with their last in-sync copy is reachable and has"
                                                + " rejoined. Do not restart or empty a running server. If the servers have"
                                                + " stopped or restarted, see " + Runbook.RESTART_EVERYTHING + ".")
                        .withCommand(commands.recover());
            case WRITE_QUORUM ->
                group.headline(
                        "out-of-sync",
                        "Too few copies are in sync.",
                        "Writes need at least \"minInSync\" in-sync copies, and resume once enough nodes have rejoined."
                                + group.describeBlockage());
            case REPLICA_OUT_OF_SYNC -> NodeHeadlines.outOfSync(group);
            case MOVE_STUCK ->
                group.headline(
                                "stuck",
                                "A move is stuck at cutover.",
                                "Cancel the move once the topology store and the nodes are reachable from every router.")
                        .withCommand(commands.cancelMove());
            case STALE_TOPOLOGY -> StoreHeadlines.staleTopology(group);
            case ISOLATED ->
                group.headline(
                        "isolated",
                        "A router is isolated.",
                        "Neither the topology store nor a majority of the in-sync nodes responds to this router,"
                                + " so it refuses reads that could be stale. Check its network to the store and the"
                                + " nodes, and start the store if it has stopped. The servers may be healthy, so leave"
                                + " them running. If they have stopped, see " + Runbook.RESTART_EVERYTHING + ".");
            case STORE_UNWRITABLE ->
                group.headline(
                        "store",
                        "The store rejects writes.",
                        group.describeCause() + "No failover, move or recovery can be published by this router."
                                + " Leave all servers running, and see " + Runbook.STORE_UNAVAILABLE + ".");
            case UNCOVERED_SLOTS ->
                group.headline(
                                "uncovered",
                                "Some slots have no owner.",
                                group.describeCause()
                                        + "Wait for a failover, or start their primary if it has stopped, with its data"
                                        + " files and nodes.conf. If it has no data on disk, see " + CLUSTER_REPAIRS
                                        + ".")
                        .withCommand(commands.checkCluster());
            case CLUSTER_DOWN ->
                group.headline(
                                "down",
                                "The cluster is down.",
                                "Redis Cluster stops without a majority of primaries, or if a slot is uncovered and"
                                        + " cluster-require-full-coverage is on. Check the network, and wait for a failover. If"
                                        + " none happens, see " + CLUSTER_REPAIRS + ".")
                        .withCommand(commands.checkCluster());
            case FOREIGN_SEED ->
                group.headline(
                        "seed",
                        group.describeNodes("belongs to another cluster.", "belong to another cluster."),
                        "A router that starts during an outage could serve the wrong cluster. Remove the"
                                + " seed node from the cluster:// address.");
            case WRONG_SERVER ->
                group.headline(
                        "wrong-server",
                        group.describeNodes("has the wrong server.", "have the wrong servers."),
                        describeUnexpectedData(group)
                                + "Such a server is neither used nor changed. Do not empty it unless you know whose keys it has. See "
                                + Runbook.UNEXPECTED_DATA + ".");
            case UNVERIFIED_SERVER ->
                group.headline(
                        "unverified-server",
                        group.describeNodes("has an unverified server.", "have unverified servers."),
                        describeUnexpectedData(group)
                                + "Clients are using this server, and may be missing their keys. See "
                                + Runbook.UNEXPECTED_DATA
                                + ".");
            case DATA_LOST ->
                group.headline(
                        HealthCause.DATA_LOST.label(),
                        group.describeNodes("has lost its data.", "have lost their data."),
                        group.describeCause()
                                + "The server is still in use, without its former keys. This is shown for "
                                + DataLossDetector.REPORT_DURATION.toMinutes() + " minutes. See "
                                + Runbook.SERVER_RETURNS_EMPTY + ".");
            case STALE_ADDRESS ->
                group.headline(
                        "address",
                        group.describeNodes("is served at a former address.", "are served at former addresses."),
                        group.describeCause()
                                + "A restarted router would not use the same server. Correct the DNS record, or"
                                + " see docs/reference/router.md#host-names.");
            case STALE_SEEDS ->
                group.headline(
                        "seed",
                        "No seed is a member of the cluster.",
                        group.describeCause() + "Do not restart a router until the cluster:// address names a member.");
            case CREDENTIALS ->
                group.headline(
                        "credentials",
                        "A password or certificate needs attention.",
                        group.describeCause() + "Do not restart this router or the servers until it is corrected.");
            case SENTINEL_UNREACHABLE ->
                group.headline(
                        "sentinel",
                        group.describeNodes("has an unreachable Sentinel.", "have unreachable Sentinels."),
                        group.describeCause()
                                + "A failover might fail or lose writes. Start the Sentinel if it has stopped,"
                                + " or correct the node's address.");
            case SENTINEL_DISAGREEMENT ->
                group.headline(
                        "sentinel",
                        group.describeNodes("has Sentinels that disagree.", "have Sentinels that disagree."),
                        group.describeCause() + "If this outlasts a failover, reconfigure the incorrect Sentinel with"
                                + " SENTINEL REMOVE and SENTINEL MONITOR.");
        };
    }

    /** Lists each server, because the correct addresses can be derived only from all of them. */
    private static String describeUnexpectedData(ProblemGroup group) {
        List<IdentityProblem> problems = group.problems().stream()
                .map(problem -> new IdentityProblem(
                        String.valueOf(problem.node()),
                        mismatchOf(problem, group.status()),
                        Formatting.truncate(problem.detail(), 2 * ProblemGroup.MAX_DETAIL_LENGTH)))
                .toList();
        return "At " + IdentityProblem.explain(problems, group.status().target().commandLine("accept")) + ". ";
    }

    /** Returns why a server is not trusted. Without evidence, it may be another node's, and must not be accepted. */
    private static IdentityMismatch mismatchOf(Problem problem, FleetStatus status) {
        return Stream.of(IdentityMismatch.values())
                .filter(mismatch -> status.nodeWith(problem)
                        .anyMatch(node -> mismatch.label().equals(node.identityMismatch())))
                .findFirst()
                .orElse(IdentityMismatch.OTHER_NODE);
    }
}
