/**
 * Consistent hashing: which node owns a key, and exactly which keys move when the nodes change.
 *
 * <ul>
 *   <li>A {@link dev.clockwise.HashRing} maps keys to your own objects while the nodes change.
 *   <li>A {@link dev.clockwise.RingChange} previews a change of that ring, so that you can copy the keys that move.
 *   <li>{@link dev.clockwise.Partitions} divides numbered partitions evenly among workers, and an
 *       {@link dev.clockwise.Assignment} does so for named items.
 *   <li>A {@link dev.clockwise.Topology} is a set of {@linkplain dev.clockwise.Node nodes} with a placement rule.
 *   <li>A {@link dev.clockwise.Placement} finds the owner of a key. The {@code hash} package maps the key to a
 *       position, and the {@code placement} package maps the position to a node.
 *   <li>A {@link dev.clockwise.Movement} reports which keys a change moves.
 *   <li>A {@link dev.clockwise.Balance} reports each node's share of the keys.
 *   <li>The {@code planner} package assigns tokens and slots, and the {@code load} package limits the load per node.
 * </ul>
 *
 * <p>All types in this package except {@code HashRing} and the key counters are immutable. None performs I/O, starts a
 * thread or reads a clock.
 */
@NullMarked
package dev.clockwise;

import org.jspecify.annotations.NullMarked;
