package dev.clockwise.router.client;

import dev.clockwise.router.connection.Call;
import dev.clockwise.router.io.MemoryBudget;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a node connection must stop reading, because its next reply can be neither dropped nor buffered for
 * this client. The server then buffers the remaining replies, and the connection's other clients wait too.
 *
 * <p>Delays cannot deadlock. A connection is delayed only for its oldest call, and a client's oldest call waits only
 * for the client's socket. The oldest call of the event loop therefore never waits for another call. Confined to that
 * event loop.
 */
final class ReplyBackpressure {

    private static final Logger LOG = LoggerFactory.getLogger(ClientSession.class);

    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(1);

    /** How long a client that neither reads nor sends may keep memory that others are short of. */
    private static final Duration MAX_IDLE_TIME = Duration.ofSeconds(10);

    /** The total time for which the commands of one window may delay node connections. */
    private static final Duration MAX_DELAY = Duration.ofSeconds(30);

    /** A delayed connection asks far more often than this, so a longer gap was not spent in a read delay. */
    private static final Duration MAX_POLL_GAP = Duration.ofMillis(100);

    private final ClientSession session;

    /** The client's calls in the order in which they were sent. Completed calls are removed from the front. */
    private final ArrayDeque<Call> calls = new ArrayDeque<>(1);

    private long writtenBytes = Long.MIN_VALUE;
    private long lastProgressNanos;
    private long lastInputNanos;
    private long lastPollNanos;
    private long delayedNanos;
    private boolean active;

    ReplyBackpressure(ClientSession session) {
        this.session = session;
    }

    void onSent(Call call) {
        calls.add(call);
    }

    /** Called after replies have been completed or dropped. */
    void onRepliesCompleted() {
        removeCompletedCalls();
        if (active && session.inFlight() == 0) {
            if (delayedNanos > STALL_TIMEOUT.toNanos() / 2) {
                LOG.warn(
                        "the replies to client {} at {} did not fit in memory, and delayed other clients for {} ms:"
                                + " use shorter pipelines, or raise -Xmx",
                        session.id(),
                        session.sink().remoteAddress(),
                        TimeUnit.NANOSECONDS.toMillis(delayedNanos));
            }
            active = false;
            delayedNanos = 0;
        }
    }

    private void removeCompletedCalls() {
        while (!calls.isEmpty() && (calls.getFirst().isDone() || session.inFlight() == 0)) {
            calls.remove();
        }
    }

    /** Counts input as progress during a read delay, because some clients send a whole pipeline before they read. */
    void onInput() {
        if (!session.sink().isWritable()) {
            lastInputNanos = session.loop().nanoTime();
        }
        if (active && !isStalled()) {
            lastProgressNanos = session.loop().nanoTime();
        }
    }

    /** Disconnects a client that has neither read nor sent for {@link #MAX_IDLE_TIME}, if it uses more than is spare. */
    void evictIfIdle() {
        MemoryBudget budget = session.loop().memory();
        long cutoffNanos = session.loop().nanoTime() - MAX_IDLE_TIME.toNanos();
        if (isStalled()
                && lastProgressNanos - cutoffNanos < 0
                && lastInputNanos - cutoffNanos < 0
                && session.memory().heldBytes() > Math.max(budget.spareBytes(), budget.backlogLimit())) {
            session.evict("has read no replies for " + MAX_IDLE_TIME.toSeconds() + " s");
        }
    }

    /** Returns whether the commands in flight have delayed a connection. */
    boolean isActive() {
        return active;
    }

    /** Returns whether the client's socket has accepted no output for {@link #STALL_TIMEOUT}. Must be polled. */
    boolean isStalled() {
        long nowNanos = session.loop().nanoTime();
        long previous = writtenBytes;
        writtenBytes =
                session.sink().isWritable() ? Long.MIN_VALUE : session.sink().writtenBytes();
        if (session.sink().isWritable() || writtenBytes > previous) {
            lastProgressNanos = nowNanos;
        }
        return nowNanos - lastProgressNanos >= STALL_TIMEOUT.toNanos();
    }

    /**
     * Returns whether the reply to a call must stay in the node's socket for now. A client that has stalled or exceeded
     * {@link #MAX_DELAY} delays no reply, and is disconnected once its replies alone use up the spare memory.
     */
    boolean mustDelay(Call call, long incomingBytes) {
        session.memory().update();
        removeCompletedCalls();
        long spareBytes = session.loop().memory().spareBytes();
        if (session.memory().unreadBytes() + incomingBytes <= spareBytes
                || (session.sink().isWritable() && (calls.peek() == call || !calls.contains(call)))) {
            return false;
        }
        boolean stalled = isStalled();
        if (stalled || delayedNanos > MAX_DELAY.toNanos()) {
            if (session.memory().unreadBytes() + incomingBytes
                    > session.loop().memory().maxSpareBytes()) {
                session.evict(
                        stalled
                                ? "has read no replies for " + STALL_TIMEOUT.toSeconds() + " s"
                                : "has delayed other clients for " + MAX_DELAY.toSeconds() + " s");
            }
            return false;
        }
        long nowNanos = session.loop().nanoTime();
        if (!active) {
            active = true;
            session.suspendUntilReplied();
            session.resume(); // reads the rest of the client's pipeline
        } else if (nowNanos - lastPollNanos < MAX_POLL_GAP.toNanos()) {
            delayedNanos += nowNanos - lastPollNanos;
        }
        lastPollNanos = nowNanos;
        return true;
    }
}
