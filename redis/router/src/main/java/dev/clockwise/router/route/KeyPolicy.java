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

    /** Whether every key is served by its owner. Then no key is asked for. It is called for each command, so keep it cheap. */
    boolean ownersServe(RoutingTable table);

    /** Who serves a key. This must change nothing, because another key of the command may still be refused. */
    Route route(RoutingTable table, Node owner, byte[] key, Use use);
}
