package dev.clockwise.load;

import dev.clockwise.Node;

/**
 * The load and capacity of a node in a {@link BoundedLoad}.
 *
 * @param node the node
 * @param load the number of unreleased acquisitions
 * @param capacity the maximum load at the current total; 0 for a drained or removed node
 */
public record NodeLoad(Node node, long load, long capacity) {}
