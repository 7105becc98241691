/**
 * Assigns tokens and slots for placements that store them in the topology. Start with
 * {@link dev.clockwise.planner.Planner#of}.
 *
 * <ul>
 *   <li>{@code TokenPlanner} plans rings. {@code InitialTokens} lays out a new ring. For a change,
 *       {@code NodeAllocation} sets each node's bounds and {@code GreedyRebalancer} transfers ranges within a
 *       {@code DraftRing}.
 *   <li>{@code SlotTablePlanner} plans slot tables. {@code Quotas} determines how many slots each node gets, and
 *       {@code SlotPlan} chooses them.
 * </ul>
 */
@NullMarked
package dev.clockwise.planner;

import org.jspecify.annotations.NullMarked;
