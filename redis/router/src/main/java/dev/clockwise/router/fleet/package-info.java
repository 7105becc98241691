/**
 * The router's view of all nodes. {@link dev.clockwise.router.fleet.Fleet} applies topology changes. {@code FleetState}
 * holds the current {@code RoutingTable} and the node health that {@code HealthChecks} reports. A {@code FleetLoop}
 * holds the connections of one event loop, and notifies each {@code TableWatcher} of new tables.
 *
 * <p>During resharding, {@code MovingKeys} identifies the affected keys, {@code HoldWatchdog} aborts a stuck move, and
 * {@code MoveWaits} measures the delay to commands.
 */
@NullMarked
package dev.clockwise.router.fleet;

import org.jspecify.annotations.NullMarked;
