package dev.clockwise.server.admin.status;

import dev.clockwise.server.admin.status.HealthReport.Problem;
import dev.clockwise.topology.internal.RefusedEditException;
import dev.clockwise.topology.internal.store.StoreBehindException;
import dev.clockwise.topology.internal.text.Runbook;
import java.util.List;

/** The headlines for a router that cannot read the current topology, or has rejected it. */
final class StoreHeadlines {

    private StoreHeadlines() {}

    static boolean isWaitingForStore(Problem problem, FleetStatus status) {
        return problem.isNodeFault() && status.nodeWith(problem).anyMatch(NodeReport::waitingForStore);
    }

    static Headline staleTopology(ProblemGroup group) {
        FleetStatus status = group.status();
        if (status.storeBehind()) {
            return group.headline(
                    "store",
                    "The fleet has seen a newer topology than the store has.",
                    "Leave the routers and servers running. " + StoreBehindException.EXPLANATION + ".");
        }
        if (status.editRefused()) {
            return refusedEdit(group);
        }
        if (isWaitingForStore(group.worst(), status)) {
            return waitingForStore(group);
        }
        if (group.worst().unwritableShare() > 0) {
            return group.headline(
                    "store",
                    "A router's topology is outdated.",
                    "The nodes have seen a newer version. Restore this router's access to the topology store.");
        }
        String title = status.storeAway() == null
                ? "The new topology was rejected."
                : status.clusterAway() ? "The cluster topology cannot be read." : "The store is unreachable.";
        return group.headline(
                "store",
                title,
                group.describeCause() + "Version " + status.version()
                        + " is still served, but updates cannot be applied. See " + Runbook.STORE_UNAVAILABLE + ".");
    }

    private static Headline refusedEdit(ProblemGroup group) {
        String command = group.commands().undoEdit();
        return group.headline(
                        "store",
                        "An edit of the topology was refused.",
                        "It sends keys to other servers without moving them. Restore the previous document"
                                + (command.isEmpty() ? "" : ", or roll back to it")
                                + ". Then make the change with a command, as in " + RefusedEditException.GUIDE + ".")
                .withCommand(command);
    }

    private static Headline waitingForStore(ProblemGroup group) {
        List<String> waiting = group.nodes().stream()
                .filter(NodeReport::waitingForStore)
                .map(NodeReport::id)
                .toList();
        return group.headline(
                "store",
                Headline.describeNodes(
                        waiting, "is waiting for the topology store.", "are waiting for the topology store."),
                "The servers answer, so leave them running. After a restart or a flush, a router uses a server only"
                        + " once the store confirms that no keys have moved. Start the store, or restore this router's access"
                        + " to it. The nodes then return by themselves. See " + Runbook.STORE_UNAVAILABLE + ".");
    }
}
