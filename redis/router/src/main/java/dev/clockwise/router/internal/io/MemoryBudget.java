package dev.clockwise.router.internal.io;

import dev.clockwise.router.internal.spool.Spool;
import io.netty.util.concurrent.EventExecutor;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Limits the total memory that the router buffers for clients. Each client and connection has an {@link Account}. When
 * the total exceeds the limit, replies are moved to the {@link Spool}, starting with those that have waited longest. If
 * that is not enough, accounts above their fair share are evicted. Thread-safe.
 */
public final class MemoryBudget {

    /**
     * The process-wide budget. The heap size is rounded up, because the serial collector reports -Xmx minus a survivor
     * space.
     */
    public static final MemoryBudget PROCESS =
            new MemoryBudget((((Runtime.getRuntime().maxMemory() - 1) >> 21) + 1) << 21);

    /** No limit and no pool, for an embedded router whose only client is the application itself. */
    public static final MemoryBudget UNBOUNDED = new MemoryBudget(Long.MAX_VALUE, 0);

    /** Usage is rounded down to this granularity, so that small commands touch no shared state. */
    public static final int GRANULARITY_BYTES = 4 << 10;

    /** The allowance for everything in a request other than its largest value. */
    private static final int FRAMING_BYTES = 64 << 10;

    private static final int MAX_POOLED_BYTES = 32 << 20;

    private final LargeBufferPool largeBuffers;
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

    /** Accounts selected for spooling or eviction, which happens on their own event loops. */
    private final Set<Account> pendingEvictions = ConcurrentHashMap.newKeySet();

    /** Creates a budget of three eighths of the given heap size. The rest is left for copies and pooled buffers. */
    public MemoryBudget(long heapBytes) {
        this(heapBytes, Math.min(MAX_POOLED_BYTES, heapBytes / 16));
    }

    private MemoryBudget(long heapBytes, long pooledBytes) {
        largeBuffers = new LargeBufferPool(pooledBytes);
        heapEighth = heapBytes / 8;
        totalLimit = 3 * heapEighth;
        accountLimit = totalLimit / 4 * 3;
    }

