package dev.clockwise.cli.check;

import dev.clockwise.Placement;
import dev.clockwise.cli.load.AdminOption;
import dev.clockwise.cli.options.RouterRegistration;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.server.admin.status.FleetStatus;
import dev.clockwise.server.json.Json;
import dev.clockwise.topology.internal.text.RedactedAddress;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Checks a topology against the settings of its routers: those in {@code --admin}, or else the local ones. */
final class RouterSettingsCheck {
    private RouterSettingsCheck() {}

    static List<CheckFinding> findings(
            Placement placement, @Nullable TopologyLocation location, AdminOption admin, Terminal terminal) {
        if (placement.advanced().hasPositions()
                && placement.advanced().keyHash().tag() != null) {
            return List.of();
        }
        List<String> urls = admin.isGiven()
                ? admin.urls()
                : location == null ? List.of() : RouterRegistration.findAdminUrls(location);
        for (String url : urls) {
            try {
                if (admin.get(
                        url,
                        "/status",
                        body -> splitsWithoutTag(Json.read(body, FleetStatus.Reply.class), placement))) {
                    return List.of(new CheckFinding(
                            FindingName.SPLIT_WITHOUT_TAG,
                            "the router at " + url + " splits transactions: one on {u}a and {u}b can be half applied",
                            null,
                            "a hash tag, unless no transaction needs to be atomic",
                            "add a hash tag to the placement with clockwise move"));
                }
            } catch (CliException e) {
                terminal.warn("a router's settings were not checked: " + e.getMessage());
            }
        }
        return List.of();
    }

    private static boolean splitsWithoutTag(FleetStatus.Reply status, Placement placement) {
        return status.clusters().stream()
                .filter(fleet -> fleet.nodes().stream()
                        .anyMatch(node -> placement
                                .topology()
                                .node(node.id())
                                .filter(own -> Objects.equals(node.address(), RedactedAddress.of(own)))
                                .isPresent()))
                .flatMap(fleet -> fleet.headlines().stream())
                .anyMatch(headline -> headline.kind().equals(FindingName.SPLIT_WITHOUT_TAG.toString()));
    }
}
