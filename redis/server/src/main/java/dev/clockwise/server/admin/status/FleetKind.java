package dev.clockwise.server.admin.status;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.inspect.MoveReport;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.server.admin.status.Headline.Advice;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The differences between standalone servers and a Redis Cluster in what the admin server reports and suggests. A move
 * can change a fleet's kind, so look it up for each routing table. Implementations are stateless.
 */
public interface FleetKind {

    /** Returns the kind of the servers that a table routes to. */
    static FleetKind of(RoutingTable table) {
        return select(table.isCluster());
    }

    /** Like {@link #of}, but includes a cluster that the topology document names and the router has not reached. */
    static FleetKind configuredIn(RoutingTable table) {
        return select(
                table.isCluster() || ClusterReference.isCluster(table.document().topology()));
    }

    /** Returns the kind that a router has reported as its {@link #backendName}. */
    static FleetKind parse(String backendName) {
        return select(backendName.equals(ClusterKind.BACKEND_NAME));
    }

    private static FleetKind select(boolean isCluster) {
        return isCluster ? new ClusterKind() : new StandaloneKind();
    }

    /** Returns {@code standalone}, {@code replicated} or {@code cluster}. */
    String backendName(RoutingTable table);

    /** Returns the share of the keys that a node serves, given its share in the placement. */
    double servedShare(Node node, double placementShare);

    /** Counts the keys that Clockwise itself stores on a server. */
    CompletableFuture<Long> countReservedKeys(NodeClient client);

    /** Returns the progress of a running slot move. Calls the supplier only if this kind of fleet moves slots. */
    Optional<MoveReport> slotMove(Supplier<Optional<MoveReport>> moverReport);

    /** Returns the flows of a move from standalone servers into this kind of fleet. */
    KeyFlows incomingFlows(Placement before, Placement after);

    /** Describes how keys are served during a step of a move. */
    String describeMove(RoutingTable table, String step);

    /** Returns whether a move can add a node that the topology already lists. */
    boolean canAddExisting(Node node);

    /** Throws {@link IllegalArgumentException} if a new node cannot have this id. */
    void requireValidId(String id);

    /** Returns the option that gives a new node its address, with a leading space; empty if the id is the address. */
    String addressOption(Topology topology, String id);

    /** Returns the advice for nodes that are down, if Redis itself fails them over. */
    Optional<Advice> failoverAdvice(List<NodeReport> down, String restartRemedy, SuggestedCommands commands);

    /** Returns the advice for a node that is out of sync, unless the routers resync it. */
    Optional<Advice> outOfSyncAdvice(SuggestedCommands commands);
}
