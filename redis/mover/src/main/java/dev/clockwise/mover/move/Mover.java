package dev.clockwise.mover.move;

import dev.clockwise.Topology;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.audit.Removal;
import dev.clockwise.mover.move.Leftovers.Trust;
import dev.clockwise.mover.move.Outcome.End;
import dev.clockwise.router.fleet.EventLoops;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.node.Environment;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Changes the topology of a source under traffic, and takes the keys along. It may die at any moment: the next mover begins
 * anew. Its methods work on the calling thread, one call at a time. Only {@link #stop} is thread-safe.
 */
public final class Mover implements AutoCloseable {

    private final TopologySource source;
    private final MoveOptions options;
    private final Environment environment;
    private final Waits waits;

    /** What the caller knew. A cancel is meant for its move. */
    private final Revision first;

    private @Nullable EventLoops own;

    /** A mover in an environment that stays the caller's.  */
    public Mover(TopologySource source, MoveOptions options, Environment environment, Waiting waiting) {
        this.source = source;
        this.options = options;
        this.environment = environment;
        this.waits = new Waits(environment, waiting);
        this.first = source.current();
    }

    /** A mover with an event loop of its own. The source stays the caller's. */
    public static Mover open(TopologySource source, MoveOptions options) {
        EventLoops loops = EventLoops.start("clockwise-mover", 1);
        Mover mover = new Mover(source, options, loops, CompletableFuture::join);
        mover.own = loops;
        return mover;
    }

    /**
     * Moves the keys, and removes them at their old servers. It takes over from a move that is under way. If the source
     * serves {@code after} already, it only finishes the removal. A replicated topology gets the replicas of {@code after}.
     *
     * @param before what the source must still serve
     * @throws IllegalArgumentException if a node has no Redis address
     */
    public Outcome move(Topology before, Topology after) {
        return move(before, after, false);
    }

    /** Like {@link #move}, and it begins replication if {@code after} has more than one replica. The two may be equal. */
    public Outcome replicate(Topology before, Topology after) {
        return move(before, after, true);
    }

    private Outcome move(Topology before, Topology after, boolean asked) {
        MovingKeys owners = MovingKeys.of(before, after);
        return run(job -> {
            Revision found = job.document().read();
            if (!asked && found.storedReplicas() == 1) {
                Removal.requireNoCopies(found.topology());
                Removal.requireNoCopies(after);
            }
            MovingKeys moving = owners.withCopies(found.storedReplicas(), after.replicas());
            if (LastMove.same(found.topology(), after) && found.storedReplicas() == after.replicas()) {
                return end(job, End.MOVED, Cleanup.clear(job, found, Trust.in(before, after)));
            }
            if (!LastMove.same(found.topology(), before)) {
                return end(
                        job, End.FAILED, job.document().changed(found) + ": plan the move again; nothing was changed");
            }
            if (found.next().filter(next -> LastMove.same(next, after)).isEmpty()) {
                Cleanup.clear(job, found, Trust.in(before, after))
                        .ifPresent(problem -> job.tally().note("of the move before, " + problem));
            }
            Outcome outcome = finish(job, new Attempts(job, moving).run());
            if (moving.isReplicated() && outcome.end() != End.OVERTAKEN) {
                Cleanup.removal(job, () -> ReplicatedMove.forget(job, moving)).ifPresent(job.tally()::note);
            }
            return outcome;
        });
    }

    /**
     * Finds what a recovery of a replicated topology would lose. It changes no key and publishes nothing.
     *
     * @throws IllegalStateException if the topology is not replicated, or a node does not answer
     */
    public Loss surveyLoss() {
        try {
            return new Recovery(Job.of(source, environment, options, waits)).survey();
        } catch (MoveException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    /**
     * Brings all nodes back into sync after more of them have lost their data than there are replicas. Each key keeps what the
     * holder with data has that was in sync last. It fails if that would lose more than {@code accepted}.
     */
    public Outcome recover(Loss accepted) {
        Job job = Job.of(source, environment, options, waits);
        try {
            new Recovery(job).run(accepted);
            return end(job, End.MOVED, Optional.empty());
        } catch (MoveException e) {
            return end(job, End.FAILED, e.getMessage() + "; run clockwise recover again");
        }
    }

    /** Ends the move that is under way, and removes its copies. Without one, it finishes the removal after the last. */
    public Outcome cancel() {
        return cancel(false);
    }

    private Outcome cancel(boolean forced) {
        return run(job -> {
            Revision found = job.document().read();
            if (first.next().isPresent() && !LastMove.same(found.topology(), first.topology())) {
                return end(
                        job,
                        End.OVERTAKEN,
                        job.document().changed(found)
                                + ", so the new owners serve and nothing was cancelled: to go back, use --reverse");
            }
            List<Topology> named = List.of(found.topology(), found.next().orElse(found.topology()));
            return end(job, End.CANCELLED, Cleanup.clear(job, found, new Trust(named, forced)));
        });
    }

    /** Like {@link #cancel()}. It also deletes at servers outside the fleet, and after a restart of a new owner. */
    public Outcome cancelByForce() {
        return cancel(true);
    }

    /**
     * Cancels the move soon, and removes its copies. A second call ends that removal too. After the switch it is too late to
     * cancel: then it ends the removal of the originals. It does not wait.
     */
    public void stop() {
        waits.stop();
    }

    private Outcome run(Function<Job, Outcome> work) {
        Job job = Job.of(source, environment, options, waits);
        try {
            return work.apply(job);
        } catch (MoveException e) {
            String state = job.document().isSwitchUnclear()
                    ? "it is unknown whether the switch has happened: run the move again; no key is lost either way"
                    : job.document().isUntouched()
                            ? "nothing was changed"
                            : "the old owners serve: run the move again, or cancel it";
            return end(job, End.FAILED, e.getMessage() + "; " + state);
        }
    }

    private Outcome finish(Job job, Attempts.Result result) {
        if (result instanceof Attempts.Switched switched) {
            Runnable removal =
                    () -> Leftovers.removeOriginals(job, job.document().hold(), switched.originals()); // M9
            return end(job, End.MOVED, Cleanup.removal(job, removal));
        } else if (result instanceof Attempts.SwitchedWithFault switched) {
            return end(job, End.MOVED, Cleanup.leftBecause(job, switched.fault()));
        } else if (result instanceof Attempts.Cancelled cancelled) {
            return end(job, End.CANCELLED, cancelled.leftovers());
        } else if (result instanceof Attempts.Overtaken overtaken) {
            return end(job, End.OVERTAKEN, overtaken.why());
        }
        return end(
                job, End.FAILED, ((Attempts.Failed) result).problem().getMessage() + "; no key has changed its owner");
    }

    private Outcome end(Job job, End end, Optional<String> problem) {
        return job.tally().outcome(end, problem.orElse(null), source.current());
    }

    private Outcome end(Job job, End end, String problem) {
        return end(job, end, Optional.of(problem));
    }

    @Override
    public void close() {
        if (own != null) {
            own.close();
        }
    }
}
