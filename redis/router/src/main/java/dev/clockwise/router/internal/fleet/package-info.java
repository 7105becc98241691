/**
 * Keeps a router's routing table current, and hands it to the event loops. Other packages use {@link Fleet} and
 * {@code FleetLoop} (one event loop's view of the fleet).
 *
 * <ul>
 *   <li>{@code ClusterResolver} turns each topology document into a {@code ResolvedRevision}.
 *   <li>{@code FleetState} combines it with the results of {@code HealthChecks} into the current table.
 *   <li>{@code ConnectionPolicies} selects the checks that a connection to a server must pass under that table.
 *   <li>{@code HoldWatchdog} aborts a stuck move.
 * </ul>
 */
@NullMarked
package dev.clockwise.router.internal.fleet;

import org.jspecify.annotations.NullMarked;
