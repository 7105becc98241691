package dev.clockwise.router.internal.cluster.routing;

import dev.clockwise.Node;
import dev.clockwise.router.internal.backend.Redirect;
import dev.clockwise.router.internal.io.Backoff;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.router.internal.table.RoutingTable;
import org.jspecify.annotations.Nullable;

/**
 * The consecutive redirects of one call.
 *
 * @param sinceNanos the time of the first redirect
 * @param namedNode the node that the last redirect names; null if the next attempt goes to the slot's owner
 */
record RedirectState(
        long sinceNanos, int count, Redirect last, @Nullable Node namedNode) {

    /** Number of redirects that are followed without backoff. A migrating slot can cause a redirect loop. */
    private static final int MAX_IMMEDIATE_REDIRECTS = 5;

    private static final Backoff BACKOFF = Backoff.ofMillis(1, 50);

    /** Returns the node of the next attempt; null for the slot's owner. */
    @Nullable
    Node target(RoutingTable table) {
        return namedNode != null && table.has(Endpoint.of(namedNode)) ? namedNode : null;
    }

    /** Returns whether an attempt at the {@link #target} needs {@code ASKING}. */
    boolean needsAsking() {
        return last.kind() == Redirect.Kind.ASK;
    }

    long delayNanos() {
        return BACKOFF.delayNanos(namedNode != null ? count - MAX_IMMEDIATE_REDIRECTS : count);
    }
}
