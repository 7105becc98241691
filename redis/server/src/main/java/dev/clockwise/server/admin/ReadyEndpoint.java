package dev.clockwise.server.admin;

import dev.clockwise.router.health.Health;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.server.admin.http.AdminEndpoint;
import dev.clockwise.server.admin.http.AdminResponse;
import dev.clockwise.server.admin.http.QueryParameters;
import dev.clockwise.server.admin.status.EventLoopSample;
import dev.clockwise.server.admin.status.HealthReport;
import dev.clockwise.server.admin.status.NodeSnapshot;
import dev.clockwise.server.admin.status.NodeStateJson;
import dev.clockwise.server.admin.status.ServedCluster;
import dev.clockwise.server.json.Inline;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@code /ready} endpoint, which reports whether this router should receive clients, along with the health of each
 * fleet. The router stays ready as long as it can read some keys: a node failure usually affects all routers, so
 * sending clients elsewhere would not help. The router is not ready if it is draining or has missed an update to a
 * replicated topology.
 */
final class ReadyEndpoint implements AdminEndpoint {

    private record Reply(
            String status,
            @Nullable String reason,
            long nodes,
            long up,
            List<FleetHealth> health,
            List<MissingNode> missing) {}

    private record FleetHealth(String cluster, @Inline HealthReport health) {}

    private record MissingNode(
            String cluster, String node, @Inline NodeStateJson state) {}

    private final AdminContext context;

    ReadyEndpoint(AdminContext context) {
        this.context = context;
    }

    /**
     * The readiness of one fleet.
     *
     * @param states the snapshots of the fleet's active nodes
     */
    private record Readiness(ServedCluster cluster, RoutingTable table, Health health, List<NodeSnapshot> states) {

        List<NodeSnapshot> unreachable() {
            return states.stream().filter(state -> !state.isUp()).toList();
        }

        /**
         * Returns whether this router is draining or has an outdated topology. In both cases, other routers may still
         * be able to serve the fleet.
         */
        boolean hasLocalFault() {
            return cluster.listener().isDraining() || hasOutdatedTopology();
        }

        private boolean hasOutdatedTopology() {
            Membership membership = table.membership();
            return membership != null && membership.isBehind();
        }

        /** Returns why this router cannot serve the fleet at all, or an empty string if it can serve some keys. */
        String notReadyReason() {
            if (cluster.listener().isDraining()) {
                return "the router is draining: it is finishing pending replies and accepts no new clients";
            }
            if (states.isEmpty()) {
                return "no node has a weight above 0, so no key has an owner";
            }
            if (unreachable().size() == states.size()) {
                NodeSnapshot first = states.get(0);
                return "none of " + states.size() + " active nodes can be reached: "
                        + first.node().quotedId() + " is " + first.stateName()
                        + (first.cause().isEmpty() ? "" : " (" + first.cause() + ")");
            }
            if (hasOutdatedTopology()) {
                return "the nodes have seen a newer topology that this router cannot read: check the router's"
                        + " access to the topology store";
            }
            return health.readableShare() > 0
                    ? ""
                    : "no key can be read: " + health.problems().get(0).detail();
        }
    }

    @Override
    public AdminResponse handle(QueryParameters query) throws InterruptedException {
        query.rejectUnknownParameters("cluster");
        List<Readiness> results = collectReadiness(context.selectOrAll(query));
        List<String> reasons = new ArrayList<>();
        for (Readiness readiness : results) {
            String reason = readiness.notReadyReason();
            if (!reason.isEmpty()) {
                reasons.add((context.hasMultipleClusters()
                                ? "cluster " + readiness.cluster().name() + ": "
                                : "")
                        + reason);
            }
        }
        boolean ready = reasons.size() < results.size() && results.stream().noneMatch(Readiness::hasLocalFault);
        long nodes = results.stream()
                .mapToLong(readiness -> readiness.states().size())
                .sum();
        List<MissingNode> missing = results.stream()
                .flatMap(readiness -> readiness.unreachable().stream()
                        .map(state -> new MissingNode(
                                readiness.cluster().name(), state.node().id(), NodeStateJson.of(state))))
                .toList();
        List<FleetHealth> health = results.stream()
                .map(readiness -> new FleetHealth(readiness.cluster().name(), HealthReport.of(readiness.health())))
                .toList();
        return AdminResponse.json(
                ready ? 200 : 503,
                new Reply(
                        ready ? "ready" : "not ready",
                        ready ? null : String.join("; ", reasons),
                        nodes,
                        nodes - missing.size(),
                        health,
                        missing));
    }

    private static List<Readiness> collectReadiness(List<ServedCluster> clusters) throws InterruptedException {
        List<Fleet> fleets = clusters.stream().map(ServedCluster::fleet).toList();
        List<List<EventLoopSample>> samples = EventLoopSample.collect(fleets);
        List<Readiness> results = new ArrayList<>();
        for (int i = 0; i < fleets.size(); i++) {
            RoutingTable table = fleets.get(i).table();
            results.add(new Readiness(
                    clusters.get(i),
                    table,
                    clusters.get(i).monitor().health(),
                    NodeSnapshot.of(clusters.get(i), table, samples.get(i)).stream()
                            .filter(state -> state.node().isActive())
                            .toList()));
        }
        return results;
    }
}
