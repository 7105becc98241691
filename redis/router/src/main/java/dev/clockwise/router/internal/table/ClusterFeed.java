package dev.clockwise.router.internal.table;

import dev.clockwise.Node;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.TopologySource;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The topology source of a Redis Cluster, with the additional state that a router needs. Thread-safe. */
public interface ClusterFeed extends TopologySource {

    /** The reason reported for disconnecting a {@linkplain #isReplaced replaced} primary. */
    String REPLACED_REASON = "the cluster is failing over to its replica";

    /** Returns the options with the TLS settings of the cluster URI applied. */
    NodeOptions secured(NodeOptions options);

    /** Returns how long a command may wait for a failover. */
    Duration failoverWait();

    /**
     * Returns the primary at a redirect's address, or null if it is unknown. An empty host means the host of
     * {@code from}.
     */
    @Nullable
    Node primaryAt(String address, Node from);

    /** Reports a MOVED redirect, which triggers a rate-limited topology refresh. */
    void redirected(Node from);

    /**
     * Reports that commands cannot be served, which triggers a short period of fast polling, starting with the given
     * node if it is not null.
     */
    void stalled(@Nullable Node responsiveNode);

    /** Returns whether this primary is being or has been replaced by a replica, so that writes to it would be lost. */
    boolean isReplaced(Node node);

    /** Returns whether this server is a primary or replica of the cluster and has not failed. */
    boolean isMember(Node node);

    /** Returns the replicas of a primary that have not failed. */
    List<Node> replicasOf(Node primary);

    /** Returns whether a reply to {@code CLUSTER MYID} names a member of this cluster. */
    boolean hasNodeId(String id);
}
