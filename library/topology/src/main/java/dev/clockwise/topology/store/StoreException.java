package dev.clockwise.topology.store;

import dev.clockwise.topology.document.DocumentException;
import org.jspecify.annotations.Nullable;

/** A store that is unreachable or refuses, reported in one line. Immutable. */
public final class StoreException extends DocumentException {

    private static final long serialVersionUID = 1;

    /** A problem of the store with that name. */
    public StoreException(String store, String problem) {
        super(store, problem);
    }

    /** A problem of the store with that name, and its cause. */
    public StoreException(String store, String problem, @Nullable Throwable cause) {
        super(store, problem, cause);
    }
}
