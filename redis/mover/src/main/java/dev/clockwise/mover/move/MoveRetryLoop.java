package dev.clockwise.mover.move;

import dev.clockwise.Topology;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.server.Participants;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Retries a move until it succeeds, is canceled, is superseded by another change, or has failed too often. Single-use.
 */
final class MoveRetryLoop {
    private static final int MAX_ATTEMPTS = 5;

    sealed interface Result {}

    /** The cutover succeeded. The original keys still have to be deleted. */
    record Switched(KnownKeys originals) implements Result {}

    /** The cutover succeeded, but a later step failed. */
    record SwitchedWithFault(RuntimeException fault) implements Result {}

    record Cancelled(Cleanup.Result cleanup) implements Result {}

    /** Another process has changed the topology. */
    record Superseded(String reason) implements Result {}

    /** The move failed, and the old owners keep their keys. */
    record Failed(MoveException failure) implements Result {}

    private final MoveJob job;
    private final MovingKeys moving;
    private final Topology before;
    private final Topology after;
    /** Whether another move was in progress when this one started. */
    private boolean tookOver;
    /** The latest failure, or the first one that is not retryable. */
    private @Nullable MoveException failure;

    MoveRetryLoop(MoveJob job, MovingKeys moving) {
        this.job = job;
        this.moving = moving;
        this.before = moving.before().topology();
        this.after = moving.after().topology();
    }

    /** Runs the move. Each round rereads the topology document; a failed attempt to abort the move is retried too. */
    Result run() {
        long lastVersion = -1;
        for (int round = 0; ; round++) {
            Revision current = job.publisher().read();
            // Back off here, because the last round failed before its first publish, which is where an attempt normally
            // backs off.
            if (current.version() == lastVersion) {
                job.waiter().backOff(round);
                current = job.publisher().read();
            }
            lastVersion = current.version();
            tookOver |= round == 0 && current.next().isPresent();
            try {
                return runRound(current, round >= MAX_ATTEMPTS);
            } catch (RuntimeException e) {
                job.publisher().pauseLimit().reset();
                if (job.publisher().isCutoverConfirmed()) {
                    return new SwitchedWithFault(e);
                }
                if (failure == null || failure.isRetryable()) {
                    failure = MoveException.of(e);
                }
                if (round == 2 * MAX_ATTEMPTS) {
                    throw failure;
                }
            }
        }
    }

    private Result runRound(Revision current, boolean attemptsExhausted) {
        MoveException lastFailure = failure;
        if (job.publisher().hasCutOver(current)) {
            return new Switched(KnownKeys.NONE);
        }
        if (job.publisher().isSuperseded(current) || !hasOriginalOwners(current)) {
            return onExternalChange(current);
        }
        if (job.waiter().isStopped()) {
            return new Cancelled(abortOwnMove(current));
        }
        if (lastFailure != null && (!lastFailure.isRetryable() || attemptsExhausted)) {
            abortOwnMove(current).problem().ifPresent(job.stats()::reportNotice);
            if (lastFailure.isRetryable()) {
                job.stats()
                        .reportNotice(
                                "giving up after " + MAX_ATTEMPTS + " attempts: remove the cause, and move again");
            }
            return new Failed(lastFailure);
        }
        if (lastFailure != null) {
            job.stats().reportNotice("restarting the copy: " + lastFailure.getMessage());
        }
        if (after.databases() < before.databases()) {
            DatabaseReduction.runAttempt(job, current, after);
            return new Switched(KnownKeys.NONE);
        }
        if (moving.isReplicated()) {
            ReplicatedMove.runAttempt(job, current, moving);
            return new Switched(KnownKeys.NONE);
        }
        return new Switched(Move.runAttempt(job, current, moving));
    }

    private boolean hasOriginalOwners(Revision current) {
        return current.topology().equalsIgnoringEpoch(before)
                && current.storedReplicas() == moving.reversed().copiesAfter();
    }

    private Result onExternalChange(Revision current) {
        String changed = job.publisher().describeChange(current);
        if (current.next().isPresent() || !hasOriginalOwners(current)) {
            return new Superseded(changed + ", so this move has ended; no key is lost" + leftoverCopiesHint(current));
        }
        job.stats().reportNotice(changed + ", which cancels the move");
        return new Cancelled(abortOwnMove(current));
    }

    /**
     * Returns advice on removing this move's copies, unless the other change is a move to the same topology, which
     * replaces them.
     */
    private String leftoverCopiesHint(Revision current) {
        if (!job.stats().hasModifiedServers()
                || current.next().orElse(current.topology()).equalsIgnoringEpoch(after)) {
            return "";
        }
        if (ClusterReference.isCluster(after)) {
            return ", but its copies may remain in the cluster";
        }
        List<String> targets = Participants.of(moving).targets().stream()
                .map(NodeClientFactory::hostAndPort)
                .toList();
        return ", but its copies may remain at " + Formatting.list(targets, 5)
                + ": when the other change is done, run clockwise audit --remove, and empty a server that is not in the topology";
    }

    /** Aborts this mover's move, and deletes its copies. */
    private Cleanup.Result abortOwnMove(Revision current) {
        if (job.publisher().hasPublishedNothing() || job.stats().attempts() == 0) {
            return Cleanup.Result.COMPLETE;
        }
        if (!job.stats().hasModifiedServers() && !tookOver) {
            // Nothing was copied, so there is nothing to clean up.
            Cleanup.publishAbort(job, current);
            return Cleanup.Result.COMPLETE;
        }
        long last = current.next().isPresent() ? current.version() : Math.max(0, current.version() - 1);
        Revision copying = moving.isReplicated() ? job.publisher().lastPublished() : current.thenCopying(after);
        Cleanup.publishAbort(job, current);
        return Cleanup.removeCopies(job, copying.withVersion(last));
    }
}
