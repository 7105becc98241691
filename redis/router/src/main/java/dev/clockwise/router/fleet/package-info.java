/**
 * A router's options, and its view of all nodes. The supported API is:
 *
 * <ul>
 *   <li>{@code FleetOptions}, with {@code Checks}, {@code FailurePolicy}, {@code ReadPolicy},
 *       {@code ReplicationOptions} and {@code FleetEvents}.
 *   <li>{@link dev.clockwise.router.fleet.Fleet} and what a program reads from it: {@code RoutingTable},
 *       {@code NodeStatus}, {@code NodeState} and, for resharding, {@code MovingKeys} and {@code MoveWaits}.
 * </ul>
 *
 * <p>The other types are internal. These are here because released signatures name them:
 *
 * <ul>
 *   <li>{@code Fleet} names {@code FleetLoop} (one event loop's view of the fleet), {@code IdentityGuard},
 *       {@code Readmission} and {@code ClusterFeed}.
 *   <li>{@code RoutingTable} names {@code Membership} and {@code SharedServers}.
 *   <li>{@code FleetLoop} and {@code ClusterFeed} in turn name {@code ConnectionRegistry}, {@code ConnectionPool},
 *       {@code TableWatcher} and {@code ConnectionPolicy}.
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
