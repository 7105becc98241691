/**
 * All nodes of a topology. Begin at {@code Fleet.change}. {@code FleetState} holds the present
 * {@code RoutingTable} and the health of each node, which {@code HealthChecks} feed. A {@code FleetLoop} holds the
 * connections of one event loop.
 *
 * <p>A {@code TableWatcher} hears of each table. {@code redis.CommandExecutor} then moves blocked clients and resumes
 * held commands, {@code channels.SubscriptionHub} moves subscriptions, and {@code redis.LearnedCommands} asks new nodes.
 * Of a move, {@code MovingKeys} knows the keys, {@code HoldDeadline} ends it if it hangs, and {@code MoveWaits} measures it.
 */
@NullMarked
package dev.clockwise.router.fleet;

import org.jspecify.annotations.NullMarked;
