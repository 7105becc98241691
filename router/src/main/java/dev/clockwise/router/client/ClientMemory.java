package dev.clockwise.router.client;

import dev.clockwise.router.fleet.FleetLoop;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds what the clients of one event loop make the router hold: their requests and their replies. Used in that loop.
 *
 * <p>All loops have one {@link Budget}. A loop may hold more than its share while the budget has room. When it has none,
 * that loop closes its client that holds most, as Redis does with {@code maxmemory-clients}.
 */
public final class ClientMemory {
    private static final Logger LOG = LoggerFactory.getLogger(ClientMemory.class);

    /** Clients are counted again after so long while they hold something: they may let go, or other loops may grow. */
    private static final long RECOUNT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** What the clients of all loops may hold together. Safe for any thread. */
    public static final class Budget {
        private final long most;
        private final long share;

        /** The sum of the last counts of all loops. */
        private final AtomicLong held = new AtomicLong();

        /** So many bytes for so many loops. */
        public Budget(long most, int loops) {
            this.most = most;
            this.share = most / loops;
        }
    }

    private final Budget budget;
    private final FleetLoop loop;
    private final Collection<? extends ClientSession> sessions;

    private long counted;
    private long changedSinceCount;
    private boolean recountScheduled;

    /** A bound over a live collection of the clients that are not closed. */
    public ClientMemory(Budget budget, FleetLoop loop, Collection<? extends ClientSession> sessions) {
        this.budget = budget;
        this.loop = loop;
        this.sessions = sessions;
    }

    /** Some client holds so many bytes more, or fewer. A count visits all clients, so only many bytes cause one. */
    void changed(long bytes) {
        changedSinceCount += Math.abs(bytes);
        if (changedSinceCount > budget.share / 4) {
            count();
        }
    }

    private void count() {
        changedSinceCount = 0;
        while (isOverBudget()) {
            ClientSession greatest = Collections.max(sessions, Comparator.comparingLong(ClientSession::heldBytes));
            LOG.warn(
                    "client {} at {} is closed: its requests and replies hold {} bytes, and all clients together may hold {}",
                    greatest.id(),
                    greatest.sink().remoteAddress(),
                    greatest.heldBytes(),
                    budget.most);
            greatest.sink().abort();
            greatest.close();
        }
        if (counted > 0 && !recountScheduled) {
            recountScheduled = true;
            loop.after(RECOUNT_NANOS, () -> {
                recountScheduled = false;
                count();
            });
        }
    }

    /** Counts, and tells the budget. */
    private boolean isOverBudget() {
        long before = counted;
        counted = sessions.stream().mapToLong(ClientSession::heldBytes).sum();
        return budget.held.addAndGet(counted - before) > budget.most && counted > budget.share;
    }
}
