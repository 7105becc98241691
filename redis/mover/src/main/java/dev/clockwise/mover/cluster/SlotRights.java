package dev.clockwise.mover.cluster;

import dev.clockwise.mover.preflight.Finding;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the commands of a slot move that a server forbids or lacks. Each write is sent with an invalid argument, so none takes effect. */
final class SlotRights {
    private static final String SETSLOT = "CLUSTER SETSLOT x stable";
    private static final String FUNCTION_LIST = "FUNCTION LIST x";

    private final Cluster cluster;
    private final Set<Finding> findings = new LinkedHashSet<>();

    private SlotRights(Cluster cluster) {
        this.cluster = cluster;
    }

    static Set<Finding> check(Cluster cluster, ClusterSnapshot now, SlotGoal goal) {
        SlotRights rights = new SlotRights(cluster);
        for (SlotTransfer transfer : goal.transfers(now)) {
            boolean byKey = !AtomicMigration.isSupported(cluster, transfer.source(), transfer.target());
            rights.probe(transfer.source(), true, "CLUSTER INFO", FUNCTION_LIST, "MEMORY USAGE x");
            rights.probe(transfer.target(), true, "CLUSTER INFO", FUNCTION_LIST);
            rights.probe(transfer.source(), byKey, SETSLOT, "MIGRATE x x x x x", "ROLE");
            rights.probe(
                    transfer.target(), byKey, SETSLOT, "RESTORE-ASKING x x x", "SELECT x", "CLUSTER COUNTKEYSINSLOT x");
        }
        goal.joining(now).forEach(server -> rights.probe(server, true, "CLUSTER MEET x x"));
        // A joiner that is a member already leaves first.
        for (String server : Stream.concat(goal.joining(now).stream(), goal.leaving(now).stream())
                .toList()) {
            if (Membership.isKnown(server, now)) {
                now.views().forEach(view -> rights.probe(view.self().server(), true, "CLUSTER FORGET x"));
                now.replicasOf(server).forEach(replica -> rights.probe(replica, true, "CLUSTER REPLICATE x"));
                now.answerOf(server).ifPresent(view -> rights.probe(server, true, "CLUSTER RESET x"));
            }
        }
        return rights.findings;
    }

    private void probe(String server, boolean required, String... commands) {
        List<String> denied = Stream.of(commands)
                .filter(command -> cluster.denies(server, command))
                // A server without functions has none to copy.
                .filter(command -> !command.equals(FUNCTION_LIST)
                        || cluster.attempt(server, Cluster.words(command))
                                .toString()
                                .startsWith("NOPERM"))
                .map(command -> command.replaceFirst(" x.*", ""))
                .toList();
        if (!denied.isEmpty()) {
            findings.add(
                    new Finding(
                            required ? Finding.Level.REFUSED : Finding.Level.WARNING,
                            "rights",
                            server + " forbids or lacks " + String.join(", ", denied)
                                    + (required ? "" : ", so atomic migration has no fallback")
                                    + ": check its ACL and rename-command; on a managed service, use the service's resharding"));
        }
    }
}
