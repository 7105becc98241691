package dev.clockwise.mover.change;

import dev.clockwise.Node;
import dev.clockwise.inspect.OwnerRecords;
import dev.clockwise.inspect.SeenVersions;
import dev.clockwise.topology.RefusedEditException;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.text.Runbook;
import java.util.List;
import java.util.stream.Stream;

/** Compares the documents with the owners that routers have recorded on the servers. */
final class ServedOwnersChecks {
    private static final Check.Probe<StoredOwners> STORED = ServedOwnersChecks::readStored;

    /** The stored document is a manual edit that routers refuse, so it does not say where the keys are. */
    static final Check<StoredOwners> REFUSED_EDIT = new Check<>(STORED, (change, stored) -> {
        String refusal = "routers refuse version " + change.current().version() + " of " + change.storeName()
                + ", because it changes the owners of keys without moving them";
        return switch (stored) {
            case SERVED -> List.of();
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
                            && read(change, servers).isRefusedEdit(change.next(), List.of()),
            (change, differs) -> Problem.found(
                            "routers have served the keys on these servers with other owners than "
                                    + change.document().name() + " has, so it would hide keys",
                            "publish the routers' topology (" + Runbook.RESTORE_STORE
                                    + "), and change it with clockwise move")
                    .onlyIf(differs));

    /** What routers make of the stored document. */
    enum StoredOwners {
        SERVED,
        REFUSED,
        /** They refuse it, and the change restores the owners that they serve. */
        UNDONE
    }

    private ServedOwnersChecks() {}

    /** Returns whether a publish only takes back an edit that routers refuse, and so changes no key's owner. */
    static boolean undoesEdit(Change change, ServerSurvey servers) {
        return servers.read(STORED, change) == StoredOwners.UNDONE;
    }

    /** Records a new revision on the servers, so that routers also adopt a copy of its document. */
    static void record(Change change, ServerSurvey servers) {
        Revision stored = change.source().map(TopologySource::current).orElse(change.next());
        if (!stored.equals(change.current()) || change.kind() == Change.Kind.CLEANUP) {
            OwnerRecords.recordPublished(
                    stored,
                    servers.running(stored.topology().nodes()),
                    servers.access().options());
        }
    }

    private static StoredOwners readStored(Change change, ServerSurvey servers) {
        OwnerRecords records = read(change, servers);
        boolean isRefused = change.source().isPresent()
                && records.isRefusedEdit(change.current(), change.source().get().history());
        boolean publishes = change.kind() != Change.Kind.MOVE && change.changesRevision();
        return !isRefused
                ? StoredOwners.SERVED
                : publishes && records.areServed(change.after()) ? StoredOwners.UNDONE : StoredOwners.REFUSED;
    }

    private static OwnerRecords read(Change change, ServerSurvey servers) {
        List<Node> nodes = Stream.of(change.current(), change.next())
                .flatMap(revision -> SeenVersions.nodesToQuery(revision).stream())
                .toList();
        return OwnerRecords.read(servers.running(nodes), servers.access().options());
    }
}
