package dev.clockwise.router.internal.route;

import dev.clockwise.Node;
import dev.clockwise.router.internal.table.RoutingTable;

/**
 * Decides which node currently serves a key: its owner, another node, or none. Used by the {@link RoutePlanner}.
 * Thread-safe.
 */
public interface KeyPolicy {

    /** How a command uses a key. */
    enum Use {
        /** The command only reads. */
        READ,
        /** The command may write. */
        WRITE,
        /** The command stays on one node for some time, as a transaction or blocking command does. */
        PINNED
    }

    /**
     * Returns whether the owner serves the key in the first {@code length} bytes of an array without special handling.
     * Called for every key, so it must not allocate.
     */
    boolean isServedByOwner(RoutingTable table, Node owner, byte[] key, int length);

    /**
     * Routes a key that needs special handling. Must have no side effects, because another key of the command may still
     * be rejected.
     */
    Route route(RoutingTable table, Node owner, byte[] key, Use use);
}
