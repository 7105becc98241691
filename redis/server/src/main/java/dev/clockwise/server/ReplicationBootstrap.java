package dev.clockwise.server;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.router.internal.replication.Incarnation;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.document.Member;
import dev.clockwise.topology.internal.document.Replication;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** Enables replication on new, empty servers. There are no keys to copy, so they are in sync without a move. */
public final class ReplicationBootstrap {

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private ReplicationBootstrap() {}

    /**
     * Returns the revision with a new replication section in which all active nodes are in sync. Writes an incarnation
     * (a random id for the server's data set) to each server. The servers must be empty, no move may be in progress,
     * and no router may write to them until the result is published.
     *
     * @throws IOException if a server does not respond
     */
    public static Revision initialize(Revision revision) throws IOException {
        Topology topology = revision.topology();
        List<Node> active = topology.nodes().stream().filter(Node::isActive).toList();
        try (NodeClientFactory clientFactory =
                NodeClientFactory.open(active, revision.version(), UnaryOperator.identity())) {
            List<Member> members = active.stream()
                    .map(node -> Member.inSync(node.id(), claimIncarnation(clientFactory, node), revision.version()))
                    .toList();
            return revision.withReplication(Optional.of(Replication.of(topology, topology.replicas(), members)));
        } catch (MoveException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static String claimIncarnation(NodeClientFactory clientFactory, Node node) {
        try (BlockingNodeClient client = new BlockingNodeClient(clientFactory, node, TIMEOUT_NANOS)) {
            return client.await(
                            "EVAL",
                            Incarnation.claim(client.async().withRawErrors(), "", "", ThreadLocalRandom.current()))
                    .name();
        }
    }
}
