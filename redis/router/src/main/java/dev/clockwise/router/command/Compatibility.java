package dev.clockwise.router.command;

import dev.clockwise.router.route.MultiKeyRule;

/**
 * Options that make the router behave more like a single Redis server.
 *
 * @param multiKeyRule which keys may be combined in a command that cannot be split
 * @param splitTransactions whether a transaction without WATCH may span nodes; it is then atomic only within each node
 * @param exactSubscribers whether each subscriber gets its own node connections, so that subscriber counts are exact
 */
public record Compatibility(MultiKeyRule multiKeyRule, boolean splitTransactions, boolean exactSubscribers) {

    /** Multi-key commands need a common hash tag, transactions use one node, and subscriptions are shared. */
    public static final Compatibility DEFAULT = new Compatibility(MultiKeyRule.SAME_TAG, false, false);
}
