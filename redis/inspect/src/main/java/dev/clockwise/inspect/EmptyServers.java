package dev.clockwise.inspect;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.router.replication.Incarnation;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Replication;
import dev.clockwise.topology.document.Revision;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** Begins replication on new servers. They have no keys to copy, so they are in sync without a move. Stateless. */
public final class EmptyServers {

    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private EmptyServers() {}

    /**
     * A plain revision with a new replication section, in which all active nodes are in sync. It gives each server its
     * incarnation. The servers must be empty, and no router may write to them before the result is published.
     *
     * @throws IOException if a server does not answer
     */
    public static Revision replicated(Revision plain) throws IOException {
        Topology topology = plain.topology();
        List<Node> active = topology.nodes().stream().filter(Node::isActive).toList();
        try (Nodes nodes = Nodes.open(active, plain.version(), UnaryOperator.identity())) {
            List<Member> members = active.stream()
                    .map(node -> Member.inSync(node.id(), incarnation(nodes, node), plain.version()))
                    .toList();
            return plain.withReplication(Optional.of(Replication.of(topology, topology.replicas(), members)));
        } catch (MoveException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static String incarnation(Nodes nodes, Node node) {
        try (BlockingNodeClient client = new BlockingNodeClient(nodes, node, PATIENCE_NANOS)) {
            return client.await(
                            "EVAL", Incarnation.claim(client.line().withRawErrors(), "", ThreadLocalRandom.current()))
                    .name();
        }
    }
}
