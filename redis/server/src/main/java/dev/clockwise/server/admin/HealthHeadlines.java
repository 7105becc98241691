package dev.clockwise.server.admin;

import dev.clockwise.router.fleet.NodeState;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.router.route.HealthCause;
import dev.clockwise.server.admin.FleetFacts.Row;
import dev.clockwise.server.admin.Headline.Level;
import dev.clockwise.server.health.Health;
import dev.clockwise.server.health.Problem;
import dev.clockwise.topology.text.Wording;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Puts the problems of the health model into words: what is wrong, which keys fail, and the remedy. */
final class HealthHeadlines {

    private static final int MAX_DETAIL_LENGTH = 160;

    private final FleetFacts fleet;
    private final Health health;

    /** The problems of one cause, the worst first. */
    private final List<Problem> problems;

    private final Problem worst;

    private HealthHeadlines(FleetFacts fleet, List<Problem> problems) {
        this.fleet = fleet;
        this.health = fleet.health();
        this.problems = problems;
        this.worst = problems.get(0);
    }

    /** Returns one headline for each cause. The first one states the share of all keys that fail. */
    static List<Headline> of(FleetFacts fleet) {
        Set<String> faulty = fleet.health().problems().stream()
                .filter(Problem::isNodeFault)
                .map(problem -> problem.node().id())
                .collect(Collectors.toSet());
        return fleet.health().problems().stream()
                .filter(problem -> problem.cause() != HealthCause.REPLICA_OUT_OF_SYNC
                        || !faulty.contains(problem.node().id()))
                .collect(Collectors.groupingBy(Problem::cause, LinkedHashMap::new, Collectors.toList()))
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
                        who("has lost its data.", "have lost their data."),
                        "It was flushed or restarted. " + repairOr("Routers refill it from its replicas."),
                        command("topology show"));
            case NODE_REFUSES ->
                headline("refusing", who("refuses commands.", "refuse commands."), cause() + refusalRemedy(), "");
            case NO_OWNER -> headline("empty", "No node owns any key.", "Give a node a weight above 0.", "");
            case NO_IN_SYNC_COPY ->
                headline(
                        "down",
                        "No copy is available.",
                        "These keys have no in-sync copy. Start the servers again. If their data is lost, recover.",
                        command("recover"));
            case WRITE_QUORUM ->
                headline(
                        "out-of-sync",
                        "Too few copies are in sync.",
                        "A write needs minInSync copies in sync. "
                                + repairOr("Start the nodes and wait for the refill, or lower that setting."),
                        command("topology show"));
            case REPLICA_OUT_OF_SYNC -> outOfSync();
            case MOVE_STUCK ->
                headline(
                        "stuck",
                        "A move is stuck in its hold.",
                        "Restore this router's access to the store, or cancel the move.",
                        command("move") + " --cancel");
            case STALE_TOPOLOGY -> staleTopology();
            case UNCOVERED_SLOTS ->
                headline(
                        "uncovered",
                        "Some slots have no owner.",
                        cause()
                                + "Send CLUSTER FAILOVER FORCE to a replica of the lost owner. Without one, run redis-cli --cluster fix.",
                        command("check"));
            case CLUSTER_DOWN ->
                headline(
                        "down",
                        "The cluster is down.",
                        "The cluster stops while it lacks a majority, or under cluster-require-full-coverage an owner. Start the nodes again, or wait for the failover.",
                        command("check"));
            case FOREIGN_SEED ->
                headline(
                        "seed",
                        who("belongs to another cluster.", "belong to another cluster."),
                        "A router that starts during an outage could serve that cluster. Remove the seed from cluster://.",
                        "");
            case SENTINEL_UNREACHABLE ->
                headline(
                        "sentinel",
                        who("has an unreachable Sentinel.", "have unreachable Sentinels."),
                        cause()
                                + "A failover can lose writes, or fail. Start the Sentinel, or correct the node's address.",
                        "");
            case SENTINEL_DISAGREEMENT ->
                headline(
                        "sentinel",
                        who("has Sentinels that disagree.", "have Sentinels that disagree."),
                        cause() + "Correct the wrong one with SENTINEL REMOVE and SENTINEL MONITOR.",
                        "");
        };
    }

    private Headline nodeDown() {
        String title = who("is down.", "are down.");
        String newAddress = Wording.shell(worst.node().id() + "=redis://HOST:PORT");
        // No plan can be applied during a move.
        String replacement = fleet.table().isMoving()
                ? command("move") + " --cancel"
                : command("plan") + " --address " + newAddress + " --apply";
        String share = Wording.percent(rows().mapToDouble(Row::share).sum());
        if (fleet.table().revision().storedReplicas() > 1) {
            boolean served = health.writable() == 1;
            return headline(
                    "down",
                    title + (served ? " Replicas serve." : ""),
                    cause()
                            + (served ? "Replicas have its " + share + " of the keys. " : "")
                            + repairOr("Start it again, and it is refilled. Or replace it."),
                    command("move") + " --replace " + newAddress);
        } else if (rows().allMatch(Row::isReturning)) {
            return headline(
                    "returning",
                    who("is coming back.", "are coming back."),
                    "It serves again when its old values are deleted.",
                    "");
        } else if (worst.unwritable() == 0 && fleet.table().isRerouting()) {
            return headline(
                    "down",
                    title + " " + share + " of keys are cold.",
                    cause() + "Other nodes stand in without its data. Start it again, or give it an empty server.",
                    replacement);
        } else if (fleet.table().isCluster()) {
            return headline(
                    "down",
                    title,
                    cause()
                            + "The cluster promotes its replica after cluster-node-timeout. Without one, start it again.",
                    command("check"));
        } else if (NodeAddress.of(worst.node()).group() != null) {
            return headline(
                    "down",
                    title,
                    cause() + "Its Sentinels should promote a replica. If they do not, see their logs.",
                    "");
        }
        return headline(
                "down",
                title,
                cause() + "Start its server again. If its data is lost, "
                        + (fleet.table().isMoving() ? "cancel the move first." : "give it an empty one."),
                replacement);
    }

    private String refusalRemedy() {
        return switch (worst.detail().split(" ", 2)[0]) {
            case "OOM" -> "Raise its maxmemory, delete keys, or add a node.";
            case "BUSY" -> "Wait for the script, or send SCRIPT KILL.";
            case "NOREPLICAS" -> "Repair its replicas, or lower min-replicas-to-write.";
            default -> "Its server is running. Correct the cause there, or the address and login in the topology.";
        };
    }

    private Headline outOfSync() {
        if (fleet.table().isCluster()) {
            return headline(
                    "out-of-sync",
                    who("has failed.", "have failed."),
                    cause()
                            + "It owns no slot, but a primary may lack a replica. Start it with its nodes.conf, or remove it with CLUSTER FORGET.",
                    command("check"));
        }
        List<Row> refilled = rows().filter(Row::isRefilled).toList();
        return refilled.isEmpty()
                ? headline(
                        "out-of-sync",
                        who("is out of sync.", "are out of sync."),
                        "Its keys have one copy less. " + repairOr("It is refilled when every router reaches it."),
                        command("topology routers"))
                : new Headline(
                        Level.WORKING,
                        "refill",
                        Headline.who(refilled, "is being refilled.", "are being refilled."),
                        "The other nodes serve its keys meanwhile. Restart no other node until it is in sync.",
                        null,
                        "");
    }

    private Headline staleTopology() {
        String command = command(fleet.table().isCluster() ? "check" : "topology show");
        if (worst.unwritable() > 0) {
            return headline(
                    "store",
                    "This router has an old topology.",
                    "The nodes have seen a newer one. Restore this router's access to the store.",
                    command);
        }
        String title = fleet.cluster().fleet().storeAway() == null
                ? "The new topology was refused."
                : fleet.table().isCluster() ? "The cluster cannot be read." : "The store is unreachable.";
        return headline(
                "store",
                title,
                "Version " + fleet.table().version() + " is still served, but no change can follow. "
                        + Wording.cut(worst.detail(), MAX_DETAIL_LENGTH),
                command);
    }

    private Headline headline(String kind, String title, String text, String command) {
        boolean failing = worst.unwritable() > 0;
        Instant since = rows().filter(row -> row.facts().status().state() != NodeState.UP)
                .map(row -> row.figures().since())
                .min(Comparator.naturalOrder())
                .orElse(null);
        return new Headline(
                failing ? Level.FAILING : Level.WARNING,
                kind,
                failing && worst.equals(health.problems().get(0)) ? title + " " + impact() : title,
                text,
                since,
                command);
    }

    private String impact() {
        if (health.readable() == 0 && fleet.table().isCluster()) {
            return "All keys fail.";
        }
        String writes = percent(1 - health.writable());
        return health.readable() == 1
                ? "Writes fail for " + writes + " of keys."
                : percent(1 - health.readable()) + " of keys fail"
                        + (health.writable() < health.readable() ? ", " + writes + " for writes." : ".");
    }

    private static String percent(double share) {
        return share < 0.001 ? "< 0.1 %" : Wording.percent(share);
    }

    private Stream<Row> rows() {
        Set<String> ids = problems.stream().map(problem -> problem.node().id()).collect(Collectors.toSet());
        return fleet.rows().stream().filter(row -> ids.contains(row.node().id()));
    }

    private String who(String singular, String plural) {
        return Headline.who(worst.node(), problems.size(), singular, plural);
    }

    private String cause() {
        return "Cause: " + Wording.cut(worst.detail(), MAX_DETAIL_LENGTH).replaceFirst("\\.$", "") + ". ";
    }

    private String repairOr(String remedy) {
        String blocked = fleet.cluster().fleet().storeAway() != null
                ? "the store is unreachable"
                : fleet.cluster().router().replication().problem();
        return blocked == null ? remedy : "A repair is blocked: " + blocked + ".";
    }

    private String command(String verb) {
        return Headline.command(fleet.cluster(), verb);
    }
}
