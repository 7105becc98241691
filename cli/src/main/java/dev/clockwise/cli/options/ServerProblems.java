package dev.clockwise.cli.options;

import dev.clockwise.inspect.SeenVersions;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.store.StoreBehindException;
import java.util.List;

/** Explains why a read-only command could not query some servers. */
public final class ServerProblems {

    private ServerProblems() {}

    /** Returns the servers' error messages, or their common cause if the store is behind the servers. */
    public static List<String> explain(
            List<String> problems, TopologyLocation store, Revision revision, NodeCredentialOptions credentials) {
        try {
            if (!problems.isEmpty()) {
                SeenVersions seen = SeenVersions.read(revision, credentials::applyTo);
                // A failover may have been published since the command read the store.
                if (seen.newest() > revision.version()
                        && store.readHistory().stream().allMatch(entry -> entry.version() < seen.newest())) {
                    seen.requireNotAhead(store.toString(), revision);
                }
            }
            return problems.stream().distinct().toList();
        } catch (StoreBehindException e) {
            return List.of(String.valueOf(e.getMessage()));
        }
    }
}
