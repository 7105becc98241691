package dev.clockwise.mover.change;

import static dev.clockwise.mover.change.Change.Kind.APPLY;
import static dev.clockwise.mover.change.Change.Kind.CANCEL;
import static dev.clockwise.mover.change.Change.Kind.CLEANUP;
import static dev.clockwise.mover.change.Change.Kind.CREATE;
import static dev.clockwise.mover.change.Change.Kind.MOVE;
import static dev.clockwise.mover.change.Change.Kind.RECOVER;
import static dev.clockwise.mover.change.Change.Kind.RESTORE;
import static dev.clockwise.mover.change.Change.Kind.ROLLBACK;
import static dev.clockwise.mover.change.CheckTable.Effect.NEEDS_FORCE;
import static dev.clockwise.mover.change.CheckTable.Effect.NONE;
import static dev.clockwise.mover.change.CheckTable.Effect.NOTE;
import static dev.clockwise.mover.change.CheckTable.Effect.REFUSE;

import java.util.List;
import java.util.Set;

/**
 * Which checks apply to which change, what a silent server means, and what {@code --force} overrides. The rows run in
 * order, and the first one that stops the change ends the survey, because later problems may only be its symptoms.
 *
 * <p>The {@link Review} follows the table. Its findings carry their own levels: they are those of a move's preflight,
 * which refuses a silent source or target, the loss of a recovery, and the warning of a plan.
 */
final class CheckTable {
    /** What a problem does to the change. */
    enum Effect {
        /** Stops it, even with {@code --force}. */
        REFUSE,
        /** Stops it, unless the operator has passed {@code --force}. */
        NEEDS_FORCE,
        /** Is reported. */
        NOTE,
        /** Is ignored. */
        NONE
    }

    record Row(Check<?> check, Effect ifFound, Effect ifUnchecked, Set<Change.Kind> kinds) {
        Effect effectOf(Problem problem) {
            return switch (problem.type()) {
                case FOUND -> ifFound;
                case UNCHECKED -> ifUnchecked;
                case NOTE -> NOTE;
            };
        }
    }

    // The columns are: the check, the effect of its hazard, the effect of a silent server, and the changes.
    private static final List<Row> ROWS = List.of(
            row(StoreChecks.BEHIND_FENCES, REFUSE, NONE, MOVE, CLEANUP, CANCEL, RECOVER),
            row(StoreChecks.BEHIND_ROUTERS, REFUSE, NONE, MOVE, CLEANUP),
            row(StoreChecks.BEHIND_ROUTERS, NEEDS_FORCE, NONE, CANCEL, RECOVER),
            row(StoreChecks.BEHIND_ROUTERS, REFUSE, NOTE, APPLY, ROLLBACK, CREATE),
            row(StoreChecks.SKIPPED_VERSIONS, NONE, NEEDS_FORCE, APPLY),
            row(StoreChecks.OTHER_ADDRESSES_ANSWER, NEEDS_FORCE, NONE, CREATE),
            row(StoreChecks.OUTDATED_COPY, REFUSE, NONE, RESTORE),
            row(DocumentChecks.STORED_REPLICATION, REFUSE, NONE, MOVE, CLEANUP, RECOVER),
            row(ServedOwnersChecks.REFUSED_EDIT, REFUSE, NEEDS_FORCE, MOVE, CLEANUP),
            row(ServedOwnersChecks.REFUSED_EDIT, NEEDS_FORCE, NONE, CANCEL),
            row(ServedOwnersChecks.REFUSED_EDIT, NEEDS_FORCE, NEEDS_FORCE, APPLY, ROLLBACK),
            row(DocumentChecks.VERSIONS_LEFT, REFUSE, NONE, MOVE, CLEANUP),
            row(DocumentChecks.OTHER_BACKEND, NEEDS_FORCE, NONE, APPLY, ROLLBACK),
            row(DocumentChecks.MOVE_IN_PROGRESS, NEEDS_FORCE, NONE, APPLY, ROLLBACK, CLEANUP),
            row(DocumentChecks.NEWER_REPLICATION, REFUSE, NONE, APPLY, ROLLBACK),
            row(DocumentChecks.NEXT_REPLICATION, REFUSE, NONE, APPLY, ROLLBACK, CREATE, RESTORE),
            row(StoreChecks.UNCONFIRMED_COPY, NEEDS_FORCE, NONE, RESTORE),
            row(ServedOwnersChecks.OTHER_OWNERS, NEEDS_FORCE, NONE, CREATE, RESTORE),
            row(DocumentChecks.INVALID_ADDRESSES, NEEDS_FORCE, NONE, APPLY),
            row(DocumentChecks.FEWER_DATABASES, REFUSE, NONE, APPLY, ROLLBACK, CREATE),
            row(ReleaseChecks.OTHER_RELEASE, NEEDS_FORCE, NOTE, MOVE, APPLY, ROLLBACK),
            row(DatabaseCountChecks.UNSERVABLE, REFUSE, NONE, APPLY, ROLLBACK, CREATE, RESTORE),
            row(DatabaseCountChecks.MISPLACED_KEYS, NEEDS_FORCE, NEEDS_FORCE, APPLY, ROLLBACK, CREATE, RESTORE),
            row(CleanupChecks.RUNNING, REFUSE, NONE, APPLY, ROLLBACK),
            row(CleanupChecks.UNFINISHED, REFUSE, NONE, APPLY, ROLLBACK),
            row(AddressChecks.SEPARATED_SERVERS, NEEDS_FORCE, NOTE, APPLY, ROLLBACK),
            row(AddressChecks.FORMER_SERVERS, NEEDS_FORCE, NEEDS_FORCE, RECOVER),
            row(StrandedKeysCheck.CHECK, NEEDS_FORCE, NEEDS_FORCE, APPLY, ROLLBACK, CREATE));

    private CheckTable() {}

    static List<Row> rowsFor(Change.Kind kind) {
        return ROWS.stream().filter(row -> row.kinds().contains(kind)).toList();
    }

    private static Row row(Check<?> check, Effect ifFound, Effect ifUnchecked, Change.Kind... kinds) {
        return new Row(check, ifFound, ifUnchecked, Set.of(kinds));
    }
}
