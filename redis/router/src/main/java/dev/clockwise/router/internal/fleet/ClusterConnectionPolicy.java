package dev.clockwise.router.internal.fleet;

import dev.clockwise.Node;
import dev.clockwise.router.internal.io.ServerText;
import dev.clockwise.router.internal.node.DisconnectReason;
import dev.clockwise.router.internal.node.Handshake;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.table.ClusterFeed;
import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;

/**
 * Admits a connection to a Redis Cluster node unless that node was replaced, or belongs to another cluster. A node of another
 * cluster may have taken over a member's address, and would accept writes.
 */
record ClusterConnectionPolicy(ClusterFeed cluster) implements ConnectionPolicy {

    private static final String FOREIGN_NODE_REASON = "the server at its address is not a member of this cluster";

    /**
     * Returns a handshake step that verifies the node id. The topology version is not checked, because cluster nodes
     * redirect keys that they do not own.
     */
    @Override
    public Handshake.Step handshakeStep(EventLoop loop) {
        return this::verifyNode;
    }

    /** Disconnects replaced primaries, which could otherwise acknowledge writes that are later lost. */
    @Override
    public void onTopologyChange(FleetLoop loop) {
        loop.connections()
                .disconnect(
                        DisconnectReason.of(ClusterFeed.REPLACED_REASON),
                        connection -> cluster.isReplaced(connection.node()));
    }

    private void verifyNode(Handshake handshake) {
        if (cluster.isReplaced(Node.of(handshake.address().toString()))) {
            handshake.reject(DisconnectReason.Kind.OTHER, ClusterFeed.REPLACED_REASON);
            return;
        }
        CompletableFuture<?> unused = handshake
                .client()
                .execute("CLUSTER", "MYID")
                .whenComplete((id, cause) -> {
                    if (cause != null) {
                        onFailure(handshake, NodeClient.CommandFailure.of(cause));
                    } else if (cluster.hasNodeId(id.toString())) {
                        handshake.accept();
                    } else {
                        handshake.reject(DisconnectReason.Kind.OTHER, FOREIGN_NODE_REASON);
                    }
                });
    }

    private static void onFailure(Handshake handshake, NodeClient.CommandFailure failed) {
        String error = failed.error();
        if (!failed.isErrorReply()) {
            return; // the connection reports why it was lost
        }
        if (error.startsWith("BUSY ")) {
            handshake.rejectAsBusy();
        } else if (error.startsWith("LOADING ")) {
            handshake.reject(DisconnectReason.LOADING);
        } else if (error.contains("cluster support disabled")) {
            handshake.reject(DisconnectReason.Kind.OTHER, FOREIGN_NODE_REASON);
        } else if (error.startsWith("NOPERM ") || error.startsWith("ERR ")) {
            handshake.accept(); // the command is forbidden or disabled, so retrying would not help
        } else {
            handshake.reject(DisconnectReason.Kind.REFUSED, ServerText.sanitize(error));
        }
    }
}
