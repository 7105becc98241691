/**
 * The immutable snapshot from which commands are routed. A {@code RoutingTable} combines a {@code ResolvedRevision}
 * with node health and the state of a move, and a {@code TableWatcher} learns of the next one. {@code ClusterFeed} is
 * what a table knows about a Redis Cluster.
 */
@NullMarked
package dev.clockwise.router.internal.table;

import org.jspecify.annotations.NullMarked;
