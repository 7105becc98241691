package dev.clockwise.mover.move;

import dev.clockwise.Topology;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.mover.audit.Removal;
import dev.clockwise.mover.copy.Sides;
import dev.clockwise.mover.move.Leftovers.Trust;
import dev.clockwise.mover.move.Outcome.End;
import dev.clockwise.router.fleet.EventLoops;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.node.Environment;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.text.Wording;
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
    private static final int MOST_ATTEMPTS = 5;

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
     * serves {@code after} already, it only finishes the removal.
     *
     * @param before what the source must still serve
     * @throws IllegalArgumentException if a node has no Redis address
     */
    public Outcome move(Topology before, Topology after) {
        MovingKeys moving = MovingKeys.of(before, after);
        return run(job -> {
            Removal.requireNoCopies(before);
            Removal.requireNoCopies(after);
            Revision found = job.document().read();
            if (LastMove.same(found.topology(), after)) {
                return end(job, End.MOVED, clear(job, found, Trust.in(before, after)));
            }
            if (!LastMove.same(found.topology(), before)) {
                return end(
                        job, End.FAILED, job.document().changed(found) + ": plan the move again; nothing was changed");
            }
            if (found.next().filter(next -> LastMove.same(next, after)).isEmpty()) {
                Optional.ofNullable(clear(job, found, Trust.in(before, after)))
                        .ifPresent(problem -> job.tally().note("of the move before, " + problem));
            }
            return attempts(job, moving);
        });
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
            return end(job, End.CANCELLED, clear(job, found, new Trust(named, forced)));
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

    /** Each round reads what has become of the document. Then it ends, cancels, or makes an attempt. */
    private Outcome attempts(Job job, MovingKeys moving) {
        Topology before = moving.before().topology();
        Topology after = moving.after().topology();
        Document document = job.document();
        KnownKeys moved = KnownKeys.NONE;
        MoveException problem = null;
        boolean tookOver = false;
        for (int round = 0; ; round++) {
            Revision found = document.read();
            tookOver |= round == 0 && found.next().isPresent();
            try {
                if (document.hasSwitched(found)) {
                    break;
                }
                if (document.isTakenAway(found) || !LastMove.same(found.topology(), before)) {
                    return giveWay(job, found, moving, tookOver);
                }
                if (waits.isStopped()) {
                    return end(job, End.CANCELLED, giveUp(job, found, after, tookOver));
                }
                if (problem != null && (!problem.isRetryable() || round >= MOST_ATTEMPTS)) {
                    Optional.ofNullable(giveUp(job, found, after, tookOver)).ifPresent(job.tally()::note);
                    return end(job, End.FAILED, problem.getMessage() + "; no key has changed its owner");
                }
                if (problem != null) {
                    job.tally().note("the copy begins again: " + problem.getMessage());
                }
                moved = Move.attempt(job, found, moving);
                break;
            } catch (RuntimeException e) {
                if (document.isSwitchConfirmed()) {
                    return end(job, End.MOVED, leftBecause(job, e));
                }
                if (problem == null || problem.isRetryable()) {
                    problem = asStop(e);
                }
                if (round == 2 * MOST_ATTEMPTS) {
                    throw problem;
                }
            }
        }
        KnownKeys originals = moved;
        return end(
                job, End.MOVED, removal(job, () -> Leftovers.removeOriginals(job, document.hold(), originals))); // M9
    }

    private Outcome giveWay(Job job, Revision found, MovingKeys moving, boolean tookOver) {
        Topology before = moving.before().topology();
        Topology after = moving.after().topology();
        String changed = job.document().changed(found);
        if (!Leftovers.serves(found, before)) {
            return end(
                    job,
                    End.OVERTAKEN,
                    changed + ", so this move has ended; no key is lost" + copiesLeft(job, found, moving));
        }
        job.tally().note(changed + ", which cancels the move");
        return end(job, End.CANCELLED, giveUp(job, found, after, tookOver));
    }

    /** A move to the same topology deletes or replaces the copies. Any other change may leave them. */
    private static String copiesLeft(Job job, Revision found, MovingKeys moving) {
        if (!job.tally().hasTouchedServers()
                || LastMove.same(
                        found.next().orElse(found.topology()), moving.after().topology())) {
            return "";
        }
        List<String> targets =
                Sides.of(moving).targets().stream().map(Nodes::place).toList();
        return ", but its copies may remain at " + Wording.list(targets, 5)
                + ": when the other change is done, run clockwise audit --remove, and empty a server that is not in the topology";
    }

    /** Ends this mover's own move. Returns why leftovers remain, or null. */
    private @Nullable String giveUp(Job job, Revision found, Topology target, boolean tookOver) {
        if (job.document().isUntouched() || job.tally().attempts() == 0) {
            return null;
        }
        if (!job.tally().hasTouchedServers() && !tookOver) {
            // Nothing was copied, whatever the fences say.
            makePlain(job, found);
            return null;
        }
        long last = found.next().isPresent() ? found.version() : Math.max(0, found.version() - 1);
        return abandon(job, found, found.thenCopying(target).withVersion(last));
    }

    /** Ends the move of another, and removes what the last move has left. Returns why leftovers remain, or null. */
    private @Nullable String clear(Job job, Revision found, Trust trust) {
        Revision now = found;
        for (int tries = 1; now.next().isPresent(); tries++) {
            try {
                return abandon(job, now, now);
            } catch (MoveException e) {
                now = job.document().read();
                if (tries == MOST_ATTEMPTS || !now.topology().equals(found.topology())) {
                    throw e;
                }
            }
        }
        Revision plain = now;
        return removal(job, () -> Leftovers.finishEarlier(job, plain, trust));
    }

    /** {@code last} is the last document of the move that is not plain. */
    private @Nullable String abandon(Job job, Revision found, Revision last) {
        makePlain(job, found);
        return removal(job, () -> waits.despiteOneStop(() -> Leftovers.removeCopies(job, last)));
    }

    private static void makePlain(Job job, Revision found) {
        if (found.state() != Revision.State.PLAIN) {
            job.tally().step(Step.CANCEL);
            job.document().publish(found.then(found.topology()));
        }
    }

    private static @Nullable String removal(Job job, Runnable work) {
        try {
            work.run();
            return null;
        } catch (RuntimeException e) {
            return leftBecause(job, e);
        }
    }

    private static String leftBecause(Job job, RuntimeException problem) {
        return (job.tally().keepsOriginals()
                        ? "the remaining originals are kept, because they may be the only copies: "
                        : "keys may be left at servers that do not own them: ")
                + asStop(problem).getMessage();
    }

    /** Even a fault of this program must not leave a hold behind. */
    private static MoveException asStop(RuntimeException problem) {
        return problem instanceof MoveException stop ? stop : new MoveException(problem.toString(), problem);
    }

    private Outcome end(Job job, End end, @Nullable String problem) {
        return job.tally().outcome(end, problem, source.current());
    }

    @Override
    public void close() {
        if (own != null) {
            own.close();
        }
    }
}
