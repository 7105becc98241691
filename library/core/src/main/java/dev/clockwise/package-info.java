/**
 * Consistent hashing: which node owns a key, and exactly what moves when the nodes change.
 *
 * <ul>
 *   <li>A {@link dev.clockwise.Topology} is a set of {@linkplain dev.clockwise.Node nodes} with a rule.
 *   <li>A {@link dev.clockwise.Placement} finds the owner of a key. The code is {@code PositionPlacement.owner} in the
 *       package {@code placement}. The package {@code hash} turns the key into a position.
 *   <li>A {@link dev.clockwise.Movement} reports what a change moves. The package {@code movement} computes it.
 *   <li>A {@link dev.clockwise.Balance} reports the share of each node.
 *   <li>The package {@code planner} chooses tokens and slots. The package {@code load} caps the load of a node.
 * </ul>
 *
 * <p>All types here but the counters of keys are immutable. Nothing does I/O, starts a thread or reads a clock.
 */
@NullMarked
package dev.clockwise;

import org.jspecify.annotations.NullMarked;
