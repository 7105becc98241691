package dev.clockwise.router.fleet;

import java.util.Map;

/**
 * What one router knows about a replicated fleet, beside the document.
 *
 * @param unreachable why each of these servers refuses connections
 * @param newest the highest version that a server has reported and the store has not delivered
 * @param patient whether the last change is so recent that commands wait for a failover or a promotion
 * @param changes counts the changes
 */
record Reach(Map<String, String> unreachable, long newest, boolean patient, long changes) {

    static final Reach ALL = new Reach(Map.of(), 0, false, 0);
}
