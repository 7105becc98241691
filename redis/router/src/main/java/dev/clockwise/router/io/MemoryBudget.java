package dev.clockwise.router.io;

import dev.clockwise.router.error.ErrorPrefix;
import dev.clockwise.router.error.RouterError;
import io.netty.util.concurrent.EventExecutor;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Limits the total memory that the router buffers for clients. Each client and connection has an {@link Account}. When
 * the total exceeds the limit, accounts above their fair share are evicted. Thread-safe.
 */
public final class MemoryBudget {

    /**
     * The process-wide budget. The heap size is rounded up, because the serial collector reports -Xmx minus a survivor
     * space.
     */
    public static final MemoryBudget PROCESS =
            new MemoryBudget((((Runtime.getRuntime().maxMemory() - 1) >> 21) + 1) << 21);

    /** No limit, for an embedded router whose only client is the application itself. */
    public static final MemoryBudget UNBOUNDED = new MemoryBudget(Long.MAX_VALUE);

    /** Usage is rounded down to this granularity, so that small commands touch no shared state. */
    public static final int GRANULARITY_BYTES = 4 << 10;

    /** The allowance for everything in a request other than its largest value. */
    private static final int FRAMING_BYTES = 64 << 10;

    private final long heapEighth;
    private final long totalLimit;

    /** The limit for one account: enough for the largest value, one copy of it, and some overhead. */
    private final long accountLimit;

    private final AtomicLong total = new AtomicLong();

    /** The part of the total that cannot be evicted. */
    private final AtomicLong unevictable = new AtomicLong();

    /** Orders accounts by when they last made progress. */
    private final AtomicLong logicalClock = new AtomicLong();

    private final Set<Account> evictableAccounts = ConcurrentHashMap.newKeySet();

    /** Accounts selected for eviction, which happens on their own event loops. */
    private final Set<Account> pendingEvictions = ConcurrentHashMap.newKeySet();

    /** Creates a budget of three eighths of the given heap size. The rest is left for copies and allocator overhead. */
    public MemoryBudget(long heapBytes) {
        heapEighth = heapBytes / 8;
        totalLimit = 3 * heapEighth;
        accountLimit = totalLimit / 4 * 3;
    }

    /** Returns the limit for all accounts together, in bytes. */
    public long totalLimit() {
        return totalLimit;
    }

    /** Returns the limit for one account, in bytes. */
    public long accountLimit() {
        return accountLimit;
    }

    /**
     * Returns the usage up to which an account is never evicted, which is at least half of the average memory available
     * per account. Unevictable memory is at most one {@link #accountLimit}, so some account exceeds this share whenever
     * the total is over the limit.
     */
    private long fairShare() {
        return Math.max(totalLimit - accountLimit, (totalLimit - unevictable.get()) / 2)
                / Math.max(1, evictableAccounts.size());
    }

    /** Returns the free memory, minus a reserve for the largest reply. The result may be negative. */
    public long spareBytes() {
        return maxSpareBytes() - total.get();
    }

    /** Returns the {@link #spareBytes} of an idle router. */
    public long maxSpareBytes() {
        return totalLimit - maxReplyBytes();
    }

    /** Returns the limit for the replies of one client that may have to wait for replication. */
    public long withheldLimit() {
        return accountLimit / 4 * 3;
    }

    /** Returns the size above which a queue of requests counts as large. */
    public long backlogLimit() {
        return totalLimit / 16;
    }

    /** Returns the size of the largest supported value, at most the 512 MiB that Redis allows. */
    public int maxValueBytes() {
        return (int) Math.min(512 << 20, heapEighth);
    }

    /** Returns the size of the largest supported reply, which exceeds that of any request. */
    public int maxReplyBytes() {
        return maxValueBytes() + 2 * FRAMING_BYTES;
    }

    /** Returns the error that replaces a dropped reply. */
    public RouterError replyTooLargeError() {
        return ErrorPrefix.TOOLARGE
                .error("the router does not have enough memory for this reply (the limits are " + maxReplyBytes()
                        + " bytes per reply, " + accountLimit + " per client, and "
                        + totalLimit
                        + " in total): the command was executed")
                .withRemedy("request less at a time (GETRANGE reads part of a string), or raise -Xmx");
    }

