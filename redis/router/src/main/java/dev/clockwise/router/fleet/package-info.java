/**
 * A router's options, and its view of all nodes. These types are public:
 *
 * <ul>
 *   <li>{@code FleetOptions}, with {@code Checks}, {@code FailurePolicy}, {@code ReadPolicy},
 *       {@code ReplicationOptions} and {@code FleetEvents}.
 *   <li>{@link dev.clockwise.router.fleet.Fleet} and what other packages read from it, such as {@code RoutingTable},
 *       {@code NodeStatus}, {@code MovingKeys} and {@code FleetLoop} (one event loop's view of the fleet). They are
 *       internal.
 * </ul>
 *
 * <p>The rest both use and are used by the types above, so a separate package would form a cycle with this one. All are
 * package-private, except for the default listener {@code FleetLog}.
 *
 * <ul>
 *   <li>{@code FleetState} holds the current table, and the {@code NodeHealth} that {@code HealthChecks} reports.
 *   <li>{@code ClusterResolver} turns each topology document into a {@code ResolvedRevision}.
 *   <li>{@code ConnectionPolicies} selects {@code StandaloneConnectionPolicy} or the cluster's policy for a server.
 *   <li>{@code HoldWatchdog} aborts a stuck move.
 * </ul>
 */
@NullMarked
package dev.clockwise.router.fleet;

import org.jspecify.annotations.NullMarked;
