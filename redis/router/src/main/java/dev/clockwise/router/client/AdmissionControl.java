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

    /** The number of replies with data after which a client no longer counts as new. */
    private static final int MIN_DATA_REPLIES = 8;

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
    private final TransactionWindow transactions;

    /** Counts all requests, and learns from all replies. */
    private final InFlightWindow window = new InFlightWindow();

    /** Like {@link #window}, but ignores requests with small replies. A request needs room in one of the two. */
    private final InFlightWindow dataWindow = new InFlightWindow();

    /** The number of unanswered requests whose replies may have any size. */
    private int dataRequests;

    private long reservedBytes;

    /** Whether a pipelined read has been answered. Until then, replies are assumed to have the maximum size. */
    private boolean readSizesKnown;

    private long dataReplyCount;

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
        this.transactions = new TransactionWindow(loop, unrepeatableBytesLimit());
    }

    /** Admits a request, or returns false, in which case {@link #isWaiting} is true until it may be tried again. */
    boolean tryAdmit(PendingReply pending, RequestClass requestClass) {
        awaitingAllData = mayExceedMemory(requestClass);
        boolean fitsWindow = fitsWindow(requestClass);
        if (awaitingAllData || !(fitsWindow || mayReadAhead(requestClass))) {
            waiting = requestClass;
            return false;
        }
        pending.awaitsData = requestClass.returnsData();
        dataRequests += pending.awaitsData ? 1 : 0;
        if (requestClass == RequestClass.DATA_TRANSACTION) {
            transactions.onSent(pending, dataRequests);
        }
        if (!fitsWindow) {
            pending.readAheadBytes = expectedReplyBytes(requestClass);
            addReservedBytes(pending.readAheadBytes);
        }
        return true;
    }

    boolean isWaiting() {
        return waiting != null;
    }

    /** Returns whether a request would keep the router from dropping replies that may not fit in memory. */
    private boolean mayExceedMemory(RequestClass requestClass) {
        if (dataRequests == 0 || requestClass == RequestClass.REPEATABLE_READ) {
            return false;
        }
        long bytesPerRead =
                readSizesKnown ? window.peakReplyBytes() : loop.memory().maxValueBytes();
        return replies.endsWithRead() && bytesPerRead * replies.size() > unrepeatableBytesLimit();
    }

    /** Returns the limit for the expected replies that the router cannot drop: half of the TOOLARGE threshold. */
    private long unrepeatableBytesLimit() {
        return loop.memory().totalLimit() / 3;
    }

    private boolean fitsWindow(RequestClass requestClass) {
        int dataCount = dataRequests + (requestClass.returnsData() ? 1 : 0);
        if (requestClass.isTransaction()
                && !(transactions.admits(requestClass, dataRequests) && fitsAtPeakSize(dataCount))) {
            return false;
        }
        return replies.size() < window.size() || fitsDataWindow(dataCount);
    }

    private boolean fitsDataWindow(int dataCount) {
        return replies.size() < InFlightWindow.MAX_SIZE
                && memory.bufferedReplyBytes() < InFlightWindow.BUDGET_BYTES
                && dataCount <= (dataReplyCount == 0 ? 1 : dataWindow.size())
                && fitsAtPeakSize(dataCount);
    }

    /** Returns whether this many replies would fit in memory if each had the largest recent size. */
    private boolean fitsAtPeakSize(long dataCount) {
        return dataCount <= 1
                || dataCount * Math.max(window.peakReplyBytes(), readAhead.recentPeakBytes())
                        <= unrepeatableBytesLimit();
    }

    private boolean mayReadAhead(RequestClass requestClass) {
        return (requestClass == RequestClass.REPEATABLE_READ || (!requestClass.returnsData() && dataRequests == 0))
                && (replies.size() < InFlightWindow.MAX_SIZE || (replies.size() < MAX_IN_FLIGHT && hasHighReplyRate()))
                && readAhead.hasRoom(reservedBytes + memory.bufferedReplyBytes(), expectedReplyBytes(requestClass));
    }

    private boolean hasHighReplyRate() {
        return replyCount > RATE_SAMPLE_REPLIES && loop.nanoTime() - previousSampleStartNanos < RATE_SAMPLE_NANOS;
    }

    private int expectedReplyBytes(RequestClass requestClass) {
        if (!requestClass.returnsData()) {
            return MIN_RESERVATION_BYTES;
        }
        // The average starts high, and so limits a client whose few replies say little about the next ones.
        int observed = Math.max(dataWindow.peakReplyBytes(), (int) (dataWindow.averageReplyBytes() / 2));
        int floor = readAhead.minReservationBytes(dataReplyCount < MIN_DATA_REPLIES);
        return Math.max(Math.max(observed, floor), MIN_RESERVATION_BYTES);
    }

    /** Records the size of a reply, before the reply leaves the queue. */
    void onReply(PendingReply pending, int bytes) {
        window.onReply(bytes);
        readAhead.onFrame(bytes);
        if (pending.awaitsData) {
            dataReplyCount++;
            dataWindow.onReply(bytes);
            transactions.onReply(pending);
            readSizesKnown |= pending.mayBePostponed();
        }
        if (replyCount++ % RATE_SAMPLE_REPLIES == 0) {
            previousSampleStartNanos = sampleStartNanos;
            sampleStartNanos = loop.nanoTime();
        }
        release(pending);
    }

    /** Stops counting a request that was answered or dropped. This method is idempotent. */
    void release(PendingReply pending) {
        dataRequests -= pending.awaitsData ? 1 : 0;
        addReservedBytes(-pending.readAheadBytes);
        pending.awaitsData = false;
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
