package dev.clockwise.cli.status;

import static dev.clockwise.cli.load.JsonFields.items;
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

    List<Mapping> headlines(String kind) {
        return items(fields, "headlines").stream()
                .filter(headline -> text(headline, "kind").equals(kind))
                .toList();
    }
}
