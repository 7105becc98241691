package dev.clockwise.mover.cluster;

import dev.clockwise.mover.preflight.PreflightFinding;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the commands of a slot move that a server forbids or lacks. Each write is sent with an invalid argument, so none takes effect. */
final class SlotPermissionCheck {
    private static final String SETSLOT = "CLUSTER SETSLOT x stable";
    private static final String FUNCTION_LIST = "FUNCTION LIST x";

    private final ClusterClient cluster;
    private final Set<PreflightFinding> findings = new LinkedHashSet<>();

    private SlotPermissionCheck(ClusterClient cluster) {
        this.cluster = cluster;
    }

    static Set<PreflightFinding> check(ClusterClient cluster, ClusterSnapshot snapshot, SlotGoal goal) {
        SlotPermissionCheck permissions = new SlotPermissionCheck(cluster);
        for (SlotTransfer transfer : goal.transfers(snapshot)) {
            boolean byKey = !AtomicMigration.isSupported(cluster, transfer.source(), transfer.target());
            permissions.probe(transfer.source(), true, "CLUSTER INFO", FUNCTION_LIST, "MEMORY USAGE x");
            permissions.probe(transfer.target(), true, "CLUSTER INFO", FUNCTION_LIST);
            permissions.probe(transfer.source(), byKey, SETSLOT, "MIGRATE x x x x x", "ROLE");
            permissions.probe(
                    transfer.target(), byKey, SETSLOT, "RESTORE-ASKING x x x", "SELECT x", "CLUSTER COUNTKEYSINSLOT x");
        }
        goal.joining(snapshot).forEach(server -> permissions.probe(server, true, "CLUSTER MEET x x"));
        // A joining server that is already a member is removed first.
        for (String server : Stream.concat(goal.joining(snapshot).stream(), goal.leaving(snapshot).stream())
                .toList()) {
            if (ClusterMembership.isKnown(server, snapshot)) {
                snapshot.views().forEach(view -> permissions.probe(view.self().server(), true, "CLUSTER FORGET x"));
                snapshot.replicasOf(server).forEach(replica -> permissions.probe(replica, true, "CLUSTER REPLICATE x"));
                snapshot.viewOf(server).ifPresent(view -> permissions.probe(server, true, "CLUSTER RESET x"));
            }
        }
        return permissions.findings;
    }

    private void probe(String server, boolean required, String... commands) {
        List<String> denied = Stream.of(commands)
                .filter(command -> cluster.isCommandDenied(server, command))
                // A server that does not support functions has no libraries to copy.
                .filter(command -> !command.equals(FUNCTION_LIST)
                        || cluster.send(server, ClusterClient.encode(command))
                                .toString()
                                .startsWith("NOPERM"))
                .map(command -> command.replaceFirst(" x.*", ""))
                .toList();
        if (!denied.isEmpty()) {
            findings.add(
                    PreflightFinding.ofNode(
                            required ? PreflightFinding.Level.REFUSED : PreflightFinding.Level.WARNING,
                            "rights",
                            server,
                            server,
                            " forbids or lacks " + String.join(", ", denied)
                                    + (required ? "" : ", so atomic migration has no fallback")
                                    + ": check its ACL and rename-command; on a managed service, use the service's resharding"));
        }
    }
}
