/**
 * The state of a fleet as operators see it. {@code FleetCollector} builds a {@code FleetSnapshot} of a
 * {@code ServedCluster} from the router's counters and from what {@code FleetProbe} reads on the nodes.
 * {@code Headline} and {@code HealthHeadlines} describe that state and suggest remedies, for the web UI and, through
 * {@code RouterView}, for {@code clockwise status}.
 *
 * <p>{@code FleetKind} holds what differs between standalone servers and a Redis Cluster.
 */
@NullMarked
package dev.clockwise.server.admin.status;

import org.jspecify.annotations.NullMarked;
