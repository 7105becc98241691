/**
 * Bounded load: no node gets more than a given factor of its fair part, whatever the keys are.
 *
 * <p>{@link dev.clockwise.load.BoundedLoad} gives a key to the first node of its preference list that has room. {@code
 * LoadCounter} counts for one node. {@code NodeLoad} reports that count. {@link dev.clockwise.load.SubKeys} spreads one hot key over the nodes.
 */
@NullMarked
package dev.clockwise.load;

import org.jspecify.annotations.NullMarked;
