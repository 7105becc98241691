package dev.clockwise.router.fleet;

import java.util.Map;

/**
 * One router's local observations of a replicated fleet.
 *
 * @param unreachable the connection error of each unreachable server
 * @param newestSeenVersion the highest version that a server has reported and the store has not delivered
 * @param awaitingFailover whether the last change is recent enough that commands wait for a failover or promotion
 * @param changeCount the number of changes so far
 */
record ReachabilitySnapshot(
        Map<String, String> unreachable, long newestSeenVersion, boolean awaitingFailover, long changeCount) {

    static final ReachabilitySnapshot ALL_REACHABLE = new ReachabilitySnapshot(Map.of(), 0, false, 0);
}
