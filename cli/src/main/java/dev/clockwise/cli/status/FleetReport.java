package dev.clockwise.cli.status;

import static dev.clockwise.cli.load.JsonFields.isNull;
import static dev.clockwise.cli.load.JsonFields.items;
import static dev.clockwise.cli.load.JsonFields.number;
import static dev.clockwise.cli.load.JsonFields.object;
import static dev.clockwise.cli.load.JsonFields.text;

import dev.clockwise.Node;
import dev.clockwise.router.health.Health;
import dev.clockwise.router.health.HealthCause;
import dev.clockwise.router.health.HealthProblem;
import dev.clockwise.server.admin.CommandTarget;
import dev.clockwise.server.admin.RouterView;
import dev.clockwise.server.admin.RouterView.NodeView;
import dev.clockwise.topology.document.Value.Mapping;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One entry under {@code clusters} in a router's {@code /status} response, and the facts parsed from it. */
record FleetReport(Mapping fields, RouterView view) {

    /** Parses an entry. Routers of earlier releases report no topology, so no command is built from their reports. */
    static FleetReport parse(String adminUrl, Mapping fields) {
        Mapping health = object(fields, "health");
        List<HealthProblem> problems = items(health, "problems").stream()
                .flatMap(FleetReport::parseProblem)
                .toList();
        boolean storeAway = fields.find("storeAway") != null
                ? !isNull(fields, "storeAway")
                : items(fields, "headlines").stream()
                        .anyMatch(headline ->
                                text(headline, "title").matches(".*(store is unreachable|cannot be read)\\."));
        return new FleetReport(
                fields,
                new RouterView(
                        adminUrl,
                        text(fields, "backend"),
                        (long) number(fields, "version"),
                        new Health(text(health, "method"), problems),
                        items(fields, "nodes").stream()
                                .map(FleetReport::parseNode)
                                .toList(),
                        items(fields, "routers").size(),
                        !isNull(fields, "move"),
                        storeAway,
                        textOrNull(fields, "replicationProblem"),
                        new CommandTarget(textOr(fields, "topology", ""), textOr(fields, "nodeOptions", ""))));
    }

    /** Returns the problem, or nothing if its cause was added in a later release. */
    private static Stream<HealthProblem> parseProblem(Mapping problem) {
        return Stream.of(HealthCause.values())
                .filter(cause -> cause.label().equals(text(problem, "cause")))
                .map(cause -> new HealthProblem(
                        cause,
                        isNull(problem, "node") ? Node.NONE : Node.of(text(problem, "node")),
                        text(problem, "detail"),
                        number(problem, "unreadableShare"),
                        number(problem, "unwritableShare")));
    }

    private static NodeView parseNode(Mapping node) {
        String id = text(node, "id");
        return new NodeView(
                id, textOr(node, "address", id), text(node, "state"), textOrNull(node, "sync"), number(node, "share"));
    }

    private static @Nullable String textOrNull(Mapping fields, String name) {
        return fields.find(name) == null || isNull(fields, name) ? null : text(fields, name);
    }

    private static String textOr(Mapping fields, String name, String fallback) {
        return Objects.requireNonNullElse(textOrNull(fields, name), fallback);
    }

    List<Mapping> headlines(String kind) {
        return items(fields, "headlines").stream()
                .filter(headline -> text(headline, "kind").equals(kind))
                .toList();
    }
}
