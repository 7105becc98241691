package dev.clockwise.router.client;

import dev.clockwise.router.connection.NodeConnection;
import dev.clockwise.router.fleet.FleetLoop;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Backpressure for one client. Requests are paused while {@link AdmissionControl} rejects the next one, the client's
 * socket or a node connection is not writable, or the client exceeds its rate limit. Confined to the client's event loop.
 */
final class FlowControl {
    private static final long STALL_TIMEOUT_NANOS = 1_000_000_000;

    private final FleetLoop loop;
    private final ReplySink sink;
    private final ReplyQueue replies;
    private final Runnable onResume;
    private final AdmissionControl admission;
    private final @Nullable ClientRateLimiter rateLimiter;
    /** When the client's socket last became writable. */
    private long resumedAtNanos;

    private boolean stallCheckScheduled;
    private boolean stalled;
    private boolean rateLimited;
    private boolean nodeUnwritable;
    /** Whether the next request must wait until all earlier ones have their replies. */
    private boolean awaitingReplies;

    /**
     * Creates flow control for a client. A {@code maxRequestsPerSecond} of 0 means no limit. {@code onResume} runs when
     * a pause ends.
     */
    FlowControl(
            FleetLoop loop,
            ReplySink sink,
            ReplyQueue replies,
            AdmissionControl admission,
            int maxRequestsPerSecond,
            Runnable onResume) {
        this.loop = loop;
        this.sink = sink;
        this.replies = replies;
        this.admission = admission;
        this.onResume = onResume;
        this.rateLimiter =
                maxRequestsPerSecond == 0 ? null : new ClientRateLimiter(maxRequestsPerSecond, loop.nanoTime());
    }

    boolean isPaused() {
        return rateLimited || awaitingReplies || nodeUnwritable || admission.isWaiting() || !sink.isWritable();
    }

    /**
     * Returns whether the client has not read any replies for a second. Some clients send a whole pipeline before
     * reading, so the router must keep reading their requests to avoid a deadlock.
     */
    boolean isStalled() {
        return stalled;
    }

    /** Charges a request to the rate limit, and returns whether the client is now paused. */
    boolean onRequestServed() {
        long pauseNanos = rateLimiter == null ? 0 : rateLimiter.acquire(loop.nanoTime());
        if (pauseNanos > 0) {
            rateLimited = true;
            loop.schedule(pauseNanos, () -> {
                rateLimited = false;
                onResume.run();
            });
        }
        return pauseNanos > 0;
    }

    void onSent(NodeConnection connection) {
        if (!nodeUnwritable && !connection.isWritable()) {
            nodeUnwritable = true;
            connection.whenWritable(() -> {
                nodeUnwritable = false;
                loop.eventLoop().execute(onResume);
            });
        }
    }

    /** Called after replies have been completed or dropped. */
    void onProgress() {
        admission.onProgress();
        awaitingReplies &= replies.size() > 0;
    }

    void pauseUntilReplied() {
        awaitingReplies = replies.size() > 0;
    }

    /** Starts the stall timer when the client's socket stops being writable. */
    void onUnwritable(BooleanSupplier isClosed) {
        if (stalled || stallCheckScheduled) {
            return;
        }
        stallCheckScheduled = true;
        long before = resumedAtNanos;
        loop.schedule(STALL_TIMEOUT_NANOS, () -> {
            stallCheckScheduled = false;
            if (!isClosed.getAsBoolean() && !sink.isWritable()) {
                stalled = resumedAtNanos == before;
                onUnwritable(isClosed);
                onResume.run();
            }
        });
    }

    /** Called when the client's socket is writable again. */
    void resume() {
        stalled = false;
        resumedAtNanos = loop.nanoTime();
        onResume.run();
    }

    @Override
    public String toString() {
        return admission + ", awaitingReplies=" + awaitingReplies + ", nodeUnwritable=" + nodeUnwritable
                + ", rateLimited=" + rateLimited + ", writable=" + sink.isWritable();
    }
}
