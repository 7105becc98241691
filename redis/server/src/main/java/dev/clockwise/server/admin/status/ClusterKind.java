package dev.clockwise.server.admin.status;

import dev.clockwise.Method;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.inspect.MoveReport;
import dev.clockwise.router.internal.cluster.ClusterView;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.server.admin.status.Headline.Advice;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A Redis Cluster, which assigns slots and promotes replicas itself. */
final class ClusterKind implements FleetKind {

    static final String BACKEND_NAME = "cluster";

    @Override
    public String backendName(RoutingTable table) {
        return BACKEND_NAME;
    }

    @Override
    public double servedShare(Node node, double placementShare) {
        // The placement attributes unassigned slots to nodes that do not serve them.
        return (double) node.points().size() / ClusterView.SLOTS;
    }

    @Override
    public CompletableFuture<Long> countReservedKeys(NodeClient client) {
        return CompletableFuture.completedFuture(0L);
    }

    @Override
    public Optional<MoveReport> slotMove(Supplier<Optional<MoveReport>> moverReport) {
        return moverReport.get();
    }

    @Override
    public KeyFlows incomingFlows(Placement before, Placement after) {
        return new KeyFlows(1, Method.EXACT, List.of());
    }

    @Override
    public String describeMove(RoutingTable table, String step) {
        return "Slots stay available while they are migrated.";
    }

    @Override
    public boolean canAddExisting(Node node) {
        return !node.isActive();
    }

    @Override
    public void requireValidId(String id) {
        if (!id.matches("[^,=\\s]+:[0-9]+")) {
            throw new IllegalArgumentException("enter the new node as HOST:PORT");
        }
    }

    @Override
    public String addressOption(Topology topology, String id) {
        return "";
    }

    @Override
    public Optional<Advice> failoverAdvice(List<NodeReport> down, String restartRemedy, SuggestedCommands commands) {
        return Optional.of(new Advice(
                "Wait for the cluster to promote its replica, because a primary that returns"
                        + " empty erases its replicas. If it has no replica: " + restartRemedy,
                commands.checkCluster()));
    }

    @Override
    public Optional<Advice> outOfSyncAdvice(SuggestedCommands commands) {
        return Optional.of(new Advice(
                "The node owns no slots, but a primary might now lack a replica. Start the server if it has stopped,"
                        + " with its nodes.conf. If it is permanently lost, remove it with CLUSTER FORGET.",
                commands.checkCluster()));
    }
}
