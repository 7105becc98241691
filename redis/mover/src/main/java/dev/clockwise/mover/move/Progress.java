package dev.clockwise.mover.move;

import dev.clockwise.mover.copy.BigKey;
import dev.clockwise.mover.copy.Copied;

/** Hears how a move goes on. It is called on the thread of the move, so a slow listener makes the hold longer. */
public interface Progress {
    /** A step is about to begin. */
    default void step(Step step) {}

    /** How far the copy has come. It is reported some five times a second. */
    default void copied(Copied copied) {}

    /** The copy has met a big key. This is reported before its writes wait. The same key may come again. */
    default void found(BigKey key) {}

    /** So many leftover keys were deleted until now. */
    default void removed(long keys) {}

    /** Something that the operator should know, in one line. The move goes on. */
    default void note(String line) {}
}
