package dev.clockwise.mover.preflight;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.router.fleet.MovingKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Finds a source or target that is also the server of another address. It compares run ids, with every node. */
final class SharedServers {

    private SharedServers() {}

    static List<Finding> check(Nodes nodes, MovingKeys moving, Collection<Survey> surveys) {
        Map<String, Node> others = new TreeMap<>();
        // With replicas all nodes take part, but for those that are not in sync. These may be dead.
        List<Placement> sides = moving.isReplicated() ? List.of() : List.of(moving.before(), moving.after());
        sides.stream()
                .flatMap(placement -> placement.topology().nodes().stream())
                .filter(Node::isActive)
                .forEach(node -> others.putIfAbsent(MovingKeys.server(node), node));
        List<Finding> findings = new CopyOnWriteArrayList<>();
        Map<String, Node> byRunId = new HashMap<>();
        for (Survey server : surveys) {
            others.remove(MovingKeys.server(server.node()));
            Node twin = byRunId.putIfAbsent(server.text("run_id"), server.node());
            if (twin != null) {
                findings.add(same(twin, server.node()));
            }
        }
        BlockingNodeClient.each(others.values(), node -> {
            try (BlockingNodeClient client = new BlockingNodeClient(nodes, node, Long.MAX_VALUE)) {
                Node twin = byRunId.get(client.field("server", "run_id"));
                if (twin != null) {
                    findings.add(same(twin, node));
                }
            } catch (MoveException silent) {
                findings.add(new Finding(
                        Finding.Level.WARNING,
                        "unchecked",
                        AsyncNodeClient.name(node)
                                + " takes no part and does not answer: check that no other address names its server"));
            }
        });
        return new ArrayList<>(findings);
    }

    private static Finding same(Node one, Node other) {
        return new Finding(
                Finding.Level.REFUSED,
                "same-server",
                Survey.name(one) + " and " + Survey.name(other)
                        + " are one server: spell its address in one way; plan --apply changes only an address");
    }
}
