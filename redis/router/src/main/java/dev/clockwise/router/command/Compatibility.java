package dev.clockwise.router.command;

import dev.clockwise.router.route.MultiKeyRule;

/**
 * How far a listener goes to look like one server.
 *
 * @param together which keys one command may have that is not cut by its keys
 * @param splitTransactions whether a transaction without WATCH may have keys of several nodes. It is atomic at each node only
 * @param exactSubscribers whether each subscriber has its own connections to the nodes, which then count it
 */
public record Compatibility(MultiKeyRule together, boolean splitTransactions, boolean exactSubscribers) {

    /** Keys with one tag, transactions at one node, and shared subscriptions. */
    public static final Compatibility DEFAULT = new Compatibility(MultiKeyRule.SAME_TAG, false, false);
}
