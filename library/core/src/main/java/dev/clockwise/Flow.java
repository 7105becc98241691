package dev.clockwise;

/**
 * The share of keys that moves from one node to another.
 *
 * @param from the previous owner, or {@link Node#NONE} if there was none
 * @param to the new owner, or {@link Node#NONE} if there is none
 * @param share the fraction of all keys that moves
 */
public record Flow(Node from, Node to, Share share) {}
