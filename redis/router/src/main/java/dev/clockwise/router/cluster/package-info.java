/**
 * A Redis Cluster as the source of a topology. {@code ClusterAddress} reads its name, and {@code ClusterView} the reply to
 * {@code CLUSTER NODES}. {@code ClusterPoller} asks the nodes, and {@link dev.clockwise.router.cluster.ClusterSource} turns
 * their views into revisions. Redirects are followed in package {@code redis}.
 */
@NullMarked
package dev.clockwise.router.cluster;

import org.jspecify.annotations.NullMarked;
