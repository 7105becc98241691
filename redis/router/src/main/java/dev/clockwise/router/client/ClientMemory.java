package dev.clockwise.router.client;

import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.io.MemoryBudget;
import java.util.function.LongSupplier;

/**
 * Tracks the memory that the router uses for one client, and enforces its limit. Confined to the client's event loop.
 */
public final class ClientMemory {

    /** The unread replies that a client may have however little memory is left. */
    private static final int MIN_UNREAD_LIMIT_BYTES = 256 << 10;

    private final MemoryBudget budget;
    private final MemoryBudget.Account account;
    private final ReplySink sink;
    private final LongSupplier requestBytes;
    /** The size of the replies that are waiting for earlier replies or for their remaining parts. */
    private long bufferedReplyBytes;
    /**
     * The size of the pending Pub/Sub messages that are shared with other clients and charged to a separate account.
     */
    private long sharedBytes;
    /** Whether {@link #update} will run again once the pending output is written. */
    private boolean updateScheduled;

    ClientMemory(FleetLoop loop, ReplySink sink, LongSupplier requestBytes, Runnable evict) {
        this.budget = loop.memory();
        this.account = budget.openAccount(loop.eventLoop(), evict);
        this.sink = sink;
        this.requestBytes = requestBytes;
    }

    /** Updates the account with the client's current usage. */
    public void update() {
        account.setUsage(heldBytes());
        if (!updateScheduled && sink.pendingBytes() >= MemoryBudget.GRANULARITY_BYTES) {
            updateScheduled = true;
            sink.whenWritten(() -> {
                updateScheduled = false;
                update();
            });
        }
    }

    /** Returns the approximate size of the client's buffered requests and unwritten replies. */
    public long heldBytes() {
        return requestBytes.getAsLong() + bufferedReplyBytes + Math.max(0, sink.pendingBytes() - sharedBytes);
    }

    /** Tries to reserve additional bytes until the next {@link #update}. */
    boolean tryReserve(long bytes) {
        return account.trySetUsage(heldBytes() + bytes);
    }

    /** Tries to reserve memory for a reply. */
    boolean tryReserveReply(long bytes) {
        return bytes < MemoryBudget.GRANULARITY_BYTES || (bytes <= budget.maxReplyBytes() && tryReserve(bytes));
    }

    /** Returns the size of the replies that have arrived, and that the client's socket has not accepted yet. */
    long unreadBytes() {
        return bufferedReplyBytes + sink.pendingBytes();
    }

    /** Returns half of the router's spare memory, which leaves room for any number of clients. */
    long unreadLimit() {
        return Math.min(budget.spareBytes(), sink.maxPendingBytes()) / 2;
    }

    /** Returns whether this many more bytes would put the unread replies over their limit. */
    boolean exceedsUnreadLimit(long moreBytes) {
        long bytes = unreadBytes() + moreBytes;
        return bytes > MIN_UNREAD_LIMIT_BYTES && bytes > unreadLimit();
    }

    void addBufferedReplyBytes(long delta) {
        bufferedReplyBytes += delta;
    }

    public void addSharedBytes(long delta) {
        sharedBytes += delta;
    }

    /** Returns the size of the pending Pub/Sub messages that are shared with other clients. */
    public long sharedBytes() {
        return sharedBytes;
    }
}
