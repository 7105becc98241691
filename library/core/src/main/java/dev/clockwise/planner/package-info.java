/**
 * Makes the map of placements that keep it in the document. Start at {@link dev.clockwise.planner.Planner#of}.
 *
 * <ul>
 *   <li>{@code TokenPlanner}, for rings: {@code FirstTokens} lays out a new one. For a change, {@code Holding} sets the
 *       bounds of each node, and {@code GreedyPass} hands over pieces of the {@code DraftRing}.
 *   <li>{@code SlotPlanner}, for slot tables: {@code Quotas} says how many slots a node gets, {@code SlotPlan} which.
 * </ul>
 */
@NullMarked
package dev.clockwise.planner;

import org.jspecify.annotations.NullMarked;
