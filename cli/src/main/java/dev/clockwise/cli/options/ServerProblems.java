package dev.clockwise.cli.options;

import dev.clockwise.mover.probe.SeenVersions;
import dev.clockwise.topology.document.Revision;
import java.util.List;
import java.util.Optional;

/** Explains unusable servers for the commands that continue if the store is behind. */
public final class ServerProblems {

    private ServerProblems() {}

    /** Returns the servers' error messages, or their common cause if the store is behind the servers. */
    public static List<String> explain(
            List<String> problems, TopologyLocation store, Revision revision, NodeCredentialOptions credentials) {
        return problems.isEmpty()
                ? problems
                : findStoreBehind(store, revision, credentials)
                        .map(List::of)
                        .orElse(problems.stream().distinct().toList());
    }

    /** Returns the explanation if the servers have seen a newer topology than the store has. */
    public static Optional<String> findStoreBehind(
            TopologyLocation store, Revision revision, NodeCredentialOptions credentials) {
        SeenVersions seen = SeenVersions.read(revision, credentials::applyTo);
        // A failover may have been published since the command read the store.
        return seen.findAhead(store.toString(), revision)
                .filter(cause -> store.readHistory().stream().allMatch(entry -> entry.version() < seen.newest()))
                .map(cause -> cause.problem() + "; nothing was changed. " + cause.advice());
    }
}