    /** Opens an account. {@code evict} frees the account's memory, and is null for an unevictable account. */
    public Account openAccount(EventExecutor loop, @Nullable Runnable evict) {
        return new Account(loop, evict);
    }

    /**
     * Evicts the selected accounts of the calling thread. Call this before reading input, never while executing a
     * command.
     */
    public void runPendingEvictions() {
        if (pendingEvictions.isEmpty()) {
            return;
        }
        for (Account account : List.copyOf(pendingEvictions)) {
            if (account.evict != null && account.loop.inEventLoop()) {
                try {
                    // The account may have shrunk since it was selected.
                    if (account.bytes > account.evictionThreshold) {
                        account.evict.run();
                    }
                } finally {
                    pendingEvictions.remove(account);
                }
            }
        }
    }

    private synchronized void selectVictims(Account growing) {
        while (total.get()
                        - pendingEvictions.stream()
                                .mapToLong(account -> account.bytes)
                                .sum()
                > totalLimit) {
            Account victim = growing;
            long fair = fairShare();
            // An account that has grown beyond the backlog limit can evict only larger accounts, unless it is
            // unevictable.
            long threshold =
                    Math.max(fair, growing.evict != null && growing.bytes > backlogLimit() ? growing.bytes : 0);
            long lowestRank = Long.MAX_VALUE;
            for (Account other : evictableAccounts) {
                if (other.bytes > threshold
                        && other.rank() < lowestRank
                        && other != growing
                        && !pendingEvictions.contains(other)) {
                    victim = other;
                    lowestRank = other.rank();
                }
            }
            victim.evictionThreshold = Math.max(fair, victim.bytes / 2);
            if (victim.evict == null || !pendingEvictions.add(victim)) {
                return;
            }
            try {
                victim.loop.execute(this::runPendingEvictions);
            } catch (RejectedExecutionException e) {
                victim.setUsage(0);
                pendingEvictions.remove(victim);
            }
        }
    }

    /**
     * The memory usage of one client or connection. An empty account does not need to be closed. Confined to one event
     * loop.
     */
    public final class Account {
        private final EventExecutor loop;
        private final @Nullable Runnable evict;
        private volatile long bytes;
        private volatile long evictionThreshold;

        /** The logical time at which usage last decreased or became non-zero. */
        private volatile long lastProgress;

        private Account(EventExecutor loop, @Nullable Runnable evict) {
            this.loop = loop;
            this.evict = evict;
        }

        /**
         * Returns the eviction rank, lowest first: large accounts by size, then the others by time since their last
         * progress.
         */
        private long rank() {
            return bytes > backlogLimit() ? -bytes : lastProgress;
        }

        /** Sets the usage unconditionally, which may trigger evictions. */
        public void setUsage(long usedBytes) {
            long before = bytes;
            long after = usedBytes & -GRANULARITY_BYTES;
            if (after == before) {
                return;
            }
            if (evict != null && after > 0 && (before == 0 || after < before)) {
                lastProgress = logicalClock.incrementAndGet();
            }
            bytes = after;
            if (evict == null) {
                unevictable.addAndGet(after - before);
            } else if (before == 0) {
                evictableAccounts.add(this);
            } else if (after == 0) {
                evictableAccounts.remove(this);
            }
            if (total.addAndGet(after - before) > totalLimit && after > before) {
                selectVictims(this);
            }
        }

        /** Sets the usage if the limits allow it, and returns whether it did. */
        public boolean trySetUsage(long requestedBytes) {
            long increase = requestedBytes - bytes;
            // Unevictable accounts must leave headroom for other nodes and for smaller requests.
            long claimed = evict == null
                    ? unevictable.get() + increase + Math.min(requestedBytes, Math.max(backlogLimit(), 8 * increase))
                    : requestedBytes;
            // Eviction on other threads takes time, so large allocations must not get too far ahead of it.
            boolean outpacesEviction = increase > heapEighth / 16
                    && total.get() + increase > totalLimit + 2 * heapEighth
                    && requestedBytes > fairShare();
            if (claimed > accountLimit || outpacesEviction) {
                return false;
            }
            setUsage(requestedBytes);
            return true;
        }
    }
}
