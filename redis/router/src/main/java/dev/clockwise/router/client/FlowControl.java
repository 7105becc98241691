package dev.clockwise.router.client;

import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.node.NodeConnection;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Backpressure for one client. No request is served while its {@link Window} is full, while it does not take its replies,
 * while a node does not take its requests, or while it is above its rate. Used in the client's event loop.
 */
final class FlowControl {
    private static final long STALL_NANOS = 1_000_000_000;

    private final FleetLoop loop;
    private final ReplySink sink;
    private final ReplyQueue replies;
    private final Runnable serve;
    private final Window window = new Window();
    private final @Nullable RateLimiter rate;
    /** Whether a read in a pipeline was answered. Before that, its replies may have any size. */
    private boolean sizesKnown;
    /** When it last began to take replies again, in nanoseconds. */
    private long resumedAt;

    private boolean watchingStall;
    private boolean stalled;
    private boolean resting;
    private boolean nodeIsFull;
    /** Whether the next request must wait until all earlier ones have their replies. */
    private boolean barrier;

    /** {@code rate} is the most requests a second, or 0 for any number. {@code serve} runs when serving may go on. */
    FlowControl(FleetLoop loop, ReplySink sink, ReplyQueue replies, int rate, Runnable serve) {
        this.loop = loop;
        this.sink = sink;
        this.replies = replies;
        this.serve = serve;
        this.rate = rate == 0 ? null : new RateLimiter(rate, loop.nanoTime());
    }

    boolean isFull() {
        return resting || barrier || nodeIsFull || replies.size() >= window.size() || !sink.isWritable();
    }

    /** Some clients send everything before they read. So reading goes on when one has taken no replies for a second. */
    boolean isStalled() {
        return stalled;
    }

    /** A request was served. Returns whether the client must rest for its rate now. */
    boolean served() {
        long nanos = rate == null ? 0 : rate.spend(loop.nanoTime());
        if (nanos > 0) {
            resting = true;
            loop.after(nanos, () -> {
                resting = false;
                serve.run();
            });
        }
        return nanos > 0;
    }

    void sent(NodeConnection connection) {
        if (!nodeIsFull && !connection.isWritable()) {
            nodeIsFull = true;
            connection.whenWritable(() -> {
                nodeIsFull = false;
                loop.loop().execute(serve);
            });
        }
    }

    void replied(int bytes, boolean pipelinedRead) {
        window.replied(bytes);
        sizesKnown |= pipelinedRead;
        barrier &= replies.size() > 0;
    }

    void awaitReplies() {
        barrier = replies.size() > 0;
    }

    boolean expectsLargeReplies() {
        long each = sizesKnown ? window.largest() : loop.memory().largestValue();
        return replies.endsWithRead()
                && 3 * each * replies.size() > loop.memory().bound();
    }

    /** The client has stopped taking replies. */
    void paused(BooleanSupplier isClosed) {
        if (stalled || watchingStall) {
            return;
        }
        watchingStall = true;
        long before = resumedAt;
        loop.after(STALL_NANOS, () -> {
            watchingStall = false;
            if (!isClosed.getAsBoolean() && !sink.isWritable()) {
                stalled = resumedAt == before;
                paused(isClosed);
                serve.run();
            }
        });
    }

    /** The client takes replies again. */
    void resume() {
        stalled = false;
        resumedAt = loop.nanoTime();
        serve.run();
    }
}
