package dev.clockwise.router.internal.fleet;

import dev.clockwise.Topology;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.topology.document.Revision;

/**
 * Checks a revision's database count. A rejection is an {@link IllegalArgumentException} with one line for the user.
 */
final class DatabaseCount {
    private DatabaseCount() {}

    /** Rejects several databases where the backend or the policy supports one. */
    static void requireSupported(Revision revision, FailurePolicy policy, String sourceName) {
        int databases = Math.max(
                revision.topology().databases(),
                revision.next().map(Topology::databases).orElse(1));
        String feature;
        if (policy == FailurePolicy.REROUTE) {
            feature = "\"policy: reroute\"";
        } else if (revision.replication().isPresent()) {
            feature = "ring replication";
        } else if (ClusterReference.uriIn(revision).isPresent()) {
            feature = "Redis Cluster";
        } else {
            return;
        }
        if (databases > 1) {
            throw new IllegalArgumentException(feature + " supports one database, but the topology has " + databases
                    + ": run clockwise move -t " + sourceName + " --databases 1");
        }
    }

    /** Rejects a lower database count that no mover has checked, as after a manual edit. */
    static void requireKept(Revision revision, Revision previous, String sourceName) {
        int before = previous.topology().databases();
        int after = revision.topology().databases();
        if (after < before && !revision.completes(previous)) {
            throw new IllegalArgumentException("lowering databases to " + after
                    + " could strand keys: restore \"databases: " + before
                    + "\" in a new version, and then run clockwise move -t " + sourceName + " --databases " + after);
        }
    }
}
