package dev.clockwise.mover.change;

import dev.clockwise.mover.move.MovePlan;
import java.util.Optional;

/** Keeps a publish from interfering with the cleanup of the last move. */
final class CleanupChecks {
    /** A mover is still deleting keys. */
    static final Check<Optional<RunningCleanup>> RUNNING = new Check<>(
            (change, servers) -> change.source()
                    .filter(source -> change.changesRevision())
                    .flatMap(source -> RunningCleanup.find(
                            change.after(), source, servers.access().options())),
            (change, cleanup) -> cleanup.stream()
                    .map(found -> Problem.found(
                            "a move is still deleting keys (process " + found.process() + ", connected to node "
                                    + found.node().quotedId() + " from " + found.address()
                                    + ") and could delete new writes",
                            "stop it with Ctrl-C, or wait for it to finish"))
                    .toList());

    /** The originals of the last move remain, and cannot be deleted once the database count has changed. */
    static final Check<Boolean> UNFINISHED = new Check<>(
            (change, servers) -> change.source()
                    .filter(source ->
                            change.after().databases() != change.before().databases())
                    .flatMap(source ->
                            MovePlan.findUnfinished(source, servers.access().options(), last -> true))
                    .isPresent(),
            (change, isUnfinished) -> Problem.found("the last move has not deleted its originals", "")
                    .withAdvice("First run " + change.commands().move().apply("--cancel"))
                    .onlyIf(isUnfinished));

    private CleanupChecks() {}
}
