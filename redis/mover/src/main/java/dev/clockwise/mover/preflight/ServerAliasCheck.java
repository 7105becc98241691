package dev.clockwise.mover.preflight;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.router.fleet.MovingKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Detects a source or target server that appears in the topologies under more than one address, by comparing run ids.
 */
final class ServerAliasCheck {

    private ServerAliasCheck() {}

    static List<PreflightFinding> check(
            NodeClientFactory clientFactory, MovingKeys moving, Collection<ServerSurvey> surveys) {
        Map<String, Node> others = new TreeMap<>();
        // With replication, all in-sync nodes were already surveyed, and the others may be down.
        List<Placement> placements = moving.isReplicated() ? List.of() : List.of(moving.before(), moving.after());
        placements.stream()
                .flatMap(placement -> placement.topology().nodes().stream())
                .filter(Node::isActive)
                .forEach(node -> others.putIfAbsent(MovingKeys.server(node), node));
        List<PreflightFinding> findings = new CopyOnWriteArrayList<>();
        Map<String, Node> byRunId = new HashMap<>();
        for (ServerSurvey server : surveys) {
            others.remove(MovingKeys.server(server.node()));
            Node duplicate = byRunId.putIfAbsent(server.text("run_id"), server.node());
            if (duplicate != null) {
                findings.add(sameServerFinding(duplicate, server.node()));
            }
        }
        BlockingNodeClient.forEachConcurrently(others.values(), node -> {
            try (BlockingNodeClient client = new BlockingNodeClient(clientFactory, node, Long.MAX_VALUE)) {
                Node duplicate = byRunId.get(client.infoField("server", "run_id"));
                if (duplicate != null) {
                    findings.add(sameServerFinding(duplicate, node));
                }
            } catch (MoveException e) {
                findings.add(PreflightFinding.ofNode(
                        PreflightFinding.Level.WARNING,
                        "unchecked",
                        node.id(),
                        AsyncNodeClient.describe(node),
                        " is not part of the move and does not answer: check that no other address"
                                + " points to its server"));
            }
        });
        return new ArrayList<>(findings);
    }

    private static PreflightFinding sameServerFinding(Node first, Node second) {
        return new PreflightFinding(
                PreflightFinding.Level.REFUSED,
                "same-server",
                ServerSurvey.name(first) + " and " + ServerSurvey.name(second)
                        + " are the same server: use one address for it; to change only an address, use plan --apply");
    }
}
