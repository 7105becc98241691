package dev.clockwise.router.client;

import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.io.MemoryBudget;
import dev.clockwise.wire.resp.ReadBuffers;
import java.util.function.LongSupplier;

/**
 * Tracks the memory that the router uses for one client, and enforces its limit. Confined to the client's event loop.
 */
public final class ClientMemory {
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

    /**
     * Like {@link #tryReserveReply}, but also requires enough free memory for one more reply. Without that headroom,
     * the next reply could cause the client to be disconnected.
     */
    boolean tryReserveReplyWithHeadroom(int bytes) {
        return bytes < MemoryBudget.GRANULARITY_BYTES
                || (heldBytes() + bytes + ReadBuffers.MAX_READ_BYTES <= budget.totalLimit() - budget.maxReplyBytes()
                        && tryReserveReply(bytes));
    }

    /** Returns whether another reply of this size would put the client's unread replies over the backlog limit. */
    boolean exceedsBacklog(int bytes, boolean readAhead) {
        return bytes >= MemoryBudget.GRANULARITY_BYTES
                && bufferedReplyBytes + sink.pendingBytes() + bytes
                        > (readAhead && !budget.hasSpareCapacity()
                                ? InFlightWindow.BUDGET_BYTES
                                : budget.backlogLimit());
    }

    long bufferedReplyBytes() {
        return bufferedReplyBytes;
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
