package dev.clockwise.mover.move;

import java.util.concurrent.CompletableFuture;

/** Blocks the mover's thread. Simulations replace it to advance a virtual clock. */
@FunctionalInterface
public interface ThreadBlocker {
    /** Blocks until the future completes. The future never completes exceptionally. */
    void blockUntil(CompletableFuture<?> done);
}
