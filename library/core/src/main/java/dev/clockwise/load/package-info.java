/**
 * Bounded load: no node gets more than a given factor of its fair part, whatever the keys are.
 *
 * <p>{@link dev.clockwise.load.BoundedLoad} gives a key to the first node of its preference list that has room. {@code
 * LoadCounter} counts for one node. {@code NodeLoad} reports that count.
 */
@NullMarked
package dev.clockwise.load;

import org.jspecify.annotations.NullMarked;
