package dev.clockwise.mover.change;

import dev.clockwise.mover.probe.SeenVersions;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.store.StoreBehindException;
import dev.clockwise.topology.internal.text.Runbook;
import java.util.List;
import java.util.Optional;

/** Compares the store, and a document that is to restore it, with the versions that the servers have seen. */
final class StoreChecks {
    /** Routers that were started with a list of nodes have at most this version, and no store to restore. */
    private static final long FIRST_VERSION = 1;

    private static final String NO_ANSWER = "no server could be asked whether it has seen a newer topology";

    private static final Check.Probe<Versions> VERSIONS = StoreChecks::readVersions;

    /** The store is behind the data on the servers. */
    static final Check<Versions> BEHIND_FENCES =
            new Check<>(VERSIONS, (change, versions) -> behind(change, versions, versions.seen.withoutRouters()));

    /** The store is behind the data or a connected router, which may be dead or belong to another fleet. */
    static final Check<Versions> BEHIND_ROUTERS = new Check<>(
            VERSIONS,
            (change, versions) -> versions.isUnanswered
                    ? List.of(Problem.unchecked(NO_ANSWER, ""))
                    : behind(change, versions, versions.seen));

    /** The document skips versions, which is how an outdated backup is forced on a store. */
    static final Check<Versions> SKIPPED_VERSIONS = new Check<>(
            VERSIONS,
            (change, versions) -> Problem.unchecked(
                            "skipping versions could undo a change, and " + NO_ANSWER,
                            "check the network and the nodes' credentials, see " + Runbook.RESTORE_STORE)
                    .onlyIf(versions.isUnanswered
                            && change.next().version() - 1 > change.current().version()));

    /** No server of the document answers, but those in the store's history do. */
    static final Check<Boolean> OTHER_ADDRESSES_ANSWER = new Check<>(
            (change, servers) -> servers.read(VERSIONS, change).isUnanswered
                    && !servers.seen(change.current()).servers().isEmpty(),
            (change, answer) -> Problem.found(
                            "the servers answer at the addresses in the history, but not at those in "
                                    + change.document().name(),
                            "correct its addresses and passwords")
                    .onlyIf(answer));

    /** The document that is to restore the store is older than the servers' version, or not what the routers serve. */
    static final Check<Versions> OUTDATED_COPY = new Check<>(
            VERSIONS,
            (change, versions) ->
                    toProblems(versions.seen.findContradiction(change.document().name(), change.next())));

    /** Nothing shows that the document is the latest one of this store's fleet. */
    static final Check<Confirmation> UNCONFIRMED_COPY = new Check<>(
            (change, servers) -> new Confirmation(
                    servers.seen(change.next()),
                    change.source()
                            .map(source -> servers.seen(change.current()).isAheadOf(source))
                            .orElse(true)),
            StoreChecks::unconfirmedCopy);

    /**
     * What the servers have seen, and the revision that the store had afterward.
     *
     * @param isUnanswered whether there were servers to ask, and none has answered
     */
    record Versions(SeenVersions seen, Revision stored, boolean isUnanswered) {}

    /** The evidence for a document. {@code isSameFleet} is false if the store's own servers are not ahead of it. */
    record Confirmation(SeenVersions seen, boolean isSameFleet) {}

    private StoreChecks() {}

    static boolean isBehind(Change change, ServerSurvey servers) {
        Versions versions = readVersions(change, servers);
        return versions.seen.newest() > versions.stored.version();
    }

    private static Versions readVersions(Change change, ServerSurvey servers) {
        // A publish asks only the next servers, so that it can take a node off another fleet's server.
        SeenVersions seen = change.kind() == Change.Kind.MOVE
                ? servers.seen(change.current(), change.next())
                : servers.seen(change.next());
        Revision stored = change.source()
                .map(seen::readIfAhead)
                .orElseGet(() -> change.current()
                        .withVersion(Math.max(FIRST_VERSION, change.current().version())));
        return new Versions(
                seen,
                stored,
                seen.servers().isEmpty()
                        && SeenVersions.nodesToQuery(change.next()).stream()
                                // An id without a port is probably a name, and not the host of a server.
                                .filter(node ->
                                        node.address() != null || node.id().contains(":"))
                                .anyMatch(servers.access()::allows));
    }

    private static List<Problem> behind(Change change, Versions versions, SeenVersions seen) {
        return toProblems(seen.findAhead(change.storeName(), versions.stored));
    }

    private static List<Problem> toProblems(Optional<SeenVersions.Contradiction> contradiction) {
        return contradiction.map(found -> Problem.found(found.problem(), "").withAdvice(found.advice())).stream()
                .toList();
    }

    private static List<Problem> unconfirmedCopy(Change change, Confirmation evidence) {
        SeenVersions seen = evidence.seen;
        String name = change.document().name();
        if (!evidence.isSameFleet) {
            return List.of(Problem.found(
                    name + " may belong to another fleet: its servers have seen version " + seen.newest()
                            + ", but none that " + change.storeName() + " lists has",
                    "check both names"));
        }
        String restored = "the store was behind the servers, so " + name + " is published unchanged";
        if (seen.confirms(change.next())) {
            return List.of(Problem.note(restored));
        }
        Problem note = Problem.note(restored + ", although no router confirms that it is the latest topology");
        // A fleet that is restored or cloned as a whole starts with an empty store and restarted servers.
        if (change.source().isEmpty() && !seen.isAnyInUse()) {
            return List.of(note);
        }
        return List.of(
                Problem.found(
                                "the servers have seen a newer topology than the store (version " + seen.newest()
                                        + "), and no connected router confirms " + name,
                                "publish a connected router's copy")
                        .withAdvice("Force only a router's latest copy. " + StoreBehindException.EXPLANATION),
                note);
    }
}
