/**
 * Tools for uneven load.
 *
 * <p>{@link dev.clockwise.load.BoundedLoad} limits each node to a multiple of its fair share by assigning a key to the
 * first node in its preference list with spare capacity, and {@link dev.clockwise.load.BoundedRing} does so for the
 * members of a {@code HashRing}. {@link dev.clockwise.load.SubKeys} spreads a single hot key
 * across the nodes.
 */
@NullMarked
package dev.clockwise.load;

import org.jspecify.annotations.NullMarked;
