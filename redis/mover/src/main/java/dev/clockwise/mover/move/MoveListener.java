package dev.clockwise.mover.move;

import dev.clockwise.mover.copy.CopyProgress;
import dev.clockwise.mover.value.BigKey;

/**
 * Receives the progress of a move. It is called on the mover's thread, so a slow listener lengthens the pause of
 * clients at cutover.
 */
public interface MoveListener {
    /** Called before each step. */
    default void onStep(Step step) {}

    /** Called about five times per second while keys are being copied. */
    default void onCopyProgress(CopyProgress progress) {}

    /** Called when a big key is found, before its writes are paused. A key may be reported more than once. */
    default void onBigKey(BigKey key) {}

    /** Called with the total number of leftover keys deleted so far. */
    default void onRemoved(long keys) {}

    /** Called with a one-line message for the operator. The move continues. */
    default void onNotice(String message) {}
}
