package dev.clockwise.mover.move;

import dev.clockwise.Topology;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.audit.StrayKeyRemoval;
import dev.clockwise.mover.move.LeftoverRemover.DeletionScope;
import dev.clockwise.mover.move.MoveOutcome.Status;
import dev.clockwise.mover.preflight.ClusterChecks;
import dev.clockwise.mover.preflight.DatabaseChecks;
import dev.clockwise.mover.preflight.PreflightFinding;
import dev.clockwise.router.internal.node.Environment;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.router.internal.transport.EventLoops;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reshards a fleet online: changes its topology and moves the affected keys. A mover may be killed at any point, and
 * the next one starts over. Methods block the calling thread and must not run concurrently; only {@link #stop} is
 * thread-safe.
 */
public final class Mover implements AutoCloseable {

    private final TopologySource source;
    private final MoveOptions options;
    private final Environment environment;
    private final MoveWaiter waiter;

    /**
     * The revision at the time this mover was created. A cancel applies only to the move that was in progress at that
     * time.
     */
    private final Revision initialRevision;

    private @Nullable EventLoops ownedLoops;

    /** Creates a mover in an environment that the caller must close. */
    public Mover(TopologySource source, MoveOptions options, Environment environment, ThreadBlocker blocker) {
        this.source = source;
        this.options = options;
        this.environment = environment;
        this.waiter = new MoveWaiter(environment, blocker);
        this.initialRevision = source.current();
    }

    /** Creates a mover with its own event loop. The caller remains responsible for closing the source. */
    public static Mover open(TopologySource source, MoveOptions options) {
        EventLoops loops = EventLoops.start("clockwise-mover", 1);
        Mover mover = new Mover(source, options, loops, CompletableFuture::join);
        mover.ownedLoops = loops;
        return mover;
    }

    /**
     * Moves the keys and deletes them from their old servers, taking over any move in progress. If {@code after} is
     * already the current topology, only finishes the cleanup. If {@code after} {@linkplain ClusterReference refers to} an empty Redis Cluster, all keys move into it and the originals stay. A replicated fleet gets the replication factor of
     * {@code after}. A new database count is applied first, and stays even if the rest fails.
     *
     * @param before the expected current topology
     * @throws IllegalArgumentException if a node has no Redis address
     */
    public MoveOutcome move(Topology before, Topology after) {
        return move(before, after, false);
    }

    /**
     * Like {@link #move}, but also enables replication if {@code after} has more than one replica. The topologies may
     * be equal.
     */
    public MoveOutcome replicate(Topology before, Topology after) {
        return move(before, after, true);
    }

    private MoveOutcome move(Topology before, Topology after, boolean enableReplication) {
        Topology withNewCount = before.withDatabases(after.databases());
        if (withNewCount.equals(before)
                || withNewCount.equalsIgnoringEpoch(after)
                || source.current().topology().equalsIgnoringEpoch(after)) {
            return moveInOneStep(before, after, enableReplication);
        }
        MoveOutcome first = moveInOneStep(before, withNewCount, false);
        if (first.status() != Status.MOVED) {
            return first;
        }
        options.listener()
                .onNotice("the topology now has \"databases: " + after.databases()
                        + "\", and keeps that if the move is cancelled or reversed");
        return moveInOneStep(withNewCount, after, enableReplication);
    }

    /** Changes either the database count or the rest of the topology. */
    private MoveOutcome moveInOneStep(Topology before, Topology after, boolean enableReplication) {
        MovingKeys owners = MovingKeys.of(before, after);
        return run(job -> {
            Revision current = job.publisher().read();
            if (!enableReplication && current.storedReplicas() == 1) {
                StrayKeyRemoval.requireNoClientReplicas(current.topology());
                StrayKeyRemoval.requireNoClientReplicas(after);
            }
            MovingKeys moving = owners.withCopies(current.storedReplicas(), after.replicas());
            if (current.topology().equalsIgnoringEpoch(after) && current.storedReplicas() == after.replicas()) {
                return outcome(
                        job, Status.MOVED, Cleanup.abortAndCleanUp(job, current, DeletionScope.of(before, after)));
            }
            if (!current.topology().equalsIgnoringEpoch(before)) {
                return outcome(
                        job,
                        Status.FAILED,
                        job.publisher().describeChange(current) + ": plan the move again; nothing was changed");
            }
            Optional<PreflightFinding> unsupported =
                    ClusterChecks.checkDirection(current, after).or(() -> DatabaseChecks.checkBackend(current, after));
            if (unsupported.isPresent()) {
                return outcome(job, Status.FAILED, unsupported.get().text() + "; nothing was changed");
            }
            if (current.next().filter(next -> next.equalsIgnoringEpoch(after)).isEmpty()) {
                Cleanup.abortAndCleanUp(job, current, DeletionScope.of(before, after))
                        .problem()
                        .ifPresent(error -> job.stats().reportNotice("cleanup of the previous move: " + error));
            }
            if (after.databases() != before.databases() && job.stats().keepsOriginals()) {
                // The cleanup can be resumed only until the topology changes.
                return outcome(
                        job,
                        Status.FAILED,
                        "the previous move has kept its originals: resolve that before you change the database count; nothing was changed");
            }
            if (after.databases() > before.databases()) {
                Revision stable = job.publisher().hasPublishedNothing()
                        ? current
                        : job.publisher().lastPublished();
                job.publisher().publish(stable.then(after));
                return outcome(job, Status.MOVED, Cleanup.Result.COMPLETE);
            }
            MoveOutcome outcome = finish(job, new MoveRetryLoop(job, moving).run());
            // The cutover record is stored with the replication state, and an unfinished cleanup still needs it.
            boolean needsRecord =
                    outcome.status() == Status.MOVED && outcome.problem() != null && after.replicas() == 1;
            if (moving.isReplicated() && outcome.status() != Status.OVERTAKEN && !needsRecord) {
                Cleanup.tryRemoval(job, () -> ReplicatedMove.deleteReplicationState(job, moving))
                        .problem()
                        .ifPresent(job.stats()::reportNotice);
            }
            return outcome;
        });
    }

    /**
     * Estimates what {@link #recover} would lose, without changing any key or publishing anything.
     *
     * @throws IllegalStateException if the topology is not replicated, or a node is unreachable
     */
    public RecoveryLoss assessLoss() {
        try {
            return new Recovery(MoveJob.of(source, environment, options, waiter)).assessLoss();
        } catch (MoveException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    /**
     * Brings all nodes back in sync after more nodes have lost data than replication tolerates. Each key is restored
     * from the server that was in sync most recently. Fails if that would lose more than {@code accepted}.
     */
    public MoveOutcome recover(RecoveryLoss accepted) {
        MoveJob job = MoveJob.of(source, environment, options, waiter);
        try {
            new Recovery(job).run(accepted);
            return outcome(job, Status.MOVED, Cleanup.Result.COMPLETE);
        } catch (MoveException e) {
            return outcome(job, Status.FAILED, String.valueOf(e.getMessage()));
        }
    }

    /** Cancels the move in progress and deletes its copies. If there is none, finishes the last move's cleanup. */
    public MoveOutcome cancel() {
        return cancel(false);
    }

    private MoveOutcome cancel(boolean forced) {
        return run(job -> {
            Revision current = job.publisher().read();
            if (initialRevision.next().isPresent()
                    && !current.topology().equalsIgnoringEpoch(initialRevision.topology())) {
                return outcome(
                        job,
                        Status.OVERTAKEN,
                        job.publisher().describeChange(current) + ", so the new owners serve and nothing was cancelled"
                                + (ClusterReference.isCluster(current.topology())
                                        ? ""
                                        : ": to go back, use --reverse"));
            }
            List<Topology> named = List.of(current.topology(), current.next().orElse(current.topology()));
            return outcome(
                    job, Status.CANCELLED, Cleanup.abortAndCleanUp(job, current, new DeletionScope(named, forced)));
        });
    }

    /** Like {@link #cancel()}, but also deletes on servers outside the fleet, and after a new owner has lost keys. */
    public MoveOutcome cancelByForce() {
        return cancel(true);
    }

    /**
     * Requests that the move be canceled and its copies deleted, without blocking. A second call also stops that
     * cleanup. After the cutover, this only stops the deletion of the originals.
     */
    public void stop() {
        waiter.stop();
    }

    private MoveOutcome run(Function<MoveJob, MoveOutcome> work) {
        MoveJob job = MoveJob.of(source, environment, options, waiter);
        try {
            return work.apply(job);
        } catch (MoveException e) {
            String state = job.publisher().isCutoverInDoubt()
                    ? "it is unknown whether the cutover has happened: run the move again; no key is lost"
                            + " either way"
                    : job.publisher().hasPublishedNothing()
                            ? "nothing was changed"
                            : "the old owners serve: run the move again, or cancel it";
            return outcome(job, Status.FAILED, e.getMessage() + "; " + state);
        }
    }

    private MoveOutcome finish(MoveJob job, MoveRetryLoop.Result result) {
        if (result instanceof MoveRetryLoop.Switched switched) {
            Runnable removal =
                    () -> LeftoverRemover.removeOriginals(job, job.publisher().holdRevision(), switched.originals());
            return outcome(job, Status.MOVED, Cleanup.tryRemoval(job, removal));
        } else if (result instanceof MoveRetryLoop.SwitchedWithFault switched) {
            return outcome(job, Status.MOVED, Cleanup.describeLeftovers(job, switched.fault()));
        } else if (result instanceof MoveRetryLoop.Cancelled cancelled) {
            return outcome(job, Status.CANCELLED, cancelled.cleanup());
        } else if (result instanceof MoveRetryLoop.Superseded superseded) {
            return outcome(job, Status.OVERTAKEN, superseded.reason());
        }
        return outcome(
                job,
                Status.FAILED,
                ((MoveRetryLoop.Failed) result).failure().getMessage() + "; no key has changed its owner");
    }

    private MoveOutcome outcome(MoveJob job, Status status, Cleanup.Result cleanup) {
        return job.stats().outcome(status, cleanup.problem().orElse(null), source.current());
    }

    private MoveOutcome outcome(MoveJob job, Status status, String error) {
        return job.stats().outcome(status, error, source.current());
    }

    @Override
    public void close() {
        if (ownedLoops != null) {
            ownedLoops.close();
        }
    }
}
