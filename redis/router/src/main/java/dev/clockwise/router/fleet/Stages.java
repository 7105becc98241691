package dev.clockwise.router.fleet;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;

/**
 * Waits for several stages.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class Stages {
    private Stages() {}

    /** Is done when all are done. It fails then if one has failed. */
    public static CompletableFuture<Void> all(Collection<? extends CompletableFuture<?>> stages) {
        return CompletableFuture.allOf(stages.toArray(new CompletableFuture<?>[0]));
    }
}
