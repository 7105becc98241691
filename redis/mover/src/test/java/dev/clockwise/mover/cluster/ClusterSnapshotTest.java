package dev.clockwise.mover.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.router.cluster.ClusterView;
import dev.clockwise.router.node.NodeAddress;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Node 1 has failed with slot 0 open towards node 2. Node 3 is its replica. */
class ClusterSnapshotTest {

    private static String line(int node, String flags, int epoch, String slots) {
        return Integer.toString(node).repeat(40) + " 127.0.0.1:" + node + "@1 " + flags + " - 0 0 " + epoch
                + " connected " + slots + "\n";
    }

    private static ClusterView view(String reply) {
        return ClusterView.parse(reply, NodeAddress.of(Node.of("127.0.0.1:1")));
    }

    private static ClusterSnapshot seenByTheTarget(String old, String replica, String itself) {
        ClusterView target = view(line(1, "master,fail", 1, old) + line(2, "myself,master", 2, "100-16383") + replica);
        return new ClusterSnapshot(
                target.members(), Map.of("127.0.0.1:2", target, "127.0.0.1:3", view(itself)), Map.of());
    }

    @Test
    void unreachableSlotOwnerIsReported() {
        assertThat(seenByTheTarget("0-99", line(3, "slave", 1, ""), line(3, "myself,slave", 1, ""))
                        .problems())
                .singleElement()
                .asString()
                .startsWith("127.0.0.1:1 owns slots but cannot be queried");
    }

    @Test
    void promotedReplicaOwnsAnOpenSlotDespiteTheTargetsStaleView() {
        ClusterSnapshot now = seenByTheTarget("0", line(3, "master", 3, "1-99"), line(3, "myself,master", 3, "0-99"));
        assertThat(now.problems()).isEmpty();
        assertThat(now.owner(0).server()).isEqualTo("127.0.0.1:3");
    }
}
