/**
 * Moves slots between the primaries of a Redis Cluster. The entry point is
 * {@link dev.clockwise.mover.cluster.ClusterMover}, and all calls block.
 *
 * <p>{@code ClusterClient} reads a {@code ClusterSnapshot}. A {@code WeightChange} yields a {@code SlotGoal}, and its
 * difference from a snapshot is a list of {@code SlotTransfer}s. {@code SlotPreflight} checks them, and
 * {@code KeyMigration} or {@code AtomicMigration} executes them. {@code ClusterMembership} adds and removes nodes, and
 * {@code ClusterMoveLock} prevents concurrent moves.
 */
@NullMarked
package dev.clockwise.mover.cluster;

import org.jspecify.annotations.NullMarked;
