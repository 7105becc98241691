package dev.clockwise.mover.preflight;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.inspect.client.Survey;
import dev.clockwise.router.internal.resharding.MovingKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Detects a source or target server that appears in the topologies under more than one address, by comparing run ids.
 */
final class ServerAliasCheck {

    private ServerAliasCheck() {}

    static List<PreflightFinding> check(
            NodeClientFactory clientFactory, MovingKeys moving, Collection<ServerFacts> surveys) {
        Map<String, Node> others = new TreeMap<>();
        // With replication, all in-sync nodes were already surveyed, and the others may be down.
        List<Placement> placements = moving.isReplicated() ? List.of() : List.of(moving.before(), moving.after());
        placements.stream()
                .flatMap(placement -> placement.topology().nodes().stream())
                .filter(Node::isActive)
                .forEach(node -> others.putIfAbsent(MovingKeys.server(node), node));
        Map<Node, String> runIds = new LinkedHashMap<>();
        for (ServerFacts server : surveys) {
            others.remove(MovingKeys.server(server.node()));
            runIds.put(server.node(), server.text("run_id"));
        }
        return check(
                runIds, Survey.read(clientFactory, others.values(), client -> client.infoField("server", "run_id")));
    }

    /** Compares run ids. A failed server outside the move gets only a warning, because the move does not need it. */
    static List<PreflightFinding> check(Map<Node, String> participants, Survey<String> others) {
        List<PreflightFinding> findings = new ArrayList<>();
        Map<String, Node> byRunId = new HashMap<>();
        participants.forEach((node, runId) -> byRunId.putIfAbsent(runId, node));
        for (Map<Node, String> runIds : List.of(participants, others.answers())) {
            runIds.forEach((node, runId) -> {
                Node first = byRunId.getOrDefault(runId, node);
                if (!first.equals(node)) {
                    findings.add(sameServerFinding(first, node));
                }
            });
        }
        for (Node node : others.failures().keySet()) {
            findings.add(PreflightFinding.ofNode(
                    PreflightFinding.Level.WARNING,
                    "unchecked",
                    node.id(),
                    AsyncNodeClient.describe(node),
                    " is not part of the move and does not answer: check that no other address points to its server"));
        }
        return findings;
    }

    private static PreflightFinding sameServerFinding(Node first, Node second) {
        return new PreflightFinding(
                PreflightFinding.Level.REFUSED,
                "same-server",
                ServerFacts.name(first) + " and " + ServerFacts.name(second)
                        + " are the same server: use one address for it; to change only an address, use plan --apply");
    }
}
