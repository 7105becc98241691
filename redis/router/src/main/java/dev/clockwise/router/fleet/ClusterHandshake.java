package dev.clockwise.router.fleet;

import dev.clockwise.Node;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.Handshake;
import dev.clockwise.router.node.NodeClient;
import java.util.concurrent.CompletableFuture;

/**
 * Admits a connection to a Redis Cluster node unless that node was replaced, or belongs to another cluster. A node of another
 * cluster may have taken over a member's address, and would accept writes.
 */
record ClusterHandshake(ClusterFeed cluster) implements Handshake.Step {

    private static final String FOREIGN = "the server at its address has no node id of this cluster";

    @Override
    public void run(Handshake handshake) {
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
