package dev.clockwise.mover.move;

import java.util.concurrent.CompletableFuture;

/** The one place where the thread of a mover waits. A simulation replaces it. */
@FunctionalInterface
public interface Waiting {
    /** Returns when the future is done. It never fails. */
    void until(CompletableFuture<?> done);
}
