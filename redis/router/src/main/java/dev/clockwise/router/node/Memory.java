package dev.clockwise.router.node;

import io.netty.util.concurrent.EventExecutor;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One bound over all bytes that clients make the router hold. Each holder has an {@link Account}. When one grows and the
 * sum is above the bound, others are evicted by their rank, but none within its fair share. Thread-safe.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class Memory {
    /** All threads and clusters share it. The serial collector reports -Xmx less a survivor space, so that is rounded up. */
    public static final Memory PROCESS = new Memory((((Runtime.getRuntime().maxMemory() - 1) >> 21) + 1) << 21);

    /** For a program that is its own client: it asked for all these bytes itself. */
    public static final Memory UNBOUNDED = new Memory(Long.MAX_VALUE);

    /** Accounts count in these steps. So small commands touch nothing that threads share. */
    public static final int STEP = 4 << 10;

    /** What a request has beside its longest value. */
    private static final int FRAMING = 64 << 10;

    private final long eighth;
    private final long bound;

    /** The most for one account: the largest value, its copy, and a little more. */
    private final long share;

    private final AtomicLong total = new AtomicLong();

    /** The part of the total that cannot be evicted. */
    private final AtomicLong fixed = new AtomicLong();

    /** Counts up, so that accounts can be put in order of time. */
    private final AtomicLong turns = new AtomicLong();

    private final Set<Account> holders = ConcurrentHashMap.newKeySet();

    /** Accounts that their own threads have yet to evict. */
    private final Set<Account> chosen = ConcurrentHashMap.newKeySet();

    /** The bounds for a process with so many bytes. The rest is for copies and for the allocator. */
    public Memory(long bytes) {
        eighth = bytes / 8;
        bound = 3 * eighth;
        share = bound / 4 * 3;
    }

    /** How many bytes all may hold together. */
    public long bound() {
        return bound;
    }

    /** How many bytes one may hold. */
    public long share() {
        return share;
    }

    /**
     * An account of at most so many bytes is never evicted. What cannot be evicted takes one {@link #share} at most. So
     * above the bound, some account has more than its part of the rest. Less than half of the average is always fair.
     */
    private long fairShare() {
        return Math.max(bound - share, (bound - fixed.get()) / 2) / Math.max(1, holders.size());
    }

    /** A client that can wait does so when it holds so many bytes. */
    public long backlog() {
        return bound / 16;
    }

    /** The largest value that can be written and read, in bytes. Redis allows 512 MiB. */
    public int largestValue() {
        return (int) Math.min(512 << 20, eighth);
    }

    /** The largest reply, in bytes. It is larger than any request. */
    public int largestReply() {
        return largestValue() + 2 * FRAMING;
    }

    /** The error in place of a reply that was dropped. */
    public String replyRefusal() {
        return "TOOLARGE the router has no room for this reply (one may have " + largestReply()
                + " bytes, all together " + bound
                + "): the command was carried out; ask for less at a time (GETRANGE reads a part of a string), or raise -Xmx";
    }

    /** A new account. {@code evict} lets go of what it holds, and is null if that is impossible. */
    public Account open(EventExecutor loop, @Nullable Runnable evict) {
        return new Account(loop, evict);
    }

    /** Evicts the chosen accounts of the calling thread. Call it before more is read, and never within a command. */
    public void evict() {
        if (chosen.isEmpty()) {
            return;
        }
        for (Account account : List.copyOf(chosen)) {
            if (account.evict != null && account.loop.inEventLoop()) {
                try {
                    // It may have passed its bytes on since it was chosen.
                    if (account.bytes > account.sparedUpTo) {
                        account.evict.run();
                    }
                } finally {
                    chosen.remove(account);
                }
            }
        }
    }

    private synchronized void makeRoom(Account growing) {
        while (total.get() - chosen.stream().mapToLong(account -> account.bytes).sum() > bound) {
            Account victim = growing;
            long fair = fairShare();
            // Smaller holders make room for a usual request, but not for a large one.
            long spared = Math.max(fair, growing.evict != null && growing.bytes > backlog() ? growing.bytes : 0);
            long first = Long.MAX_VALUE;
            for (Account other : holders) {
                if (other.bytes > spared && other.rank() < first && other != growing && !chosen.contains(other)) {
                    victim = other;
                    first = other.rank();
                }
            }
            victim.sparedUpTo = Math.max(fair, victim.bytes / 2);
            if (victim.evict == null || !chosen.add(victim)) {
                return;
            }
            try {
                victim.loop.execute(this::evict);
            } catch (RejectedExecutionException ended) {
                victim.hold(0);
                chosen.remove(victim);
            }
        }
    }

    /** What one client or one connection holds. It needs no closing once it holds nothing. Used in one event loop. */
    public final class Account {
        private final EventExecutor loop;
        private final @Nullable Runnable evict;
        private volatile long bytes;
        private volatile long sparedUpTo;

        /** The turn at which it began to hold, or last let go of something. */
        private volatile long since;

        private Account(EventExecutor loop, @Nullable Runnable evict) {
            this.loop = loop;
            this.evict = evict;
        }

        /** The lowest goes first: large holders by their size, then the others by how long they have stood. */
        private long rank() {
            return bytes > backlog() ? -bytes : since;
        }

        /** It holds so many bytes now. */
        public void hold(long now) {
            long before = bytes;
            long after = now & -STEP;
            if (after == before) {
                return;
            }
            if (evict != null && after > 0 && (before == 0 || after < before)) {
                since = turns.incrementAndGet();
            }
            bytes = after;
            if (evict == null) {
                fixed.addAndGet(after - before);
            } else if (before == 0) {
                holders.add(this);
            } else if (after == 0) {
                holders.remove(this);
            }
            if (total.addAndGet(after - before) > bound && after > before) {
                makeRoom(this);
            }
        }

        /** Asks before it takes more. If it may, it holds so many bytes now. */
        public boolean tryHold(long wanted) {
            long more = wanted - bytes;
            // What cannot be evicted leaves room for other nodes and for smaller requests.
            long claimed =
                    evict == null ? fixed.get() + more + Math.min(wanted, Math.max(backlog(), 8 * more)) : wanted;
            // Other threads need a moment to evict. Large steps must not outrun them.
            boolean outruns = more > eighth / 16 && total.get() + more > bound + 2 * eighth && wanted > fairShare();
            if (claimed > share || outruns) {
                return false;
            }
            hold(wanted);
            return true;
        }
    }
}
