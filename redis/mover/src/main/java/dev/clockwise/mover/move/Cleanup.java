package dev.clockwise.mover.move;

import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.move.LeftoverRemover.DeletionScope;
import dev.clockwise.router.resharding.ClusterReference;
import dev.clockwise.topology.document.Revision;
import java.util.Optional;

/**
 * Aborts moves and deletes their leftover keys. The cleanup methods return the reason why keys were left behind, or
 * empty if all were deleted.
 */
final class Cleanup {
    private static final int MAX_TRIES = 5;

    private Cleanup() {}

    /** Aborts any move in progress, and deletes the leftovers of the last move. */
    static Optional<String> abortAndCleanUp(MoveJob job, Revision initial, DeletionScope scope) {
        Revision current = initial;
        for (int tries = 1; current.next().isPresent(); tries++) {
            try {
                return abandon(job, current, current);
            } catch (MoveException e) {
                job.waiter().backOff(tries);
                current = job.publisher().read();
                if (tries == MAX_TRIES || !current.topology().equals(initial.topology())) {
                    throw e;
                }
            }
        }
        Revision stable = current;
        return tryRemoval(job, () -> LeftoverRemover.finishPreviousCleanup(job, stable, scope));
    }

    /** Aborts a move and deletes its copies. {@code last} is the last revision in which the move was in progress. */
    static Optional<String> abandon(MoveJob job, Revision initial, Revision last) {
        publishAbort(job, initial);
        return tryRemoval(job, () -> job.waiter().runIgnoringFirstStop(() -> LeftoverRemover.removeCopies(job, last)));
    }

    static void publishAbort(MoveJob job, Revision initial) {
        if (initial.state() != Revision.State.PLAIN) {
            job.stats().beginStep(Step.CANCEL);
            job.publisher().publish(initial.then(initial.topology()));
        }
    }

    static Optional<String> tryRemoval(MoveJob job, Runnable work) {
        try {
            work.run();
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(describeLeftovers(job, e));
        }
    }

    static String describeLeftovers(MoveJob job, RuntimeException error) {
        if (ClusterReference.isCluster(job.source().current().topology())) {
            return "a step after the cutover failed: " + MoveException.of(error).getMessage();
        }
        return (job.stats().keepsOriginals()
                        ? "any remaining originals are kept, because they may be the only copies: "
                        : "keys may be left at servers that do not own them: ")
                + MoveException.of(error).getMessage();
    }
}
