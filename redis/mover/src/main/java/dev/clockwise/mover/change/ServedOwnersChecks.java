package dev.clockwise.mover.change;

import dev.clockwise.Node;
import dev.clockwise.mover.change.ServerSurvey.Status;
import dev.clockwise.mover.identity.OwnerRecords;
import dev.clockwise.mover.probe.SeenVersions;
import dev.clockwise.router.internal.identity.OwnerEvidence;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.HistoryEntry;
import dev.clockwise.topology.internal.RefusedEditException;
import dev.clockwise.topology.internal.store.StoreException;
import dev.clockwise.topology.internal.text.Runbook;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the documents with the owners that routers have recorded on the servers. */
final class ServedOwnersChecks {
    private static final Check.Probe<Stored> STORED = ServedOwnersChecks::readStored;

    /** The stored document is a manual edit that routers refuse, so it does not say where the keys are. */
    static final Check<Stored> REFUSED_EDIT = new Check<>(STORED, (change, stored) -> {
        String refusal = "routers refuse version " + change.current().version() + " of " + change.storeName()
                + ", because it sends keys to other servers without moving them";
        return switch (stored.verdict) {
            case SERVED -> List.of();
            case UNKNOWN ->
                List.of(Problem.unchecked(
                        "version " + change.current().version() + " of " + change.storeName()
                                + " is a manual edit, and no server could be asked whether routers refuse it",
                        "check the network and the nodes' credentials"));
            case REFUSED ->
                List.of(Problem.found(
                        refusal,
                        "first undo that edit (" + RefusedEditException.GUIDE
                                + "), or name the store that the routers follow"));
            case UNDONE -> List.of(Problem.note(refusal + "; this restores the owners that they serve"));
        };
    });

    /** A store without a usable history would get other owners than those under which the servers' keys were written. */
    static final Check<Boolean> OTHER_OWNERS = new Check<>(
            (change, servers) ->
                    (change.kind() == Change.Kind.RESTORE || change.current().equals(Change.NOTHING))
                            && read(nodesOf(Stream.of(change.current(), change.next())), servers)
                                    .isRefusedEdit(change.next(), List.of()),
            (change, differs) -> Problem.found(
                            "routers have served the keys on these servers with other owners than "
                                    + change.document().name() + " has, so it would hide keys",
                            "publish the routers' topology (" + Runbook.RESTORE_STORE
                                    + "), and change it with clockwise move")
                    .onlyIf(differs));

    /** What routers make of the stored document. */
    enum Verdict {
        SERVED,
        /** It was edited by hand, and no server could be read. */
        UNKNOWN,
        REFUSED,
        /** They refuse it, and the change restores the owners that they serve. */
        UNDONE
    }

    /** The verdict on the stored document, and the revision that the routers serve as far as it is known. */
    record Stored(Verdict verdict, Revision served) {}

    private ServedOwnersChecks() {}

    /** Returns the revision that the routers serve, if a publish takes back an edit that they refuse. */
    static Optional<Revision> findServedIfUndone(Change change, ServerSurvey servers) {
        return Optional.of(change)
                .filter(ServedOwnersChecks::replacesDocument)
                .map(publish -> servers.read(STORED, publish))
                .filter(stored -> stored.verdict == Verdict.UNDONE)
                .map(Stored::served);
    }

    /** Records the last published revision on the servers, so that routers also adopt a copy of its document. */
    static void record(Change change, ServerSurvey servers) {
        findPublished(change).ifPresent(published -> {
            // If every node has a new server, only the former ones can tell a running router.
            Stream<Node> former = change.before().nodes().stream()
                    .filter(node -> published.topology().node(node.id()).isPresent());
            OwnerRecords.recordPublished(
                    published,
                    servers.running(Stream.concat(published.topology().nodes().stream(), former)
                            .toList()),
                    servers.access().options());
        });
    }

    /** The stored revision would not do, because it may have been edited by hand while the command ran. */
    private static Optional<Revision> findPublished(Change change) {
        if (change.source().isEmpty() || change.kind() == Change.Kind.RESTORE || replacesDocument(change)) {
            return Optional.of(change.next());
        }
        try {
            return change.source().get().history(change.current().version(), Long.MAX_VALUE).stream()
                    .filter(entry -> entry.when().isPresent())
                    .map(HistoryEntry::revision)
                    .reduce((earlier, later) -> later);
        } catch (StoreException unreachable) {
            return Optional.empty(); // routers that follow the store itself need no record
        }
    }

    private static boolean replacesDocument(Change change) {
        return (change.kind() == Change.Kind.APPLY || change.kind() == Change.Kind.ROLLBACK)
                && change.changesRevision();
    }

    private static Stored readStored(Change change, ServerSurvey servers) {
        Revision stored = change.current();
        List<HistoryEntry> history =
                change.source().map(TopologySource::history).orElse(List.of());
        Optional<Revision> predecessor = OwnerEvidence.predecessorOf(stored, version -> history);
        List<Node> nodes = nodesOf(Stream.concat(Stream.of(stored, change.next()), predecessor.stream()));
        OwnerRecords records = read(nodes, servers);
        if (!records.isRefusedEdit(stored, history)) {
            boolean mayChangeOwners = !stored.topology().isCache()
                    && predecessor
                            .filter(former -> !former.topology()
                                    .placementFingerprint()
                                    .equals(stored.topology().placementFingerprint()))
                            .isPresent();
            return new Stored(mayChangeOwners && isUnread(nodes, servers) ? Verdict.UNKNOWN : Verdict.SERVED, stored);
        }
        return new Stored(
                replacesDocument(change) && records.areServed(change.after()) ? Verdict.UNDONE : Verdict.REFUSED,
                predecessor
                        .filter(former -> records.areServed(former.topology()))
                        .orElse(change.next()));
    }

    /** Returns whether Redis servers may be running, and none has answered. */
    private static boolean isUnread(List<Node> nodes, ServerSurvey servers) {
        Set<Status> statuses = servers.contact(nodes).values().stream()
                .map(ServerSurvey.Contact::status)
                .collect(Collectors.toSet());
        return !statuses.contains(Status.ANSWERS)
                && !Set.of(Status.STOPPED, Status.NOT_REDIS).containsAll(statuses);
    }

    private static List<Node> nodesOf(Stream<Revision> revisions) {
        return revisions
                .flatMap(revision -> SeenVersions.nodesToQuery(revision).stream())
                .toList();
    }

    private static OwnerRecords read(List<Node> nodes, ServerSurvey servers) {
        return OwnerRecords.read(servers.running(nodes), servers.access().options());
    }
}
