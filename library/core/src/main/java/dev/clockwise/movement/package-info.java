/**
 * Computes the flows of a {@link dev.clockwise.Movement}. Start at {@code Movement.between} or {@code
 * Movement.of}; {@code Movement.bestMethod} chooses the way.
 *
 * <ul>
 *   <li>{@code ExactMovement}: for rings and slots, {@code ArcSweep} merges two sorted lists of arcs into an {@code
 *       ArcList}. For modulo and maglev, {@code PeriodWalk} walks one common period.
 *   <li>{@code ExpectedMovement}: the formulas for jump, for independent sides, and ({@code RendezvousFlows}) for draws.
 *   <li>{@code CopySweep}: the same merge for preference lists. {@link dev.clockwise.KeyMovement} counts real keys.
 * </ul>
 */
@NullMarked
package dev.clockwise.movement;

import org.jspecify.annotations.NullMarked;
