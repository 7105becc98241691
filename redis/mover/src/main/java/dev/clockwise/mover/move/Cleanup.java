package dev.clockwise.mover.move;

import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.move.Leftovers.Trust;
import dev.clockwise.topology.document.Revision;
import java.util.Optional;

/** Ends moves and removes what they have left. Each method returns why leftovers remain, if they do. Stateless. */
final class Cleanup {
    private static final int MOST_TRIES = 5;

    private Cleanup() {}

    /** Ends the move of another, and removes what the last move has left. */
    static Optional<String> clear(Job job, Revision found, Trust trust) {
        Revision now = found;
        for (int tries = 1; now.next().isPresent(); tries++) {
            try {
                return abandon(job, now, now);
            } catch (MoveException e) {
                job.waits().backOff(tries);
                now = job.document().read();
                if (tries == MOST_TRIES || !now.topology().equals(found.topology())) {
                    throw e;
                }
            }
        }
        Revision plain = now;
        return removal(job, () -> Leftovers.finishEarlier(job, plain, trust));
    }

    /** {@code last} is the last document of the move that is not plain. */
    static Optional<String> abandon(Job job, Revision found, Revision last) {
        makePlain(job, found);
        return removal(job, () -> job.waits().despiteOneStop(() -> Leftovers.removeCopies(job, last)));
    }

    static void makePlain(Job job, Revision found) {
        if (found.state() != Revision.State.PLAIN) {
            job.tally().step(Step.CANCEL);
            job.document().publish(found.then(found.topology()));
        }
    }

    static Optional<String> removal(Job job, Runnable work) {
        try {
            work.run();
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(leftBecause(job, e));
        }
    }

    static String leftBecause(Job job, RuntimeException problem) {
        return (job.tally().keepsOriginals()
                        ? "the remaining originals are kept, because they may be the only copies: "
                        : "keys may be left at servers that do not own them: ")
                + MoveException.of(problem).getMessage();
    }
}
