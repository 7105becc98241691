/**
 * Assigns items that have sizes or groups, within the bounds of {@code specs/formats/sizes-and-groups.md}. Start with
 * {@link dev.clockwise.internal.assignment.ItemAssignor}, which has two steps:
 *
 * <ol>
 *   <li>{@code GreedyPlacer} gives each item an owner within the {@code GroupQuota} of its group.
 *   <li>{@code LoadBalancer} evens out the {@code Loads} with the moves and swaps that {@code ExchangeFinder} lists.
 * </ol>
 *
 * <p>Items, groups, workers and zones are numbers from 0, which {@code Items} and {@code Workers} define. These objects
 * belong to one call, and are not thread-safe.
 */
@NullMarked
package dev.clockwise.internal.assignment;

import org.jspecify.annotations.NullMarked;
