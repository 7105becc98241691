package dev.clockwise.router.redis;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** How many replicas have the writes of one client, for WAIT. Used in the client's event loop. */
final class Receipts {

    private static final int NO_WRITE = Integer.MAX_VALUE;

    private int open;

    /** The fewest replicas of a write since the last WAIT. */
    private int fewest = NO_WRITE;

    private boolean reported;
    private @Nullable CompletableFuture<Integer> waiting;

    void opened() {
        open++;
        if (reported) {
            reported = false;
            fewest = NO_WRITE;
        }
    }

    void closed(int replicas) {
        fewest = Math.min(fewest, replicas);
        if (--open == 0 && waiting != null) {
            CompletableFuture<Integer> answer = waiting;
            waiting = null;
            reported = !answer.isDone();
            answer.complete(fewest);
        }
    }

    boolean hasOpenWrites() {
        return open > 0;
    }

    /** The replicas of all writes so far, once their copies have ended. {@code present} stands for a client that has not written. */
    CompletableFuture<Integer> settled(int present) {
        if (open > 0) {
            waiting = new CompletableFuture<>();
            return waiting;
        }
        reported = true;
        return CompletableFuture.completedFuture(fewest == NO_WRITE ? present : fewest);
    }
}
