package dev.clockwise.router.internal.pool;

import dev.clockwise.Node;
import dev.clockwise.router.internal.connection.RoutingVersions;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.router.internal.table.RoutingTable;
import io.netty.channel.EventLoop;

/** An event loop with its routing table and its node connections. Confined to that event loop. */
public interface LoopContext {

    EventLoop eventLoop();

    /** Returns the event loop's monotonic time, which is virtual in simulations. */
    long nanoTime();

    /** Runs a task in this loop after a delay, and logs any exception that it throws. */
    void schedule(long delayNanos, Runnable task);

    /** Returns the current table, first adopting it if it is new. Call this once per command. */
    RoutingTable table();

    /** Returns the table that this loop adopted last, without checking for a newer one or notifying watchers. */
    RoutingTable adoptedTable();

    /** Returns whether the adopted table or a pending one has this endpoint. A closed loop knows none. */
    boolean isKnown(Endpoint endpoint);

    /** Returns the topology versions that a connection to the given database announces. */
    RoutingVersions versionsIn(int database);

    ConnectionRegistry connections();

    /** Returns whether the shared connection to a node is established. */
    boolean isConnected(Node node);

    /** Closes the shared connections to the nodes that have left, and discards their connection failures. */
    void forgetRemovedNodes();
}
