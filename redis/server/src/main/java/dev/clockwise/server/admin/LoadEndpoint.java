package dev.clockwise.server.admin;

import dev.clockwise.Balance;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.server.admin.http.AdminEndpoint;
import dev.clockwise.server.admin.http.AdminResponse;
import dev.clockwise.server.admin.http.QueryParameters;
import dev.clockwise.server.admin.status.NodeCounts;
import dev.clockwise.server.admin.status.ServedCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The {@code /page/load} endpoint, which returns each node's key share and command count. Reads only counters and does
 * not query the event loops.
 */
final class LoadEndpoint implements AdminEndpoint {

    private record Reply(
            String cluster,
            List<String> clusters,
            int port,
            long epoch,
            @Nullable Long firstEpoch,
            String method,
            List<NodeLoad> nodes) {}

    private record NodeLoad(String id, String state, double share, long commands) {}

    private final AdminContext context;

    /** The topology epoch of each fleet when this endpoint was created, by fleet name. */
    private final Map<String, Long> firstEpochs = new HashMap<>();

    LoadEndpoint(AdminContext context) {
        this.context = context;
        context.clusters()
                .forEach(item -> firstEpochs.put(
                        item.name(), item.fleet().table().topology().epoch()));
    }

    @Override
    public AdminResponse handle(QueryParameters query) {
        query.rejectUnknownParameters("cluster");
        ServedCluster cluster = context.selectOrAll(query).get(0);
        RoutingTable table = cluster.fleet().table();
        Balance balance = cluster.shares(table);
        Map<String, Long> commands = new HashMap<>();
        NodeCounts.of(cluster.fleet()).forEach(item -> commands.put(item.node(), item.keyedRequests()));
        Map<String, String> states = new HashMap<>();
        cluster.fleet()
                .statuses()
                .forEach(
                        item -> states.put(item.node().id(), item.state().name().toLowerCase(Locale.ROOT)));
        List<NodeLoad> nodes = balance.nodes().stream()
                .map(item -> new NodeLoad(
                        item.node().id(),
                        states.getOrDefault(item.node().id(), "connecting"),
                        item.share().toDouble(),
                        commands.getOrDefault(item.node().id(), 0L)))
                .toList();
        return AdminResponse.json(
                200,
                new Reply(
                        cluster.name(),
                        context.clusters().stream().map(ServedCluster::name).toList(),
                        cluster.listener().address().getPort(),
                        table.topology().epoch(),
                        firstEpochs.get(cluster.name()),
                        balance.method().toString(),
                        nodes));
    }
}
