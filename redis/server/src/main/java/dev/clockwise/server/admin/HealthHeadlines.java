package dev.clockwise.server.admin;

import dev.clockwise.router.fleet.ClusterReference;
import dev.clockwise.router.fleet.NodeState;
import dev.clockwise.router.health.Health;
import dev.clockwise.router.health.HealthCause;
import dev.clockwise.router.health.HealthProblem;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.server.admin.FleetSnapshot.NodeRow;
import dev.clockwise.server.admin.Headline.Level;
import dev.clockwise.topology.text.Formatting;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns health problems into headlines that state what is wrong, which keys are affected, and the remedy. */
final class HealthHeadlines {

    private static final int MAX_DETAIL_LENGTH = 160;

    private final FleetSnapshot fleet;
    private final Health health;

    /** Problems that share one cause, worst first. */
    private final List<HealthProblem> problems;

    private final HealthProblem worst;

    private HealthHeadlines(FleetSnapshot fleet, List<HealthProblem> problems) {
        this.fleet = fleet;
        this.health = fleet.health();
        this.problems = problems;
        this.worst = problems.get(0);
    }

    /**
     * Returns one headline for each cause. If any keys are unavailable, the first headline also states their share of
     * the key space.
     */
    static List<Headline> of(FleetSnapshot fleet) {
        Set<String> faulty = fleet.health().problems().stream()
                .filter(HealthProblem::isNodeFault)
                .map(problem -> problem.node().id())
                .collect(Collectors.toSet());
        return fleet.health().problems().stream()
                .filter(problem -> problem.cause() != HealthCause.REPLICA_OUT_OF_SYNC
                        || !faulty.contains(problem.node().id()))
                .collect(Collectors.groupingBy(HealthProblem::cause, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(problems -> new HealthHeadlines(fleet, problems).describe())
                .toList();
    }

    private Headline describe() {
        return switch (worst.cause()) {
            case NODE_DOWN -> nodeDown();
            case NODE_FLUSHED ->
                headline(
                        "flushed",
                        describeNodes("has lost its data.", "have lost their data."),
                        "The server was flushed or restarted. "
                                + remedyUnlessBlocked("The routers will resync it from its replicas."),
                        commandLine("topology show"));
            case NODE_REFUSES ->
                headline(
                        "refusing",
                        describeNodes("is rejecting commands.", "are rejecting commands."),
                        describeCause() + rejectionRemedy(),
                        "");
            case NO_OWNER -> headline("empty", "No node owns any key.", "Give a node a weight above 0.", "");
            case NO_IN_SYNC_COPY ->
                headline(
                        "down",
                        "No in-sync copy is available.",
                        "Restart the servers that store the affected keys. If their data is lost, run"
                                + " clockwise recover.",
                        commandLine("recover"));
            case WRITE_QUORUM ->
                headline(
                        "out-of-sync",
                        "Too few copies are in sync.",
                        "Writes need at least \"minInSync\" in-sync copies. "
                                + remedyUnlessBlocked(
                                        "Start the stopped nodes and wait for the resync, or lower \"minInSync\"."),
                        commandLine("topology show"));
            case REPLICA_OUT_OF_SYNC -> outOfSync();
            case MOVE_STUCK ->
                headline(
                        "stuck",
                        "A move is stuck at cutover.",
                        "Restore this router's access to the topology store, or cancel the move.",
                        commandLine("move") + " --cancel");
            case STALE_TOPOLOGY -> staleTopology();
            case ISOLATED ->
                headline(
                        "isolated",
                        "This router is isolated.",
                        "It reaches neither the topology store nor a majority of the nodes, so it refuses reads that"
                                + " could be stale. Repair its network, or send clients to another router.",
                        "");
            case STORE_UNWRITABLE ->
                headline("store", "No failover is possible.", describeCause() + "Repair the topology store.", "");
            case UNCOVERED_SLOTS ->
                headline(
                        "uncovered",
                        "Some slots have no owner.",
                        describeCause()
                                + "Send CLUSTER FAILOVER FORCE to a replica of the failed primary. If there is no"
                                + " replica, run redis-cli --cluster fix.",
                        commandLine("check"));
            case CLUSTER_DOWN ->
                headline(
                        "down",
                        "The cluster is down.",
                        "Redis Cluster stops without a majority of primaries, or if a slot is uncovered"
                                + " and cluster-require-full-coverage is on. Restart the nodes, or wait for failover.",
                        commandLine("check"));
            case FOREIGN_SEED ->
                headline(
                        "seed",
                        describeNodes("belongs to another cluster.", "belong to another cluster."),
                        "A router that starts during an outage could serve the wrong cluster. Remove the"
                                + " seed node from the cluster:// address.",
                        "");
            case SENTINEL_UNREACHABLE ->
                headline(
                        "sentinel",
                        describeNodes("has an unreachable Sentinel.", "have unreachable Sentinels."),
                        describeCause()
                                + "A failover might fail or lose writes. Start the Sentinel, or correct the node's address.",
                        "");
            case SENTINEL_DISAGREEMENT ->
                headline(
                        "sentinel",
                        describeNodes("has Sentinels that disagree.", "have Sentinels that disagree."),
                        describeCause()
                                + "Reconfigure the incorrect Sentinel with SENTINEL REMOVE and SENTINEL MONITOR.",
                        "");
        };
    }

    private Headline nodeDown() {
        String title = describeNodes("is down.", "are down.");
        String newAddress = Formatting.shellQuote(worst.node().id() + "=redis://HOST:PORT");
        // A plan cannot be applied during a move, so suggest canceling the move instead.
        String replacement = fleet.table().isMoving()
                ? commandLine("move") + " --cancel"
                : commandLine("plan") + " --address " + newAddress + " --apply";
        String share =
                Formatting.percent(affectedRows().mapToDouble(NodeRow::share).sum());
        if (fleet.table().revision().storedReplicas() > 1) {
            boolean served = health.writableShare() == 1;
            return headline(
                    "down",
                    title + (served ? " Replicas are serving." : ""),
                    describeCause()
                            + (served ? "Replicas serve its " + share + " share of keys. " : "")
                            + remedyUnlessBlocked("Restart or replace the node."),
                    commandLine("move") + " --replace " + newAddress);
        } else if (affectedRows().allMatch(NodeRow::isReturning)) {
            return headline(
                    "returning",
                    describeNodes("is coming back.", "are coming back."),
                    "The node will serve again once its stale values are deleted.",
                    "");
        } else if (worst.unwritable() == 0 && fleet.table().isRerouting()) {
            return headline(
                    "down",
                    title + " " + share + " of keys are rerouted.",
                    describeCause()
                            + "Other nodes are serving its keys, without its data. Restart it, or replace it with"
                            + " an empty server.",
                    replacement);
        } else if (fleet.table().isCluster()) {
            return headline(
                    "down",
                    title,
                    describeCause()
                            + "The cluster promotes its replica after cluster-node-timeout. If it has no replica,"
                            + " restart it.",
                    commandLine("check"));
        } else if (NodeAddress.of(worst.node()).sentinelAddress() != null) {
            return headline(
                    "down",
                    title,
                    describeCause() + "Its Sentinels should promote a replica. If they do not, see their logs.",
                    "");
        }
        return headline(
                "down",
                title,
                describeCause() + "Restart its server. If its data is lost, "
                        + (fleet.table().isMoving() ? "cancel the move first." : "replace it with an empty server."),
                replacement);
    }

    private String rejectionRemedy() {
        return switch (worst.detail().split(" ", 2)[0]) {
            case "OOM" -> "Raise its maxmemory, delete keys, or add a node.";
            case "BUSY" -> "Wait for the script, or send SCRIPT KILL.";
            case "NOREPLICAS" -> "Repair its replicas, or lower min-replicas-to-write.";
            default ->
                "The server is running. Fix the reported error, or correct its address and credentials"
                        + " in the topology.";
        };
    }

    private Headline outOfSync() {
        if (fleet.table().isCluster()) {
            return headline(
                    "out-of-sync",
                    describeNodes("has failed.", "have failed."),
                    describeCause() + "The node owns no slots, but a primary might now lack a replica. Restart the node"
                            + " with its nodes.conf, or remove it with CLUSTER FORGET.",
                    commandLine("check"));
        }
        List<NodeRow> resyncing = affectedRows().filter(NodeRow::isResyncing).toList();
        return resyncing.isEmpty()
                ? headline(
                        "out-of-sync",
                        describeNodes("is out of sync.", "are out of sync."),
                        "Its keys have one fewer copy. "
                                + remedyUnlessBlocked("The node will resync once every router can reach it."),
                        commandLine("topology routers"))
                : new Headline(
                        Level.WORKING,
                        "refill",
                        Headline.describeNodes(resyncing, "is resyncing.", "are resyncing."),
                        "The other nodes are serving its keys. Do not restart another node until it is in sync.",
                        null,
                        "");
    }

    private Headline staleTopology() {
        String command = commandLine(fleet.table().isCluster() ? "check" : "topology show");
        if (worst.unwritable() > 0) {
            return headline(
                    "store",
                    "This router's topology is outdated.",
                    "The nodes have seen a newer version. Restore this router's access to the topology store.",
                    command);
        }
        String title = fleet.cluster().fleet().storeAway() == null
                ? "The new topology was rejected."
                : ClusterReference.isClusterUri(fleet.cluster().fleet().storeAway())
                        ? "The cluster topology cannot be read."
                        : "The store is unreachable.";
        return headline(
                "store",
                title,
                "Version " + fleet.table().version() + " is still served, but updates cannot be applied. "
                        + Formatting.truncate(worst.detail(), MAX_DETAIL_LENGTH),
                command);
    }

    private Headline headline(String kind, String title, String text, String command) {
        boolean failing = worst.unwritable() > 0;
        Instant since = affectedRows()
                .filter(row -> row.snapshot().status().state() != NodeState.UP)
                .map(row -> row.traffic().since())
                .min(Comparator.naturalOrder())
                .orElse(null);
        return new Headline(
                failing ? Level.FAILING : Level.WARNING,
                kind,
                failing && worst.equals(health.problems().get(0)) ? title + " " + describeImpact() : title,
                text,
                since,
                command);
    }

    private String describeImpact() {
        if (health.readableShare() == 0 && fleet.table().isCluster()) {
            return "All keys fail.";
        }
        String writes = percent(1 - health.writableShare());
        return health.readableShare() == 1
                ? "Writes fail for " + writes + " of keys."
                : percent(1 - health.readableShare()) + " of keys fail"
                        + (health.writableShare() < health.readableShare() ? "; writes fail for " + writes + "." : ".");
    }

    private static String percent(double share) {
        return share < 0.001 ? "< 0.1 %" : Formatting.percent(share);
    }

    private Stream<NodeRow> affectedRows() {
        Set<String> ids = problems.stream().map(problem -> problem.node().id()).collect(Collectors.toSet());
        return fleet.rows().stream().filter(row -> ids.contains(row.node().id()));
    }

    private String describeNodes(String singular, String plural) {
        return Headline.describeNodes(worst.node(), problems.size(), singular, plural);
    }

    private String describeCause() {
        return "Cause: "
                + Formatting.truncate(worst.detail(), MAX_DETAIL_LENGTH).replaceFirst("\\.$", "") + ". ";
    }

    private String remedyUnlessBlocked(String remedy) {
        String blockedReason = fleet.cluster().fleet().storeAway() != null
                ? "the store is unreachable"
                : fleet.cluster().router().replicationMeter().problem();
        return blockedReason == null ? remedy : "Failover or resync is blocked: " + blockedReason + ".";
    }

    private String commandLine(String subcommand) {
        return Headline.commandLine(fleet.cluster(), subcommand);
    }
}
