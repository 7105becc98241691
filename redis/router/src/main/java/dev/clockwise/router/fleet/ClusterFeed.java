package dev.clockwise.router.fleet;

import dev.clockwise.Node;
import dev.clockwise.router.node.NodeOptions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What a router needs from a Redis Cluster beside its topology. A topology source has this type too. Thread-safe.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public interface ClusterFeed {

    /** Why a {@linkplain #isReplaced replaced} primary gets no commands. */
    String REPLACED = "the cluster is replacing it by its replica";

    /** The options with the TLS files that the cluster's name gives. */
    NodeOptions secured(NodeOptions options);

    /** How long a command waits for a failover. */
    Duration failoverWait();

    /** The primary at the address in a redirect; null if none is known. An empty host is that of {@code from}. */
    @Nullable
    Node primaryAt(String address, Node from);

    /** A slot has moved away from this node. The topology is read again, unless that was done lately. */
    void redirected(Node from);

    /** Commands cannot be served. The topology is read often for a moment, first at this node if it can answer. */
    void stalled(@Nullable Node answering);

    /** Whether a replica is replacing this primary, or has replaced it without its knowledge. Its writes would be lost. */
    boolean isReplaced(Node node);

    /** Whether this server belongs to the cluster and has not failed. It may be a replica by now. */
    boolean isMember(Node node);

    /** Returns whether a reply to {@code CLUSTER MYID} names a member of this cluster. */
    boolean hasNodeId(String id);

    /** Returns the policy for connections to the cluster's nodes. */
    ConnectionPolicy connectionPolicy();
}
