package dev.clockwise.router.route;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.RoutingTable;

/** Says who serves a key now: its owner, another node, or nobody. Only the {@link Planner} asks. Thread-safe. */
public interface KeyPolicy {

    /** How a command uses a key. */
    enum Use {
        /** It only reads. */
        READ,
        /** It may write. */
        WRITE,
        /** It stays at one node for a while: a transaction, or a command that blocks. */
        STAY
    }

    /** Whether the owner serves this key, the first {@code length} bytes of an array, in the plain way. Asked for each key, so it must not allocate. */
    boolean ownerServes(RoutingTable table, Node owner, byte[] key, int length);

    /** Who serves any other key. This must change nothing, because another key of the command may still be refused. */
    Route route(RoutingTable table, Node owner, byte[] key, Use use);
}
