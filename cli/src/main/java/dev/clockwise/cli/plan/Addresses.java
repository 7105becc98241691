package dev.clockwise.cli.plan;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.node.NodeAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Stops a wrong address before it reaches the routers. */
public final class Addresses {

    private Addresses() {}

    /** Refuses embedded nodes in ZooKeeper and etcd, because every router would refuse them. */
    public static void requireFitFor(TopologyName store, Topology topology) {
        for (Node node : topology.nodes()) {
            if (store.file() == null && isEmbedded(node)) {
                throw new Fault("the address embedded works only in a file (was " + store + "): give node "
                        + node.quotedId() + " a redis://HOST:PORT; nothing was written");
            }
        }
    }

    /** If all nodes had an address, all need one. If all were Redis addresses, they must stay so. */
    public static void requireAsBefore(Topology before, Topology after) {
        if (before.nodes().isEmpty() || before.nodes().stream().anyMatch(node -> node.address() == null)) {
            return;
        }
        boolean redis = before.nodes().stream().allMatch(node -> refusal(node).isEmpty());
        for (Node node : after.nodes()) {
            if (node.address() == null) {
                throw new Fault("node " + node.quotedId() + " has no address, but all present nodes have one:"
                        + " give it one, or add --force if its id is its address; nothing was written");
            }
            Optional<String> refusal = redis ? refusal(node) : Optional.empty();
            if (refusal.isPresent()) {
                throw new Fault("routers would refuse the address of node " + node.quotedId() + ": " + refusal.get()
                        + ", or add --force; nothing was written");
            }
        }
    }

    /** Replicas need distinct servers. */
    static void requireDistinct(Topology topology) {
        Map<String, Node> byServer = new HashMap<>();
        for (Node node : topology.nodes()) {
            boolean served =
                    node.isActive() && !isEmbedded(node) && refusal(node).isEmpty();
            Node twin = served ? byServer.putIfAbsent(MovingKeys.server(node), node) : null;
            if (twin != null) {
                throw new Fault("nodes " + twin.quotedId() + " and " + node.quotedId() + " have one address, "
                        + MovingKeys.server(node)
                        + ", and replicas need distinct servers: give each node its own; nothing was written");
            }
        }
    }

    private static boolean isEmbedded(Node node) {
        return NodeAddress.EMBEDDED.equals(node.address());
    }

    /** What to write instead, if routers would refuse the address of a node. */
    private static Optional<String> refusal(Node node) {
        try {
            var unused = NodeAddress.of(node);
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            boolean login = String.valueOf(e.getMessage()).contains(NodeAddress.ENCODE_LOGIN);
            return isEmbedded(node)
                    ? Optional.empty()
                    : Optional.of(login ? NodeAddress.ENCODE_LOGIN : "write redis://HOST:PORT or rediss://HOST:PORT");
        }
    }
}
