/**
 * The state of a fleet as operators see it. {@code FleetCollector} measures a {@code ServedCluster}, from the router's
 * counters and from what {@code FleetProbe} reads on the nodes. {@code FleetStatusBuilder} turns that into a
 * {@code FleetStatus}, the one record that {@code /status}, the fleet view and {@code clockwise status} show.
 * {@code Headlines} derives its advice, and {@code MoverWatch} and {@code VersionReport} the state of a move.
 *
 * <p>{@code FleetKind} holds what differs between standalone servers and a Redis Cluster.
 */
@NullMarked
package dev.clockwise.server.admin.status;

import org.jspecify.annotations.NullMarked;
