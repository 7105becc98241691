package dev.clockwise.router.node;

import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the current primary of a node, and notifies its connections of failovers. Thread-safe.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public interface PrimaryTracker {

    /** A connection to the primary. It is called in its own event loop. */
    interface Follower {
        /** Calls must wait, or may go on. */
        void hold(boolean held);

        /** Another server is the primary now. A hold has ended. */
        void switched();
    }

    /** Where the primary listens. */
    record Server(String host, int port) {
        @Override
        public String toString() {
            return host + ":" + port;
        }
    }

    /** Returns the server that a new channel should connect to. */
    CompletableFuture<Server> primary();

    /** Registers a connection and its event loop. Returns whether its calls must wait for a failover. */
    boolean join(Follower follower, EventLoop loop);

    /** Unregisters a connection. */
    void leave(Follower follower);
}
