package dev.clockwise.router.client;

import dev.clockwise.router.fleet.FleetLoop;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a client's next request may be sent before its earlier ones are answered. Confined to the client's
 * event loop.
 *
 * <p>A shared connection cannot be paused for one client, so the router must store or drop each reply. It can drop the
 * reply to a read, and repeat the read later, only while nothing but reads has followed. Such reads may therefore go
 * beyond the {@link InFlightWindow}, within the {@link ReadAheadBudget}. Any other request waits until the data that is
 * still due fits in the window.
 */
final class AdmissionControl {
    private static final int MAX_IN_FLIGHT = 4 * InFlightWindow.MAX_SIZE;
    private static final int MIN_RESERVATION_BYTES = 1 << 10;

    /**
     * A client may exceed {@link InFlightWindow#MAX_SIZE} only after it has received this many replies within
     * {@link #RATE_SAMPLE_NANOS}. A longer queue of slow commands could exceed the reply timeout.
     */
    private static final int RATE_SAMPLE_REPLIES = InFlightWindow.MAX_SIZE / 2;

    private static final long RATE_SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final FleetLoop loop;
    private final ReadAheadBudget readAhead;
    private final ReplyQueue replies;
    private final ClientMemory memory;
    private final InFlightWindow window = new InFlightWindow();

    /** The number of unanswered requests whose replies may have any size. */
    private int dataRequests;

    private long reservedBytes;

    /** Whether a pipelined read has been answered. Until then, replies are assumed to have the maximum size. */
    private boolean readSizesKnown;

    private boolean transactionSizesKnown;

    /** The class of the request that is waiting for admission, if any. */
    private @Nullable RequestClass waiting;

    /** Whether that request must wait until {@link #dataRequests} is 0. */
    private boolean awaitingAllData;

    private long replyCount;
    private long sampleStartNanos;
    private long previousSampleStartNanos;

    AdmissionControl(FleetLoop loop, ReadAheadBudget readAhead, ReplyQueue replies, ClientMemory memory) {
        this.loop = loop;
        this.readAhead = readAhead;
        this.replies = replies;
        this.memory = memory;
    }

    /** Admits a request, or returns false, in which case {@link #isWaiting} is true until it may be tried again. */
    boolean tryAdmit(PendingReply pending, RequestClass requestClass) {
        awaitingAllData = mayExceedMemory(requestClass);
        boolean fitsWindow = fitsWindow(requestClass);
        if (awaitingAllData || !(fitsWindow || mayReadAhead(requestClass))) {
            waiting = requestClass;
            return false;
        }
        pending.requestClass = requestClass;
        dataRequests += requestClass == RequestClass.SMALL_REPLY ? 0 : 1;
        if (!fitsWindow) {
            pending.readAheadBytes = expectedReplyBytes(requestClass);
            addReservedBytes(pending.readAheadBytes);
        }
        return true;
    }

    boolean isWaiting() {
        return waiting != null;
    }

    /** Returns whether a request would make the router keep too many replies whose size is large or unknown. */
    private boolean mayExceedMemory(RequestClass requestClass) {
        if (dataRequests == 0 || requestClass == RequestClass.REPEATABLE_READ) {
            return false;
        }
        return (replies.endsWithRead() && exceedsMemory(replies.size(), readSizesKnown))
                || (requestClass == RequestClass.DATA_TRANSACTION
                        && exceedsMemory(dataRequests + 1, transactionSizesKnown))
                || (requestClass == RequestClass.DATA_COMMAND
                        && window.peakReplyBytes() == 0
                        && replies.size() >= window.size());
    }

    private boolean exceedsMemory(int count, boolean sizesKnown) {
        long bytesPerReply =
                sizesKnown ? window.peakReplyBytes() : loop.memory().maxValueBytes();
        return 3 * bytesPerReply * count > loop.memory().totalLimit();
    }

    private boolean fitsWindow(RequestClass requestClass) {
        return replies.size() < InFlightWindow.MAX_SIZE
                && dataRequests + (requestClass == RequestClass.SMALL_REPLY ? 0 : 1) <= window.size()
                && (replies.size() == 0 || memory.bufferedReplyBytes() < InFlightWindow.BUDGET_BYTES);
    }

    private boolean mayReadAhead(RequestClass requestClass) {
        return (requestClass == RequestClass.REPEATABLE_READ
                        || (requestClass == RequestClass.SMALL_REPLY && dataRequests == 0))
                && (replies.size() < InFlightWindow.MAX_SIZE || (replies.size() < MAX_IN_FLIGHT && hasHighReplyRate()))
                && readAhead.hasRoom(reservedBytes + memory.bufferedReplyBytes(), expectedReplyBytes(requestClass));
    }

    private boolean hasHighReplyRate() {
        return replyCount > RATE_SAMPLE_REPLIES && loop.nanoTime() - previousSampleStartNanos < RATE_SAMPLE_NANOS;
    }

    private int expectedReplyBytes(RequestClass requestClass) {
        if (requestClass == RequestClass.SMALL_REPLY) {
            return MIN_RESERVATION_BYTES;
        }
        // The average starts high, and so limits a client whose few replies say little about the next ones.
        int observed = Math.max(window.peakReplyBytes(), (int) (window.averageReplyBytes() / 2));
        return Math.max(
                observed, Math.max(MIN_RESERVATION_BYTES, readSizesKnown ? 0 : readAhead.recentLargeReplyBytes()));
    }

    /** Records the size of a reply, before the reply leaves the queue. */
    void onReply(PendingReply pending, int bytes) {
        if (pending.requestClass != RequestClass.SMALL_REPLY) {
            window.onReply(bytes);
            readAhead.onReply(bytes);
            readSizesKnown |= pending.mayBePostponed();
            transactionSizesKnown |= pending.requestClass == RequestClass.DATA_TRANSACTION;
        }
        if (replyCount++ % RATE_SAMPLE_REPLIES == 0) {
            previousSampleStartNanos = sampleStartNanos;
            sampleStartNanos = loop.nanoTime();
        }
        release(pending);
    }

    /** Stops counting a request that was answered or dropped. This method is idempotent. */
    void release(PendingReply pending) {
        dataRequests -= pending.requestClass == RequestClass.SMALL_REPLY ? 0 : 1;
        addReservedBytes(-pending.readAheadBytes);
        pending.requestClass = RequestClass.SMALL_REPLY;
        pending.readAheadBytes = 0;
    }

    private void addReservedBytes(int delta) {
        reservedBytes += delta;
        readAhead.addReservedBytes(delta);
    }

    /** Ends the wait if the waiting request may now be admitted. */
    void onProgress() {
        if (waiting != null && (awaitingAllData ? dataRequests == 0 : fitsWindow(waiting) || mayReadAhead(waiting))) {
            waiting = null;
        }
    }

    @Override
    public String toString() {
        return "window=" + window.size() + ", dataRequests=" + dataRequests + ", readAheadBytes=" + reservedBytes
                + ", waiting=" + waiting;
    }
}
