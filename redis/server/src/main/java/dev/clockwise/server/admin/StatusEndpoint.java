package dev.clockwise.server.admin;

import dev.clockwise.server.admin.http.AdminEndpoint;
import dev.clockwise.server.admin.http.AdminResponse;
import dev.clockwise.server.admin.http.QueryParameters;
import dev.clockwise.server.admin.status.FleetCollector;
import dev.clockwise.server.admin.status.FleetStatus;
import dev.clockwise.server.admin.status.FleetStatusBuilder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The {@code /status} endpoint, which returns the {@link FleetStatus} of each fleet. */
final class StatusEndpoint implements AdminEndpoint {

    /** How long to wait for the nodes. A node that responds later is reported without its key count and memory use. */
    private static final long NODE_TIMEOUT_MILLIS = 1500;

    private final AdminContext context;
    private final Map<String, FleetCollector> collectors;

    StatusEndpoint(AdminContext context, Map<String, FleetCollector> collectors) {
        this.context = context;
        this.collectors = collectors;
    }

    @Override
    public AdminResponse handle(QueryParameters query) {
        query.rejectUnknownParameters("cluster");
        List<FleetCollector> selected = context.selectOrAll(query).stream()
                .map(cluster -> Objects.requireNonNull(collectors.get(cluster.name())))
                .toList();
        Stream<CompletableFuture<?>> rehearsals = context.selectOrAll(query).stream()
                .map(cluster -> cluster.router().rehearsal().refresh());
        CompletableFuture.allOf(Stream.concat(selected.stream().map(FleetCollector::refresh), rehearsals)
                        .toArray(CompletableFuture<?>[]::new))
                .orTimeout(NODE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(failedOrLate -> null)
                .join();
        return AdminResponse.json(
                200,
                new FleetStatus.Reply(selected.stream()
                        .map(collector -> new FleetStatusBuilder(collector.snapshot()).build())
                        .toList()));
    }
}
