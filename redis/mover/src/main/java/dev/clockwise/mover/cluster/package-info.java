/**
 * Moves slots between the primaries of a Redis Cluster. Start at {@link dev.clockwise.mover.cluster.ClusterMover}.
 *
 * <p>{@code Cluster} has the connections, and reads a {@code ClusterSnapshot}. A {@code WeightChange} gives a {@code SlotGoal}, whose
 * difference to a snapshot is a list of {@code SlotTransfer}. {@code SlotPreflight} checks it. {@code KeyMigration} and
 * {@code AtomicMigration} carry a transfer out, at the {@code Pace} of the move. {@code Membership} lets nodes join and leave, and
 * {@code OtherMovers} keeps two movers apart. All calls block.
 */
@NullMarked
package dev.clockwise.mover.cluster;

import org.jspecify.annotations.NullMarked;
