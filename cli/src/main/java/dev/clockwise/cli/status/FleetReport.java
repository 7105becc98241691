package dev.clockwise.cli.status;

import static dev.clockwise.cli.load.JsonFields.items;
import static dev.clockwise.cli.load.JsonFields.object;
import static dev.clockwise.cli.load.JsonFields.text;

import dev.clockwise.server.admin.status.RouterView;
import dev.clockwise.server.admin.status.RouterViewParser;
import dev.clockwise.topology.document.Value.Mapping;
import java.util.List;

/** One entry under {@code clusters} in a router's {@code /status} response, and the facts parsed from it. */
record FleetReport(Mapping fields, RouterView view) {

    static FleetReport parse(String adminUrl, Mapping fields) {
        return new FleetReport(fields, RouterViewParser.parse(adminUrl, fields));
    }

    /** Returns the health state, or {@code warning} if the fleet is healthy but rejects its applications' commands. */
    String state() {
        String health = text(object(fields, "health"), "state");
        return health.equals("healthy") && !headlines("rejections").isEmpty() ? "warning" : health;
    }

    List<Mapping> headlines(String kind) {
        return items(fields, "headlines").stream()
                .filter(headline -> text(headline, "kind").equals(kind))
                .toList();
    }
}
