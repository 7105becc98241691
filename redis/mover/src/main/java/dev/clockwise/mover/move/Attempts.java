package dev.clockwise.mover.move;

import dev.clockwise.Topology;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.mover.copy.Sides;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.text.Wording;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Attempts one move until it has switched, is cancelled, is overtaken or has failed too often. For one use. */
final class Attempts {
    private static final int MOST = 5;

    /** How the attempts have ended. */
    sealed interface Result {}

    /** The new owners serve. The originals are still to be removed. */
    record Switched(KnownKeys originals) implements Result {}

    /** The new owners serve, but a fault followed the switch. */
    record SwitchedWithFault(RuntimeException fault) implements Result {}

    /** The old owners serve. {@code leftovers} says why copies remain. */
    record Cancelled(Optional<String> leftovers) implements Result {}

    /** Somebody else has changed the owners. */
    record Overtaken(String why) implements Result {}

    /** The old owners serve, and the move is given up. */
    record Failed(MoveException problem) implements Result {}

    private final Job job;
    private final MovingKeys moving;
    private final Topology before;
    private final Topology after;
    /** Whether a move was under way when this one began. */
    private boolean tookOver;
    /** Why the last round failed. The first problem that allows no retry stays. */
    private @Nullable MoveException problem;

    Attempts(Job job, MovingKeys moving) {
        this.job = job;
        this.moving = moving;
        this.before = moving.before().topology();
        this.after = moving.after().topology();
    }

    /** Each round reads what has become of the document. A round that fails to end the move is repeated too. */
    Result run() {
        long lastVersion = -1;
        for (int round = 0; ; round++) {
            Revision found = job.document().read();
            // An attempt backs off after its first publish, which ends any hold. The last round did not get that far.
            if (found.version() == lastVersion) {
                job.waits().backOff(round);
                found = job.document().read();
            }
            lastVersion = found.version();
            tookOver |= round == 0 && found.next().isPresent();
            try {
                return round(found, round >= MOST);
            } catch (RuntimeException e) {
                if (job.document().isSwitchConfirmed()) {
                    return new SwitchedWithFault(e);
                }
                if (problem == null || problem.isRetryable()) {
                    problem = MoveException.of(e);
                }
                if (round == 2 * MOST) {
                    throw problem;
                }
            }
        }
    }

    private Result round(Revision found, boolean tooMany) {
        MoveException last = problem;
        if (job.document().hasSwitched(found)) {
            return new Switched(KnownKeys.NONE);
        }
        if (job.document().isTakenAway(found) || !isAsBefore(found)) {
            return giveWay(found);
        }
        if (job.waits().isStopped()) {
            return new Cancelled(giveUp(found));
        }
        if (last != null && (!last.isRetryable() || tooMany)) {
            giveUp(found).ifPresent(job.tally()::note);
            return new Failed(last);
        }
        if (last != null) {
            job.tally().note("the copy begins again: " + last.getMessage());
        }
        if (moving.isReplicated()) {
            ReplicatedMove.attempt(job, found, moving);
            return new Switched(KnownKeys.NONE);
        }
        return new Switched(Move.attempt(job, found, moving));
    }

    private boolean isAsBefore(Revision found) {
        return LastMove.same(found.topology(), before)
                && found.storedReplicas() == moving.reversed().copiesAfter();
    }

    private Result giveWay(Revision found) {
        String changed = job.document().changed(found);
        if (found.next().isPresent() || !isAsBefore(found)) {
            return new Overtaken(changed + ", so this move has ended; no key is lost" + copiesLeft(found));
        }
        job.tally().note(changed + ", which cancels the move");
        return new Cancelled(giveUp(found));
    }

    /** A move to the same topology deletes or replaces the copies. Any other change may leave them. */
    private String copiesLeft(Revision found) {
        if (!job.tally().hasTouchedServers() || LastMove.same(found.next().orElse(found.topology()), after)) {
            return "";
        }
        List<String> targets =
                Sides.of(moving).targets().stream().map(Nodes::place).toList();
        return ", but its copies may remain at " + Wording.list(targets, 5)
                + ": when the other change is done, run clockwise audit --remove, and empty a server that is not in the topology";
    }

    /** Ends this mover's own move. Returns why leftovers remain. */
    private Optional<String> giveUp(Revision found) {
        if (job.document().isUntouched() || job.tally().attempts() == 0) {
            return Optional.empty();
        }
        if (!job.tally().hasTouchedServers() && !tookOver) {
            // Nothing was copied, whatever the fences say.
            Cleanup.makePlain(job, found);
            return Optional.empty();
        }
        long last = found.next().isPresent() ? found.version() : Math.max(0, found.version() - 1);
        Revision copying = moving.isReplicated() ? job.document().own() : found.thenCopying(after);
        return Cleanup.abandon(job, found, copying.withVersion(last));
    }
}
