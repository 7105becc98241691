package dev.clockwise.server.admin;

import dev.clockwise.server.admin.http.AdminEndpoint;
import dev.clockwise.server.admin.http.AdminResponse;
import dev.clockwise.server.admin.http.QueryParameters;
import dev.clockwise.server.admin.status.RouterLoad;

/** The {@code /hot} endpoint, which returns the busiest keys and the load of each node. */
final class HotKeysEndpoint implements AdminEndpoint {

    private static final int DEFAULT_LIMIT = 20;
    private static final int MAX_LIMIT = 100;

    private final AdminContext context;

    HotKeysEndpoint(AdminContext context) {
        this.context = context;
    }

    @Override
    public AdminResponse handle(QueryParameters query) {
        query.rejectUnknownParameters("cluster", "limit");
        return AdminResponse.json(
                200, RouterLoad.of(context.select(query), query.positiveInt("limit", DEFAULT_LIMIT, MAX_LIMIT)));
    }
}
