package dev.clockwise.mover.preflight;

import static dev.clockwise.wire.internal.reply.RespConversions.listOf;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.resp.Value;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds outdated function libraries on joining servers, such as those left by a canceled move. Routers copy missing libraries, but never replace one. */
final class FunctionCheck {
    private FunctionCheck() {}

    static List<PreflightFinding> check(
            NodeClientFactory clientFactory, Topology current, Collection<ServerFacts> surveys) {
        Set<String> fleet = current.nodes().stream()
                .filter(Node::isActive)
                .map(MovingKeys::server)
                .collect(Collectors.toSet());
        List<Node> nodes = surveys.stream()
                .filter(survey -> survey.number("number_of_libraries") > 0)
                .map(ServerFacts::node)
                .toList();
        Predicate<Node> inFleet = node -> fleet.contains(MovingKeys.server(node));
        Map<String, Value> served = nodes.stream()
                .filter(inFleet)
                .findFirst()
                .map(node -> libraries(clientFactory, node))
                .orElse(Map.of());
        return nodes.stream()
                .filter(inFleet.negate())
                .filter(node -> libraries(clientFactory, node).entrySet().stream()
                        .anyMatch(library -> !served.getOrDefault(library.getKey(), library.getValue())
                                .equals(library.getValue())))
                .map(
                        node -> PreflightFinding.ofNode(
                                PreflightFinding.Level.RISK,
                                "functions",
                                node.id(),
                                ServerFacts.name(node),
                                " has another version of a function library that the fleet uses: run FUNCTION FLUSH on that server"))
                .toList();
    }

    /** Returns the code of each library by name, or an empty map if the server does not list them. */
    private static Map<String, Value> libraries(NodeClientFactory clientFactory, Node node) {
        return clientFactory
                .newClient(node)
                .execute("FUNCTION", "LIST", "WITHCODE")
                .thenApply(reply -> listOf(reply).stream()
                        .map(RespConversions::fieldsOf)
                        .collect(Collectors.toMap(
                                library -> library.apply("library_name").toString(),
                                library -> library.apply("library_code"))))
                .exceptionally(forbidden -> Map.of())
                .join();
    }
}
