package dev.clockwise.router.redis;

import dev.clockwise.router.fleet.Membership;
import org.jspecify.annotations.Nullable;

/** How many replicas have the writes of one client since its last WAIT. Used in the client's event loop. */
final class Receipts {

    private static final int NO_WRITE = Integer.MAX_VALUE;

    private int open;

    /** The fewest replicas of a write, and the version of the first. */
    private int fewest = NO_WRITE;

    private long version;

    /** Whether a write was acknowledged, and then not confirmed by its replicas. */
    private boolean lost;

    private boolean reported;
    private @Nullable Runnable waiting;

    void opened(long under) {
        if (reported) {
            reported = false;
            fewest = NO_WRITE;
            lost = false;
        }
        version = open++ == 0 && fewest == NO_WRITE ? under : version;
    }

    /** A write's copies have ended. {@code replicas} is negative if they have failed. */
    void closed(int replicas, boolean failedUnseen) {
        fewest = replicas < 0 ? fewest : Math.min(fewest, replicas);
        lost |= failedUnseen;
        Runnable then = waiting;
        if (--open == 0 && then != null) {
            waiting = null;
            then.run();
        }
    }

    boolean hasOpenWrites() {
        return open > 0;
    }

    /** Runs something when the open writes have ended. Null takes that back. */
    void whenSettled(@Nullable Runnable then) {
        waiting = then;
    }

    /** The answer, once no write is open. Each in-sync node has each confirmed write. */
    int report(@Nullable Membership now) {
        reported = true;
        if (lost || now == null) {
            return 0;
        }
        return fewest != NO_WRITE && now.version() == version ? fewest : now.minCopiesInSync() - 1;
    }
}
