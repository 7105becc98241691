package dev.clockwise.mover.server;

import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Records the first failure of a copy. Once it is set, no {@link CopyConnection} of that copy sends anything. */
public final class AbortSignal {
    private volatile @Nullable RuntimeException reason;

    public void abort(Throwable error) {
        if (reason == null) {
            reason = error instanceof RuntimeException unchecked ? unchecked : new CompletionException(error);
        }
    }

    public void throwIfAborted() {
        RuntimeException found = reason;
        if (found != null) {
            throw found;
        }
    }
}
