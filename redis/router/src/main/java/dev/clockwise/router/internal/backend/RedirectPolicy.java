package dev.clockwise.router.internal.backend;

import dev.clockwise.Node;
import dev.clockwise.router.internal.connection.Failure;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Handles Redis Cluster redirects on dedicated connections. The default methods suit
 * standalone nodes, which never redirect. An instance is confined to one event loop and survives routing table changes.
 */
public interface RedirectPolicy {
    RedirectPolicy NONE = new RedirectPolicy() {};

    /**
     * Returns whether redirects can cause retries, in which case a transaction must stay in memory after it is sent.
     */
    default boolean mayRetry() {
        return false;
    }

    /** Returns the redirect in an error reply; null if the client must receive the error. */
    default @Nullable Redirect parse(String error) {
        return null;
    }

    /** Returns the redirect in a reply, or null if the reply is not a redirect. */
    default @Nullable Redirect parse(ByteBuf reply) {
        return null;
    }

    /** Converts a failed call to a redirect; returns null if the client must receive the failure. */
    default @Nullable Redirect fromFailure(Failure failure, boolean readOnly) {
        return null;
    }

    /** Returns the node for the next attempt of a command: the target of its last redirect, or else the owner. */
    default Node target(Command command, Node owner) {
        return owner;
    }

    /**
     * Schedules a retry. The client must have no other command in flight.
     *
     * @param blockedNanos how long the last attempt was blocked on the server
     * @return false if the command must fail instead
     */
    default boolean scheduleRetry(Command command, Redirect redirect, Node from, long blockedNanos, Runnable retry) {
        return false;
    }

    /**
     * Schedules a reply that makes the client retry its transaction. Used for transactions with WATCH, which the router
     * cannot safely retry itself.
     *
     * @return false if the client must receive the error instead, for example because {@link #failoverWait} has elapsed
     */
    default boolean scheduleClientRetry(ClientContext client, Redirect redirect, Node from, Runnable reply) {
        return false;
    }

    /** Records that a transaction was not redirected, which ends a series of {@link #scheduleClientRetry} calls. */
    default void onTransactionAccepted(ClientContext client) {}

    /** Requests a new topology, because a node has redirected or refused a subscription. */
    default void refreshTopology(Node from) {}

    /** Returns how long a redirected command may wait for a failover. */
    default Duration failoverWait() {
        return Duration.ZERO;
    }
}
