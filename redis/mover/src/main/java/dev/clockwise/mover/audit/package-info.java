/**
 * Finds and fixes misplaced or inconsistent data. {@code Audit} counts stray keys (keys on a server that does not own
 * them), and {@code StrayKeyRemoval} deletes them. {@code ReplicaComparator} finds replicas that differ, and
 * {@code Repair} recopies them. Both fixes first verify that the routers use the same topology.
 */
@NullMarked
package dev.clockwise.mover.audit;

import org.jspecify.annotations.NullMarked;