    /** Returns the pool for assembling frames. It must be cleared after the event loops that use it have stopped. */
    public LargeBufferPool largeBuffers() {
        return largeBuffers;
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

    /** Returns whether more than half of the spare memory is in use. */
    public boolean isUnderPressure() {
        return spareBytes() < maxSpareBytes() / 2;
    }

    /** Returns the size above which a queue of requests counts as large. */
    public long backlogLimit() {
        return totalLimit / 16;
    }

    /** Returns the size of the largest supported value, at most the 512 MiB that Redis allows. */
    public int maxValueBytes() {
        return (int) Math.min(512 << 20, heapEighth);
    }

    /** Returns the size of the largest reply in memory, which exceeds that of any request. */
    public int maxReplyBytes() {
        return maxValueBytes() + 2 * FRAMING_BYTES;
    }

    /** Opens an account. {@code evict} frees the account's memory, and is null for an unevictable account. */
    public Account openAccount(EventExecutor loop, @Nullable Runnable evict) {
        return new Account(loop, evict, Spool.OFF, () -> false);
    }

    /**
     * Opens an account that holds replies. {@code spoolSome} moves at least some of them to the spool and updates the
     * account, or returns false.
     */
    public Account openAccount(EventExecutor loop, Runnable evict, Spool spool, BooleanSupplier spoolSome) {
        return new Account(loop, evict, spool, spoolSome);
    }

    /**
     * Spools or evicts the selected accounts of the calling thread. Call this before reading input, never while
     * executing a command.
     */
    public void runPendingEvictions() {
        if (pendingEvictions.isEmpty()) {
            return;
        }
        for (Account account : List.copyOf(pendingEvictions)) {
            if (account.loop.inEventLoop()) {
                boolean mayHaveFreedTooLittle;
                try {
                    mayHaveFreedTooLittle = account.freeMemory();
                } finally {
                    pendingEvictions.remove(account);
                }
                if (mayHaveFreedTooLittle && total.get() > totalLimit) {
                    selectVictims(account);
                }
            }
        }
    }

    private synchronized void selectVictims(Account growing) {
        while (total.get()
                        - pendingEvictions.stream()
                                .mapToLong(account -> account.onlySpools ? account.spoolableBytes : account.bytes)
                                .sum()
                > totalLimit) {
            Account toSpool = findOldest(Account::canSpool);
            Account victim = toSpool != null ? toSpool : selectForEviction(growing);
            if (victim.evict == null || pendingEvictions.contains(victim)) {
                return;
            }
            victim.onlySpools = toSpool != null;
            victim.evictionThreshold = Math.max(fairShare(), victim.bytes / 2);
            pendingEvictions.add(victim);
            try {
                victim.loop.execute(this::runPendingEvictions);
            } catch (RejectedExecutionException e) {
                victim.setSpoolableBytes(0);
                victim.setUsage(0);
                pendingEvictions.remove(victim);
            }
        }
    }

    private Account selectForEviction(Account growing) {
        Account victim = growing;
        long fair = fairShare();
        // An account that has grown beyond the backlog limit can evict only larger accounts, unless it is unevictable.
        long threshold = Math.max(fair, growing.evict != null && growing.bytes > backlogLimit() ? growing.bytes : 0);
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
        // Replies that cannot be spooled must not displace a client that keeps up, even if its reply is larger.
        Account slowReader = findOldest(account -> account.spoolableBytes > 0 && account.bytes > fair);
        return slowReader != null && slowReader.lastProgress < victim.lastProgress ? slowReader : victim;
    }

    /** Returns the matching account that is not selected yet and has gone longest without progress, or null. */
    private @Nullable Account findOldest(Predicate<Account> filter) {
        Account oldest = null;
        for (Account account : evictableAccounts) {
            if (filter.test(account)
                    && (oldest == null || account.lastProgress < oldest.lastProgress)
                    && !pendingEvictions.contains(account)) {
                oldest = account;
            }
        }
        return oldest;
    }

    /**
     * The memory usage of one client or connection. An empty account does not need to be closed. Confined to one event
     * loop.
     */
    public final class Account {
        private final EventExecutor loop;
        private final @Nullable Runnable evict;
        private final Spool spool;
        private final BooleanSupplier spoolSome;
        private volatile long bytes;

        /** The part of the usage that could be moved to the spool. */
        private volatile long spoolableBytes;

        /** Whether spooling has failed since {@link #spoolableBytes} last changed. */
        private volatile boolean spoolingFailed;

        /** Whether the account was last selected for spooling, and so must not be evicted if that fails. */
        private volatile boolean onlySpools;

        private volatile long evictionThreshold;

        /** The logical time at which usage last decreased or became non-zero. */
        private volatile long lastProgress;

        private Account(EventExecutor loop, @Nullable Runnable evict, Spool spool, BooleanSupplier spoolSome) {
            this.loop = loop;
            this.evict = evict;
            this.spool = spool;
            this.spoolSome = spoolSome;
        }

        private boolean canSpool() {
            return spoolableBytes > 0 && !spoolingFailed && spool.isUsable();
        }

        /** Spools or evicts this account, and returns whether further victims may be needed. */
        private boolean freeMemory() {
            // The usage may have shrunk since the account was selected.
            if (total.get() <= totalLimit || (!onlySpools && bytes <= evictionThreshold)) {
                return false;
            }
            if (spoolSome.getAsBoolean()) {
                return true;
            }
            if (onlySpools) {
                spoolingFailed = true;
            } else if (evict != null) {
                evict.run();
            }
            return onlySpools;
        }

        /** Sets how much of the usage could be moved to the spool. Call this before the usage grows. */
        public void setSpoolableBytes(long spoolable) {
            long rounded = spoolable & -GRANULARITY_BYTES;
            if (rounded != spoolableBytes) {
                spoolableBytes = rounded;
                spoolingFailed = false;
            }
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
