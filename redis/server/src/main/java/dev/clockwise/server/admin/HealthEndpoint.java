package dev.clockwise.server.admin;

import dev.clockwise.server.admin.http.AdminEndpoint;
import dev.clockwise.server.admin.http.AdminResponse;
import dev.clockwise.server.admin.http.QueryParameters;
import dev.clockwise.server.admin.status.EventLoopSample;
import dev.clockwise.server.admin.status.ServedCluster;
import dev.clockwise.server.json.OmitIfNull;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The {@code /health} liveness endpoint. Checks that every event loop is responsive; does not check the Redis nodes.
 */
final class HealthEndpoint implements AdminEndpoint {

    private record Reply(
            String status, int loops, @OmitIfNull @Nullable String reason) {}

    private final AdminContext context;

    HealthEndpoint(AdminContext context) {
        this.context = context;
    }

    @Override
    public AdminResponse handle(QueryParameters query) throws InterruptedException {
        Map<Integer, Boolean> loops = EventLoopSample.responsivenessByLoop(EventLoopSample.collect(
                context.clusters().stream().map(ServedCluster::fleet).toList()));
        List<String> stuck = loops.entrySet().stream()
                .filter(loop -> !loop.getValue())
                .map(loop -> "event loop " + loop.getKey())
                .toList();
        if (stuck.isEmpty()) {
            return AdminResponse.json(200, new Reply("ok", loops.size(), null));
        }
        String reason = String.join(", ", stuck) + " of " + loops.size() + " did not respond within "
                + EventLoopSample.TIMEOUT.toSeconds() + " s";
        return AdminResponse.json(503, new Reply("stuck", loops.size(), reason));
    }
}
