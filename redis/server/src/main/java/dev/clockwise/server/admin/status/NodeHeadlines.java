package dev.clockwise.server.admin.status;

import dev.clockwise.router.health.HealthCause;
import dev.clockwise.server.admin.status.Headline.Advice;
import dev.clockwise.server.admin.status.Headline.Level;
import dev.clockwise.server.admin.status.HealthReport.Problem;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.Runbook;
import java.util.List;

/** The headlines for nodes that are down, reject commands or are out of sync. */
final class NodeHeadlines {

    private NodeHeadlines() {}

    static Headline down(ProblemGroup group) {
        FleetStatus status = group.status();
        List<NodeReport> nodes = group.nodes();
        if (status.isReplicated()) {
            return downWithReplicas(group);
        }
        if (nodes.stream().allMatch(node -> node.state().equals("returning"))) {
            return group.headline(
                    "returning",
                    group.describeNodes("is coming back.", "are coming back."),
                    "The node will serve again once its stale values are deleted.");
        }
        String title = group.describeNodes("is down.", "are down.");
        Advice failover = status.kind()
                .failoverAdvice(nodes, restartRemedy(group), group.commands())
                .orElse(null);
        if (failover != null) {
            return group.headline("down", title, group.describeCause() + failover.text())
                    .withCommand(failover.command());
        }
        Advice advice = areStoppedEmbeddedServers(group)
                ? new Advice(
                        "clockwise up started the server without data files, so its keys are lost. Give the"
                                + " node a new, empty server.",
                        group.commands().renewEmbedded(nodes))
                : new Advice(
                        restartRemedy(group) + " If its data is permanently lost, see " + Runbook.NODE_DOWN + ".", "");
        boolean isRerouted = group.worst().unwritableShare() == 0
                && status.move() == null
                && nodes.stream().anyMatch(node -> node.share() > 0);
        return group.headline(
                        "down",
                        isRerouted ? title + " " + describeShare(nodes) + " of keys are rerouted." : title,
                        group.describeCause()
                                + (isRerouted ? "Other nodes are serving its keys, without its data. " : "")
                                + advice.text())
                .withCommand(advice.command());
    }

    private static Headline downWithReplicas(ProblemGroup group) {
        boolean served = group.status().health().writableShare() == 1;
        String title = group.describeNodes("is down.", "are down.") + (served ? " Replicas are serving." : "");
        String situation = group.describeCause()
                + (served ? "Replicas serve its " + describeShare(group.nodes()) + " share of keys. " : "");
        if (areStoppedEmbeddedServers(group)) {
            return group.headline(
                    "down",
                    title,
                    situation + "clockwise up restarts the server in a few seconds, without its data."
                            + group.describeBlockage());
        }
        String replace = group.nodes().stream()
                .findFirst()
                .map(group.commands()::replace)
                .orElse("");
        String remedy = situation + restartRemedy(group);
        String ifLost = " If its data is permanently lost, see " + Runbook.NODE_DOWN + ".";
        String rebuild = " Or rebuild its copies on an empty server; add any credentials to the address.";
        Headline confirmed = group.headline(
                        "down", title, remedy + (replace.isEmpty() ? ifLost : rebuild) + group.describeBlockage())
                .withCommand(replace);
        if (!mayBeReachedByOtherRouters(group)) {
            return confirmed;
        }
        return group.headline(
                        "down",
                        title,
                        remedy + ifLost + " Other routers may reach it: query them all with clockwise status --admin."
                                + group.describeBlockage())
                .withAdviceIfAllRoutersAgree(new Advice(confirmed.text(), replace));
    }

    /** Returns whether a node does not respond at all, while other routers may be connected to the fleet. */
    private static boolean mayBeReachedByOtherRouters(ProblemGroup group) {
        FleetStatus status = group.status();
        return status.routers().size() != 1
                && !status.health().problemsOf(HealthCause.NODE_DOWN).allMatch(status::isRefused);
    }

    private static boolean areStoppedEmbeddedServers(ProblemGroup group) {
        return group.nodes().stream().allMatch(node -> node.embedded() && node.connectionRefused());
    }

    private static String restartRemedy(ProblemGroup group) {
        if (group.nodes().stream().allMatch(NodeReport::embedded)) {
            return "The server's process may be paused and still have its data, so do not restart clockwise up.";
        }
        return group.problems().stream().allMatch(group.status()::isRefused)
                ? "Start the server if it has stopped, with its data files."
                : "The server may be paused or unreachable and still have its data, so do not restart it. Check its"
                        + " machine and the network. Start the server if it has stopped, with its data files.";
    }

    private static String describeShare(List<NodeReport> nodes) {
        return Formatting.percent(nodes.stream().mapToDouble(NodeReport::share).sum());
    }

    static Headline refusing(ProblemGroup group) {
        return group.headline(
                "refusing",
                group.describeNodes("is rejecting commands.", "are rejecting commands."),
                group.describeCause() + rejectionRemedy(group.worst(), group.status()));
    }

    private static String rejectionRemedy(Problem worst, FleetStatus status) {
        if (worst.unwritableShare() == 0 && status.nodeWith(worst).anyMatch(NodeReport::selectRefused)) {
            return "A new databases setting needs a restart, so save the server's data first.";
        }
        // The detail of a failed write is the server's own reply, which starts with a Redis error code.
        return switch (worst.detail().split(" ", 2)[0]) {
            case "OOM" -> "Raise its maxmemory, or add a node.";
            case "BUSY" -> "Wait for the script, or send SCRIPT KILL.";
            case "LOADING" -> "Wait until it has loaded its data.";
            case "NOREPLICAS" -> "Repair its replicas, or lower min-replicas-to-write.";
            default ->
                "The server is running, so do not restart it. Fix the reported error, or correct the node's"
                        + " credentials in the topology.";
        };
    }

    static Headline outOfSync(ProblemGroup group) {
        Advice advice = group.status().kind().outOfSyncAdvice(group.commands()).orElse(null);
        if (advice != null) {
            return group.headline(
                            "out-of-sync",
                            group.describeNodes("has failed.", "have failed."),
                            group.describeCause() + advice.text())
                    .withCommand(advice.command());
        }
        List<NodeReport> resyncing = group.nodes().stream()
                .filter(node -> !node.isInSync() && !node.isFailedOver())
                .toList();
        if (resyncing.isEmpty()) {
            return group.headline(
                            "out-of-sync",
                            group.describeNodes("is out of sync.", "are out of sync."),
                            "Its keys have one fewer copy. The node will resync once every router can reach it."
                                    + group.describeBlockage())
                    .withCommand(group.commands().listRouters());
        }
        return Headline.of(
                Level.WORKING,
                "refill",
                Headline.describeNodes(
                        resyncing.stream().map(NodeReport::id).toList(), "is resyncing.", "are resyncing."),
                group.describeAddresses(resyncing)
                        + "The other nodes are serving its keys. Do not restart another node until it is in sync.");
    }
}
