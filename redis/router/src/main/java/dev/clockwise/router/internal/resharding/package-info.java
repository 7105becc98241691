/**
 * Resharding support that the router shares with the mover. {@code RecentPlacements} caches the placements before and
 * after a move, {@code MovingKeys} says which keys it moves, and {@code RenamedNodes} which servers only change their id.
 * For a move into a Redis Cluster, {@code ClusterReference} identifies the target in the topology
 * document, and {@code CrossSlotCommands} records the commands that the cluster would reject.
 */
@NullMarked
package dev.clockwise.router.internal.resharding;

import org.jspecify.annotations.NullMarked;
