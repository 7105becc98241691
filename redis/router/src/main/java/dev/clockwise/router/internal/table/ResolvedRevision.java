package dev.clockwise.router.internal.table;

import dev.clockwise.topology.document.Revision;
import org.jspecify.annotations.Nullable;

/**
 * A topology document together with one view of the Redis Cluster that it refers to, if any.
 *
 * @param document the revision as the source published it
 * @param revision the same revision, with the cluster's primaries in place of a {@code ClusterReference}
 * @param cluster the cluster that serves the keys now or after the move; null if there is none, or if it has not been reached
 * @param viewNumber orders the views of the cluster under one document
 */
public record ResolvedRevision(
        Revision document, Revision revision, @Nullable ClusterFeed cluster, long viewNumber) {

    /** Wraps a revision that contains no cluster reference. */
    public static ResolvedRevision of(Revision revision, @Nullable ClusterFeed cluster) {
        return new ResolvedRevision(revision, revision, cluster, 0);
    }

    boolean isNewerThan(ResolvedRevision other) {
        return revision.version() == other.revision.version()
                ? viewNumber > other.viewNumber
                : revision.version() > other.revision.version();
    }
}
