package dev.clockwise.router.cluster;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.ClusterFeed;
import dev.clockwise.router.fleet.ConnectionPolicy;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.Handshake;
import dev.clockwise.router.node.NodeClient;
import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;

/**
 * Admits a connection to a Redis Cluster node unless that node was replaced, or belongs to another cluster. A node of another
 * cluster may have taken over a member's address, and would accept writes.
 */
record ClusterConnectionPolicy(ClusterFeed cluster) implements ConnectionPolicy {

    private static final String FOREIGN = "the server at its address has no node id of this cluster";

    /** A cluster needs no fence, because its nodes redirect what is not theirs. */
    @Override
    public Handshake.Step handshake(EventLoop loop) {
        return this::admit;
    }

    /** A replaced primary may wake and acknowledge writes that are then lost. So nothing more is read from it. */
    @Override
    public void onTopologyChange(FleetLoop loop) {
        loop.disconnect(ClusterFeed.REPLACED, connection -> cluster.isReplaced(connection.node()));
    }

    private void admit(Handshake handshake) {
        if (cluster.isReplaced(Node.of(handshake.address().toString()))) {
            handshake.refuse(ClusterFeed.REPLACED);
            return;
        }
        CompletableFuture<?> unused = handshake.client().ask("CLUSTER", "MYID").whenComplete((id, problem) -> {
            if (problem != null) {
                onFailure(handshake, NodeClient.Failed.of(problem));
            } else if (cluster.hasNodeId(id.toString())) {
                handshake.accept();
            } else {
                handshake.refuse(FOREIGN);
            }
        });
    }

    private static void onFailure(Handshake handshake, NodeClient.Failed failed) {
        String error = failed.error();
        if (!failed.wasAnswered()) {
            return; // the connection reports why it was lost
        }
        if (error.startsWith("BUSY ")) {
            handshake.busy();
        } else if (error.contains("cluster support disabled")) {
            handshake.refuse(FOREIGN);
        } else if (error.startsWith("NOPERM ") || error.startsWith("ERR ")) {
            handshake.accept(); // the command is forbidden or missing, so no later attempt would learn more
        } else {
            handshake.refuse(Failure.shown(error));
        }
    }
}
