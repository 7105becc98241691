package dev.clockwise.server.admin;

import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.server.admin.http.AdminEndpoint;
import dev.clockwise.server.admin.http.AdminResponse;
import dev.clockwise.server.admin.http.QueryParameters;
import dev.clockwise.server.admin.status.FleetCollector;
import dev.clockwise.server.admin.status.FleetSnapshot;
import dev.clockwise.server.admin.status.FleetStatus;
import dev.clockwise.server.admin.status.FleetStatusBuilder;
import dev.clockwise.server.admin.status.ServedCluster;
import dev.clockwise.server.json.Inline;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The {@code /page/fleet} endpoint, which provides the data for the web UI's fleet view. The response size is bounded,
 * and no event loop is queried.
 */
final class FleetEndpoint implements AdminEndpoint {

    /** A status, the full lengths of its lists, and the other fleets that the page can show. */
    private record Reply(@Inline FleetStatus status, int nodeCount, int routerCount, List<Choice> clusters) {}

    private record Choice(String name, long down) {}

    private final AdminContext context;
    private final Map<String, FleetCollector> collectors;

    FleetEndpoint(AdminContext context, Map<String, FleetCollector> collectors) {
        this.context = context;
        this.collectors = collectors;
    }

    @Override
    public AdminResponse handle(QueryParameters query) {
        query.rejectUnknownParameters("cluster");
        ServedCluster cluster = context.selectOrAll(query).get(0);
        FleetCollector collector = Objects.requireNonNull(collectors.get(cluster.name()));
        collector.refreshBriefly();
        FleetSnapshot fleet = collector.snapshot();
        List<Choice> clusters = context.clusters().stream()
                .map(each -> new Choice(each.name(), countDownNodes(each)))
                .toList();
        return AdminResponse.json(
                200,
                new Reply(
                        new FleetStatusBuilder(fleet).buildForPage(),
                        fleet.rows().size(),
                        fleet.routers().size(),
                        clusters));
    }

    private static long countDownNodes(ServedCluster cluster) {
        return cluster.fleet().statuses().stream()
                .filter(status -> status.state() == NodeState.DOWN)
                .count();
    }
}
