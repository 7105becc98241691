package dev.clockwise.router.internal.liveness;

import dev.clockwise.Node;

/**
 * The health of a node, with an explanation.
 *
 * @param node the node
 * @param state the node's state
 * @param why a human-readable, one-line reason for the state
 */
public record NodeStatus(Node node, NodeState state, String why) {}
