package dev.clockwise.mover.copy;

import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** The first reason to end a copy. Once there is one, no {@link Server} of that copy sends anything. */
final class Halt {
    private volatile @Nullable RuntimeException reason;

    void because(Throwable problem) {
        if (reason == null) {
            reason = problem instanceof RuntimeException unchecked ? unchecked : new CompletionException(problem);
        }
    }

    /** Throws the reason, if there is one. */
    void check() {
        RuntimeException found = reason;
        if (found != null) {
            throw found;
        }
    }
}
