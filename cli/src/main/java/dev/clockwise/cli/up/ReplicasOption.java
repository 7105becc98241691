package dev.clockwise.cli.up;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.Numbers;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.topology.text.Wording;
import java.util.List;

/** What {@code up --replicas} asks for. Only new servers can begin replication without a move. */
record ReplicasOption(int count) {

    static ReplicasOption parse(String text) {
        return new ReplicasOption(Numbers.whole("--replicas", text, 2, Topology.MAX_REPLICAS, "2"));
    }

    /** Refuses a topology that has nodes with servers of their own, or too few nodes. */
    void requireFits(Topology topology) {
        List<Node> active = topology.nodes().stream().filter(Node::isActive).toList();
        for (Node node : active) {
            if (!EmbeddedServers.wants(node)) {
                throw notEmbedded("node " + node.quotedId() + " is not");
            }
        }
        if (count > active.size()) {
            throw new Fault("--replicas must be at most the number of active nodes (was " + count + " for "
                    + Wording.plural(active.size(), "node") + "): lower it, or add nodes; nothing was started");
        }
    }

    /** The refusal for nodes whose servers may have keys. */
    Fault notEmbedded(String why) {
        return new Fault("--replicas needs a topology whose nodes are all embedded (" + why
                + "): serve a file or store without it, and run clockwise move --replicas " + count
                + "; nothing was started");
    }
}
