package dev.clockwise.server.admin.status;

import static dev.clockwise.server.admin.status.JsonFields.isNull;
import static dev.clockwise.server.admin.status.JsonFields.items;
import static dev.clockwise.server.admin.status.JsonFields.number;
import static dev.clockwise.server.admin.status.JsonFields.object;
import static dev.clockwise.server.admin.status.JsonFields.text;

import dev.clockwise.Node;
import dev.clockwise.router.health.Health;
import dev.clockwise.router.health.HealthCause;
import dev.clockwise.router.health.HealthProblem;
import dev.clockwise.router.node.IdentityMismatch;
import dev.clockwise.router.resharding.ClusterReference;
import dev.clockwise.server.admin.status.RouterView.NodeView;
import dev.clockwise.topology.document.Value.Mapping;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries that {@code StatusEndpoint} writes under {@code clusters}. Throws {@code DocumentException} or
 * {@code NumberFormatException} if an entry is malformed.
 */
public final class RouterViewParser {

    /** The details by which routers of earlier releases report a mismatch. */
    private static final Map<String, IdentityMismatch> LEGACY_MISMATCHES = Map.of(
            "unexpected data: keys that are not known to belong to this fleet", IdentityMismatch.UNKNOWN_KEYS,
            "unexpected data: the server was last used for a node that is not in the topology",
                    IdentityMismatch.REMOVED_NODE,
            "the new address does not lead to the server that was in sync", IdentityMismatch.ADDRESS_CHANGED);

    private RouterViewParser() {}

    /** Parses an entry. Routers of earlier releases report no topology, so no command is built from their reports. */
    public static RouterView parse(String adminUrl, Mapping fields) {
        Mapping health = object(fields, "health");
        List<HealthProblem> problems = items(health, "problems").stream()
                .flatMap(RouterViewParser::parseProblem)
                .toList();
        // Routers of earlier releases lack these two fields, and report the facts only as text.
        boolean storeAway = fields.find("storeAway") != null
                ? !isNull(fields, "storeAway")
                : items(fields, "headlines").stream()
                        .anyMatch(headline ->
                                text(headline, "title").matches(".*(store is unreachable|cannot be read)\\."));
        boolean clusterAway = flagOr(
                fields,
                "clusterAway",
                problems.stream()
                        .anyMatch(problem -> problem.cause() == HealthCause.STALE_TOPOLOGY
                                && ClusterReference.isClusterUri(problem.detail())));
        return new RouterView(
                adminUrl,
                text(fields, "backend"),
                (long) number(fields, "version"),
                new Health(text(health, "method"), problems, parseUnsharded(health)),
                items(fields, "nodes").stream()
                        .map(node -> parseNode(node, problems))
                        .toList(),
                items(fields, "routers").size(),
                !isNull(fields, "move"),
                storeAway,
                clusterAway,
                Boolean.parseBoolean(textOrNull(fields, "storeBehind")),
                textOrNull(fields, "replicationProblem"),
                new CommandTarget(textOr(fields, "topology", ""), textOr(fields, "nodeOptions", "")));
    }

    /** Returns the state of the unsharded keys in a {@code health} object, or null if there are none. */
    private static Health.@Nullable Unsharded parseUnsharded(Mapping health) {
        return health.find("unsharded") instanceof Mapping keys
                ? new Health.Unsharded(
                        text(keys, "node"),
                        Boolean.parseBoolean(text(keys, "readable")),
                        Boolean.parseBoolean(text(keys, "writable")))
                : null;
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

    private static NodeView parseNode(Mapping node, List<HealthProblem> problems) {
        String id = text(node, "id");
        // Routers of earlier releases lack these fields, and report the facts only as text.
        List<HealthProblem> own = problems.stream()
                .filter(problem -> problem.node().id().equals(id))
                .toList();
        boolean refused = flagOr(
                node,
                "connectionRefused",
                own.stream()
                        .anyMatch(problem -> problem.cause() == HealthCause.NODE_DOWN
                                && problem.detail().contains("Connection refused")));
        boolean waitingForStore = flagOr(
                node,
                "waitingForStore",
                own.stream()
                        .anyMatch(problem ->
                                problem.detail().contains("lost its fence, and the topology store is unreadable")));
        boolean selectRefused = flagOr(
                node,
                "selectRefused",
                own.stream().anyMatch(problem -> problem.detail().startsWith("SELECT ")));
        return new NodeView(
                id,
                textOr(node, "address", id),
                textOrNull(node, "primary"),
                RouterView.State.parse(text(node, "state")),
                refused,
                waitingForStore,
                selectRefused,
                parseMismatch(node, own),
                textOrNull(node, "sync"),
                number(node, "share"));
    }

    private static @Nullable IdentityMismatch parseMismatch(Mapping node, List<HealthProblem> problems) {
        if (node.find("identityMismatch") != null) {
            return Stream.of(IdentityMismatch.values())
                    .filter(mismatch -> mismatch.label().equals(textOrNull(node, "identityMismatch")))
                    .findFirst()
                    .orElse(null);
        }
        return Stream.of(HealthCause.WRONG_SERVER, HealthCause.UNVERIFIED_SERVER)
                .flatMap(cause -> problems.stream().filter(problem -> problem.cause() == cause))
                .findFirst()
                .map(problem -> LEGACY_MISMATCHES.get(problem.detail()))
                .orElse(null);
    }

    private static boolean flagOr(Mapping fields, String name, boolean fallback) {
        return fields.find(name) == null ? fallback : Boolean.parseBoolean(text(fields, name));
    }

    private static @Nullable String textOrNull(Mapping fields, String name) {
        return fields.find(name) == null || isNull(fields, name) ? null : text(fields, name);
    }

    private static String textOr(Mapping fields, String name, String fallback) {
        return Objects.requireNonNullElse(textOrNull(fields, name), fallback);
    }
}
