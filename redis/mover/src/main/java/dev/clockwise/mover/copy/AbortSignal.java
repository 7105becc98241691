package dev.clockwise.mover.copy;

import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Records the first failure of a copy. Once it is set, no {@link CopyConnection} of that copy sends anything. */
final class AbortSignal {
    private volatile @Nullable RuntimeException reason;

    void abort(Throwable error) {
        if (reason == null) {
            reason = error instanceof RuntimeException unchecked ? unchecked : new CompletionException(error);
        }
    }

    void throwIfAborted() {
        RuntimeException found = reason;
        if (found != null) {
            throw found;
        }
    }
}
