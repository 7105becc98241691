package dev.clockwise.mover.move;

import dev.clockwise.mover.copy.CopyProgress;
import dev.clockwise.mover.copy.VerificationResult;
import dev.clockwise.topology.document.Revision;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the statistics for the {@link MoveOutcome}, and forwards events to the {@link MoveListener}. Confined to the
 * mover's thread.
 */
final class MoveStats {
    private final MoveListener listener;
    private final MoveWaiter waiter;
    private final long startNanos;
    private final List<String> notes = new ArrayList<>();
    private final LongestInterval longestHold = new LongestInterval();
    private final LongestInterval longestBigKeyPause = new LongestInterval();
    private long keys;
    private long bytes;
    private long removed;
    private long compared;
    private int attempts;
    private boolean serversModified;
    private boolean originalsKept;
    private @Nullable LossReport loss;
    private boolean needsForce;

    private final class LongestInterval {
        private Duration time = Duration.ZERO;
        private boolean running;
        private long startedAtNanos;

        void update(boolean active, long nowNanos) {
            if (!running) {
                startedAtNanos = nowNanos;
            } else if (waiter.elapsedSince(startedAtNanos).compareTo(time) > 0) {
                time = waiter.elapsedSince(startedAtNanos);
            }
            running = active;
        }
    }

    MoveStats(MoveListener listener, MoveWaiter waiter) {
        this.listener = listener;
        this.waiter = waiter;
        this.startNanos = waiter.nanoTime();
    }

    /** Reports the next step. Throws if the mover was stopped, unless the step is the cancellation. */
    void beginStep(Step step) {
        listener.onStep(step);
        if (step != Step.CANCEL) {
            waiter.failIfStopped();
        }
        if (step == Step.BEGIN) {
            attempts++;
            needsForce = false;
        }
        serversModified |= step == Step.CLEAN;
        originalsKept = false;
        loss = null;
    }

    int attempts() {
        return attempts;
    }

    /** Returns whether this mover has started to modify a server. */
    boolean hasModifiedServers() {
        return serversModified;
    }

    /**
     * Records that the original keys must be kept, because a new owner may have lost data. Starting another step clears
     * the flag.
     */
    void keepOriginals() {
        originalsKept = true;
    }

    /** Like {@link #keepOriginals()}, with the evidence. */
    void keepOriginals(LossReport report) {
        originalsKept = true;
        loss = report;
    }

    /** Records that a check which {@code --force} overrides has failed. */
    void suggestForce() {
        needsForce = true;
    }

    boolean keepsOriginals() {
        return originalsKept;
    }

    void onPublished(Revision revision, long sentAtNanos) {
        boolean holding = revision.state() == Revision.State.HOLDING;
        longestHold.update(holding, sentAtNanos);
        longestBigKeyPause.update(!revision.held().isEmpty() || (holding && longestBigKeyPause.running), sentAtNanos);
    }

    void recordCopyProgress(CopyProgress copied) {
        keys = copied.keys();
        bytes = copied.bytes();
        listener.onCopyProgress(copied);
    }

    void recordVerification(VerificationResult comparison) {
        compared = comparison.sampled();
    }

    void addRemoved(long count) {
        removed += count;
        listener.onRemoved(removed);
    }

    void reportNotice(String message) {
        if (!notes.contains(message)) {
            notes.add(message);
            listener.onNotice(message);
        }
    }

    MoveOutcome outcome(MoveOutcome.Status status, @Nullable String problem, Revision revision) {
        return new MoveOutcome(
                status,
                problem,
                problem != null && originalsKept,
                problem != null ? loss : null,
                problem != null && needsForce,
                revision,
                keys,
                bytes,
                removed,
                compared,
                longestHold.time,
                longestBigKeyPause.time,
                waiter.elapsedSince(startNanos),
                attempts,
                List.copyOf(notes));
    }
}
